package dev.handover.spring.internal.guards;

import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.ContextAwareScheduledThreadPoolExecutor;
import io.github.resilience4j.core.ContextPropagator;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.env.Environment;

/** Connects guards to the application's registries of Resilience4j, such as those of its Spring Boot starter. */
public final class ApplicationResilience implements SmartInitializingSingleton {
    private static final Logger LOG = Loggers.of(ApplicationResilience.class);

    private final ListableBeanFactory beans;

    public ApplicationResilience(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns a registry whose guards use the application's instances. */
    public GuardRegistry newRegistry() {
        DeclaredInstances declared = new DeclaredInstances(beans, beans.getBean("environment", Environment.class));
        List<ContextPropagator<?>> propagators = new ArrayList<>();
        ContextAwareScheduledThreadPoolExecutor scheduler = find(ContextAwareScheduledThreadPoolExecutor.class);
        if (scheduler != null) {
            for (ContextPropagator<?> propagator : scheduler.getContextPropagators()) {
                propagators.add(propagator);
            }
        }
        return GuardRegistry.sharing(
                declared.<CircuitBreakerConfig, CircuitBreakerRegistry>in(
                        find(CircuitBreakerRegistry.class), "circuitbreaker", CircuitBreakerRegistry::circuitBreaker),
                declared.<BulkheadConfig, BulkheadRegistry>in(
                        find(BulkheadRegistry.class), "bulkhead", BulkheadRegistry::bulkhead),
                declared.<TimeLimiterConfig, TimeLimiterRegistry>in(
                        find(TimeLimiterRegistry.class), "timelimiter", TimeLimiterRegistry::timeLimiter),
                declared.<RetryConfig, RetryRegistry>in(find(RetryRegistry.class), "retry", RetryRegistry::retry),
                declared.<RateLimiterConfig, RateLimiterRegistry>in(
                        find(RateLimiterRegistry.class), "ratelimiter", RateLimiterRegistry::rateLimiter),
                propagators);
    }

    /** Returns a registry without guards for each of the application's registries of circuit breakers. */
    public static List<GuardRegistry> ofPlainBreakers(ListableBeanFactory beans) {
        return beans.getBeanProvider(CircuitBreakerRegistry.class).stream()
                .map(breakers -> GuardRegistry.sharing(breakers, null, null, null))
                .toList();
    }

    /** Returns the application's registry; null if it has none, or if that bean needs the registry of the guards. */
    private <T> @Nullable T find(Class<T> type) {
        try {
            return beans.getBeanProvider(type).getIfUnique();
        } catch (BeanCreationException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
            LOG.info("Guards do not use the bean of type {}, because it depends on them", type.getSimpleName());
            return null;
        }
    }

    /** Warns of guards outside that registry whose name also belongs to a circuit breaker of the application. */
    @Override
    public void afterSingletonsInstantiated() {
        CircuitBreakerRegistry breakers = find(CircuitBreakerRegistry.class);
        if (breakers == null) {
            return;
        }
        for (Guard guard : beans.getBeansOfType(Guard.class).values()) {
            guard.circuitBreaker()
                    .flatMap(own -> breakers.find(own.getName()).filter(other -> other != own))
                    .ifPresent(other -> LOG.warn(
                            "guard '{}' does not use the application's circuit breaker with this name, whose state"
                                    + " the meters show; build it with in(registry) and the GuardRegistry bean",
                            guard.name()));
        }
    }
}
