package dev.handover.shared;

import dev.handover.shared.internal.adapters.DatabaseTransactions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this process holds, until it is closed. It belongs to this object and not to a thread, so any thread may
 * close it.
 *
 * <pre>{@code
 * try (SharedLock lock = shared.lock("billing", Duration.ofSeconds(5))) {
 *     fence.runInTransaction(lock.token(), connection -> bill(connection));
 * }
 * }</pre>
 *
 * <p>If this process is silent for ten seconds, for example because it is paused or cut off, the lock goes to another
 * one. So check {@link #isValid} before a step that must not be done twice; and where the process may pause even
 * between the check and the step, pass the {@link #token} to the resource, which then refuses older ones ({@code
 * dev.handover.fencing}).
 *
 * <p>The locks of a process that ends go to others at once, or after ten seconds if it ends within moments of its first
 * lock. Time in which the group cannot commit does not count toward the ten seconds, and a lock stays valid for as long
 * as the group answers reads.
 *
 * <p>When its node begins to close, a lock is no longer valid. The node waits up to its {@code drainTimeout} for the
 * lock to be closed, and then releases it.
 */
public final class SharedLock implements AutoCloseable {
    private final LockManager manager;
    private final LockManager.Hold hold;
    private final boolean awaitsRelease;
    /** Whether the last check has failed. Its caller must be able to stop its work before another holder begins. */
    private volatile boolean doubted;

    /** Guarded by the hold, because the application may synchronize on this object. */
    private @Nullable CompletableFuture<?> release;

    /**
     * Work that is done while a lock is held, see {@link SharedState#withLock}.
     *
     * @param <T> the type of its result
     * @param <E> the checked exception that it throws
     */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object, E extends Exception> {
        /** Does the work, with the {@linkplain SharedLock#token fencing token} of the lock. */
        T run(long token) throws E;
    }

    SharedLock(LockManager manager, LockManager.Hold hold, boolean awaitsRelease) {
        this.manager = manager;
        this.hold = hold;
        this.awaitsRelease = awaitsRelease;
    }

    /** Returns the fencing token, which is above that of every holder before, of any lock of this shared state. */
    public long token() {
        return hold.token();
    }

    /**
     * Returns whether this process holds the lock now. Asks the other instances, and returns false if they do not
     * answer within the command time-out. If this process is cut off, it returns false before another one can get the
     * lock, however long the time-out is.
     */
    public boolean isValid() {
        boolean valid = manager.isHeld(hold);
        doubted = !valid && !Thread.currentThread().isInterrupted();
        return valid;
    }

    /**
     * Releases the lock, and waits until every instance can get it, also on an interrupted thread. Never throws: if the
     * group does not answer within the command time-out, it returns, and the release is repeated in the background.
     * Closing twice has no effect.
     *
     * <p>It does not wait on the node's own threads, nor if the last {@link #isValid} has returned false.
     */
    @Override
    public void close() {
        boolean awaited = awaitsRelease && !doubted;
        CompletableFuture<?> sent;
        synchronized (hold) {
            if (release == null) {
                release = manager.release(hold, awaited);
                if (awaitsRelease && DatabaseTransactions.FOUND != null) { // other locks only order calls of compute
                    DatabaseTransactions.FOUND.onRelease();
                }
            }
            sent = release;
        }
        if (awaited) {
            manager.awaitRelease(hold.name(), sent);
        }
    }

    @Override
    public String toString() {
        return "SharedLock[" + hold.name() + ", token " + hold.token() + "]";
    }
}
