package dev.handover.fencing;

import dev.handover.FencedException;
import dev.handover.internal.RefusedEpoch;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Protects a resource in this process. {@link #call} also separates calls of different epochs: calls of one epoch run
 * concurrently. The first call of a higher epoch waits until those of lower ones have returned, and new calls of lower
 * epochs are refused already. May be used by any number of threads.
 *
 * <p>The highest epoch is lost when the process ends. If the resource outlives the process, use {@link JdbcFence}, or
 * store {@link #highest} with the resource and pass it to the constructor.
 */
public final class InMemoryFence implements FencingGuard {
    private final String resource;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition left = lock.newCondition();
    private long highest;
    private int inside;
    private long insideEpoch;

    /**
     * Creates a fence that has seen no epoch yet.
     *
     * @param resource name for messages
     * @param timeout how long a call waits for calls of a lower epoch
     */
    public InMemoryFence(String resource, Duration timeout) {
        this(resource, timeout, 0);
    }

    /**
     * Creates a fence that has seen an epoch already.
     *
     * @param resource name for messages
     * @param timeout how long a call waits for calls of a lower epoch
     * @param highest the highest epoch that the resource has seen; 0 for none
     */
    public InMemoryFence(String resource, Duration timeout, long highest) {
        this.resource = Objects.requireNonNull(resource, "resource is null; name what the fence protects");
        this.timeout = Objects.requireNonNull(timeout, "timeout is null; use Duration.ZERO for none");
        if (timeout.isNegative()) {
            throw new IllegalArgumentException(
                    "timeout " + timeout + " of '" + resource + "' is negative; use 0 or more");
        }
        if (highest < 0) {
            throw new IllegalArgumentException(
                    "highest epoch " + highest + " of '" + resource + "' is negative; use 0 if there was none");
        }
        this.highest = highest;
    }

    @Override
    public void admit(long epoch) {
        lock.lock();
        try {
            if (epoch < highest) {
                RefusedEpoch.note(epoch);
                throw new FencedException(
                        epoch < 0
                                ? EpochChecks.negative(epoch, resource)
                                : EpochChecks.tooLow(epoch, resource, highest));
            }
            highest = epoch;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long highest() {
        lock.lock();
        try {
            return highest;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes the call in this epoch.
     *
     * @throws FencedException if a higher epoch was admitted; the call was not made
     * @throws TimeoutException if calls of a lower epoch have not returned in time; the call was not made
     * @throws Exception from the call
     */
    public <T> T call(long epoch, Callable<T> call) throws Exception {
        enter(epoch);
        try {
            return call.call();
        } finally {
            leave();
        }
    }

    /** Ends a call that {@link #enter} has begun. */
    void leave() {
        lock.lock();
        try {
            inside--;
            left.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Begins a call of this epoch, as {@link #call} does. */
    void enter(long epoch) throws InterruptedException, TimeoutException {
        lock.lockInterruptibly();
        try {
            admit(epoch);
            long nanos = TimeUnit.NANOSECONDS.convert(timeout); // at most Long.MAX_VALUE
            while (inside > 0 && insideEpoch != epoch) {
                if (nanos <= 0) {
                    throw new TimeoutException("'" + resource + "' is still used by " + inside + " calls of epoch "
                            + insideEpoch + " after " + timeout.toMillis() + " ms; epoch " + epoch + " cannot begin");
                }
                nanos = left.awaitNanos(nanos);
                admit(epoch); // a higher epoch may have been admitted meanwhile
            }
            inside++;
            insideEpoch = epoch;
        } finally {
            lock.unlock();
        }
    }
}
