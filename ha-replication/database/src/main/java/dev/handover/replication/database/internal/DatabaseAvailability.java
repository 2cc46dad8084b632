package dev.handover.replication.database.internal;

import dev.handover.coordination.Reachability;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Whether the database answers, and how long to pause after failures. Written on the store's thread. */
final class DatabaseAvailability {
    private static final Logger LOG = Loggers.of(DatabaseAvailability.class);
    private static final Reachability ANSWERS = new Reachability(true, "the database answers");
    private static final int DOUBLINGS = 5;

    private final Environment environment;
    private final Watchers watchers;
    private volatile Reachability state = new Reachability(false, "there is no connection to the database yet");
    private String lastFailure = "";
    /** Number of recent failures. A success does not reset it, because reads may succeed while all changes fail. */
    private int failures;

    private long failedNanos;
    private long pauseNanos;

    DatabaseAvailability(Environment environment, Watchers watchers) {
        this.environment = environment;
        this.watchers = watchers;
    }

    /** Returns whether the database answers. Any thread. */
    Reachability state() {
        return state;
    }

    /** Returns why a request has had no answer in time. */
    String reason() {
        if (!state.reachable()) {
            return state.detail();
        }
        return isRecent(environment.nanoTime())
                ? lastFailure
                : "the database has not completed the request within "
                        + TimeUnit.NANOSECONDS.toMillis(Timing.REQUEST_NANOS) + " ms";
    }

    private boolean isRecent(long nowNanos) {
        return failures > 0 && nowNanos - failedNanos < Timing.REQUEST_NANOS;
    }

    /** Returns the time until the next attempt is allowed. */
    long pauseNanos(long nowNanos) {
        return pauseNanos == 0 ? 0 : failedNanos + pauseNanos - nowNanos;
    }

    void answered() {
        set(ANSWERS);
    }

    void failed(DatabaseException failure) {
        LOG.debug("{}", failure.reason());
        long nowNanos = environment.nanoTime();
        failures = isRecent(nowNanos) ? Math.min(failures + 1, DOUBLINGS + 2) : 1;
        failedNanos = nowNanos;
        lastFailure = failure.reason();
        long longest = Timing.RETRY_NANOS >> (DOUBLINGS + 2 - failures);
        pauseNanos = failures == 1 ? 0 : environment.random().nextLong(longest / 2, longest);
        set(failure.isRefusal() ? ANSWERS : new Reachability(false, lastFailure));
    }

    private void set(Reachability next) {
        if (!next.equals(state)) {
            state = next;
            Watchers.report(watchers.reachability, next);
        }
    }
}
