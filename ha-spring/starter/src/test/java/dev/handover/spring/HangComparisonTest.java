package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.guard.AdaptiveLimit;
import dev.handover.guard.BreakerSettings;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardBuilder;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.Selection;
import dev.handover.spring.internal.methods.GuardBeans;
import dev.handover.spring.internal.methods.GuardedInterceptor;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.reactor.bulkhead.operator.BulkheadOperator;
import io.github.resilience4j.reactor.circuitbreaker.operator.CircuitBreakerOperator;
import io.github.resilience4j.reactor.timelimiter.TimeLimiterOperator;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A service on real sockets fills the breaker's window with successes, lets all or most calls hang, and recovers. For
 * each way to call it, plain Resilience4j opens and closes again, and so must a guard, unless its callers give up
 * while other calls are answered. All scenarios run at once, and each step waits for its condition, so a busy machine
 * only takes longer.
 */
@Tag(Tier.SLOW)
@Timeout(300)
class HangComparisonTest {
    private static final String NAME = "stock";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);

    enum Way {
        CALL,
        SUBMIT,
        SUBMIT_TO_FIXED_POOL,
        STAGE,
        GUARDED,
        GUARDED_FUTURE,
        GUARDED_ASYNC,
        MONO,
        FLUX,
        GROUP_CALL,
        GROUP_STAGE
    }

    enum Caller {
        PATIENT,
        DEADLINE,
        CANCELS
    }

    /** The bulkhead is smaller than the number of failures that open the breaker, as with the defaults. */
    private record Settings(Duration limit, int window, int bulkhead, int maxThreads, Consumer<GuardBuilder> guard) {
        Duration deadline() {
            return limit.dividedBy(2);
        }
    }

    private record Scenario(Way way, Caller caller, int hangingOfFour, Settings settings) {
        /** Such calls look like the optional calls of a healthy service, so a guard does not count them. */
        boolean cancelsBesideAnswers() {
            List<Way> withoutThread = List.of(Way.STAGE, Way.GUARDED_FUTURE, Way.MONO, Way.FLUX, Way.GROUP_STAGE);
            return hangingOfFour < 4 && caller != Caller.PATIENT && withoutThread.contains(way);
        }
    }

    private record Side(Supplier<CompletableFuture<?>> call, List<CircuitBreaker> breakers) {}

    static class Client {
        @Guarded(NAME)
        public int blocking(HangingService service) {
            return service.read();
        }

        @Guarded(value = NAME, fallbackMethod = "unknown")
        public CompletableFuture<Integer> future(HangingService service) {
            return service.readLater();
        }

        public CompletableFuture<Integer> unknown(Exception failure) {
            return CompletableFuture.completedFuture(0);
        }

        @Async
        @Guarded(NAME)
        public CompletableFuture<Integer> async(HangingService service) {
            return CompletableFuture.completedFuture(service.read());
        }

        @Guarded(NAME)
        public Mono<Integer> mono(HangingService service) {
            return Mono.fromFuture(service::readLater);
        }

        @Guarded(NAME)
        public Flux<Integer> flux(HangingService service) {
            return Mono.fromFuture(service::readLater).flux();
        }
    }

    @AfterEach
    void end() {
        threads.shutdownNow();
        timer.shutdownNow();
    }

    @Test
    void shouldOpenAndCloseWhereResilience4jDoes() throws Exception {
        Duration limit = Duration.ofMillis(400);
        BreakerSettings breaker = new BreakerSettings(50, 80, null, 12, 12, 3, Duration.ofMillis(100));
        compare(
                new Settings(limit, 12, 4, 8, guard -> guard.timeLimit(limit)
                        .bulkhead(4)
                        .circuitBreaker(breaker)),
                List.of(Caller.PATIENT, Caller.DEADLINE));
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldDoTheSameWithAllDefaults() throws Exception {
        for (Caller caller : Caller.values()) {
            compare(
                    new Settings(Duration.ofSeconds(2), 50, 20, 2 * AdaptiveLimit.DEFAULTS.max(), guard -> {}),
                    List.of(caller));
        }
    }

    private void compare(Settings settings, List<Caller> callers) throws Exception {
        Map<String, Future<?>> runs = new TreeMap<>();
        for (Way way : Way.values()) {
            for (Caller caller : callers) {
                for (int hangingOfFour : List.of(3, 4)) {
                    Scenario scenario = new Scenario(way, caller, hangingOfFour, settings);
                    for (boolean guarded : List.of(true, false)) {
                        String name = "%s, %s, %s, %d of 4 hang"
                                .formatted(guarded ? "guard" : "Resilience4j", way, caller, hangingOfFour);
                        runs.put(name, threads.submit(() -> play(name, scenario, guarded)));
                    }
                }
            }
        }
        assertThat(runs).allSatisfy((name, run) -> assertThat(run).as(name).succeedsWithin(Duration.ofMinutes(4)));
    }

    private Void play(String name, Scenario scenario, boolean guarded) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(2);
        try (HangingService service = new HangingService(threads)) {
            Side side = guarded ? guard(scenario, service, pool) : plain(scenario, service, pool);
            Await.until(name + ": the window is full of successes", () -> {
                for (int i = 0; i < scenario.settings.window; i++) {
                    Await.get(call(scenario, side).handle((value, failure) -> true));
                }
                return side.breakers.stream()
                        .allMatch(one -> one.getMetrics().getNumberOfSuccessfulCalls() == scenario.settings.window);
            });
            AtomicBoolean opened = new AtomicBoolean();
            side.breakers.forEach(one -> one.getEventPublisher().onStateTransition(event -> opened.set(true)));

            service.hang(scenario.hangingOfFour);
            if (guarded && scenario.cancelsBesideAnswers()) {
                int window = scenario.settings.window;
                callUntil(
                        name + ": no given-up call is counted",
                        scenario,
                        side,
                        () -> service.unanswered() >= 2 * window
                                && side.breakers.stream()
                                        .anyMatch(one -> one.getState() == CircuitBreaker.State.CLOSED
                                                && one.getMetrics().getNumberOfSuccessfulCalls() == window));
                return null;
            }
            callUntil(name + ": the breaker opens", scenario, side, opened::get);
            if (guarded) {
                assertThat(service.maxBlocked.get()).isLessThanOrEqualTo(scenario.settings.maxThreads);
            }

            service.recover();
            callUntil(name + ": the breaker closes", scenario, side, () -> side.breakers.stream()
                    .allMatch(one -> one.getState() == CircuitBreaker.State.CLOSED));
        } finally {
            pool.shutdownNow();
        }
        return null;
    }

    private void callUntil(String what, Scenario scenario, Side side, Callable<Boolean> condition) {
        Future<?> load = timer.scheduleWithFixedDelay(() -> call(scenario, side), 0, 50, TimeUnit.MILLISECONDS);
        try {
            Await.until(what, condition);
        } finally {
            load.cancel(false);
        }
    }

    private CompletableFuture<?> call(Scenario scenario, Side side) {
        CompletableFuture<?> result = side.call.get();
        long deadline = scenario.settings.deadline().toNanos();
        if (scenario.caller == Caller.CANCELS) {
            timer.schedule(() -> result.cancel(true), deadline, TimeUnit.NANOSECONDS);
        }
        return scenario.caller == Caller.DEADLINE ? result.orTimeout(deadline, TimeUnit.NANOSECONDS) : result;
    }

    private Side guard(Scenario scenario, HangingService service, ExecutorService pool) {
        if (scenario.way == Way.GROUP_CALL || scenario.way == Way.GROUP_STAGE) {
            return group(scenario, service);
        }
        GuardRegistry registry = GuardRegistry.create();
        GuardBuilder builder = Guard.named(NAME).in(registry);
        scenario.settings.guard.accept(builder);
        Guard guard = builder.build();
        GuardBeans beans = new GuardBeans(new DefaultListableBeanFactory(), registry, Map.of());
        ProxyFactory proxy = new ProxyFactory(new Client());
        proxy.addAdvisor(new AsyncAnnotationAdvisor(threads, null));
        proxy.addAdvice(new GuardedInterceptor(() -> beans));
        Client client = (Client) proxy.getProxy();
        return new Side(
                () -> switch (scenario.way) {
                    case CALL -> onThread(() -> guard.call(service::read));
                    case SUBMIT -> guard.submit(threads, service::read);
                    case SUBMIT_TO_FIXED_POOL -> guard.submit(pool, service::read);
                    case STAGE -> guard.stage(service::readLater);
                    case GUARDED -> onThread(() -> client.blocking(service));
                    case GUARDED_FUTURE -> client.future(service);
                    case GUARDED_ASYNC -> client.async(service);
                    case MONO -> subscribe(scenario, client.mono(service));
                    case FLUX -> subscribe(scenario, client.flux(service).last());
                    case GROUP_CALL, GROUP_STAGE -> throw new AssertionError(scenario);
                },
                List.of(guard.circuitBreaker().orElseThrow()));
    }

    /** Reactor's deadline cancels the subscription. Resilience4j does not count that, so only guards get it. */
    private static CompletableFuture<?> subscribe(Scenario scenario, Mono<Integer> call) {
        return (scenario.caller == Caller.DEADLINE ? call.timeout(scenario.settings.deadline()) : call).toFuture();
    }

    private Side group(Scenario scenario, HangingService service) {
        EndpointGroup<HangingService> group = EndpointGroup.<HangingService>named(NAME)
                .endpoint("a", service)
                .endpoint("b", service)
                .selection(Selection.ROUND_ROBIN)
                .guard(scenario.settings.guard)
                .build();
        return new Side(
                () -> scenario.way == Way.GROUP_CALL
                        ? onThread(() -> group.call(HangingService::read))
                        : group.stage(HangingService::readLater),
                group.endpoints().stream()
                        .map(one -> group.guard(one.name())
                                .flatMap(Guard::circuitBreaker)
                                .orElseThrow())
                        .toList());
    }

    private Side plain(Scenario scenario, HangingService service, ExecutorService pool) {
        Settings settings = scenario.settings;
        CircuitBreaker breaker = CircuitBreaker.of(
                NAME,
                CircuitBreakerConfig.custom()
                        .slidingWindowSize(settings.window)
                        .permittedNumberOfCallsInHalfOpenState(3)
                        .waitDurationInOpenState(settings.limit.dividedBy(4))
                        .build());
        Bulkhead bulkhead = Bulkhead.of(
                NAME,
                BulkheadConfig.custom().maxConcurrentCalls(settings.bulkhead).build());
        TimeLimiter limiter = TimeLimiter.of(settings.limit);
        Supplier<CompletionStage<Integer>> later = () -> switch (scenario.way) {
            case SUBMIT, GUARDED_ASYNC -> CompletableFuture.supplyAsync(service::read, threads);
            case SUBMIT_TO_FIXED_POOL -> CompletableFuture.supplyAsync(service::read, pool);
            default -> service.readLater();
        };
        return new Side(
                () -> switch (scenario.way) {
                    case CALL, GUARDED, GROUP_CALL ->
                        onThread(() -> breaker.executeCallable(() -> bulkhead.executeCallable(service::read)));
                    case MONO, FLUX ->
                        Mono.fromFuture(service::readLater)
                                .transformDeferred(TimeLimiterOperator.of(limiter))
                                .transformDeferred(BulkheadOperator.of(bulkhead))
                                .transformDeferred(CircuitBreakerOperator.of(breaker))
                                .toFuture()
                                .copy();
                    default ->
                        breaker.executeCompletionStage(() -> bulkhead.executeCompletionStage(
                                        () -> limiter.executeCompletionStage(timer, later)))
                                .toCompletableFuture();
                },
                List.of(breaker));
    }

    private CompletableFuture<?> onThread(Callable<?> call) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                result.complete(call.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }
}
