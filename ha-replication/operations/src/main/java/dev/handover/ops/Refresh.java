package dev.handover.ops;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Repeats an asynchronous read on demand, at most once in a period and one at a time. Any thread. */
final class Refresh {
    private static final Logger LOG = Loggers.of(Refresh.class);

    private final Environment environment;
    private final long periodNanos;
    private final Supplier<CompletableFuture<?>> read;
    private @Nullable CompletableFuture<?> latest;
    private long begunNanos;
    private boolean wasIdle;

    Refresh(Environment environment, Duration period, Supplier<CompletableFuture<?>> read) {
        this.environment = environment;
        periodNanos = period.toNanos();
        this.read = read;
    }

    /** Begins a read if one is due. Returns false while the first read after a break is under way. */
    synchronized boolean demand() {
        long age = environment.nanoTime() - begunNanos;
        if (latest == null || (latest.isDone() && age >= periodNanos)) {
            wasIdle = latest == null || age > 3 * periodNanos;
            begunNanos += age;
            latest = read.get().whenComplete((result, failure) -> {
                if (failure != null) { // the verdict reports a store that does not answer
                    LOG.debug("the operations page keeps its last data: {}", failure.getMessage());
                }
            });
        }
        return !wasIdle || latest.isDone();
    }
}
