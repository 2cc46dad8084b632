package dev.handover.spring.session;

import dev.handover.spring.session.SessionClock.Access;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.session.Session;

/** One request's copy of a session, which remembers what the request has changed. Any thread; no method waits. */
final class SharedSession implements Session {
    /** An older access does not come from a request, but from code that wants to age the session. */
    private static final long BACKDATED_MILLIS = 10_000;

    /**
     * What all sessions of a repository use.
     *
     * @param nextId gets the id under which a session is stored, and returns a new one
     */
    record Services(SessionClock clock, AttributeCodec codec, AccessWriter accesses, UnaryOperator<String> nextId) {}

    /**
     * An attribute as the request has got it.
     *
     * @param baseline its encoding before the request could modify it; null if that was not made
     */
    private record Decoded(Object value, byte[] stored, byte @Nullable [] baseline) {}

    private final Services services;
    private final SessionClock clock;

    // Guarded by this.
    /** The attributes that were decoded or set. Null is one that was removed, or cannot be decoded. */
    private final Map<String, @Nullable Object> values = new HashMap<>();

    private final Map<String, Decoded> decoded = new HashMap<>();
    private final Set<String> written = new TreeSet<>();
    private StoredSession base;
    private boolean isNew;
    private String id;
    private long timeoutMillis;
    private @Nullable Access access;
    private boolean backdated;
    private boolean accessNeedsSave;

    SharedSession(Services services, StoredSession base, boolean isNew) {
        this.services = services;
        this.base = base;
        this.isNew = isNew;
        clock = services.clock;
        id = base.id();
        timeoutMillis = base.timeoutMillis();
        access = isNew ? clock.access(Instant.ofEpochMilli(base.accessedMillis())) : null;
    }

    @Override
    public synchronized String getId() {
        return id;
    }

    @Override
    public synchronized String changeSessionId() {
        id = services.nextId.apply(base.id());
        return id;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the signature of Spring Session
    public synchronized <T> @Nullable T getAttribute(String name) {
        byte[] stored = name == null ? null : base.attributes().get(name);
        if (stored != null && !values.containsKey(name)) {
            Object value = services.codec.decodeOrNull(name, stored);
            values.put(name, value);
            if (value != null) {
                decoded.put(name, new Decoded(value, stored, services.codec.baseline(name, value)));
            }
        }
        return (T) values.get(name);
    }

    @Override
    public synchronized Set<String> getAttributeNames() {
        Set<String> names = new LinkedHashSet<>(base.attributes().keySet());
        names.addAll(written);
        names.removeIf(name -> getAttribute(name) == null);
        return names;
    }

    @Override
    public synchronized void setAttribute(String name, @Nullable Object value) {
        written.add(Objects.requireNonNull(name, "name"));
        values.put(name, value);
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public synchronized Instant getCreationTime() {
        return Instant.ofEpochMilli(base.createdMillis());
    }

    /** Begins to write the access now, because the session may expire before a long request saves it. */
    @Override
    public synchronized void setLastAccessedTime(Instant time) {
        Access now = clock.access(time);
        access = now;
        backdated = clock.ageMillis(now) > BACKDATED_MILLIS && now.wallMillis() < base.accessedMillis();
        if (!isNew && !backdated && clock.isDue(now, base)) {
            accessNeedsSave = !services.accesses.offer(base.id(), now);
        }
    }

    @Override
    public synchronized Instant getLastAccessedTime() {
        return Instant.ofEpochMilli(access == null ? base.accessedMillis() : access.wallMillis());
    }

    @Override
    public synchronized void setMaxInactiveInterval(Duration interval) {
        timeoutMillis = TimeUnit.MILLISECONDS.convert(interval);
    }

    @Override
    public synchronized Duration getMaxInactiveInterval() {
        return Duration.ofMillis(timeoutMillis);
    }

    @Override
    public synchronized boolean isExpired() {
        StoredSession own = own(base.principal(), base.attributes());
        return own.remainingMillis(clock.logMillis()) <= 0;
    }

    private StoredSession own(@Nullable String principal, SortedMap<String, byte[]> attributes) {
        return new StoredSession(
                id,
                base.createdMillis(),
                getLastAccessedTime().toEpochMilli(),
                access == null ? base.accessedLogMillis() : clock.logMillis(access),
                timeoutMillis,
                principal,
                attributes);
    }

    /** Returns what has to be stored; null if nothing. Setting an attribute to the value that it has is no change. */
    synchronized @Nullable SessionChange change() {
        SortedMap<String, byte[]> attributes = written.isEmpty() ? base.attributes() : new TreeMap<>(base.attributes());
        boolean setsAttributes = false;
        boolean setsPrincipal = false;
        boolean authenticates = false;
        for (String name : written) {
            Object value = values.get(name);
            byte[] bytes = value == null ? null : services.codec.encode(name, value);
            Decoded got = decoded.get(name);
            boolean isSetBack = got != null && got.value == value && got.stored == attributes.get(name);
            boolean namesPrincipal = Principals.isSource(name, value != null ? value : removed(name));
            authenticates |= namesPrincipal && value != null && !isSetBack;
            if (!Arrays.equals(bytes, attributes.get(name))
                    && !(isSetBack
                            && got != null
                            && services.codec.isUnchanged(name, bytes, got.stored, got.baseline))) {
                attributes.compute(name, (same, before) -> bytes);
                setsAttributes = true;
                setsPrincipal |= namesPrincipal;
            }
        }
        boolean setsTimeout = timeoutMillis != base.timeoutMillis();
        if (!(isNew || setsAttributes || setsTimeout || backdated || accessNeedsSave) && id.equals(base.id())) {
            return null;
        }
        String principal = setsPrincipal ? Principals.of(this) : base.principal();
        return new SessionChange(
                base,
                own(principal, attributes),
                isNew,
                access,
                backdated,
                setsTimeout,
                setsPrincipal,
                authenticates && principal != null);
    }

    /** Returns the former value of a removed attribute, if it may have been the login. */
    private @Nullable Object removed(String name) {
        byte[] stored = base.principal() == null ? null : base.attributes().get(name);
        return stored == null ? null : services.codec.decodeOrNull(name, stored);
    }

    /**
     * Notes that the change is stored. Attributes stay marked as written, so that the second save of a request notices
     * if their objects were modified.
     */
    synchronized void saved(SessionChange change) {
        base = change.own();
        isNew = false;
        backdated = false;
        accessNeedsSave = false;
    }

    /** Leaves out the id, which is a secret. */
    @Override
    public String toString() {
        return "SharedSession[created " + getCreationTime() + "]";
    }
}
