package dev.handover.election.zookeeper;

import dev.handover.coordination.StoreRefusedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * A request of a caller. It may take several messages and several connections, and ends at the latest with the
 * operation timeout. At most one attempt is in progress at a time, so the fields need no lock: the session starts the
 * next attempt only after the last one has called {@link ZooKeeperSession#again}.
 */
abstract class ZooKeeperOperation<T> {
    /** Runs before each attempt. It then begins the attempt, or reports trouble to the operation. Must not block. */
    interface Gate {
        void pass(ZooKeeper zooKeeper, ZooKeeperOperation<?> operation);
    }

    private final String what;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile String trouble = "there was no connection";
    private volatile @Nullable ScheduledFuture<?> timeout;
    private volatile @Nullable Gate gate;

    /**
     * Creates an operation with a description for error messages, such as {@code "read of /handover/groups/kv/config"}.
     */
    ZooKeeperOperation(String what) {
        this.what = what;
    }

    /** Begins the operation, or continues it after {@link ZooKeeperSession#again}. Must not block. */
    abstract void attempt(ZooKeeper zooKeeper);

    /** Sets the gate. Call it before the operation is submitted. */
    final ZooKeeperOperation<T> behind(@Nullable Gate value) {
        gate = value;
        return this;
    }

    /** Makes an attempt, after the gate if there is one. */
    final void passAndAttempt(ZooKeeper zooKeeper) {
        Gate first = gate;
        if (first == null) {
            attempt(zooKeeper);
        } else {
            first.pass(zooKeeper, this);
        }
    }

    /** Completes the result when there was no answer in time. */
    void unanswered(String cause) {
        fail(new IOException(what + " got no answer from ZooKeeper: " + cause));
    }

    final CompletableFuture<T> result() {
        return result;
    }

    final boolean isDone() {
        return result.isDone();
    }

    final void complete(T value) {
        result.complete(value);
    }

    final void fail(Throwable cause) {
        result.completeExceptionally(cause);
    }

    /** Fails the operation after an answer that is neither success nor a reason to try again. */
    final void refused(Code code, String path) {
        fail(new StoreRefusedException(what + " was refused by ZooKeeper with " + code + " at " + path
                + (code == Code.NOAUTH
                        ? "; check this process's credentials (handover.zookeeper.password, ZooKeeperAccess), and the ACL of this path and of the one above it with getAcl in zkCli.sh; or let an administrator create it"
                        : "")));
    }

    /**
     * Handles an answer other than success: starts another attempt if that can help, otherwise fails the operation.
     * Returns whether it has failed.
     */
    final boolean retryOrFail(ZooKeeperSession session, Code code, String path) {
        if (transientTrouble(code)) {
            session.again(this, "of " + code);
            return false;
        }
        refused(code, path);
        return true;
    }

    final void note(String newTrouble) {
        trouble = newTrouble;
    }

    final String trouble() {
        return trouble;
    }

    final void timeout(ScheduledFuture<?> scheduled) {
        timeout = scheduled;
        if (isDone()) {
            scheduled.cancel(false);
        }
    }

    final void cancelTimeout() {
        ScheduledFuture<?> scheduled = timeout;
        if (scheduled != null) {
            scheduled.cancel(false);
        }
    }

    /**
     * Returns whether another attempt can help, because the answer leaves open what has happened, or is only a
     * temporary refusal.
     */
    static boolean transientTrouble(Code code) {
        return switch (code) {
            case CONNECTIONLOSS,
                    OPERATIONTIMEOUT,
                    REQUESTTIMEOUT,
                    SESSIONEXPIRED,
                    SESSIONMOVED,
                    NOTREADONLY,
                    THROTTLEDOP -> true;
            default -> false;
        };
    }
}
