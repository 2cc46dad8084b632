package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.management.ThreadMXBean;
import dev.handover.Await;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.guard.internal.ForcedBreakers;
import dev.handover.guard.internal.GuardCounts;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What an operator's switch does to the breakers of one instance. */
class SwitchedBreakerTest {
    private final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();
    private final GuardRegistry registry = GuardRegistry.sharing(breakers, null, null, null);
    private final Guard guard =
            Guard.named("payments").in(registry).bulkhead(1).critical().build();
    private final CircuitBreaker breaker = guard.circuitBreaker().orElseThrow();

    private static BreakerSwitch open(String name) {
        return new BreakerSwitch(name, true, "ada", Instant.now(), null);
    }

    private static BreakerSwitch disabled(String name) {
        return new BreakerSwitch(name, false, "ada", Instant.now(), null);
    }

    private void apply(BreakerSwitch... switches) {
        Map<String, BreakerSwitch> all =
                Stream.of(switches).collect(Collectors.toMap(BreakerSwitch::name, Function.identity()));
        ForcedBreakers.apply(List.of(registry), all);
    }

    private GuardOpenException refusal() {
        return catchThrowableOfType(GuardOpenException.class, () -> guard.run(() -> {}));
    }

    @ParameterizedTest
    @CsvSource({
        "CLOSED, CLOSED",
        "OPEN, CLOSED",
        "FORCED_OPEN, FORCED_OPEN",
        "DISABLED, DISABLED",
        "METRICS_ONLY, METRICS_ONLY"
    })
    void shouldReturnToAStateThatTheApplicationHasSet(State before, State after) {
        CircuitBreaker plain = breakers.circuitBreaker("plain");
        switch (before) {
            case OPEN -> plain.transitionToOpenState();
            case FORCED_OPEN -> plain.transitionToForcedOpenState();
            case DISABLED -> plain.transitionToDisabledState();
            case METRICS_ONLY -> plain.transitionToMetricsOnlyState();
            default -> plain.transitionToClosedState();
        }
        apply(open("payments"));
        apply();
        assertThat(plain.getState()).as("another name's switch").isEqualTo(before);

        apply(open("plain"));
        assertThat(plain.getState()).isEqualTo(State.FORCED_OPEN);
        apply(disabled("plain"));
        assertThat(plain.getState()).isEqualTo(State.DISABLED);
        apply();
        assertThat(plain.getState()).isEqualTo(after);
    }

    @Test
    void shouldObeyAlthoughTheBreakerHasLeftItsForcedState() {
        apply(open("payments"));
        breaker.reset();
        assertThat(refusal())
                .hasMessageContaining("switched open by an operator")
                .hasMessageNotContaining("ada");
        assertThat(guard.pastBreaker().stage(() -> CompletableFuture.completedFuture(1)))
                .isCompletedExceptionally();
        apply(open("payments"));
        assertThat(breaker.getState()).isEqualTo(State.FORCED_OPEN);

        apply(disabled("payments"));
        breaker.transitionToForcedOpenState();
        assertThat(guard.<String>get(() -> "made")).isEqualTo("made");
        assertThatThrownBy(() -> guard.run(() -> guard.run(() -> {}))).isInstanceOf(GuardFullException.class);
    }

