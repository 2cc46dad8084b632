package dev.handover.shared;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Has the leader confirm again and again that this instance's copy is complete, for strict rate limits. Without a
 * confirmation, an instance that is cut off could not distinguish a free limit from one that others have used up.
 */
final class CopyConfirmations {
    private static final Logger LOG = Loggers.of(CopyConfirmations.class);
    /** How long a confirmation is valid, from its request. */
    static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long PAUSE_MILLIS = 50;

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Boolean> first = new CompletableFuture<>();
    private volatile long startedNanos;
    private volatile long validUntilNanos;

    CopyConfirmations(SharedClient calls, SharedMachine machine) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        validUntilNanos = environment.nanoTime();
    }

    /** Begins to ask, until the replica ends. Waits a moment for the first answer. */
    void start() {
        if (!started.get()) {
            startedNanos = environment.nanoTime();
            if (started.compareAndSet(false, true)) {
                ask();
            }
        }
        try {
            if (!first.isDone() && machine.wasReady()) {
                environment.get(first, startedNanos + VALID_NANOS - environment.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the limit refuses until the answer has arrived
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug(
                    "group {} has not confirmed this copy yet, so strict limits refuse",
                    calls.log().group());
        }
    }

    private void ask() {
        if (calls.followsOtherSite()) { // strict limits refuse there in any case
            first.complete(true);
            calls.log().read(Consistency.LOCAL, () -> true).whenComplete((done, failure) -> askLater(failure));
            return;
        }
        long askedNanos = environment.nanoTime();
        calls.log().read(Consistency.LINEARIZABLE, () -> true).whenComplete((done, failure) -> {
            if (failure == null) {
                validUntilNanos = askedNanos + VALID_NANOS;
            }
            first.complete(true);
            askLater(failure);
        });
    }

    private void askLater(@Nullable Throwable failure) {
        if (failure == null || !SharedClient.isOver(failure)) {
            environment.timers().after(PAUSE_MILLIS, TimeUnit.MILLISECONDS, this::ask);
        }
    }

    boolean isConfirmed(long nanos) {
        return validUntilNanos - nanos > 0;
    }
}
