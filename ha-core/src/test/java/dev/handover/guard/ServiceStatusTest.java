package dev.handover.guard;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.guard.ServiceStatus.State;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A service that was down does not stay so only because no call is made. */
@Timeout(60)
class ServiceStatusTest {
    private final ManualTime time = new ManualTime();

    private static void fail(Guard guard, int calls) {
        for (int i = 0; i < calls; i++) {
            assertThat(guard.stage(() -> failedFuture(new IOException("refused"))))
                    .isCompletedExceptionally();
        }
    }

    /** Moves the clock until the state is reached; probes run on other threads. */
    private void await(State wanted, Supplier<ServiceStatus> status) throws InterruptedException {
        while (status.get().state() != wanted) {
            time.advance(Duration.ofMillis(100));
            Thread.sleep(1);
        }
    }

    @Test
    @NeedsBreakerClock
    void shouldBeUnknownAfterTheWaitWithoutAProbe() {
        Guard guard = Guard.named("payments").time(time).critical().build();
        assertThat(guard.serviceStatus().state()).isEqualTo(State.UNKNOWN);
        guard.run(() -> {});
        assertThat(guard.serviceStatus().state()).isEqualTo(State.UP);
        fail(guard, 3);
        assertThat(guard.serviceStatus()).isEqualTo(new ServiceStatus(State.DEGRADED, "3 of the last 4 calls failed"));
        fail(guard, 6);
        time.advance(Duration.ofMillis(999));
        assertThat(guard.serviceStatus().state()).isEqualTo(State.DOWN);

        time.advance(Duration.ofMillis(2));
        assertThat(guard.serviceStatus().state()).isEqualTo(State.UNKNOWN);
        fail(guard, 3);
        time.advance(Duration.ofMillis(1999));
        assertThat(guard.serviceStatus().state()).isEqualTo(State.DOWN);
    }

    @Test
    void shouldStayDownUntilAProbeSucceeds() throws Exception {
        BlockingQueue<CompletableFuture<String>> probes = new LinkedBlockingQueue<>();
        AtomicBoolean thrown = new AtomicBoolean();
        Guard guard = Guard.named("payments")
                .time(time)
                .timeLimit(Duration.ofMinutes(5))
                .probe(() -> {
                    if (!thrown.getAndSet(true)) {
                        throw new IllegalStateException("the first one throws");
                    }
                    CompletableFuture<String> answer = new CompletableFuture<>();
                    probes.add(answer);
                    return answer;
                })
                .build();
        fail(guard, 10);

        nextProbe(guard, probes).completeExceptionally(new IOException("still down"));
        nextProbe(guard, probes).complete("well");

        await(State.UP, guard::serviceStatus);
        assertThat(guard.status().breaker()).isEqualTo("closed");
        assertThat(probes).isEmpty();
    }

    private CompletableFuture<String> nextProbe(Guard guard, BlockingQueue<CompletableFuture<String>> probes)
            throws InterruptedException {
        while (true) {
            time.advance(Duration.ofSeconds(1));
            assertThat(guard.serviceStatus().state()).isEqualTo(State.DOWN);
            CompletableFuture<String> probe = probes.poll(5, TimeUnit.MILLISECONDS);
            if (probe != null) {
                return probe;
            }
        }
    }

    @Test
    void shouldGiveUpAProbeThatHangs() throws Exception {
        CompletableFuture<String> hung = new CompletableFuture<>();
        Guard guard = Guard.named("payments")
                .time(time)
                .timeLimit(Duration.ofMillis(20))
                .probe(() -> hung.isCancelled() ? completedFuture("well") : hung)
                .build();
        fail(guard, 10);

        await(State.UP, guard::serviceStatus);

        assertThat(hung).isCancelled();
    }

    @Test
    void shouldLeaveABreakerOpenThatWasOpenedByHand() {
        Guard guard = Guard.named("payments")
                .time(time)
                .probe(() -> completedFuture(1))
                .build();
        guard.circuitBreaker().orElseThrow().transitionToForcedOpenState();
        time.advance(Duration.ofHours(1));

        assertThat(guard.serviceStatus())
                .isEqualTo(new ServiceStatus(State.DOWN, "its circuit breaker was opened by hand"));
    }

    private EndpointGroupBuilder<String> stock() {
        return EndpointGroup.<String>named("stock")
                .time(time)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .critical();
    }

    private static void call(EndpointGroup<String> group, String failing) {
        for (int i = 0; i < 60; i++) {
            assertThat(group.stage(
                            name -> failing.contains(name) ? failedFuture(new IOException()) : completedFuture(1)))
                    .isDone();
        }
    }

    @Test
    void shouldCountAGroupAsDownOnlyWithoutAnyEndpoint() {
        GuardRegistry registry = GuardRegistry.create();
        try (EndpointGroup<String> group = stock().in(registry).build()) {
            assertThat(EndpointGroup.allIn(registry)).containsExactly(group);
            call(group, "");
            assertThat(group.serviceStatus().state()).isEqualTo(State.UP);
            call(group, "a");
            assertThat(group.serviceStatus()).isEqualTo(new ServiceStatus(State.DEGRADED, "left out: a"));
            call(group, "ab");
            assertThat(group.serviceStatus().state()).isEqualTo(State.DOWN);

            time.advance(Duration.ofSeconds(2));
            assertThat(group.serviceStatus().state()).isEqualTo(State.UNKNOWN);
        }
        assertThat(EndpointGroup.allIn(registry)).isEmpty();
    }

    /** The last endpoint is never ejected, so the probes of ejected ones would not find it. */
    @Test
    void shouldProbeTheLastEndpointWithoutCalls() throws Exception {
        AtomicBoolean back = new AtomicBoolean();
        try (EndpointGroup<String> group = stock().probe(
                        name -> back.get() && name.equals("b") ? completedFuture(1) : failedFuture(new IOException()))
                .build()) {
            call(group, "a");
            call(group, "ab");
            time.advance(Duration.ofMinutes(5));
            assertThat(group.serviceStatus().state()).isEqualTo(State.DOWN);

            back.set(true);
            await(State.DEGRADED, group::serviceStatus);
        }
    }

    @Test
    void shouldRefuseWhatIsCriticalAndCouldNeverBeDown() {
        assertThatThrownBy(Guard.named("payments").critical().withoutCircuitBreaker()::build)
                .hasMessageContaining("'payments' is critical and has no circuit breaker");
        assertThatThrownBy(stock().guard(GuardBuilder::withoutCircuitBreaker)::build)
                .hasMessageContaining("'stock' is critical and has no circuit breakers");
        assertThatThrownBy(stock().guard(GuardBuilder::critical)::build)
                .hasMessageContaining("call critical() on the builder of the group");
    }
}
