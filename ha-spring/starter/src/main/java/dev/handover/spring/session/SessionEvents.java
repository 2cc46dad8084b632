package dev.handover.spring.session;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.Session;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/**
 * Publishes the beginning and the end of each session, once on every instance. What a request of this instance does is
 * published on its thread, as a servlet container does it. The rest is found by watching the map.
 */
final class SessionEvents implements AutoCloseable {
    private static final Logger LOG = Loggers.of(SharedSessionRepository.class);
    private static final int MAX_REMEMBERED = 20_000;
    /** By this much, an instance's estimate of the log's time may be behind. */
    private static final long LAG_MILLIS = 1000;

    private record Happening(String id, boolean ends) {}

    private final Object source;
    private final ApplicationEventPublisher publisher;
    private final SessionClock clock;
    private final Function<StoredSession, Session> sessions;
    private final Registration watch;

    /** The newest ones that a request or the watching thread has claimed. Guarded by itself. */
    private final Set<Happening> claimed = new LinkedHashSet<>();

    // These belong to the watching thread.
    private final List<StoredSession> added = new ArrayList<>();
    private final List<StoredSession> removed = new ArrayList<>();

    SessionEvents(
            Object source,
            ApplicationEventPublisher publisher,
            SharedAccess access,
            SessionClock clock,
            Function<StoredSession, Session> sessions) {
        this.source = source;
        this.publisher = publisher;
        this.clock = clock;
        this.sessions = sessions;
        watch = access.watchSessions(this::changed, this::publishStep);
    }

    /** Returns true for the first of the two threads that see it. */
    private boolean claim(String id, boolean ends) {
        Happening happening = new Happening(id, ends);
        synchronized (claimed) {
            boolean isFirst = claimed.add(happening);
            if (claimed.size() > MAX_REMEMBERED) {
                claimed.remove(claimed.iterator().next());
            }
            return isFirst;
        }
    }

    // ---- requests of this instance

    /** A listener may still change the session. */
    void created(Session session) {
        publish(new SessionCreatedEvent(source, session));
    }

    /** A session is about to be stored under an id that is new. */
    void stores(String id) {
        claim(id, false);
    }

    void deleted(Session session) {
        if (claim(session.getId(), true)) {
            publish(new SessionDeletedEvent(source, session));
        }
    }

    // ---- the others

    private void changed(byte @Nullable [] before, byte @Nullable [] after) {
        try {
            if (before == null && after != null) {
                added.add(StoredSession.CODEC.decode(after));
            } else if (before != null && after == null) {
                removed.add(StoredSession.CODEC.decode(before));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // which is logged
        }
    }

    /** A session that only got another id has left and entered with the same time of creation. */
    private void publishStep() {
        Set<Long> entered = new HashSet<>();
        Set<Long> left = new HashSet<>();
        added.forEach(session -> entered.add(session.createdMillis()));
        for (StoredSession session : removed) {
            if (entered.remove(session.createdMillis())) {
                left.add(session.createdMillis());
            } else if (claim(session.id(), true)) {
                publish(
                        session.mayHaveExpired(clock.logMillis() + LAG_MILLIS)
                                ? new SessionExpiredEvent(source, sessions.apply(session))
                                : new SessionDeletedEvent(source, sessions.apply(session)));
            }
        }
        for (StoredSession session : added) {
            if (!left.remove(session.createdMillis()) && claim(session.id(), false)) {
                created(sessions.apply(session));
            }
        }
        added.clear();
        removed.clear();
    }

    private void publish(AbstractSessionEvent event) {
        try {
            publisher.publishEvent(event);
        } catch (RuntimeException e) {
            LOG.error("A listener of a {} has failed", event.getClass().getSimpleName(), e);
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
