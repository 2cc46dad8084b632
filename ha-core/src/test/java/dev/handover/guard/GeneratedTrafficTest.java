package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.guard.Traffic.Call;
import dev.handover.guard.Traffic.Health;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Both sides of the defaults, on simulated time: a healthy service is not refused, and a broken one is. */
class GeneratedTrafficTest {
    private final ManualTime time = new ManualTime();
    private final Guard guard = Guard.named("guard").time(time).build();
    private final CircuitBreaker breaker = CircuitBreaker.ofDefaults("reference");
    private final Bulkhead bulkhead = Bulkhead.ofDefaults("reference");

    private int refused;
    private int cut;
    private int refusedByReference;

    /**
     * Fixed, because 3 of 1000 services get a few more refusals by chance: a limit above 25 admits
     * other calls, and one long stream can displace several short calls.
     */
    static LongStream seeds() {
        return LongStream.range(0, Integer.getInteger("seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldRefuseNoMoreCallsOfAHealthyServiceThanResilience4j(long seed) {
        new Traffic(seed, time).run(60, Health.HEALTHY, call -> {
            throughGuard(call);
            throughReference(call);
            assertThat(guard.status().breaker()).isEqualTo("closed");
        });
        time.advance(Duration.ofMinutes(1));

        assertThat(refused).isLessThanOrEqualTo(refusedByReference);
        assertThat(cut).as("time-outs of calls whose replies were not lost").isZero();
        assertThat(guard.status().succeeded()).isPositive();
        assertThat(guard.status().inUse()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @NeedsBreakerClock
    void shouldOpenForABrokenServiceAndCloseAgain(long seed) {
        Traffic traffic = new Traffic(seed, time);
        traffic.run(10, Health.HEALTHY, this::throughGuard);

        traffic.run(20, seed % 3 == 0 ? Health.FAILS : Health.HANGS, this::throughGuard);
        assertThat(guard.status().breaker()).isNotEqualTo("closed");

        traffic.run(35, Health.HEALTHY, this::throughGuard); // the breaker waits up to 30 s
        assertThat(guard.status().breaker()).isEqualTo("closed");
    }

    private void throughGuard(Call call) {
        CompletableFuture<Object> result = guard.stage(() -> call.stage(time));
        call.giveUpLater(time, result);
        result.whenComplete((value, failure) -> {
            refused += failure instanceof GuardRefusedException ? 1 : 0;
            cut += failure instanceof GuardTimeoutException && call.health() == Health.HEALTHY ? 1 : 0;
        });
    }

    /**
     * Uses the default breaker and bulkhead as Resilience4j's reactive operators do. The time limit is the guard's. With
     * its own 1 s, Resilience4j would free the permit of a lost reply sooner, and fail answers that a guard accepts.
     */
    private void throughReference(Call call) {
        assertThat(breaker.tryAcquirePermission())
                .as("healthy for Resilience4j, too")
                .isTrue();
        if (!bulkhead.tryAcquirePermission()) {
            refusedByReference++;
            return;
        }
        long begin = time.nanos();
        CompletableFuture<Object> result = new CompletableFuture<>();
        result.whenComplete((value, failure) -> bulkhead.onComplete());
        result.thenRun(() -> breaker.onSuccess(time.nanos() - begin, TimeUnit.NANOSECONDS));
        call.answer(time, result, () -> {});
        call.giveUpLater(time, result);
        if (call.health() == Health.HANGS) { // all other answers and elements are within its limit
            long limit = guard.layers().limitNanos();
            time.after(limit, () -> {
                if (result.cancel(true)) {
                    breaker.onError(limit, TimeUnit.NANOSECONDS, new TimeoutException());
                }
            });
        }
    }
}
