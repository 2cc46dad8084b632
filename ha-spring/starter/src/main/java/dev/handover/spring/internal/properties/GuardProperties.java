package dev.handover.spring.internal.properties;

import dev.handover.guard.AdaptiveLimit;
import dev.handover.guard.BreakerSettings;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.EndpointGroupBuilder;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardBuilder;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.RetrySettings;
import dev.handover.guard.Selection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of a guard, {@code handover.guards.NAME}. What is not set has the default of {@link GuardBuilder}.
 *
 * @param timeLimit Time after which an asynchronous call is given up; 0 for no limit. It ends no blocking call, so
 *     such a client needs a time-out. A value that you set covers a whole stream, and counts a late blocking call as a
 *     failure. The default covers the wait for each element, and does not apply with a Resilience4j layer of the
 *     application. Default: 2s.
 * @param interrupts Whether a call that is given up is cancelled, or its thread interrupted.
 * @param controlReserve Number of calls of control traffic that are allowed when the bulkhead is full; 0 for none.
 *     Default: 2.
 * @param critical Whether the instance is not ready while the service is down.
 * @param neededFor What stops working without the service, in addition to the methods that are annotated. Default:
 *     none.
 * @param endpoints Addresses of the service's instances. The application gets an EndpointGroup bean with these strings,
 *     in which each address has a guard with these settings. Default: none.
 * @param selection Order in which the endpoints are tried. Default: round_robin.
 * @param hedgeAfter Time after which an idempotent asynchronous call also goes to a second endpoint. Default: never.
 * @param circuitBreaker Refuses calls while too many fail or are slow.
 * @param bulkhead Limits concurrent calls.
 * @param retry Repeats calls. Off unless max-attempts is set.
 */
