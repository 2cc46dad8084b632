package dev.handover.replication;

import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRefusedException;
import dev.handover.guard.GuardRegistry;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The part of an application that calls a partner, through each kind of breaker. Breakers use the real clock, so they
 * stay open for a day, which no simulation outlasts.
 */
final class PartnerClient {
    /** A guard, a group, a plain breaker, and one that the application creates again for each call. */
    static final List<String> NAMES = List.of("payments", "stock", "plain", "late");

    private static final class PartnerFails extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();
    final GuardRegistry registry = GuardRegistry.sharing(breakers, null, null, null);
    final Guard payments = Guard.named("payments")
            .in(registry)
            .circuitBreaker(PartnerClient::quick)
            .withoutTimeLimit()
            .critical()
            .build();
    final EndpointGroup<String> stock = EndpointGroup.<String>named("stock")
            .endpoint("x", "x")
            .endpoint("y", "y")
            .guard(guard -> guard.circuitBreaker(PartnerClient::quick).withoutTimeLimit())
            .in(registry)
            .critical()
            .build();

    PartnerClient() {
        breakers.circuitBreaker("plain", quick(CircuitBreakerConfig.custom()).build());
        breakers.circuitBreaker("late");
    }

    private static CircuitBreakerConfig.Builder quick(CircuitBreakerConfig.Builder breaker) {
        return breaker.slidingWindowSize(4).minimumNumberOfCalls(4).waitDurationInOpenState(Duration.ofDays(1));
    }

    /** Makes a call, and returns whether the partner has got it. */
    boolean reaches(String name, boolean fails) {
        AtomicBoolean reached = new AtomicBoolean();
        Runnable partner = () -> {
            reached.set(true);
            if (fails) {
                throw new PartnerFails();
            }
        };
        try {
            switch (name) {
                case "payments" -> payments.run(partner);
                case "stock" ->
                    stock.call(endpoint -> {
                        partner.run();
                        return endpoint;
                    });
                case "late" -> {
                    breakers.remove(name);
                    breakers.circuitBreaker(name).executeRunnable(partner);
                }
                default -> breakers.circuitBreaker(name).executeRunnable(partner);
            }
        } catch (PartnerFails | GuardRefusedException | CallNotPermittedException e) {
            return reached.get();
        } catch (Exception e) {
            throw new AssertionError("a call through " + name + " has failed in another way", e);
        }
        return reached.get();
    }
}
