package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.guard.Traffic.Call;
import dev.handover.guard.Traffic.Health;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Both sides of the defaults, on simulated time: a healthy service is not refused, and a broken one is. */
class GeneratedTrafficTest {
    private final ManualTime time = new ManualTime();
    private final Guard guard = Guard.named("guard").time(time).build();
    /** Ignores refusals by the bulkhead, which favours the reference: they would open its breaker for a minute. */
    private final CircuitBreaker breaker = CircuitBreaker.of(
            "reference",
            CircuitBreakerConfig.custom()
                    .ignoreExceptions(BulkheadFullException.class)
                    .build());

    private final Bulkhead bulkhead = Bulkhead.ofDefaults("reference");

    private final BlockingCallers callers = new BlockingCallers(time);
    private final BlockingCallers referenceCallers = new BlockingCallers(time);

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

    /** Fewer, because each blocking call needs a thread. */
    static LongStream blockingSeeds() {
        return LongStream.range(0, Integer.getInteger("seeds", 6));
    }

    @AfterEach
    void end() {
        callers.close();
        referenceCallers.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldRefuseNoMoreCallsOfAHealthyServiceThanResilience4j(long seed) {
        Consumer<Call> both = call -> {
            throughGuard(call);
            throughReference(call);
            assertThat(guard.status().breaker()).isEqualTo("closed");
        };
        afterPeakIfOdd(seed, both).run(60, Health.HEALTHY, both);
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

    @ParameterizedTest
    @MethodSource("blockingSeeds")
    void shouldRefuseNoMoreSlowBlockingCallsThanResilience4j(long seed) {
        Consumer<Call> both = call -> block(call, Integer.MAX_VALUE);
        Traffic traffic = afterPeakIfOdd(seed, both);
        traffic.run(3, Health.HEALTHY, both);
        traffic.runSlowly(20, both);
        time.advance(Duration.ofMinutes(1));

        assertThat(callers.refused).isLessThanOrEqualTo(referenceCallers.refused);
        assertThat(guard.status().refusedOpen()).isZero();
        assertThat(guard.status().succeeded()).isEqualTo(callers.admitted);
        assertThat(guard.status().inUse()).isZero();
    }

    /** A guard sees a hang only at the time limit. Until then, a raised limit admits more calls than Resilience4j. */
    @ParameterizedTest
    @MethodSource("blockingSeeds")
    void shouldBlockNoMoreThreadsThanResilience4jAndTheHangsOfOneTimeLimit(long seed) {
        int oneIn = List.of(1, 4, 20).get((int) (seed % 3));
        Traffic traffic = afterPeakIfOdd(seed, call -> block(call, Integer.MAX_VALUE));
        List<Long> hangs = new ArrayList<>();
        while (referenceCallers.blocked() < 25 || guard.status().breaker().equals("closed")) {
            assertThat(callers.refused).as("refusals by a closed breaker").isLessThan(2000);
            traffic.run(3, Health.HEALTHY, call -> {
                block(call, oneIn);
                if (callers.blocked() > hangs.size()) {
                    hangs.add(time.nanos());
                }
            });
            long limit = guard.layers().limitNanos();
            assertThat(hangs.stream().skip(25)).allMatch(begin -> begin - hangs.get(24) <= limit);
        }

        assertThat(callers.refused).isLessThanOrEqualTo(referenceCallers.refused);
    }

    private Traffic afterPeakIfOdd(long seed, Consumer<Call> caller) {
        Traffic traffic = new Traffic(seed, time);
        if (seed % 2 == 1) {
            traffic.peak(caller);
            assertThat(guard.status().limit()).isGreaterThanOrEqualTo(100);
        }
        return traffic;
    }

    /** Makes a blocking call on both sides. Resilience4j has no time limit for it. Some calls can hang. */
    private void block(Call call, int oneIn) {
        ToIntFunction<BlockingCallers> millis =
                side -> (side.admitted + 1) % oneIn == 0 ? BlockingCallers.HANGS : call.millis();
        callers.call(guard::call, millis.applyAsInt(callers));
        referenceCallers.call(
                task -> breaker.executeCallable(() -> bulkhead.executeCallable(task)),
                millis.applyAsInt(referenceCallers));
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
