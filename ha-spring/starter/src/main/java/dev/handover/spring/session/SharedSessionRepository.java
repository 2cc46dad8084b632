package dev.handover.spring.session;

import dev.handover.HandoverException;
import dev.handover.internal.Environment;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.MockCheck;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.MapSession;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/**
 * Stores the sessions of Spring Session in a {@link SharedState}. A servlet application with {@code
 * spring-session-core} gets it as a bean, unless it has another {@code SessionRepository}.
 *
 * <ul>
 *   <li>A read returns everything that any instance has saved or deleted before.
 *   <li>A save writes only what was set or removed, so concurrent requests keep each other's attributes. It is atomic,
 *       also with a new id, and never brings back a session that was deleted or has expired.
 *   <li>A save without a change waits for no disk. The last access is written in the background, after a twentieth of
 *       the timeout or a minute, whichever is less. An idle session ends up to twice that time late, or 40 s
 *       more with a timeout of a minute or longer. It ends early only if an access cannot be written in time, for
 *       example because its instance dies.
 *   <li>All sessions together have a {@linkplain #setMaxBytes budget}. When it is used up, sessions without a
 *       principal end early. If none is left, new and larger sessions are refused.
 *   <li>An attribute that cannot be decoded counts as absent, and is logged.
 * </ul>
 *
 * <p>Methods block, and throw a {@link dev.handover.HandoverException} if the shared state does not answer or is full.
 * A write with an unknown outcome is repeated for 15 s. Any thread may call them.
 */
public final class SharedSessionRepository implements FindByIndexNameSessionRepository<Session>, AutoCloseable {
    private static final long JUST_FAILED_MILLIS = 500;

    private final Environment environment;
    private final SessionClock clock;
    private final SharedAccess access;
    private final SessionBudget budget;
    private final SessionStore store;
    private final SharedSession.Services services;

    /** The stored id for each new one that is not saved yet. An entry ends with the session object that has the id. */
    private final Map<String, String> storedIds = Collections.synchronizedMap(new WeakHashMap<>());

    /** The sessions that were announced as created, and are not stored yet. */
    private final Map<String, WeakReference<Session>> unsaved = Collections.synchronizedMap(new WeakHashMap<>());

    /** The calls that have just failed: reads by their id, and saves by their session object. */
    private final Map<Object, HandoverException> failures = new ConcurrentHashMap<>();

    private volatile @Nullable SessionEvents events;
    private volatile Duration timeout = MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
    private volatile SessionIdGenerator ids;

    /**
     * Creates a repository, without waiting for other instances.
     *
     * @param attributes stores the value of each attribute; the same on all instances
     */
    public SharedSessionRepository(SharedState shared, Codec<Object> attributes) {
        access = MockCheck.requireReal(shared, "sessions").internals();
        ReplicatedLog log = access.log();
        environment = Environment.ofHolder(log);
        clock = new SessionClock(environment, log);
        budget = new SessionBudget(environment, shared, clock);
        store = new SessionStore(environment, shared, clock, budget);
        ids = () -> environment.randomUuid().toString();
        services = new SharedSession.Services(
                clock,
                new AttributeCodec(Objects.requireNonNull(attributes, "attributes")),
                new AccessWriter(environment, store),
                this::nextId);
    }

    /**
     * Sets the timeout of new sessions, 30 minutes by default.
     *
     * @param interval at least a millisecond, or negative for sessions that never expire
     */
    public void setDefaultMaxInactiveInterval(Duration interval) {
        if (TimeUnit.MILLISECONDS.convert(interval) == 0) {
            throw new IllegalArgumentException("a session timeout of " + interval + " would end each session at once."
                    + " Choose a longer one, or -1 for sessions that never expire");
        }
        timeout = interval;
    }

    /** Sets the source of ids, random UUIDs by default. */
    public void setSessionIdGenerator(SessionIdGenerator generator) {
        ids = Objects.requireNonNull(generator, "generator");
    }

