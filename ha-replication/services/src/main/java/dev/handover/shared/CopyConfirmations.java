package dev.handover.shared;

import dev.handover.replication.Consistency;
import dev.handover.timing.Timers;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Has the leader confirm again and again that this instance's copy is complete, for strict rate limits. Without a
 * confirmation, an instance that is cut off could not distinguish a free limit from one that others have used up.
 */
final class CopyConfirmations {
    /** How long a confirmation is valid, from its request. */
    static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long PAUSE_MILLIS = 50;

    private final Calls calls;
    private final SharedMachine machine;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch first = new CountDownLatch(1);
    private volatile long startedNanos = System.nanoTime();
    private volatile long validUntilNanos = System.nanoTime();

    CopyConfirmations(Calls calls, SharedMachine machine) {
        this.calls = calls;
        this.machine = machine;
    }

    /** Begins to ask, until the replica ends. Waits a moment for the first answer. */
    void start() {
        if (!started.get()) {
            startedNanos = System.nanoTime();
            if (started.compareAndSet(false, true)) {
                ask();
            }
        }
        try {
            if (first.getCount() > 0 && machine.wasReady()) {
                first.await(startedNanos + VALID_NANOS - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the limit refuses until the answer has arrived
        }
    }

    private void ask() {
        if (calls.followsOtherSite()) { // strict limits refuse there in any case
            first.countDown();
            calls.log().read(Consistency.LOCAL, () -> true).whenComplete((done, failure) -> askLater(failure));
            return;
        }
        long askedNanos = System.nanoTime();
        calls.log().read(Consistency.LINEARIZABLE, () -> true).whenComplete((done, failure) -> {
            if (failure == null) {
                validUntilNanos = askedNanos + VALID_NANOS;
            }
            first.countDown();
            askLater(failure);
        });
    }

    private void askLater(@Nullable Throwable failure) {
        if (failure == null || !Calls.isOver(failure)) {
            Timers.SHARED.after(PAUSE_MILLIS, TimeUnit.MILLISECONDS, this::ask);
        }
    }

    boolean isConfirmed(long nanos) {
        return validUntilNanos - nanos > 0;
    }
}
