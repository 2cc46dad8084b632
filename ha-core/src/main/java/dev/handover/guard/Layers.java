package dev.handover.guard;

import dev.handover.FencedException;
import dev.handover.HandoverException;
import dev.handover.guard.internal.BreakerState;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.guard.internal.ForcedBreakers;
import dev.handover.guard.internal.GuardCounts;
import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.IllegalStateTransitionException;
import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RequestNotPermitted;
import io.github.resilience4j.retry.MaxRetriesExceededException;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The layers of one guard. Each attempt passes them by {@link #admit} and {@link #enter}, and then by exactly one of
 * {@link #succeeded}, {@link #failed} and {@link #abandoned}. If it is overdue or given up, it is counted by {@link
 * #overdue}, {@link #timedOut} or {@link #givenUp}, and returns its permit separately.
 */
final class Layers implements BlockingCall.Counter {
    private static final Logger LOG = Loggers.of(Guard.class);
    private static final long SOONEST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LATEST_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The silence after which a service hangs, for a guard without a time limit. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The default of {@link GuardBuilder#notCarriedOut}. */
    static final Predicate<Exception> NO_FAILURE = failure -> false;

    final String name;
    /** The group to whose endpoint the guard belongs; empty if there is none. */
    final String group;
    /** Returns the operator's switch that applies to this guard now. */
    final Supplier<@Nullable BreakerSwitch> switched;

    final Time time;
    final boolean critical;
    final BreakerProbe service;
    final @Nullable CircuitBreaker breaker;
    final @Nullable Bulkhead bulkhead;
    final @Nullable Bulkhead reserve;
    final @Nullable TimeLimiter limiter;
    /** Whether the time limit is the default, which fails no blocking call and covers each element of a stream. */
    final boolean hasDefaultLimit;

    final @Nullable Deadlines deadlines;
    final @Nullable Retry retry;
    final ApplicationLayers shared;
    final LateCalls late;
    final Silence silence = new Silence();
    final Budget retries = new Budget(GuardBuilder.RETRY_PERCENT);
    final LongAdder unaffordable = new LongAdder();
    private final @Nullable BooleanSupplier rateLimit;
    final Predicate<? super Exception> notCarriedOut;
    private final AtomicBoolean explained = new AtomicBoolean();
    /** Counted here, because the breaker's own count begins again at each transition. */
    final LongAdder refusedOpen = new LongAdder();

    private final LongAdder refusedBySwitch = new LongAdder();
    private final LongAdder full = new LongAdder();
    private final LongAdder results = new LongAdder();
    /** Exceptions that count as answers, such as a 404. */
    private final LongAdder declined = new LongAdder();

    private final LongAdder fallbacks = new LongAdder();
    private final LongAdder fallbacksBySwitch = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final @Nullable AdaptiveBulkhead adaptive;
    private final OpenUntil openUntil;
    private final HungProbes probes;
    private final BreakerLog breakerLog;
    private volatile long meanNanos;

    /** When an open breaker permits calls again, as it was calculated when the breaker opened. */
    static final class OpenUntil {
        volatile long nanos;

        /** Calculates the time for a breaker of the application, which does not reveal it. */
        void follow(CircuitBreaker breaker, Time time) {
            IntervalFunction wait = breaker.getCircuitBreakerConfig().getWaitIntervalFunctionInOpenState();
            AtomicInteger openings = new AtomicInteger();
            Consumer<CircuitBreaker.State> entered = state -> {
                if (state == CircuitBreaker.State.OPEN) {
                    long millis = LongDurations.boundedMillis(wait.apply(openings.incrementAndGet()));
                    nanos = time.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
                } else if (state != CircuitBreaker.State.HALF_OPEN) {
                    openings.set(0);
                }
            };
            breaker.getEventPublisher()
                    .onStateTransition(
                            event -> entered.accept(event.getStateTransition().getToState()));
            entered.accept(breaker.getState());
        }
    }

    Layers(
            String name,
            String group,
            Supplier<@Nullable BreakerSwitch> switched,
            Time time,
            @Nullable CircuitBreaker breaker,
            OpenUntil openUntil,
            @Nullable Bulkhead bulkhead,
            @Nullable Bulkhead reserve,
            @Nullable BooleanSupplier rateLimit,
            @Nullable TimeLimiter limiter,
            boolean hasDefaultLimit,
            @Nullable Retry retry,
            ApplicationLayers shared,
            Predicate<? super Exception> notCarriedOut,
            boolean critical,
            BreakerProbe service) {
        this.name = name;
        this.group = group;
        this.switched = switched;
        this.critical = critical;
        this.service = service;
        this.time = time;
        this.breaker = breaker;
        this.openUntil = openUntil;
        this.bulkhead = bulkhead;
        this.reserve = reserve;
        this.rateLimit = rateLimit;
        this.limiter = limiter;
        this.hasDefaultLimit = hasDefaultLimit;
        this.retry = retry;
        this.shared = shared;
        this.notCarriedOut = notCarriedOut;
        probes = new HungProbes(time);
        late = new LateCalls(time, permit -> leave(permit, -1));
        breakerLog = new BreakerLog(name, time, () -> answers() + failed.sum(), this::isSwitchedOpen);
        adaptive = bulkhead instanceof AdaptiveBulkhead found ? found.watching(late) : null;
        deadlines = limiter == null ? null : new Deadlines(time, limitNanos());
    }

    /**
     * Asks the breaker and the application's rate limiter, or throws a {@link GuardRefusedException}. Returns the
     * nanoseconds to wait before {@link #enter}. With {@code pastBreaker}, an open breaker does not refuse the attempt,
     * but an operator's switch does.
     */
    long admit(boolean pastBreaker, long stamp) {
        BreakerSwitch decision = switched.get();
        if (decision != null && decision.open()) {
            refusedBySwitch.increment();
            silence.end();
            throw new GuardOpenException(name, decision);
        }
        if (decision == null && breaker != null && !pastBreaker && refuses(breaker)) {
            if (isSwitchedOpen()) { // the switch has begun since it was read above
                return admit(pastBreaker, stamp);
            }
            refusedOpen.increment();
            breakerLog.check(breaker);
            CircuitBreaker.State state = breaker.getState(); // a breaker refuses calls just before it shows as open
            state = state == CircuitBreaker.State.CLOSED ? CircuitBreaker.State.OPEN : state;
            if (state == CircuitBreaker.State.OPEN) {
                silence.end(); // a service that gets no calls cannot answer
            }
            throw new GuardOpenException(name, state.toString(), closedAgainIn(breaker));
        }
        RateLimiter rate = shared.rateLimiter();
        long wait = rate == null ? 0 : rate.reservePermission();
        if (wait < 0) {
            throw refused(new GuardFullException(name), false, pastBreaker, stamp);
        }
        return wait;
    }

    private boolean refuses(CircuitBreaker known) {
        try {
            boolean refuses = !known.tryAcquirePermission();
            if (refuses && shared.breaker() == null) {
                probes.refused(known);
            }
            return refuses;
        } catch (IllegalStateTransitionException e) { // its state was set between its own check and its change
            return false;
        }
    }

    boolean isSwitchedOpen() {
        BreakerSwitch decision = switched.get();
        return decision != null && decision.open();
    }

    /** Returns the bulkhead that has given a permit, or throws a {@link GuardFullException}; null if there is none. */
    @Nullable
    Bulkhead enter(boolean control, boolean pastBreaker, long stamp) {
        if (bulkhead == null || bulkhead.tryAcquirePermission()) {
            return withinRate(bulkhead, pastBreaker);
        }
        if (control && reserve != null && reserve.tryAcquirePermission()) {
            return withinRate(reserve, pastBreaker);
        }
        int hanging = (adaptive == null ? late.fill(permits()) : adaptive.isBlocked()) ? late.overdue() : 0;
        GuardFullException refusal = new GuardFullException(name, permits(), hanging, turnover());
        if (hanging > 0) {
            breakerLog.fullOfHangingCalls(refusal);
        }
        boolean hangs = hanging > 0 && (hasDefaultLimit ? !late.areAnswered() : late.fill(permits()));
        throw refused(refusal, hangs, pastBreaker, stamp);
    }

    /**
     * Counts a refusal as a failure if calls that hang have caused it. Between the application's layers, its own
     * settings decide that.
     */
    private GuardFullException refused(GuardFullException refusal, boolean hangs, boolean pastBreaker, long stamp) {
        full.increment();
        if (breaker != null && !pastBreaker) {
            if (shared.breaker() != null && shared.refused(refusal)) {
                Throwable seen = conventional(refusal);
                if (!isAnswer(seen)) {
                    breakerLog.countsAsFailure(seen);
                }
                notifyLayer(breaker, known -> known.onError(elapsed(0, stamp), TimeUnit.NANOSECONDS, seen));
            } else if (hangs) {
                recordTimeout(GuardTimeoutException.hanging(name, limit()), 0, true);
            } else {
                breaker.releasePermission();
            }
        }
        return refusal;
    }

    /** Returns the duration of an attempt for the breaker. */
    private long elapsed(long nanos, long stamp) {
        CircuitBreaker known = shared.breaker();
        return known == null ? nanos : known.getTimestampUnit().toNanos(known.getCurrentTimestamp() - stamp);
    }

    /** Returns Resilience4j's exception for a refusal or time-out of this guard, and other failures unchanged. */
    Throwable conventional(Throwable failure) {
        if (failure instanceof GuardTimeoutException timeout && timeout.guard().equals(name)) {
            return new TimeoutException(timeout.getMessage());
        }
        if (failure instanceof GuardOpenException open && open.guard().equals(name) && breaker != null) {
            return CallNotPermittedException.createCallNotPermittedException(breaker);
        }
        if (failure instanceof GuardFullException refusal && refusal.guard().equals(name)) {
            RateLimiter rate = shared.rateLimiter();
            if (refusal.isBeyondRate()) {
                return rate == null ? failure : RequestNotPermitted.createRequestNotPermitted(rate);
            }
            return bulkhead == null ? failure : BulkheadFullException.createBulkheadFullException(bulkhead);
        }
        return failure;
    }

    /** Asks the rate limit last, so that a call that is refused for another reason costs none of its permits. */
    private @Nullable Bulkhead withinRate(@Nullable Bulkhead held, boolean pastBreaker) {
        boolean allowed = false;
        try {
            allowed = rateLimit == null || rateLimit.getAsBoolean();
        } finally { // also if it throws
            if (!allowed) {
                leave(held, -1);
                if (breaker != null && !pastBreaker) {
                    breaker.releasePermission();
                }
            }
        }
        if (!allowed) {
            full.increment();
            throw new GuardFullException(name);
        }
        return held;
    }

    void succeeded(@Nullable Bulkhead held, long nanos, long stamp, @Nullable Object result) {
        leave(held, nanos);
        answered(results, nanos);
        long mean = meanNanos;
        meanNanos = mean == 0 ? nanos : mean + (nanos - mean) / 16; // an estimate, so lost updates do no harm
        notifyLayer(breaker, known -> known.onResult(elapsed(nanos, stamp), TimeUnit.NANOSECONDS, result));
        notifyLayer(limiter, TimeLimiter::onSuccess);
        if (shared.rateLimiter() != null) {
            notifyLayer(shared.rateLimiter(), known -> known.onResult(result));
        }
    }

    void failed(@Nullable Bulkhead held, long nanos, long stamp, Throwable failure) {
        if (isBySwitch(failure)) { // otherwise the switch would open this breaker on all instances
            abandoned(held);
            return;
        }
        leave(held, -1);
        if (isAnswer(failure)) {
            answered(declined, nanos);
        } else {
            failed.increment();
        }
        notifyLayer(breaker, known -> known.onError(elapsed(nanos, stamp), TimeUnit.NANOSECONDS, failure));
        notifyLayer(limiter, known -> known.onError(failure));
        notifyLayer(shared.rateLimiter(), known -> known.onError(failure));
    }

    /** Returns whether the failure, or one of its first causes, is a refusal because of an operator's switch. */
    static boolean isBySwitch(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < ClientErrors.MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof CallNotPermittedException plain
                    ? ForcedBreakers.isSwitchedOpen(plain.getCausingCircuitBreakerName())
                    : cause instanceof GuardRefusedException refusal && refusal.bySwitch) {
                return true;
            }
        }
        return false;
    }

    private void answered(LongAdder kind, long nanos) {
        kind.increment();
        silence.end();
        if (hasDefaultLimit && nanos > limitNanos()) {
            late.answered(nanos);
        }
    }

    /** Returns whether the failure counts as an answer: the breaker does not record it, and no guard refused. */
    boolean isAnswer(Throwable failure) {
        if (breaker == null || failure instanceof GuardRefusedException) {
            return failure instanceof FencedException || ClientErrors.includes(failure);
        }
        try {
            CircuitBreakerConfig config = breaker.getCircuitBreakerConfig();
            return config.getIgnoreExceptionPredicate().test(failure)
                    || !config.getRecordExceptionPredicate().test(failure);
        } catch (Throwable e) { // thrown by the application's predicate; the breaker logs it, too
            return false;
        }
    }

    GuardTimeoutException timedOut(@Nullable Bulkhead held, long nanos, long stamp, boolean ofStream) {
        sample(held, nanos);
        failed.increment();
        GuardTimeoutException failure = ofStream && hasDefaultLimit
                ? GuardTimeoutException.silentStream(name, limit())
                : new GuardTimeoutException(name, limit());
        recordTimeout(failure, elapsed(nanos, stamp), hasDefaultLimit && shared.breaker() == null);
        notifyLayer(shared.rateLimiter(), known -> known.onError(conventional(failure)));
        notifyLayer(limiter, known -> known.onError(new TimeoutException(failure.getMessage())));
        return failure;
    }

    /**
     * Returns whether a blocking call counts as a failure at the time limit. Otherwise its real outcome counts: with
     * the default limit, in the application's breaker, and in one that would take a time-out for a success.
     */
    @Override
    public boolean countsOverdue() {
        GuardTimeoutException failure = GuardTimeoutException.stillRunning(name, limit());
        return !hasDefaultLimit && shared.breaker() == null && !(isAnswer(failure) && isAnswer(conventional(failure)));
    }

    @Override
    public void addOverdue(int calls) {
        late.overdueWithPermit.addAndGet(calls);
        if (calls > 0 && hasDefaultLimit && isProbing()) {
            notifyLayer(breaker, CircuitBreaker::releasePermission); // another call can be a probe meanwhile
        }
    }

    /**
     * Counts a call on its caller's thread that has exceeded the time limit. The call continues and keeps its permit.
     */
    @Override
    public void overdue() {
        failed.increment();
        GuardTimeoutException failure = GuardTimeoutException.stillRunning(name, limit());
        recordTimeout(failure, limitNanos(), false);
        notifyLayer(limiter, known -> known.onError(new TimeoutException(failure.getMessage())));
    }

    /** A breaker that lists its failures knows the JDK's time-out, and would count the guard's as a success. */
    private Throwable recordable(CircuitBreaker known, GuardTimeoutException failure) {
        CircuitBreakerConfig config = known.getCircuitBreakerConfig();
        Predicate<Throwable> listed = config.getRecordExceptionPredicate().or(config.getIgnoreExceptionPredicate());
        return shared.breaker() == null && listed.test(failure) ? failure : conventional(failure);
    }

    /**
     * Records that a caller gives up a call, and returns whether the service hangs: it has answered nothing for the
     * time limit, from the first such call. Without a time limit, only a deadline says that an answer was due.
     */
    boolean isHang(boolean cancelled) {
        return limiter != null
                ? silence.givenUp(time.nanos()) >= limitNanos()
                : !cancelled && silence.givenUp(time.nanos()) >= SILENCE_NANOS;
    }

    /** Returns whether the guard's own breaker waits for the outcomes of its probes. */
    boolean isProbing() {
        return breaker != null && shared.breaker() == null && breaker.getState() == CircuitBreaker.State.HALF_OPEN;
    }

    long answers() {
        return results.sum() + declined.sum();
    }

    void fellBack(Throwable failure) {
        (isBySwitch(failure) ? fallbacksBySwitch : fallbacks).increment();
    }

    GuardCounts counts() {
        long failures = declined.sum() + failed.sum() + refusedOpen.sum() + full.sum();
        return new GuardCounts(results.sum(), failures, fallbacks.sum(), switched.get() != null);
    }

    /** Counts an attempt that has ended without an outcome of its own: as a failure if it hung, and else not at all. */
    void givenUp(long nanos, boolean hung) {
        if (hung) {
            failed.increment();
            recordTimeout(GuardTimeoutException.hanging(name, limit()), nanos, true);
        } else {
            abandoned(null);
        }
    }

    /** Records a time-out. With {@code atLeastSlow}, a breaker that takes it for a success counts a slow one. */
    private void recordTimeout(GuardTimeoutException timeout, long nanos, boolean atLeastSlow) {
        notifyLayer(breaker, known -> {
            Throwable failure = recordable(known, timeout);
            Duration slow = known.getCircuitBreakerConfig().getSlowCallDurationThreshold();
            known.onError(atLeastSlow && isAnswer(failure) ? slow.toNanos() + 1 : nanos, TimeUnit.NANOSECONDS, failure);
        });
    }

    /** Ends a call that found no free thread in time. */
    GuardTimeoutException notBegun(@Nullable Bulkhead held, long nanos, boolean hung) {
        leave(held, -1);
        givenUp(nanos, hung);
        GuardTimeoutException failure = GuardTimeoutException.notBegun(name, limit());
        notifyLayer(limiter, known -> known.onError(new TimeoutException(failure.getMessage())));
        return failure;
    }

    /** Returns whether a call that is given up is cancelled, and its thread interrupted. */
    boolean interrupts() {
        return limiter == null || limiter.getTimeLimiterConfig().shouldCancelRunningFuture();
    }

    /**
     * Notifies a layer of an event. This calls predicates and listeners of the application. If they throw, this is
     * logged and the call continues. A switched breaker records nothing, and may have no window for an outcome.
     */
    private <L> void notifyLayer(@Nullable L layer, Consumer<? super L> event) {
        if (layer != null && (layer != breaker || switched.get() == null)) {
            try {
                event.accept(layer);
                if (layer == breaker && breaker != null) {
                    breakerLog.check(breaker);
                }
            } catch (Throwable e) {
                LOG.error("guard '{}': a predicate or listener of {} failed", name, layer, e);
                if (layer == breaker && breaker != null) {
                    breaker.releasePermission(); // of a probe whose outcome was not recorded
                }
            }
        }
    }

    /**
     * Ends an attempt that was not begun or whose result is no longer needed. Nothing is recorded about the called
     * service.
     */
    void abandoned(@Nullable Bulkhead held) {
        leave(held, -1);
        if (breaker != null) {
            breaker.releasePermission();
            probes.returned();
        }
    }

    /** Returns the permit, and does nothing else. A negative latency is not measured. */
    void leave(@Nullable Bulkhead held, long sampleNanos) {
        if (held != null) {
            notifyLayer(held, Bulkhead::onComplete);
            sample(held, sampleNanos);
        }
    }

    /** Calls that hang are no demand, so the quick answers beside them must not raise an adaptive limit. */
    private void sample(@Nullable Bulkhead held, long nanos) {
        if (adaptive != null && held == adaptive && nanos >= 0 && (late.overdue() == 0 || !late.fill(permits()))) {
            adaptive.sample(nanos);
        }
    }

    /** Returns the present limit of the bulkhead; 0 if there is none. */
    int permits() {
        return bulkhead == null ? 0 : bulkhead.getMetrics().getMaxAllowedConcurrentCalls();
    }

    /**
     * Returns whether and when a failed attempt is repeated.
     *
     * @return nanoseconds to wait; negative if it is not repeated
     */
    long retryIn(Retry.AsyncContext<?> context, Throwable failure, boolean repeatable) {
        Retry known = retry;
        if (known != null && shared.retry() != null) {
            boolean allowed = (repeatable && shared.refused(failure)) || mayRetry(failure, repeatable);
            return allowed ? paid(known, () -> context.onError(conventional(failure))) : -1;
        }
        if (known == null || !mayRetry(failure, repeatable)) {
            return -1;
        }
        return paid(known, () -> context.onError(failure));
    }

    /** Returns the same for an attempt that has succeeded with a result that the retry settings do not accept. */
    <T extends @Nullable Object> long retryResultIn(Retry.AsyncContext<T> context, T result, boolean idempotent) {
        Retry known = retry;
        return known == null || !idempotent || known.getRetryConfig().getResultPredicate() == null
                ? -1
                : paid(known, () -> context.onResult(result));
    }

    /**
     * Returns the wait in nanoseconds that the retry settings demand; negative if there is no retry, or if the budget
     * is used up.
     */
    private long paid(Retry known, LongSupplier decision) {
        long millis;
        try {
            millis = decision.getAsLong();
        } catch (Throwable e) {
            LOG.error("guard '{}': a predicate or listener of {} failed; the call is not tried again", name, known, e);
            return -1;
        }
        if (millis >= 0 && shared.retry() == null && !retries.spend()) {
            unaffordable.increment();
            return -1;
        }
        return millis < 0 ? -1 : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /**
     * Reports that the last attempt has succeeded.
     *
     * @throws MaxRetriesExceededException if the retry settings demand this for a result that they do not accept
     */
    void completed(Retry.AsyncContext<?> context) {
        try {
            context.onComplete();
        } catch (MaxRetriesExceededException e) {
            throw e;
        } catch (Throwable e) {
            LOG.error("guard '{}': a listener of its retries failed", name, e);
        }
    }

    /**
     * Returns whether a call may be repeated after this failure. A call that a guard has refused is not repeated. A
     * call that is not idempotent is repeated only if the application declares that this failure means "not carried
     * out": the failure itself cannot prove this, because it may come from a later step of the call, after an earlier
     * one was carried out.
     */
    boolean mayRetry(Throwable failure, boolean idempotent) {
        if (failure instanceof GuardRefusedException
                || failure instanceof InterruptedException
                || !(failure instanceof Exception known)
                || (failure instanceof HandoverException advising
                        && advising.retry() == HandoverException.Retry.NEVER)) {
            return false;
        }
        if (idempotent || isDeclaredNotCarriedOut(known)) {
            return true;
        }
        explainOnce(known);
        return false;
    }

    private boolean isDeclaredNotCarriedOut(Exception failure) {
        try {
            return notCarriedOut.test(failure);
        } catch (Throwable e) {
            LOG.error("guard '{}': notCarriedOut failed on {}; the call is not made again", name, failure, e);
            return false;
        }
    }

    /** Logs once why a call is not repeated after a failure that looks as if nothing was sent. */
    private void explainOnce(Exception failure) {
        boolean looksUnsent = failure instanceof ConnectException
                || failure instanceof UnknownHostException
                || (failure instanceof HandoverException advising && advising.retry() == HandoverException.Retry.SAFE);
        if (looksUnsent && explained.compareAndSet(false, true)) {
            LOG.warn(
                    "guard '{}': a call is not made again after {}, because an earlier step of it may have been carried"
                            + " out. Use idempotent() for calls that may be made twice, or declare with"
                            + " notCarriedOut(...) which failures mean that nothing was sent. This is logged once",
                    name,
                    failure.toString());
        }
    }

    GuardStatus status() {
        int permits = permits();
        int inUse = bulkhead == null
                ? 0
                : adaptive != null
                        ? adaptive.inFlight()
                        : permits - bulkhead.getMetrics().getAvailableConcurrentCalls();
        // A switch begins before its state is set, and ends after it. Looking twice never takes it for the
        // application's.
        BreakerSwitch before = switched.get();
        CircuitBreaker.State state = breaker == null ? null : breaker.getState();
        BreakerSwitch decision = before != null ? before : switched.get();
        BreakerState own = state == null ? BreakerState.NONE : BreakerState.valueOf(state.name());
        return new GuardStatus(
                name,
                decision == null ? own.text() : decision.state(),
                state == CircuitBreaker.State.OPEN
                        ? Duration.ofNanos(Math.max(0, openUntil.nanos - time.nanos()))
                        : Duration.ZERO,
                inUse,
                permits,
                refusedOpen.sum() + refusedBySwitch.sum(),
                full.sum(),
                retries.left(),
                unaffordable.sum(),
                answers(),
                failed.sum(),
                late.givenUp(),
                fallbacks.sum() + fallbacksBySwitch.sum());
    }

    /** Returns the time limit; {@link Long#MAX_VALUE} if there is none. */
    long limitNanos() {
        return limiter == null ? Long.MAX_VALUE : LongDurations.bounded(limit()).toNanos();
    }

    Duration limit() {
        return limiter == null ? Duration.ZERO : limiter.getTimeLimiterConfig().getTimeoutDuration();
    }

    /** Returns when the present permits have probably been returned: after about the duration of a call. */
    Duration turnover() {
        return Duration.ofNanos(Math.max(SOONEST_NANOS, Math.min(LATEST_NANOS, meanNanos)));
    }

    private Duration closedAgainIn(CircuitBreaker known) {
        if (known.getState() == CircuitBreaker.State.OPEN) {
            return Duration.ofNanos(Math.max(SOONEST_NANOS, openUntil.nanos - time.nanos()));
        }
        return turnover(); // its probes are in progress
    }
}
