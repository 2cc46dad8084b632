package dev.handover.spring.internal.guards;

import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Finds the open circuit breakers of the application and of its guards, except those that were forced open. */
public final class OpenBreakers {
    private final Set<CircuitBreakerRegistry> registries = new HashSet<>();

    public OpenBreakers(ListableBeanFactory beans) {
        if (!ClassUtils.isPresent("io.github.resilience4j.core.functions.Either", Guard.class.getClassLoader())) {
            return; // the registries of Resilience4j 1 have other methods
        }
        beans.getBeanProvider(CircuitBreakerRegistry.class).forEach(registries::add);
        beans.getBeanProvider(GuardRegistry.class).forEach(registry -> registries.add(registry.circuitBreakers()));
        beans.getBeanProvider(Guard.class)
                .forEach(guard -> registries.add(guard.registry().circuitBreakers()));
    }

    public Set<String> names() {
        return open().map(CircuitBreaker::getName).collect(Collectors.toSet());
    }

    /** A breaker leaves the open state only at a call, and an instance that is not live gets none. */
    public void endElapsedWaits() {
        open().filter(CircuitBreaker::tryAcquirePermission).forEach(CircuitBreaker::releasePermission);
    }

    private Stream<CircuitBreaker> open() {
        return registries.stream()
                .flatMap(registry -> registry.getAllCircuitBreakers().stream())
                .distinct()
                .filter(breaker -> breaker.getState() == CircuitBreaker.State.OPEN);
    }
}
