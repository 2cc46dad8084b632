package dev.handover.guard;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.handover.guard.internal.ReactiveAttempt;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Generates the calls of one service from a seed: a rate with peaks, up to four routes with streams, slow subscribers,
 * deadlines and cancellations, latencies that change every 15 s, and lost replies. The callers of the first route wait
 * long enough for an answer.
 */
final class Traffic {
    private static final IOException FAILURE = new IOException("the service fails");
    private static final TimeoutException DEADLINE = new TimeoutException("the caller's deadline");

    enum Health {
        HEALTHY,
        HANGS,
        FAILS
    }

    /**
     * A kind of call. With 0 elements it is no stream, and with a deadline of 0 its caller never gives up. A subscriber
     * works on each element for {@code workMillis}.
     */
    record Route(int elements, int workMillis, int deadlineMillis, boolean cancels, boolean canBeCancelled) {}

    /** One call, whose answer or each of whose elements takes this long. */
    record Call(Route route, int millis, Health health) {
        CompletionStage<Object> stage(Time time) {
            if (route.elements > 0) {
                return new ReactiveAttempt() {
                    @Override
                    public void subscribe(Runnable onElement) {
                        requested(Long.MAX_VALUE);
                        answer(time, this, () -> {
                            onElement.run();
                            setDelivering(true);
                            time.after(MILLISECONDS.toNanos(route.workMillis), () -> setDelivering(false));
                        });
                    }
                };
            }
            CompletableFuture<Object> reply = new CompletableFuture<>();
            answer(time, reply, () -> {});
            return route.canBeCancelled ? reply : reply.minimalCompletionStage();
        }

        void answer(Time time, CompletableFuture<Object> reply, Runnable onElement) {
            long each = MILLISECONDS.toNanos(millis);
            long work = MILLISECONDS.toNanos(route.workMillis);
            if (health == Health.FAILS) {
                time.after(each, () -> reply.completeExceptionally(FAILURE));
            } else if (health == Health.HEALTHY) {
                for (int element = 1; element <= route.elements; element++) {
                    time.after(element * (each + work) - work, () -> {
                        if (!reply.isDone()) {
                            onElement.run();
                        }
                    });
                }
                time.after(Math.max(each, route.elements * (each + work)), () -> reply.complete("tea"));
            }
        }

        void giveUpLater(Time time, CompletableFuture<Object> result) {
            if (route.deadlineMillis > 0) {
                time.after(
                        MILLISECONDS.toNanos(route.deadlineMillis),
                        route.cancels ? () -> result.cancel(true) : () -> result.completeExceptionally(DEADLINE));
            }
        }
    }

    private final SplittableRandom random;
    private final ManualTime time;
    private final List<Route> routes = new ArrayList<>();
    private final int perSecond;
    private final double lostShare;

    Traffic(long seed, ManualTime time) {
        this.time = time;
        random = new SplittableRandom(seed);
        perSecond = random.nextInt(5, 40);
        lostShare = random.nextBoolean() ? 0 : 0.02;
        for (int count = random.nextInt(1, 5); routes.size() < count; ) {
            int deadline = routes.isEmpty() ? random.nextInt(1000, 1900) : random.nextInt(20, 600);
            boolean slowSubscriber = !routes.isEmpty() && random.nextBoolean();
            routes.add(new Route(
                    random.nextInt(4) == 0 ? random.nextInt(2, slowSubscriber ? 4 : 12) : 0,
                    slowSubscriber ? random.nextInt(1500, 3000) : 0,
                    random.nextInt(3) == 0 ? 0 : deadline,
                    random.nextBoolean(),
                    random.nextBoolean()));
        }
    }

    /** Makes three rounds of 100 calls at once, which raise an adaptive limit. */
    void peak(Consumer<Call> caller) {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 100; i++) {
                caller.accept(new Call(new Route(0, 0, 0, false, true), 200, Health.HEALTHY));
            }
            time.advance(Duration.ofMillis(200));
        }
    }

    void run(int seconds, Health health, Consumer<Call> caller) {
        run(seconds, health, () -> random.nextBoolean() ? random.nextInt(10, 60) : random.nextInt(300, 800), caller);
    }

    /** Makes calls of which most take longer than the default time limit. */
    void runSlowly(int seconds, Consumer<Call> caller) {
        run(seconds, Health.HEALTHY, () -> random.nextInt(2200, 2800), caller);
    }

    private void run(int seconds, Health health, IntSupplier latency, Consumer<Call> caller) {
        for (int left = seconds; left > 0; left -= 15) {
            int[] usualMillis =
                    routes.stream().mapToInt(route -> latency.getAsInt()).toArray();
            long end = time.nanos() + SECONDS.toNanos(Math.min(15, left));
            while (time.nanos() < end) {
                int route = random.nextInt(routes.size());
                int millis = (int) (usualMillis[route] * random.nextDouble(0.8, 1.2));
                caller.accept(
                        new Call(routes.get(route), millis, random.nextDouble() < lostShare ? Health.HANGS : health));
                time.advance(Duration.ofNanos((long) (-Math.log(1 - random.nextDouble()) * 1e9 / perSecond)));
            }
        }
    }
}