public record GuardProperties(
        @Nullable Duration timeLimit,
        @DefaultValue("true") boolean interrupts,
        @Nullable Integer controlReserve,
        @DefaultValue("false") boolean critical,
        @DefaultValue List<String> neededFor,
        @DefaultValue List<String> endpoints,
        @Nullable Order selection,
        @Nullable Duration hedgeAfter,
        @DefaultValue CircuitBreaker circuitBreaker,
        @DefaultValue Bulkhead bulkhead,
        @DefaultValue Retry retry) {
    /** Longest time limit of a guard. A longer configured value means no limit. */
    private static final Duration FOR_EVER = Duration.ofDays(1);

    /** Prefix of the properties. */
    public static final String PREFIX = "handover.guards";

    /** The selections that need no code. */
    enum Order {
        ROUND_ROBIN,
        FAIL_OVER,
        LEAST_LOADED
    }

    /**
     * The circuit breaker.
     *
     * @param enabled Whether the guard has a circuit breaker, which refuses calls while too many fail or are slow.
     * @param failureRateThreshold Percentage of failed calls at which the breaker opens. Default: 50.
     * @param slowCallRateThreshold Percentage of slow calls at which the breaker opens. Default: 80.
     * @param slowCallDurationThreshold Duration from which a call is slow. Default: a time-limit that you set, or 60s.
     * @param slidingWindowSize Number of recent calls from which the rates are computed. Default: 50.
     * @param minimumNumberOfCalls Number of calls before the breaker can open. Default: 10, or the window's size if
     *     that is smaller.
     * @param permittedNumberOfCallsInHalfOpenState Number of trial calls after the breaker was open. Default: 3.
     * @param waitDurationInOpenState How long the breaker stays open. Default: 1s, then twice as long each time, up to
     *     30s.
     * @param ignoreExceptions Classes of exceptions that count neither as a failure nor as a success, with their
     *     subclasses. Default: none.
     * @param recordExceptions Classes of the only exceptions that count as failures, besides time-outs. Default: all,
     *     except those with an HTTP status of 4xx other than 408 and 429.
     */
    record CircuitBreaker(
            @DefaultValue("true") boolean enabled,
            @Nullable Float failureRateThreshold,
            @Nullable Float slowCallRateThreshold,
            @Nullable Duration slowCallDurationThreshold,
            @Nullable Integer slidingWindowSize,
            @Nullable Integer minimumNumberOfCalls,
            @Nullable Integer permittedNumberOfCallsInHalfOpenState,
            @Nullable Duration waitDurationInOpenState,
            @DefaultValue List<String> ignoreExceptions,
            @DefaultValue List<String> recordExceptions) {
        private static final CircuitBreaker NOT_SET =
                new CircuitBreaker(true, null, null, null, null, null, null, null, List.of(), List.of());

        private GuardBuilder applyTo(String key, GuardBuilder guard) {
            if (equals(NOT_SET)) {
                return guard; // so that it uses the application's breaker, if there is one
            }
            if (!recordExceptions.isEmpty()) {
                guard.recordExceptions(ExceptionClasses.of(key + ".record-exceptions", recordExceptions));
            }
            return guard.circuitBreaker(settings())
                    .ignoreExceptions(ExceptionClasses.of(key + ".ignore-exceptions", ignoreExceptions));
        }

        private BreakerSettings settings() {
            BreakerSettings defaults = BreakerSettings.DEFAULTS;
            int window = or(slidingWindowSize, defaults.slidingWindowSize());
            return new BreakerSettings(
                    or(failureRateThreshold, defaults.failureRateThreshold()),
                    or(slowCallRateThreshold, defaults.slowCallRateThreshold()),
                    slowCallDurationThreshold,
                    window,
                    or(minimumNumberOfCalls, Math.min(window, defaults.minimumNumberOfCalls())),
                    or(permittedNumberOfCallsInHalfOpenState, defaults.permittedNumberOfCallsInHalfOpenState()),
                    waitDurationInOpenState);
        }
    }

    /**
     * The bulkhead.
     *
     * @param enabled Whether the guard has a bulkhead, which limits concurrent calls.
     * @param maxConcurrentCalls A fixed limit of concurrent calls, instead of the adaptive one. Default: none.
     * @param adaptive The adaptive limit.
     */
    record Bulkhead(
            @DefaultValue("true") boolean enabled, @Nullable Integer maxConcurrentCalls, @Nullable Adaptive adaptive) {}

    /**
     * A limit that adapts to the latency of the calls.
     *
     * @param initial Adaptive limit of concurrent calls at the start. Default: 25, within min and max.
     * @param min Smallest adaptive limit. Default: 25, or initial or max if that is lower.
     * @param max Largest adaptive limit. Default: 200.
     * @param window Time between two changes of the adaptive limit. Default: 100ms.
     * @param tolerance Latency up to which calls are not considered to wait for each other, as a multiple of the
     *     long-term latency. Default: 1.5.
     */
    record Adaptive(
            @Nullable Integer initial,
            @Nullable Integer min,
            @Nullable Integer max,
            @Nullable Duration window,
            @Nullable Double tolerance) {
        private AdaptiveLimit limit() {
            AdaptiveLimit defaults = AdaptiveLimit.DEFAULTS;
            int most = or(max, defaults.max());
            int least = or(min, Math.max(1, Math.min(defaults.min(), or(initial, most))));
            return new AdaptiveLimit(
                    or(initial, Math.max(least, Math.min(most, defaults.initial()))),
                    least,
                    most,
                    or(window, defaults.window()),
                    or(tolerance, defaults.tolerance()));
        }
    }

    /**
     * Retries of at most one in ten calls.
     *
     * @param maxAttempts Number of attempts including the first one, from 2 to 10. At most one in ten calls is retried.
     *     Default: no retries.
     * @param waitDuration Wait before the second attempt, doubled before each further one. Default: 50ms.
     * @param maxWaitDuration Longest wait between two attempts. Default: 2s, or wait-duration if that is longer.
     */
    record Retry(@Nullable Integer maxAttempts, @Nullable Duration waitDuration, @Nullable Duration maxWaitDuration) {
        private Optional<RetrySettings> settings(String key) {
            if (maxAttempts == null) {
                if (waitDuration != null || maxWaitDuration != null) {
                    throw new InvalidPropertyException(
                            key + ".max-attempts",
                            "is not set beside waits of retries",
                            "Set it to 2 to 10, or leave the waits out.");
                }
                return Optional.empty();
            }
            RetrySettings defaults = RetrySettings.attempts(maxAttempts);
            Duration wait = or(waitDuration, defaults.waitDuration());
            Duration longest = wait.compareTo(defaults.maxWaitDuration()) > 0 ? wait : defaults.maxWaitDuration();
            return Optional.of(new RetrySettings(maxAttempts, wait, or(maxWaitDuration, longest)));
        }
    }

    /**
     * Builds the guard and registers it.
     *
     * @throws InvalidPropertyException names the key, the value and a remedy
     */
    public Guard build(String name, GuardRegistry registry) {
        String key = PREFIX + "." + name;
        GuardBuilder guard = checked(key, () -> Guard.named(name).in(registry));
        if (critical) {
            guard.critical();
        }
        applyTo(key, guard);
        return checked(key, guard::build);
    }

    /** Checks the settings without registering anything, and throws as {@link #build} does. */
    public void check(String name) {
        build(name, GuardRegistry.create());
        String key = PREFIX + "." + name;
        if (!endpoints.isEmpty()) {
            buildGroup(name, GuardRegistry.create()).close();
        } else if (selection != null || hedgeAfter != null) {
            throw new InvalidPropertyException(
                    key + (selection != null ? ".selection" : ".hedge-after"),
                    "has no effect without endpoints",
                    "List the addresses in " + key + ".endpoints, or leave it out.");
        }
    }

    /** Builds the group of the endpoints and registers it. Throws as {@link #build} does. */
    public EndpointGroup<String> buildGroup(String name, GuardRegistry registry) {
        String key = PREFIX + "." + name;
        EndpointGroupBuilder<String> group =
                checked(key, () -> EndpointGroup.<String>named(name).in(registry));
        EndpointNames.of(key + ".endpoints", endpoints).forEach(group::endpoint);
        if (selection != null) {
            group.selection(Selection.valueOf(selection.name()));
        }
        if (hedgeAfter != null) {
            checked(key + ".hedge-after", () -> group.hedgeAfter(hedgeAfter));
        }
        if (critical) {
            group.critical();
        }
        return checked(key, group.guard(guard -> applyTo(key, guard))::build);
    }

    private void applyTo(String key, GuardBuilder guard) {
        if (timeLimit != null) {
            checked(
                    key + ".time-limit",
                    () -> timeLimit.isZero() || timeLimit.compareTo(FOR_EVER) > 0
                            ? guard.withoutTimeLimit()
                            : guard.timeLimit(timeLimit));
        }
        if (!interrupts) {
            guard.withoutInterrupts();
        }
        if (controlReserve != null) {
            checked(key + ".control-reserve", () -> guard.controlReserve(controlReserve));
        }
        if (circuitBreaker.enabled) {
            String breaker = key + ".circuit-breaker";
            PropertyNames.checked(
                    breaker,
                    PropertyNames.below(
                            breaker,
                            "failureRateThreshold",
                            "slowCallRateThreshold",
                            "slowCallDurationThreshold",
                            "slidingWindowSize",
                            "minimumNumberOfCalls",
                            "permittedNumberOfCallsInHalfOpenState",
                            "waitDurationInOpenState"),
                    () -> circuitBreaker.applyTo(breaker, guard));
        } else {
            guard.withoutCircuitBreaker();
        }
        bulkhead(key + ".bulkhead", guard);
        String retries = key + ".retry";
        PropertyNames.checked(
                        retries,
                        PropertyNames.below(retries, "maxAttempts", "waitDuration", "maxWaitDuration"),
                        () -> retry.settings(retries))
                .ifPresent(guard::retry);
    }

    private void bulkhead(String key, GuardBuilder guard) {
        Integer fixed = bulkhead.maxConcurrentCalls;
        Adaptive adaptive = bulkhead.adaptive;
        if (fixed != null && adaptive != null) {
            throw new InvalidPropertyException(
                    key + ".max-concurrent-calls",
                    fixed + " stands beside a limit that finds itself",
                    "Use one of the two, and leave the other out: " + key + ".max-concurrent-calls or " + key
                            + ".adaptive.");
        }
        if (!bulkhead.enabled) {
            guard.withoutBulkhead();
        } else if (fixed != null) {
            checked(key + ".max-concurrent-calls", () -> guard.bulkhead(fixed));
        } else if (adaptive != null) {
            PropertyNames.checked(
                    key + ".adaptive",
                    PropertyNames.below(key + ".adaptive", "initial", "min", "max", "window", "tolerance"),
                    () -> guard.bulkhead(adaptive.limit()));
        }
    }

    private static <T> T checked(String key, Supplier<T> setting) {
        return PropertyNames.checked(key, Map.of(), setting);
    }

    private static <T> T or(@Nullable T value, T otherwise) {
        return Objects.requireNonNullElse(value, otherwise);
    }
}
