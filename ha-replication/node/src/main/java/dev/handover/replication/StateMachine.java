package dev.handover.replication;

import dev.handover.CommandRejectedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The application's replicated state. Every replica applies the same commands in the same order and must reach the same
 * state. So its methods must not use the wall clock, random numbers or calls to other services, nor let the order of an
 * unordered collection affect a result. All methods are called on one thread, the node's applier, one at a time.
 *
 * <p>They must not block, because all groups of the node wait for them. Waiting for a future of the same node fails at
 * once with an {@link IllegalStateException}. A method that takes longer than a second is logged with its stack. An
 * interrupt that a method leaves behind is cleared before the next call.
 *
 * <p>{@code docs/guides/state-machines.md} has complete examples, a variant whose commands and results are objects, and
 * a test kit.
 *
 * <p>After a restart the state machine starts empty. The newest snapshot is restored, if there is one, and the log
 * after it is applied again.
 *
 * <h2>Rejecting a command</h2>
 *
 * A command that is malformed or not allowed is rejected: {@link #apply} throws a {@link CommandRejectedException}
 * <em>before it has changed anything</em>.
 *
 * <pre>{@code
 * public byte[] apply(Command command) {
 *     int seats = parse(command.payload());              // throws CommandRejectedException("'zwei' is not a number")
 *     if (seats > free) {
 *         throw new CommandRejectedException("only " + free + " seats are free");
 *     }
 *     free -= seats;                                     // from here on nothing may throw
 *     return receipt(seats);
 * }
 * }</pre>
 *
 * The rejection is the command's answer on every replica. The caller gets the exception with its message, on any node
 * and also after a failover, and the group continues. Like any answer, it must depend only on the state and the
 * command.
 *
 * <p>Any other exception stops the replica. Since all replicas apply the same command, it stops all of them, and again
 * after each restart. So check input from outside, and turn the exceptions of parsers into rejections.
 */
public interface StateMachine {
    /**
     * Applies a committed command, exactly once per state. Use {@link InPlaceStateMachine} to avoid an object for each
     * command.
     *
     * @return the result of {@link ReplicatedLog#submit}. The array is copied, and the copy is kept until the caller is
     *     known to have it, so keep it small
     * @throws CommandRejectedException if the command is rejected and has changed nothing; the caller gets it. Any
     *     other exception stops this replica, because its state may differ from that of the others
     */
    byte[] apply(Command command);

    /**
     * Returns a digest of the whole state, by which replicas with different states are found. Empty, the default, if
     * only answers are to be compared. Equal states must have equal digests on every replica. It is called about every
     * 256 entries, and a few times a second while there are commands, so
     * update the digest with each command instead of reading the
     * whole state. If it throws, this is logged, and it is not called again.
     */
    default OptionalLong stateDigest() {
        return OptionalLong.empty();
    }

    /**
     * Returns the release of this implementation. The default is the {@code Implementation-Version} in the manifest of
     * the class's jar, and empty if there is none.
     *
     * <p>Override it with a new value to declare that answers or digests change, so that this difference from the
     * previous release is not reported. Both releases must still accept and reject the same commands.
     */
    default String implementationVersion() {
        Package own = getClass().getPackage();
        String version = own == null ? null : own.getImplementationVersion();
        return version == null ? "" : version;
    }

    /**
     * Returns whether an outcome is told only when the log has recorded it, which takes a second commit. That is the
     * default, so no crash and no later release turns an accepted command into a rejected one, or the reverse.
     *
     * <p>Return false to save that commit, if all your releases and settings accept and reject the same commands. The
     * value is read once, and that of the leader applies to the group, so you can change it in a rolling restart. A
     * class that wraps a state machine should return the value of that.
     */
    default boolean recordsOutcomes() {
        return true;
    }

    /**
     * Answers a query without changing anything. Its exceptions reach the caller. Query and answer are copied, so an
     * array of the state may be returned.
     */
    default byte[] query(byte[] query) {
        throw new IllegalArgumentException(
                getClass().getName() + " answers no queries: override StateMachine.query, or use ReplicatedLog.read");
    }

    /**
     * Begins a snapshot of the present state, between two commands. It must return quickly, because commands wait for
     * it. The snapshot is written afterwards, while commands are applied: {@link StateSnapshot} and {@code
     * docs/rules/state-machines.md} show the two ways. It is never called while the previous snapshot is being
     * written. If it throws, this snapshot is skipped, an operator is warned, and it is called again later.
     *
     * @return null, the default, if this state machine takes no snapshots: its log then grows without limit, and is
     *     applied from the beginning at every start
     */
    default @Nullable StateSnapshot snapshot() {
        return null;
    }

    /**
     * Replaces the whole state by one that {@link #snapshot} has written, on this or another replica, and possibly in
     * an earlier release. It is called at the start, and when this replica was away for too long. The stream ends with
     * the snapshot. Required if snapshots are taken.
     *
     * @throws IOException if the snapshot cannot be read: the replica tries an older one, or stops itself
     */
    default void restore(InputStream in) throws IOException {
        throw new IOException(
                getClass().getName() + " takes no snapshots and restores none: override StateMachine.restore");
    }

    /**
     * Returns the messages that {@link #apply} adds for the world outside. The library keeps them as a part of the
     * state, also in snapshots, and has the leader deliver them. Return the same object each time. A class that wraps a
     * state machine must return the outbox of that.
     *
     * @return null, the default, if there is none
     */
    default @Nullable Outbox outbox() {
        return null;
    }

    /**
     * Returns a check of each command that this node submits, on the caller's thread. It must not read the state.
     * If it throws a {@link CommandRejectedException}, the caller gets that, and the command does not enter the log. A
     * class that wraps a state machine should pass on the check of that.
     *
     * <p>While other nodes run another build of the application, it also gets their commands before they enter the log,
     * on threads of the node. Anything that it throws then rejects the command. It must not block.
     *
     * @return null, the default, if there is no check
     */
    default @Nullable Consumer<byte[]> commandCheck() {
        return null;
    }

    /**
     * Returns the innermost state machine; by default this one. A class that wraps a state machine returns {@code
     * wrapped.unwrap()}, so that the operations page and the metrics find shared state in it. Called on any thread.
     */
    default StateMachine unwrap() {
        return this;
    }

    /**
     * Called when this replica begins to lead: it has applied everything that was acknowledged before, and accepts
     * commands. An exception stops the replica. It is not called in a rehearsal of a restore, where work for the leader
     * would be done a second time.
     *
     * @param epoch fencing token for side effects outside the state; it grows with every change of leader
     */
    default void onLeader(long epoch) {}

    /** Called when this replica no longer leads. An exception stops the replica. */
    default void onFollower(long epoch) {}
}
