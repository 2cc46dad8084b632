package dev.handover.guard;

import dev.handover.FencedException;
import dev.handover.guard.internal.ForcedBreakers;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.timelimiter.TimeLimiter;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Guard}. The defaults are a circuit breaker, an adaptive bulkhead, a time limit of 2 s, and no
 * retries. A guard with a layer {@linkplain GuardRegistry#sharing of the application} has no default bulkhead and no
 * default time limit, because these would fail calls that Resilience4j alone lets succeed.
 */
public final class GuardBuilder {
    /** Maximum number of retries per hundred calls. */
    static final int RETRY_PERCENT = 10;

    private final String name;
    private Time time = Time.SYSTEM;
    private @Nullable GuardRegistry registry;
    private boolean breaking = true;
    private Consumer<CircuitBreakerConfig.Builder> breaker = settings -> {};
    private @Nullable Predicate<Throwable> ignored;
    private @Nullable Predicate<Throwable> recorded;
    private boolean bulkheaded = true;
    private int fixedLimit;
    private AdaptiveLimit adaptiveLimit = AdaptiveLimit.DEFAULTS;
    private int reserve = 2;
    private @Nullable BooleanSupplier rateLimit;
    private @Nullable Duration timeLimit = Duration.ofSeconds(2);
    private boolean interrupting = true;
    private @Nullable Consumer<RetryConfig.Builder<Object>> retry;
    private Predicate<? super Exception> notCarriedOut = Layers.NO_FAILURE;

    private boolean critical;
    /** The group to whose endpoint the guard belongs; empty if there is none. */
    private String group = "";

    private boolean setsBreaker;
    private boolean setsBulkhead;
    private boolean setsTimeLimit;
    private boolean setsDuration;
    private @Nullable Supplier<? extends CompletionStage<?>> probe;

    GuardBuilder(String name) {
        if (name.isBlank() || name.length() > 64) {
            throw new IllegalArgumentException(
                    "guard name '" + name + "' is blank or longer than 64; name what is called");
        }
        this.name = name;
    }

    /**
     * Changes the settings of Resilience4j's circuit breaker. By default it opens when half of the last 50 calls
     * failed, after at least 10 calls, or when 80 % took longer than 60 s or a time limit that you have set. It stays
     * open for 1 s, then twice as long each time up to 30 s, then permits 3 probes. All exceptions count as failures,
     * except refusals of inner guards and {@link FencedException}, which are answers. From Resilience4j 2.3 on, the
     * clock is the guard's own.
     *
     * <p>Unless the settings name the exceptions to record, an HTTP status of 4xx other than 408 and 429 counts as a
     * success. It is read from {@code getStatusCode()}, {@code statusCode()} or {@code status()} of the exception or of
     * a cause.
     */
    public GuardBuilder circuitBreaker(Consumer<CircuitBreakerConfig.Builder> settings) {
        setsBreaker = true;
        breaking = true;
        breaker = settings;
        return this;
    }

    /** Sets the usual settings of the circuit breaker, without types of Resilience4j. */
    public GuardBuilder circuitBreaker(BreakerSettings settings) {
        return circuitBreaker(settings::applyTo);
    }

    /** Sets further exceptions that the circuit breaker counts neither as a failure nor as a success. */
    public GuardBuilder ignoreExceptions(Predicate<? super Throwable> exceptions) {
        setsBreaker = true;
        ignored = exceptions::test;
        return this;
    }

    /** Sets the only exceptions that the circuit breaker counts as failures, besides the guard's time-outs. */
    public GuardBuilder recordExceptions(Predicate<? super Throwable> exceptions) {
        Objects.requireNonNull(exceptions, "exceptions");
        setsBreaker = true;
        recorded = failure -> failure instanceof GuardTimeoutException || exceptions.test(failure);
        return this;
    }

    /** Removes the circuit breaker, for calls where a refusal is worse than another failure. */
    public GuardBuilder withoutCircuitBreaker() {
        setsBreaker = true;
        breaking = false;
        return this;
    }

    /**
     * Limits the number of concurrent calls; 1 or more. Further calls are refused at once, not queued. Too big: a slow
     * service occupies all threads; too small: calls are refused although the service has capacity.
     */
    public GuardBuilder bulkhead(int concurrentCalls) {
        if (concurrentCalls < 1) {
            throw new IllegalArgumentException(
                    "bulkhead of " + concurrentCalls + " calls lets nothing through; use 1 or more");
        }
        setsBulkhead = true;
        bulkheaded = true;
        fixedLimit = concurrentCalls;
        return this;
    }

    /**
     * Sets a limit of concurrent calls that adapts to the measured latency. This is the default, with {@link
     * AdaptiveLimit#DEFAULTS}.
     */
    public GuardBuilder bulkhead(AdaptiveLimit limit) {
        setsBulkhead = true;
        bulkheaded = true;
        fixedLimit = 0;
        adaptiveLimit = limit;
        return this;
    }

    /** Permits any number of concurrent calls. */
    public GuardBuilder withoutBulkhead() {
        setsBulkhead = true;
        bulkheaded = false;
        return this;
    }

    /**
     * Limits the calls in a time, for example with {@code rateLimit(limit::tryAcquire)} and a {@code SharedLimit},
     * which all instances share. It is asked last, so calls that are refused for another reason do not count. Calls
     * beyond it are refused with a {@link GuardFullException}. Default: no limit.
     *
     * @param permit returns at once whether one more call is allowed. If it throws, the call is not made, and the
     *     caller gets the exception
     */
    public GuardBuilder rateLimit(BooleanSupplier permit) {
        rateLimit = Objects.requireNonNull(permit, "permit");
        return this;
    }

    /** Sets how many calls of {@link Guard#control} are permitted when the bulkhead is full. Default 2; 0 for none. */
    public GuardBuilder controlReserve(int concurrentCalls) {
        if (concurrentCalls < 0) {
            throw new IllegalArgumentException("reserve of " + concurrentCalls + " calls; use 0 or more");
        }
        reserve = concurrentCalls;
        return this;
    }

    /**
     * Sets after how long an asynchronous call is given up. A {@linkplain Guard#call blocking call} is never given up.
     * Default 2 s. Too short: slow answers are discarded and requested again;
     * too long: permits are held by calls whose callers have gone. More than a hundred years, such as {@code
     * ChronoUnit.FOREVER.getDuration()}, means no time limit.
     *
     * <p>A limit that is set here covers a whole stream, and a blocking call that exceeds it counts as a failure. The
     * default covers the wait for each element of a stream, and a blocking call counts by its outcome.
     */
    public GuardBuilder timeLimit(Duration limit) {
        if (limit.isNegative() || limit.isZero()) {
            throw new IllegalArgumentException(
                    "time limit " + limit + " is not above 0; use more, or withoutTimeLimit()");
        }
        setsTimeLimit = true;
        setsDuration = true;
        timeLimit = LongDurations.isForEver(limit) ? null : limit;
        return this;
    }

    /** Removes the time limit, for services that answer or fail in a bounded time by themselves. */
    public GuardBuilder withoutTimeLimit() {
        setsTimeLimit = true;
        timeLimit = null;
        return this;
    }

    /**
     * Lets a call that was given up continue without a permit: its future is not cancelled, and its thread in an
     * executor is not interrupted. By default, both are done. The number of such threads is {@linkplain Guard bounded}.
     */
    public GuardBuilder withoutInterrupts() {
        setsTimeLimit = true;
        interrupting = false;
        return this;
    }

    /**
     * Sets the number of attempts, including the first; 2 to 10. The waits between them are 50 ms, then twice as long
     * each time up to 2 s, and half random. Default: no retries.
     */
    public GuardBuilder retry(int attempts) {
        return retry(RetrySettings.attempts(attempts));
    }

    /** Sets the number of attempts and the waits between them. */
    public GuardBuilder retry(RetrySettings settings) {
        return retry(settings::applyTo);
    }

    /**
     * Changes the settings of Resilience4j's retry: attempts, intervals, and which exceptions are retried. Whether a
     * call may be retried at all ({@link Guard#idempotent}), and the budget of one in ten calls, stay the same.
     */
    public GuardBuilder retry(Consumer<RetryConfig.Builder<Object>> settings) {
        retry = settings;
        return this;
    }

    /**
     * Declares which failures prove that a call was not carried out, so that it is repeated although it is not
     * {@linkplain Guard#idempotent idempotent}. Default: none.
     *
     * <p>A {@link java.net.ConnectException} is such a failure only if each call opens one connection, and the client
     * neither follows redirects nor repeats requests by itself. Otherwise it may come from a later step, after an
     * earlier one was carried out.
     *
     * @param failures called on the thread on which the call failed. If it throws, this is logged, and the call is not
     *     repeated
     */
    public GuardBuilder notCarriedOut(Predicate<? super Exception> failures) {
        notCarriedOut = failures;
        return this;
    }

    /**
     * Registers the guard in this registry, where metrics and lookups by name find it. Default: a registry of its own.
     */
    public GuardBuilder in(GuardRegistry registry) {
        this.registry = registry;
        return this;
    }

    /**
     * Declares that the instance is of no use without this service. It is not ready while the service is {@linkplain
     * Guard#serviceStatus down}, if the guard is one of its dependencies ({@code docs/operations/prevention.md}). Needs
     * the circuit breaker. Default: not critical.
     */
    public GuardBuilder critical() {
        critical = true;
        return this;
    }

    /**
     * Sets a call that finds out whether the service is back, for an instance that gets no traffic. When the wait of an
     * open breaker is over, {@link Guard#serviceStatus} starts it on another thread, one at a time, and its success
     * closes the breaker. The function must not block. Its stage is given up after the time limit, or after 2 s without
     * one. Default: ordinary calls are the probes.
     */
    public GuardBuilder probe(Supplier<? extends CompletionStage<?>> question) {
        probe = Objects.requireNonNull(question, "question");
        return this;
    }

    boolean isCritical() {
        return critical;
    }

    boolean hasBreaker() {
        return breaking;
    }

    /** Leaves out the application's default retries, because a group's next attempt goes to another endpoint. */
    GuardBuilder ofEndpoint(String groupName) {
        group = groupName;
        return this;
    }

    GuardBuilder time(Time time) {
        this.time = time;
        return this;
    }

    /** Checks the settings, and builds and registers the guard. A name can be used once in each registry. */
    public Guard build() {
        if (critical && !breaking) {
            throw new IllegalArgumentException("guard '" + name + "' is critical and has no circuit breaker, which"
                    + " would notice the loss of its service; keep the breaker, or do not make the guard critical");
        }
        GuardRegistry target = registry == null ? GuardRegistry.create() : registry;
        return target.register(name, () -> new Guard(layers(target), target, false, false, true));
    }

    private Layers layers(GuardRegistry target) {
        Layers.OpenUntil openUntil = new Layers.OpenUntil();
        ApplicationRegistries application = target.application;
        ApplicationLayers shared = new ApplicationLayers(
                breaking ? application.breaker(name, setsBreaker) : null,
                bulkheaded ? application.bulkhead(name, setsBulkhead) : null,
                timeLimit != null ? application.timeLimiter(name, setsTimeLimit) : null,
                !group.isEmpty() && application.retries.find(name).isEmpty()
                        ? null
                        : application.retry(name, retry != null),
                application.rateLimiter(name, rateLimit != null),
                application.propagators);
        TimeLimiter newLimiter = newLimiter(target, shared);
        boolean hasDefaultLimit = !setsDuration && shared.limiter() == null;
        Duration limit = newLimiter == null
                ? LateCalls.SLOW
                : newLimiter.getTimeLimiterConfig().getTimeoutDuration();
        Duration slow = hasDefaultLimit ? LateCalls.SLOW : limit;
        CircuitBreaker newBreaker = breaking ? newBreaker(target, shared.breaker(), openUntil, slow) : null;
        boolean hasBulkhead = bulkheaded && (setsBulkhead || shared.bulkhead() != null || hasDefaultLimits(shared));
        Bulkhead newReserve = hasBulkhead && reserve > 0 ? fixed(target, name + GuardRegistry.CONTROL, reserve) : null;
        return new Layers(
                name,
                group,
                ForcedBreakers.switchOf(target, name, group),
                time,
                newBreaker,
                openUntil,
                hasBulkhead ? bulkhead(target, shared.bulkhead(), limit) : null,
                newReserve,
                rateLimit,
                newLimiter,
                hasDefaultLimit,
                newRetry(target, shared.retry()),
                shared,
                notCarriedOut,
                critical,
                new BreakerProbe(name, time, newBreaker, probe));
    }

    /** An endpoint keeps its limits while it has its own breaker, because they move calls to the other endpoints. */
    private boolean hasDefaultLimits(ApplicationLayers application) {
        return group.isEmpty() ? !application.hasAny() : application.breaker() == null;
    }

    private CircuitBreaker newBreaker(
            GuardRegistry target, @Nullable CircuitBreaker shared, Layers.OpenUntil openUntil, Duration slow) {
        CircuitBreaker used = shared;
        if (used == null) {
            used = target.application.add(name, breakerConfig(openUntil, slow));
        } else {
            openUntil.follow(used, time);
        }
        if (target.circuitBreakers().circuitBreaker(name) != used) {
            target.circuitBreakers().replace(name, used);
        }
        return used;
    }

    private @Nullable TimeLimiter newLimiter(GuardRegistry target, ApplicationLayers application) {
        TimeLimiter shared = application.limiter();
        if (timeLimit == null || (shared == null && !setsTimeLimit && !hasDefaultLimits(application))) {
            return null;
        }
        TimeLimiterConfig config = TimeLimiterConfig.custom()
                .timeoutDuration(timeLimit)
                .cancelRunningFuture(interrupting)
                .build();
        TimeLimiter own = target.timeLimiters().timeLimiter(name, config);
        if (shared == null) {
            return own;
        }
        target.timeLimiters().replace(name, shared);
        return shared;
    }

    private @Nullable Retry newRetry(GuardRegistry target, @Nullable Retry shared) {
        if (shared == null) {
            return retry == null ? null : target.retries().retry(name, retryConfig(retry));
        }
        target.retries().retry(name);
        target.retries().replace(name, shared);
        return shared;
    }

    private CircuitBreakerConfig breakerConfig(Layers.OpenUntil openUntil, Duration slow) {
        CircuitBreakerConfig.Builder settings = new LongDurations.BreakerBuilder()
                .slowCallDurationThreshold(slow)
                .ignoreExceptions(GuardRefusedException.class, FencedException.class);
        BreakerSettings.DEFAULTS.applyTo(settings);
        CircuitBreakerConfig defaults = settings.build();
        IntervalFunction untouched = defaults.getWaitIntervalFunctionInOpenState();
        breaker.accept(settings);
        if (ignored != null) {
            settings.ignoreException(ignored.or(settings.build().getIgnoreExceptionPredicate()));
        }
        if (recorded != null) {
            settings.recordException(recorded);
        } else if (settings.build().getRecordExceptionPredicate() == defaults.getRecordExceptionPredicate()) {
            settings.recordException(failure -> !ClientErrors.includes(failure));
        }
        CircuitBreakerConfig chosen = settings.build();
        IntervalFunction wait = chosen.getWaitIntervalFunctionInOpenState() == untouched // can be set only once
                ? IntervalFunction.ofExponentialBackoff(Duration.ofSeconds(1), 2, Duration.ofSeconds(30))
                : chosen.getWaitIntervalFunctionInOpenState();
        return time.setIn(CircuitBreakerConfig.from(chosen))
                .currentTimestampFunction(clock -> time.nanos(), TimeUnit.NANOSECONDS)
                .waitIntervalFunctionInOpenState(opened -> {
                    long millis = LongDurations.boundedMillis(wait.apply(opened));
                    openUntil.nanos = time.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
                    return millis;
                })
                .build();
    }

    private Bulkhead bulkhead(GuardRegistry target, @Nullable Bulkhead shared, Duration limit) {
        if (shared != null) {
            return registered(target, shared, shared.getBulkheadConfig());
        }
        if (fixedLimit > 0) {
            return fixed(target, name, fixedLimit);
        }
        return registered(
                target, new AdaptiveBulkhead(name, adaptiveLimit, limit, time), fixed(adaptiveLimit.initial()));
    }

    private static Bulkhead fixed(GuardRegistry target, String name, int concurrentCalls) {
        BulkheadConfig config = fixed(concurrentCalls);
        return registered(target, new FixedBulkhead(name, config), config);
    }

    /** Registers a bulkhead. The registry accepts one that it has not created only as a replacement. */
    private static Bulkhead registered(GuardRegistry target, Bulkhead made, BulkheadConfig config) {
        target.bulkheads().bulkhead(made.getName(), config);
        target.bulkheads().replace(made.getName(), made);
        return made;
    }

    private static BulkheadConfig fixed(int concurrentCalls) {
        return BulkheadConfig.custom()
                .maxConcurrentCalls(concurrentCalls)
                .maxWaitDuration(Duration.ZERO)
                .build();
    }

    private static RetryConfig retryConfig(Consumer<RetryConfig.Builder<Object>> chosen) {
        LongDurations.RetryBuilder settings = new LongDurations.RetryBuilder();
        RetrySettings.attempts(3).applyTo(settings);
        chosen.accept(settings);
        if (!settings.namesExceptions()) {
            settings.retryOnException(failure -> !ClientErrors.includes(failure));
        }
        return settings.build();
    }
}
