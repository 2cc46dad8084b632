package dev.handover.spring.session;

import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SessionKeys;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.spring.session.StoredSession.Outline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the sessions within their part of the shared state, by ending those without a principal. Anyone can create such
 * sessions. A search looks at all sessions, and so frees a sixteenth of the budget at a time. Any thread.
 */
final class SessionBudget {
    private static final Logger LOG = Loggers.of(SharedSessionRepository.class);
    private static final int FREED_PART = 16;
    /** This part of the budget is kept free in a state that other maps fill, for writes that are under way. */
    private static final int SLACK_PART = 32;

    private static final int MAX_IN_A_COMMAND = 256;
    private static final int ATTEMPTS = 3;
    /** A session whose client has never returned is probably a crawler's, and ends this many times sooner. */
    private static final int UNUSED_WEIGHT = 8;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Candidate(String key, double weight, long bytes) {}

    private final Environment environment;
    private final SharedState shared;
    private final SharedAccess access;
    private final SessionClock clock;
    private final SharedMap<String, Outline> sessions;
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> search = new AtomicReference<>();
    /** Zero for half of the room. */
    private volatile long maxBytes;
    /** The last search has found too little, and no other one begins before this time. */
    private volatile long nextSearchNanos;

    /** Belongs to the thread that searches. */
    private long nextLogNanos;

    SessionBudget(Environment environment, SharedState shared, SessionClock clock) {
        this.environment = environment;
        this.shared = shared;
        this.clock = clock;
        access = shared.internals();
        sessions = shared.map(SessionKeys.SESSIONS, Outline.CODEC);
        nextSearchNanos = environment.nanoTime();
        nextLogNanos = nextSearchNanos;
    }

    void maxBytes(long bytes) {
        maxBytes = bytes;
    }

    long bytes() {
        long set = maxBytes;
        return set > 0 ? set : access.roomBytes() / 2;
    }

    private long excess(long more) {
        return access.bytesOf(SessionKeys.SESSIONS) + access.bytesOf(SessionKeys.PRINCIPALS) + more - bytes();
    }

    /** Returns how many bytes must go, for the budget or because the whole state is full. */
    private long lack(long more) {
        return Math.max(excess(more), more + part(SLACK_PART) - access.freeBytes());
    }

    private long part(int divisor) {
        return Math.min(bytes(), access.roomBytes()) / divisor;
    }

    /**
     * Makes room for a session to grow.
     *
     * @param key under which that session is stored; it is not ended
     * @throws OverloadedException if the sessions with a principal leave no room
     */
    void makeRoom(long more, String key) {
        for (int round = 0; round < ATTEMPTS && lack(more) > 0; round++) {
            if (environment.nanoTime() - nextSearchNanos < 0) {
                if (excess(more) > 0) {
                    throw access.refusals()
                            .refuse("the sessions of users who are logged in fill the "
                                    + (bytes() >> 10)
                                    + " KiB that all HTTP sessions may have. Give all instances more memory"
                                    + " (-Xmx), or raise handover.sessions.max-size");
                }
                return;
            }
            searchOrWait(more, key);
        }
    }

    private void searchOrWait(long more, String key) {
        CompletableFuture<Boolean> own = environment.newFuture();
        CompletableFuture<Boolean> other = search.compareAndExchange(null, own);
        if (other != null) {
            environment.join(other); // ends with the time-out of one of its commands
            return;
        }
        try {
            if (lack(more) > 0) {
                endAnonymous(more, key);
            }
        } finally {
            search.set(null);
            own.complete(true);
        }
    }

    private void endAnonymous(long more, String spared) {
        long begunNanos = environment.nanoTime();
        List<Candidate> candidates = candidates(spared);
        long searchNanos = environment.nanoTime() - begunNanos;
        long lacking = lack(more);
        long wanted = lacking + part(FREED_PART);
        int count = 0;
        long bytes = 0;
        while (count < candidates.size() && bytes < wanted) {
            bytes += candidates.get(count++).bytes;
        }
        for (int from = 0; from < count; from += MAX_IN_A_COMMAND) {
            remove(candidates.subList(from, Math.min(count, from + MAX_IN_A_COMMAND)));
        }
        access.awaitOwnChanges();
        long now = environment.nanoTime();
        if (bytes < lacking) {
            nextSearchNanos = now + Math.max(PAUSE_NANOS, 10 * searchNanos);
        }
        if (count > 0 && now - nextLogNanos >= 0) {
            nextLogNanos = now + QUIET_NANOS;
            LOG.warn(
                    "HTTP sessions without a login are ended early to make room ({} so far, logged once a minute). If"
                            + " they belong to users and not to a crawler, give all instances more memory (-Xmx), or"
                            + " raise handover.sessions.max-size",
                    access.refusals().evictedSessions());
        }
    }

    /** Large sessions that were unused for long come first. */
    private List<Candidate> candidates(String spared) {
        long now = clock.logMillis();
        List<Candidate> all = new ArrayList<>();
        sessions.view(Consistency.LOCAL).forEach((key, session) -> {
            if (session.isAnonymous() && !key.equals(spared)) {
                double age = Math.max(1, now - session.accessedLogMillis());
                all.add(new Candidate(
                        key, age * session.bytes() * (session.wasUsedAgain() ? 1 : UNUSED_WEIGHT), session.bytes()));
            }
        });
        all.sort(Comparator.comparingDouble(Candidate::weight).reversed().thenComparing(Candidate::key));
        return all;
    }

    /** Another instance may end the same sessions, or one of their users may log in. */
    private void remove(List<Candidate> chosen) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            SharedTransaction transaction = shared.transaction();
            int count = 0;
            for (Candidate candidate : chosen) {
                Outline present = transaction.get(sessions, candidate.key);
                if (present != null && present.isAnonymous()) {
                    transaction.remove(sessions, candidate.key);
                    count++;
                }
            }
            if (count == 0 || transaction.commit()) {
                access.refusals().sessionsEvicted(count);
                return;
            }
        }
    }
}
