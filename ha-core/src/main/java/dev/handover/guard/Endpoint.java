package dev.handover.guard;

import dev.handover.guard.OutlierDetector.Admission;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.IllegalStateTransitionException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One endpoint of a group: its target and its guard. It reports the outcome of its calls to the group's detector of
 * outliers.
 */
final class Endpoint<T> {
    private static final long LAST_RESORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    final int number;
    final String name;
    final T target;
    final Guard guard;
    final AtomicInteger underWay = new AtomicInteger();
    private final List<Endpoint<T>> group;
    private final OutlierDetector detector;
    private final Time time;
    private final Guard pastBreaker;
    /** When it may next be called as a last resort, although an ejection or its breaker keeps calls away. */
    private final AtomicLong lastResortAt;

    Endpoint(List<Endpoint<T>> group, String name, T target, Guard guard, OutlierDetector detector, Time time) {
        this.group = group;
        number = group.size();
        this.name = name;
        this.target = target;
        this.guard = guard;
        this.detector = detector;
        this.time = time;
        pastBreaker = guard.pastBreaker();
        lastResortAt = new AtomicLong(time.nanos());
    }

    /** Returns whether this endpoint answers late, and no other one is known to do better. */
    private boolean mayBeLate() {
        return guard.layers().late.areAnswered() && group.stream().noneMatch(Endpoint::answersInTime);
    }

    private boolean answersInTime() {
        return guard.layers().answers() > 0 && !guard.layers().late.areAnswered() && !isKeptAway();
    }

    /** Begins a call; null if the endpoint is left out. One of the methods of the returned object must end the call. */
    @Nullable
    Use begin() {
        Admission admission = detector.admit(number);
        if (admission == Admission.NO) {
            return null;
        }
        if (admission == Admission.PROBE) {
            letThrough();
        }
        underWay.incrementAndGet();
        return new Use(admission == Admission.PROBE, false);
    }

    /**
     * Returns whether its ejection or its breaker keeps calls away. A breaker that was forced open does not count.
     */
    boolean isKeptAway() {
        CircuitBreaker.State state =
                guard.circuitBreaker().map(CircuitBreaker::getState).orElse(CircuitBreaker.State.CLOSED);
        return !isForcedOpen()
                && (state == CircuitBreaker.State.OPEN
                        || state == CircuitBreaker.State.HALF_OPEN
                        || detector.isEjected(number));
    }

    /** Returns whether it gets no ordinary calls, for whatever reason. */
    boolean isLost() {
        return isKeptAway() || isForcedOpen();
    }

    /** Returns whether the wait of its ejection, or else of its breaker, is over. */
    boolean isDue() {
        return !isForcedOpen()
                && (detector.isEjected(number)
                        ? detector.probedInNanos(number) <= 0
                        : guard.status().openFor().isZero());
    }

    boolean isForcedOpen() {
        return guard.layers().isSwitchedOpen()
                || guard.circuitBreaker()
                        .filter(breaker -> breaker.getState() == CircuitBreaker.State.FORCED_OPEN)
                        .isPresent();
    }

    /** Returns the nanoseconds until it may be called as a last resort. */
    long lastResortInNanos() {
        return lastResortAt.get() - time.nanos();
    }

    /** Reserves a call as a last resort, which is permitted twice a second; returns false if it is too early. */
    boolean takeLastResort() {
        long at = lastResortAt.get();
        long now = time.nanos();
        return now - at >= 0 && lastResortAt.compareAndSet(at, now + LAST_RESORT_NANOS);
    }

    /** Begins a call to an endpoint that is kept away, without regard to its ejection and its breaker. */
    Use beginLastResort() {
        underWay.incrementAndGet();
        return new Use(false, true);
    }

    /** Permits a probe now, because other endpoints that had failed at the same time answer again. */
    void probeSoon() {
        detector.probeSoon(number);
        letThrough();
    }

