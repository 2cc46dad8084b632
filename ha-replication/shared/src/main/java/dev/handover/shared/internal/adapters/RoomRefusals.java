package dev.handover.shared.internal.adapters;

import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The writes that this instance has refused for lack of room, and the sessions that it has evicted. Any thread. */
public final class RoomRefusals {
    private static final Logger LOG = Loggers.of("dev.handover.shared");
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The state machine of a shared state. */
    public interface Holder {
        RoomRefusals refusals();
    }

    private final Supplier<Environment> environment;

    // Guarded by this.
    private @Nullable String reason;
    private long refusedNanos;
    private long loggedNanos;
    private long count;
    private long evictedSessions;

    public RoomRefusals(Supplier<Environment> environment) {
        this.environment = environment;
    }

    /** Returns the exception for the caller. */
    public synchronized OverloadedException refuse(String why) {
        reason = why;
        refusedNanos = environment.get().nanoTime();
        if (count++ == 0 || refusedNanos - loggedNanos >= QUIET_NANOS) {
            loggedNanos = refusedNanos;
            LOG.warn("A write was refused ({} so far, logged once a minute): {}", count, why);
        }
        return new OverloadedException(why);
    }

    /** Returns the reason of a refusal in the last 30 s; null if there was none. */
    public synchronized @Nullable String recent() {
        return environment.get().nanoTime() - refusedNanos < REMEMBERED_NANOS ? reason : null;
    }

    public synchronized void sessionsEvicted(int sessions) {
        evictedSessions += sessions;
    }

    public synchronized long evictedSessions() {
        return evictedSessions;
    }
}
