package dev.handover.spring;

import static dev.handover.spring.ResilienceSide.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.spring.internal.methods.Futures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plays the same seeded calls, with generated settings, through {@link Guarded} and Resilience4j's annotations. */
@Tag(Tier.SLOW)
@Tag(Repetitions.TAG)
@Timeout(600)
class ResilienceParityTest {
    private static final int SEEDS = Integer.getInteger("handover.guard.seeds", Repetitions.of(12, 200));

    enum Kind {
        BLOCKING,
        FUTURE,
        ASYNC,
        MONO,
        FLUX,
        FIRST_OF_FLUX
    }

    private record Hanging(CompletableFuture<String> answer, CompletableFuture<?> result) {}

    @ParameterizedTest
    @EnumSource
    void shouldHaveTheSameResultsCountsAndStates(Kind kind) throws Exception {
        try (ResilienceSide guarded = new ResilienceSide(true);
                ResilienceSide annotated = new ResilienceSide(false)) {
            for (long seed = 0; seed < SEEDS; seed++) {
                assertThat(play(guarded, kind, seed)).as("seed %d", seed).isEqualTo(play(annotated, kind, seed));
            }
        }
    }

    private static String play(ResilienceSide side, Kind kind, long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed * 10 + kind.ordinal());
        boolean timeOuts = seed % 4 == 3 && kind != Kind.BLOCKING && kind != Kind.ASYNC;
        side.configure(random, timeOuts);
        List<String> history = new ArrayList<>();
        Deque<Hanging> hanging = new ArrayDeque<>();
        for (int step = 0; step < (timeOuts ? 8 : 30) || !hanging.isEmpty(); step++) {
            String event;
            if (timeOuts) {
                event = outcome(call(side, kind, CompletableFuture::new));
            } else if (!hanging.isEmpty() && (step >= 30 || random.nextInt(4) == 0)) {
                Hanging oldest = hanging.remove();
                if (kind.compareTo(Kind.MONO) >= 0 && random.nextBoolean()) {
                    oldest.result().cancel(true);
                } else {
                    answer(side, random, oldest.answer());
                }
                event = outcome(oldest.result());
            } else {
                event = begin(side, kind, random.split(), hanging);
            }
            String permits = timeOuts
                    ? ""
                    : ", permits "
                            + side.bulkheads.bulkhead(NAME, NAME).getMetrics().getAvailableConcurrentCalls();
            history.add(event + ": " + side.counts() + permits);
            if (side.counts().startsWith("OPEN") && random.nextBoolean()) {
                side.breakers.circuitBreaker(NAME).transitionToHalfOpenState();
            }
        }
        return String.join("\n", history);
    }

    private static String begin(ResilienceSide side, Kind kind, SplittableRandom random, Deque<Hanging> hanging)
            throws Exception {
        boolean hangs = random.nextInt(4) == 0;
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<CompletableFuture<String>> reached = new CompletableFuture<>();
        CompletableFuture<?> result = call(side, kind, () -> {
            CompletableFuture<String> answer = new CompletableFuture<>();
            if (attempts.incrementAndGet() == 1 && hangs) {
                reached.complete(answer);
            } else {
                answer(side, random, answer);
            }
            return answer;
        });
        outcome(CompletableFuture.anyOf(result, reached));
        if (reached.isDone()) {
            hanging.add(new Hanging(reached.join(), result));
            return "hangs";
        }
        return outcome(result) + " after " + attempts;
    }

    private static void answer(ResilienceSide side, SplittableRandom random, CompletableFuture<String> answer) {
        side.seconds.addAndGet(random.nextInt(5));
        switch (random.nextInt(6)) {
            case 0 -> answer.completeExceptionally(new IllegalStateException());
            case 1 -> answer.completeExceptionally(new IllegalArgumentException());
            case 2 -> answer.complete("poor");
            default -> answer.complete("good");
        }
    }

    private static CompletableFuture<?> call(
            ResilienceSide side, Kind kind, Supplier<CompletableFuture<String>> remote) {
        return switch (kind) {
            case BLOCKING -> CompletableFuture.supplyAsync(() -> side.service.blocking(remote), side.threads);
            case FUTURE -> side.service.future(remote);
            case ASYNC -> side.service.async(remote);
            case MONO -> side.service.mono(remote).toFuture();
            case FLUX -> side.service.flux(remote).collectList().toFuture();
            case FIRST_OF_FLUX -> side.service.flux(remote).next().toFuture();
        };
    }

    private static String outcome(CompletableFuture<?> result) throws Exception {
        return Await.get(result.handle(
                (value, failure) -> failure == null ? String.valueOf(value) : name(Futures.unwrapped(failure))));
    }

    /** The guard has exceptions of its own for refusals and time-outs. */
    private static String name(Throwable failure) {
        String type = failure.getClass().getSimpleName();
        return switch (type) {
            case "GuardOpenException" -> "CallNotPermittedException";
            case "GuardTimeoutException" -> "TimeoutException";
            case "GuardFullException" ->
                failure.getMessage().contains("rate limit") ? "RequestNotPermitted" : "BulkheadFullException";
            default -> type;
        };
    }
}