    /**
     * Sets an open breaker to half open. It has opened because of the same failures as the ejection, and would refuse
     * the probe.
     */
    private void letThrough() {
        try {
            guard.circuitBreaker()
                    .filter(breaker -> breaker.getState() == CircuitBreaker.State.OPEN)
                    .ifPresent(CircuitBreaker::transitionToHalfOpenState);
        } catch (IllegalStateTransitionException e) {
            // It was disabled after the check, so it permits the probe.
        }
    }

    /** Resets the breaker after a successful probe, so that it does not open because of earlier failures. */
    void foundWell() {
        guard.circuitBreaker()
                .filter(breaker -> !isForcedOpen() && guard.layers().switched.get() == null)
                .ifPresent(CircuitBreaker::reset);
    }

    /** One call, from its beginning to its end. */
    final class Use {
        private final boolean probe;
        final boolean lastResort;
        private final long begin = time.nanos();
        /** Whether the outcome was reported to the detector. */
        private final AtomicBoolean outcome = new AtomicBoolean();
        /** Whether the endpoint's guard has let an asynchronous call begin. Read on the thread that begins the call. */
        boolean begun;
        /**
         * The refusal by another guard within a call on the caller's thread. The endpoint's own guard refuses before
         * the call begins.
         */
        @Nullable
        GuardRefusedException refusedWithin;

        private Use(boolean probe, boolean lastResort) {
            this.probe = probe;
            this.lastResort = lastResort;
        }

        T target() {
            return target;
        }

        /** Returns the guard through which the call is made. */
        Guard guard() {
            return lastResort ? pastBreaker : guard;
        }

        /**
         * Counts a call that exceeds the time limit on its caller's thread as a failure, unless all endpoints
         * answer late. A probe always counts, because one that hangs would prevent further probes.
         */
        void overdue() {
            if ((probe || !mayBeLate()) && outcome.compareAndSet(false, true)) {
                detector.failed(number, probe, "a call is still running after the time limit");
            }
        }

        /** Returns whether to report the outcome. With the default time limit, an overdue call's answer counts, too. */
        private boolean counts(boolean answered) {
            return outcome.compareAndSet(false, true) || (answered && mayBeLate());
        }

        void succeeded() {
            underWay.decrementAndGet();
            if (!counts(true)) {
                return;
            }
            if (probe || lastResort) {
                foundWell();
            }
            detector.succeeded(number, time.nanos() - begin, probe || lastResort);
        }

        void failed(Throwable failure) {
            underWay.decrementAndGet();
            boolean answered = guard.layers().isAnswer(failure);
            if (!counts(answered)) {
                return;
            }
            if (failure instanceof GuardRefusedException || Layers.isBySwitch(failure)) { // refused within the call
                detector.abandoned(number, 0, probe);
            } else if (answered) {
                if (lastResort) {
                    foundWell();
                }
                detector.succeeded(number, time.nanos() - begin, probe || lastResort);
            } else {
                detector.failed(number, probe, failure.toString());
            }
        }

        /** Returns whether the call may be repeated at another endpoint after this failure. */
        boolean mayRetry(Throwable failure, boolean idempotent) {
            Layers layers = guard.layers();
            return layers.mayRetry(failure, idempotent)
                    && !(ClientErrors.includes(failure) && layers.isAnswer(failure));
        }

        /** Ends a call that the endpoint's own guard has refused. */
        void refused() {
            underWay.decrementAndGet();
            detector.abandoned(number, 0, probe);
        }

        /** Ends a call that its caller has cancelled, or has ended by a deadline. */
        void givenUp(boolean cancelled) {
            if (guard.layers().isHang(cancelled) && outcome.compareAndSet(false, true)) {
                detector.failed(number, probe, "its caller gave up waiting for the answer");
            }
            abandoned(false);
        }

        /**
         * Ends a call whose result is no longer needed. {@code beaten} says that another endpoint has answered first.
         */
        void abandoned(boolean beaten) {
            underWay.decrementAndGet();
            if (outcome.compareAndSet(false, true)) {
                detector.abandoned(number, beaten ? time.nanos() - begin : 0, probe);
            }
        }
    }
}