    /** Sets the memory for all sessions. The default is half of the shared state's room. */
    public void setMaxBytes(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("sessions cannot have " + bytes + " bytes; choose a size above zero");
        }
        budget.maxBytes(bytes);
    }

    /**
     * Publishes a {@code SessionCreatedEvent}, {@code SessionDeletedEvent} or {@code SessionExpiredEvent} from now on,
     * for the sessions of all instances. Those that a call of this repository causes are published on its thread. The
     * others come from a thread of their own, which misses sessions that begin and end while a listener is busy.
     */
    public synchronized void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        endEvents();
        events =
                new SessionEvents(this, Objects.requireNonNull(publisher, "publisher"), access, clock, this::sessionOf);
    }

    private synchronized void endEvents() {
        SessionEvents present = events;
        events = null;
        if (present != null) {
            present.close();
        }
    }

    private Session sessionOf(StoredSession stored) {
        return new SharedSession(services, stored, false);
    }

    private String nextId(String storedId) {
        String id = ids.generate();
        storedIds.put(id, storedId);
        return id;
    }

    @Override
    public Session createSession() {
        long now = clock.now().toEpochMilli();
        long timeoutMillis = TimeUnit.MILLISECONDS.convert(timeout);
        StoredSession empty = new StoredSession(ids.generate(), now, now, 0, timeoutMillis, null, new TreeMap<>());
        Session session = new SharedSession(services, empty, true);
        SessionEvents published = events;
        if (published != null) {
            unsaved.put(empty.id(), new WeakReference<>(session));
            published.created(session);
        }
        return session;
    }

    /**
     * Stores the changes of a session. They are dropped if it was deleted meanwhile, as by a logout.
     *
     * @throws IllegalStateException if such a session has a new id, which the client must not get. After a login in the
     *     same request, it is stored instead, because a double click causes two logins
     * @throws IllegalArgumentException if an attribute cannot be encoded, or another kind of repository made the
     *     session
     */
    @Override
    public void save(Session session) {
        if (!(session instanceof SharedSession own)) {
            throw new IllegalArgumentException("a " + session.getClass().getName()
                    + " cannot be saved here; use the sessions of createSession and findById");
        }
        SessionChange change = own.change();
        if (change == null) {
            return;
        }
        SessionEvents published = events;
        if (published != null && change.isNew()) {
            published.stores(change.own().id());
        }
        if (!unlessJustFailed(own, () -> store.save(change)) && change.changesId()) {
            throw new IllegalStateException("the id of an HTTP session was not changed, because the session has ended,"
                    + " or a concurrent login has changed its id first");
        }
        own.saved(change);
        if (change.isNew()) {
            unsaved.remove(change.base().id());
        }
        storedIds.remove(change.own().id());
    }

    /**
     * Returns false if {@link #save} would do nothing. Not for applications.
     *
     * @hidden
     */
    public boolean needsWrite(Session session) {
        return !(session instanceof SharedSession own) || own.change() != null;
    }

    /** The filter of Spring Session repeats a call right after its failure, and the client would wait twice. */
    private <T extends @Nullable Object> T unlessJustFailed(Object subject, Supplier<T> call) {
        HandoverException earlier = failures.get(subject);
        if (earlier != null) {
            throw earlier;
        }
        try {
            return call.get();
        } catch (HandoverException e) {
            if (!Thread.currentThread().isInterrupted()) { // which says nothing about other requests
                failures.put(subject, e);
                environment
                        .timers()
                        .after(JUST_FAILED_MILLIS, TimeUnit.MILLISECONDS, () -> failures.remove(subject, e));
            }
            throw e;
        }
    }

    @Override
    public @Nullable Session findById(String id) {
        StoredSession stored = unlessJustFailed(id, () -> store.find(id));
        return stored == null ? null : sessionOf(stored);
    }

    @Override
    public void deleteById(String id) {
        String storedId = storedIds.get(id);
        if (storedId != null) {
            delete(storedId);
        }
        delete(id);
    }

    private void delete(String id) {
        StoredSession stored = store.delete(id);
        WeakReference<Session> created = unsaved.remove(id);
        Session session = stored != null ? sessionOf(stored) : created == null ? null : created.get();
        SessionEvents published = events;
        if (published != null && session != null) {
            published.deleted(session);
        }
    }

    /** Returns the sessions of a principal by their ids, without looking at others. There is no other index. */
    @Override
    public Map<String, Session> findByIndexNameAndIndexValue(String indexName, String indexValue) {
        Map<String, Session> found = new LinkedHashMap<>();
        if (PRINCIPAL_NAME_INDEX_NAME.equals(indexName) && indexValue != null) {
            for (StoredSession stored : store.findAll(indexValue)) {
                found.put(stored.id(), sessionOf(stored));
            }
        }
        return found;
    }

    /** Waits up to two seconds for accesses that are not written yet, and ends the threads that write them. */
    @Override
    public void close() {
        endEvents();
        services.accesses().close();
    }
}