    @Test
    void shouldLetTheApplicationChangeASwitchedBreaker() {
        List<Runnable> changes = List.of(
                () -> breaker.transitionToOpenStateFor(Duration.ofSeconds(30)),
                breaker::transitionToOpenState,
                breaker::transitionToHalfOpenState,
                breaker::transitionToForcedOpenState,
                breaker::transitionToClosedState,
                breaker::reset);
        for (Runnable change : changes) {
            apply(open("payments"));
            change.run();
            assertThat(refusal()).isNotNull();

            apply(disabled("payments"));
            guard.run(change);
            assertThat(guard.<String>get(() -> "made")).isEqualTo("made");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, FORCED_OPEN", "false, DISABLED"})
    void shouldReturnTheResultOfACallThatOpensItsSwitchedBreaker(boolean isOpened, State forced) {
        CircuitBreaker plain = breakers.circuitBreaker("plain");

        String result = plain.executeSupplier(() -> {
            apply(isOpened ? open("plain") : disabled("plain"));
            plain.transitionToOpenStateFor(Duration.ofSeconds(30));
            return "deferred";
        });

        assertThat(result).isEqualTo("deferred");
        assertThat(plain.getState()).isEqualTo(forced);
        apply();
        plain.transitionToOpenState();
        assertThat(plain.getState()).as("after the switch").isEqualTo(State.OPEN);
    }

    @Test
    void shouldLogNoErrorWhenAGuardedCallOpensItsDisabledBreaker() {
        Logger logger = (Logger) LoggerFactory.getLogger(Guard.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Guard stock = Guard.named("stock").in(registry).build();
        CircuitBreaker own = stock.circuitBreaker().orElseThrow();
        own.getEventPublisher().onStateTransition(event -> {
            if (event.getStateTransition().getToState() == State.OPEN) {
                stock.run(() -> {}); // ends before the breaker is disabled again
            }
        });
        try {
            apply(disabled("stock"));
            stock.run(own::transitionToOpenState);
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list).noneMatch(line -> line.getLevel().equals(Level.ERROR));
    }

    @Test
    void shouldRecognizeARefusalBySwitchWithoutAllocating() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        apply(open("payments"));
        Throwable refusal =
                new IllegalStateException(CallNotPermittedException.createCallNotPermittedException(breaker));
        boolean isBySwitch = Layers.isBySwitch(refusal);

        long before = threads.getCurrentThreadAllocatedBytes();
        for (int call = 0; call < 10_000; call++) {
            isBySwitch &= Layers.isBySwitch(refusal);
        }
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(isBySwitch).isTrue();
        assertThat(bytes).isLessThan(10_000);
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldBeginAndEndSwitchesWhileListenersBlock() {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        List<State> seen = new CopyOnWriteArrayList<>();
        Consumer<CircuitBreaker> listen = one -> one.getEventPublisher().onStateTransition(event -> {
            seen.add(event.getStateTransition().getToState());
            released.join();
        });
        listen.accept(breaker);
        breakers.getEventPublisher().onEntryAdded(event -> listen.accept(event.getAddedEntry()));
        ForcedBreakers.followNewBreakers(registry);
        try {
            apply(open("payments"), open("late"));
            List<CircuitBreaker> both = List.of(breaker, breakers.circuitBreaker("late"));
            assertThat(both).extracting(CircuitBreaker::getState).containsOnly(State.FORCED_OPEN);

            apply();
            assertThat(both).extracting(CircuitBreaker::getState).containsOnly(State.CLOSED);
            assertThat(guard.<String>get(() -> "made")).isEqualTo("made");
            Await.until("the listeners have each transition", () -> seen.size() == 4);
        } finally {
            released.complete(true);
        }
    }

    @Test
    void shouldShowAllFallbacksAndJudgeOnlyThoseThatNoSwitchHasCaused() throws InterruptedException {
        Guard outer = Guard.named("checkout").in(registry).build();
        outer.callOrElse(() -> "made", failure -> "deferred");
        outer.callOrElse(() -> Integer.valueOf("tea"), failure -> 0);
        apply(open("payments"));
        outer.callOrElse(() -> guard.get(() -> "made"), failure -> "deferred");

        assertThat(outer.status().fallbacks()).isEqualTo(2);
        assertThat(outer.internals().counts()).isEqualTo(new GuardCounts(1, 1, 1, false));
        assertThat(guard.internals().counts()).isEqualTo(new GuardCounts(0, 0, 0, true));
    }

    @Test
    void shouldAdviseTheRemainingTimeAndCountAcrossTransitions() {
        apply(open("payments"));
        assertThat(refusal().retryAfter()).isEqualTo(Duration.ofSeconds(30));
        apply(new BreakerSwitch(
                "payments", true, "ada", Instant.now(), Instant.now().plusSeconds(20)));
        assertThat(refusal().retryAfter()).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(20));
        apply();
        breaker.transitionToForcedOpenState();
        assertThat(refusal()).isNotNull();
        breaker.reset();

        assertThat(guard.status().refusedOpen()).isEqualTo(3);
        assertThat(guard.internals().refusedWithoutSwitch()).isOne();
    }

    @Test
    void shouldNotBeDownAtAnyMomentOfASwitch() {
        List<ServiceStatus.State> seen = new CopyOnWriteArrayList<>();
        breaker.getEventPublisher()
                .onStateTransition(event -> seen.add(guard.serviceStatus().state()));
        apply(open("payments"));
        breakers.circuitBreaker("a")
                .getEventPublisher()
                .onStateTransition(event -> seen.add(guard.serviceStatus().state()));
        apply(open("a"));

        Await.until("the listeners have run", () -> seen.size() >= 3);
        assertThat(seen).hasSize(3).doesNotContain(ServiceStatus.State.DOWN);
    }

    private EndpointGroup<String> group(String name) {
        return EndpointGroup.<String>named(name)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .time(new ManualTime())
                .critical()
                .in(registry)
                .build();
    }

    /** Returns a guard with a breaker of the application, which records every exception and opens at the second. */
    private Guard outer() {
        breakers.circuitBreaker(
                "checkout",
                CircuitBreakerConfig.custom()
                        .slidingWindowSize(2)
                        .permittedNumberOfCallsInHalfOpenState(1)
                        .build());
        return Guard.named("checkout").in(registry).bulkhead(1).critical().build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "wrapped", "payments", "stock"})
    void shouldNotCountTheRefusalOfAnInnerSwitch(String name) {
        Guard outer = outer();
        CircuitBreaker outerBreaker = outer.circuitBreaker().orElseThrow();
        try (EndpointGroup<String> stock = group("stock");
                EndpointGroup<String> outerGroup = group("orders")) {
            CircuitBreaker plain = breakers.circuitBreaker(name);
            Callable<String> inner = () -> switch (name) {
                case "payments" -> guard.get(() -> "made");
                case "stock" -> stock.call(to -> to);
                case "plain" -> plain.executeSupplier(() -> "made");
                default ->
                    CompletableFuture.completedFuture("made")
                            .thenApply(made -> plain.executeSupplier(() -> made))
                            .get();
            };
            apply(open(name));
            outerBreaker.transitionToOpenState();
            outerBreaker.transitionToHalfOpenState();
            for (int call = 0; call < 30; call++) {
                Throwable refusal = catchThrowableOfType(Exception.class, () -> outer.call(inner));
                assertThat(outer.stage(() -> CompletableFuture.failedFuture(refusal)))
                        .isCompletedExceptionally();
                assertThatThrownBy(() -> outerGroup.call(to -> inner.call())).hasSameClassAs(refusal);
            }

            assertThat(outerBreaker.getState()).isEqualTo(State.HALF_OPEN);
            assertThat(outer.status().failed()).isZero();
            assertThat(outerGroup.endpoints()).noneMatch(EndpointStatus::ejected);
            assertThat(outer.<String>get(() -> "made"))
                    .as("its permits are free")
                    .isEqualTo("made");
        }
    }

    @Test
    void shouldCountAnInnerRefusalThatNoSwitchHasCaused() {
        Guard outer = outer();
        CircuitBreaker byHand = breakers.circuitBreaker("by hand");
        apply(open("by hand"));
        apply(open("another"));
        byHand.transitionToForcedOpenState();
        breaker.transitionToForcedOpenState();

        assertThatThrownBy(() -> outer.run(byHand::acquirePermission)).hasMessageContaining("by hand");
        assertThatThrownBy(() -> outer.run(() -> guard.run(() -> {}))).hasMessageContaining("payments");
        assertThat(outer.serviceStatus().state()).isEqualTo(ServiceStatus.State.DOWN);
    }

    @Test
    void shouldEndTheSwitchOfABreakerThatHasLeftItsRegistry() {
        ForcedBreakers.followNewBreakers(registry);
        EndpointGroup<String> stock = group("stock");
        CircuitBreaker endpoint = breakers.circuitBreaker("stock.a");
        CircuitBreaker replaced = breakers.circuitBreaker("plain");
        BreakerSwitch[] all = {open("payments"), open("plain"), open("brief"), open("stock")};
        apply(all);
        CircuitBreaker brief = breakers.circuitBreaker("brief");
        breakers.remove("brief");
        breakers.replace("plain", CircuitBreaker.ofDefaults("plain"));
        registry.remove("payments");
        stock.close();
        List<CircuitBreaker> left = List.of(breaker, endpoint, replaced, brief);

        apply(all);
        assertThat(left).extracting(CircuitBreaker::getState).containsOnly(State.FORCED_OPEN);
        apply();
        assertThat(left).extracting(CircuitBreaker::getState).containsOnly(State.CLOSED);
    }

    @Test
    void shouldNameTheSwitchOfAGroupWhoseEndpointsHaveAllFailed() {
        try (EndpointGroup<String> stock = group("stock")) {
            for (int call = 0; call < 30; call++) {
                assertThat(stock.stage(to -> CompletableFuture.failedFuture(new IllegalStateException("down"))))
                        .isCompletedExceptionally();
            }
            assertThat(stock.endpoints())
                    .as("the last endpoint is never ejected")
                    .filteredOn(EndpointStatus::ejected)
                    .hasSize(1);
            apply(open("stock"));

            NoEndpointException none = catchThrowableOfType(NoEndpointException.class, () -> stock.call(to -> to));
            assertThat(none.retryAfter()).isEqualTo(Duration.ofSeconds(30));
            assertThat(none).hasMessageContaining("switched open by an operator");
        }
    }

    @Test
    void shouldPauseTheProbesOfAnOpenedGroup() throws Exception {
        ManualTime time = new ManualTime();
        List<String> probed = new ArrayList<>();
        AtomicBoolean fails = new AtomicBoolean(true);
        try (EndpointGroup<String> group = EndpointGroup.<String>named("stock")
                .endpoint("a", "a")
                .endpoint("b", "b")
                .probe(endpoint -> CompletableFuture.completedFuture(probed.add(endpoint)))
                .critical()
                .time(time)
                .in(registry)
                .build()) {
            for (int call = 0; call < 10; call++) {
                group.idempotent().call(endpoint -> {
                    if (endpoint.equals("a") && fails.get()) {
                        throw new IllegalStateException("no connection");
                    }
                    return endpoint;
                });
            }
            assertThat(group.endpoints().get(0).ejected()).isTrue();

            apply(open("stock"), disabled("stock.b"));
            for (int second = 0; second < 10; second++) {
                time.advance(Duration.ofSeconds(1));
                NoEndpointException none = catchThrowableOfType(NoEndpointException.class, () -> group.call(to -> to));
                assertThat(none.retryAfter()).isEqualTo(Duration.ofSeconds(30));
                assertThat(group.stage(CompletableFuture::completedFuture)).isCompletedExceptionally();
                assertThat(group.serviceStatus().state()).isEqualTo(ServiceStatus.State.UNKNOWN);
            }
            assertThat(probed).isEmpty();

            apply();
            time.advance(Duration.ofSeconds(1));
            assertThat(probed).containsExactly("a");
            assertThat(group.endpoints().get(0).ejected()).isFalse();
        }
    }
}
