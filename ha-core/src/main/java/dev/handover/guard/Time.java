package dev.handover.guard;

import dev.handover.internal.Timers;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;

/** The clock and the timers of guards, which tests can replace. */
abstract class Time {
    /**
     * The monotonic clock of the machine. Guards have timers of their own, because calls and callbacks may block on
     * them.
     */
    static final Time SYSTEM = new Time() {
        private final Timers timers = new Timers("handover-guard");

        @Override
        long nanos() {
            return System.nanoTime();
        }

        @Override
        void sleep(long nanos) throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(nanos);
        }

        @Override
        void after(long nanos, Runnable task) {
            timers.after(nanos, TimeUnit.NANOSECONDS, task);
        }
    };

    private final Instant begin = Instant.now();
    private final long beginNanos = nanos();

    /** Returns the time of a monotonic clock, for differences only. */
    abstract long nanos();

    abstract void sleep(long nanos) throws InterruptedException;

    /** Runs the task later, on another thread. */
    abstract void after(long nanos, Runnable task);

    /** Gives a breaker this clock, if Resilience4j accepts one. */
    final CircuitBreakerConfig.Builder setIn(CircuitBreakerConfig.Builder breaker) {
        try {
            return breaker.clock(clock());
        } catch (NoSuchMethodError e) { // before 2.3, every breaker waits by the wall clock
            return breaker;
        }
    }

    /**
     * Returns the same time for Resilience4j. This clock is never set back, so a breaker is open for exactly as long as
     * it should be.
     */
    final Clock clock() {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return begin.plusNanos(nanos() - beginNanos);
            }
        };
    }
}
