package dev.handover.spring.internal.bluegreen;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The latest answer of a check that may block, for callers that must not. One check runs at a time. Any thread. */
final class PolledReadiness {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<Optional<String>> check;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private Optional<String> answer = Optional.of("the readiness is not known yet");
    private long askedNanos;
    private boolean asking;
    private boolean stopped;

    PolledReadiness(Supplier<Optional<String>> check, Executor executor, LongSupplier nanoTime) {
        this.check = check;
        this.executor = executor;
        this.nanoTime = nanoTime;
        askedNanos = nanoTime.getAsLong() - INTERVAL.toNanos();
    }

    /** Returns why the application is not ready, and begins the next check if it is due. */
    synchronized Optional<String> problem() {
        long age = nanoTime.getAsLong() - askedNanos;
        if (asking && age > TIMEOUT.toNanos()) {
            return Optional.of("the health group readiness has not answered for " + TIMEOUT.toSeconds() + " s");
        } else if (!asking && !stopped && age >= INTERVAL.toNanos()) {
            asking = true;
            askedNanos += age;
            CompletableFuture.supplyAsync(check, executor)
                    .exceptionally(failure -> Optional.of("the health group readiness threw " + failure.getCause()))
                    .thenAccept(this::answered);
        }
        return answer;
    }

    private synchronized void answered(Optional<String> latest) {
        answer = latest;
        asking = false;
    }

    /** Begins no further check, so that the executor can be shut down. */
    synchronized void stop() {
        stopped = true;
    }
}
