package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.threads.Delivery;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node's replica of a group: submits commands, answers reads, and controls leadership and membership. Methods may be
 * called from any thread, and none but {@link #close} blocks.
 *
 * <p><b>Errors.</b> Every future completes within the node's command time-out ({@link HaNode.Builder#commandTimeout}),
 * with a result or with a {@link dev.handover.HandoverException} that says whether to retry. After an {@link
 * dev.handover.OverloadedException}, {@link dev.handover.NotLeaderException} (no leader in time) or {@link
 * dev.handover.RedundancyException}, the command was not applied. After an {@link
 * dev.handover.OutcomeUnknownException}, it may have been. A command that the state machine rejects fails with a {@link
 * dev.handover.CommandRejectedException} and has changed nothing. A replica that has stopped itself or was closed fails
 * all calls with a {@link dev.handover.ReplicaFaultedException} or {@link dev.handover.ReplicaClosedException};
 * commands that it had already sent to a leader have an unknown outcome.
 *
 * <p><b>Futures.</b> Dependent stages run on threads of the node, possibly at the same time, and never on the thread
 * that runs state machines. They may block. Each stage that blocks delays other futures by about a millisecond. Once
 * 256 block, the node logs a warning and adds up to 256 threads a second. From 1,024 on, it refuses commands and reads.
 * Futures that wait for a thread count to {@link HaNode.Builder#maxPendingCommands}. A thread that waits for a future
 * without stages needs none of these threads.
 *
 * <p><b>Callbacks.</b> The node's applier thread runs the state machines of all its groups, readers, and each {@link
 * CommandCallback}. These must be short. Waiting there for a future of the same node fails at once with an {@link
 * IllegalStateException}. A callback that blocks for a second is logged with its stack. While it blocks, other threads
 * of the node keep the time-outs. {@code docs/rules/state-machines.md} has the rules for each kind of callback.
 *
 * <p>Further rules for callbacks:
 *
 * <ul>
 *   <li>While over 512 futures lag by more than a second, further calls of the threads that they belong to fail with
 *       an {@link dev.handover.OverloadedException}.
 *   <li>A command continues even if waiting for its future was refused.
 *   <li>Other blocking, such as a lock or {@code CompletableFuture.allOf(...).join()}, cannot be refused.
 *   <li>Listeners of the status, of events, of {@code BlueGreen} and of {@code Partitions} share the node's event
 *       thread. Events are dropped while 8,192 are waiting.
 *   <li>Closing the node waits a few seconds for a callback or stage, then interrupts it. It does not wait for one
 *       that has called {@code System.exit}, so a shutdown hook can close the node.
 *   <li>If a thread of the node ends with an unexpected error, such as an {@code OutOfMemoryError}, all groups of the
 *       node stop with a fault that names the thread. If logging fails too, the cause goes to standard error.
 * </ul>
 */
public interface ReplicatedLog extends AutoCloseable {
    /** Returns the group. */
    GroupId group();

    /**
     * Replicates a command, on any node, and applies it exactly once, also during a failover. The order of commands
     * from one node is not guaranteed; use a {@link Session} for that.
     *
     * @param command at most {@link HaNode.Builder#maxCommandBytes}; copied before the method returns, so the caller
     *     may reuse the array
     * @return completes with the answer of the state machine when the command is durable on the in-sync replicas,
     *     except for a {@linkplain HaNode.Builder#spare spare} one, and the leader has applied it and {@linkplain
     *     StateMachine#recordsOutcomes recorded its outcome}
     * @throws IllegalArgumentException if the command is too long
     */
    CompletableFuture<byte[]> submit(byte[] command);

    /**
     * Does the same as {@link #submit(byte[])} without an array and a future for each command, for callers with a very
     * high rate. The command is copied before the method returns, into memory that the leader's node reuses. The
     * callback also gets refusals, possibly on the calling thread before the method returns.
     *
     * @param command the bytes from position to limit, neither of which is changed; the caller may reuse the buffer
     *     afterwards
     * @throws IllegalArgumentException if the command is longer than {@link HaNode.Builder#maxCommandBytes}
     */
    default void submit(ByteBuffer command, CommandCallback callback) {
        byte[] copy = new byte[command.remaining()];
        command.get(command.position(), copy);
        Delivery.direct(submit(copy)).whenComplete((result, failure) -> EventLoopPort.call(callback, result, failure));
    }

    /**
     * Returns a view of this log for a server whose connections belong to an event loop, such as Netty's. Answers
     * arrive on that thread, and commands that are submitted in one turn of the loop are sent together. With many small
     * commands, this uses 10 to 20 % less processor time than {@link #submit(ByteBuffer, CommandCallback)}. Call it
     * once for each event loop and keep the result, which need not be closed.
     *
     * <p>If the executor refuses a task, the answers arrive on a thread of the node.
     *
     * @param eventLoop runs its tasks one after another, on the thread that submits
     */
    default EventLoopLog onEventLoop(Executor eventLoop) {
        return new HandingBackLog(this, eventLoop);
    }

    /** Calls {@link StateMachine#query} on this node with {@link Consistency#LINEARIZABLE}. */
    default CompletableFuture<byte[]> query(byte[] query) {
        return query(query, Consistency.LINEARIZABLE);
    }

    /** Calls {@link StateMachine#query} on this node when its state is as fresh as requested. */
    CompletableFuture<byte[]> query(byte[] query, Consistency consistency);

    /**
     * Runs the reader on this node's applier thread, between two commands, when the state is as fresh as requested. It
     * must neither block nor change anything. Its exceptions and errors reach the caller. It may run twice with {@link
     * HaNode.Builder#readLeases} and with a bounded staleness, because a result is discarded if the process may have
     * paused during the read.
     */
    <T> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader);

    /**
     * Calls {@link StateMachine#query} on this node if its state is provably recent enough; see {@link #read(Duration,
     * Supplier)}.
     */
    CompletableFuture<byte[]> query(byte[] query, Duration maxStaleness);

    /**
     * Runs the reader on this node's state if it provably has everything that was acknowledged more than {@code
     * maxStaleness} ago. The proof is a confirmation by the leader, as for a linearizable read. Concurrent reads share
     * it, and it is renewed while there are reads, so most reads need no message. Ages are measured by this node's
     * monotonic clock.
     *
     * @param maxStaleness above zero, at most 30 days. It should be well above the time of one exchange of messages
     *     with the leader; otherwise every read waits for a proof and may be refused
     * @return fails with a {@link dev.handover.StaleReadException} if there is no proof within {@code maxStaleness} or
     *     the command time-out, whichever is shorter
     * @throws IllegalArgumentException if {@code maxStaleness} is out of range
     */
    <T> CompletableFuture<T> read(Duration maxStaleness, Supplier<T> reader);

    /** Calls {@link StateMachine#query} on this node; see {@link #read(LogPosition, Supplier)}. */
    CompletableFuture<byte[]> query(byte[] query, LogPosition after);

    /**
     * Runs the reader on this node's state as soon as the log is applied up to that position. With the {@link
     * Session#position} of its last answer, a client that changes nodes reads its own writes everywhere.
     *
     * @return fails with a {@link dev.handover.StaleReadException} if the position is not reached within the command
     *     time-out, or belongs to another history
     */
    <T> CompletableFuture<T> read(LogPosition after, Supplier<T> reader);

    /**
     * Opens a session, without a message to the group. A log can have 4,096 open sessions; further calls fail with an
     * {@link dev.handover.OverloadedException}.
     */
    CompletableFuture<Session> openSession();

    /**
     * Takes a snapshot of everything that this node has applied, without delaying commands. The log before it can be
     * deleted afterwards. Snapshots are also taken automatically, see {@link HaNode.Builder#snapshotBytes}.
     *
     * @return completes with the index of the snapshot, which may take longer than the command timeout. Fails with an
     *     {@link UnsupportedOperationException} if the state machine takes no snapshots, with a
     *     {@link dev.handover.NotLeaderException} if nothing was applied within the command timeout, with an
     *     {@link dev.handover.OutcomeUnknownException} if nothing was written for 60 command timeouts, or with the
     *     cause of the failure
     */
    default CompletableFuture<Long> snapshot() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(getClass().getName() + " takes no snapshots"));
    }

    /** Returns the present state of this replica. */
    GroupStatus status();

    /**
     * Returns whether the process of another node has certainly ended: its host refuses connections. This is what
     * starts a failover at once. False if it runs, or if nothing is known, because a connection can be lost for many
     * reasons.
     */
    default boolean hasEnded(NodeId node) {
        return false;
    }

    /**
     * Returns the time of this log, in milliseconds since 1970: about the {@link Command#timestampMillis} of a command
     * that is submitted now. To change something at a certain time, compare this with it, and let the leader submit a
     * command then. The times of commands decide, because clocks can differ.
     */
    default long timeMillis() {
        return Environment.ofHolder(this).currentTimeMillis();
    }

    /**
     * Calls the listener with the present state, and after every change of role, epoch, leader or in-sync set, on the
     * node's event thread. The listener may wait for futures of this node, but this delays later events. Its exceptions
     * are logged.
     */
    Registration onStatus(Consumer<GroupStatus> listener);

    /**
     * Returns the leadership of this group, for work outside the state machine that only the leader does. The returned
     * object need not be closed; the registrations of its methods must be. A log that wraps another one should delegate
     * this method, because the wrapped log knows the failure time-out; the default assumes 500 ms.
     */
    default GroupLeadership leadership() {
        return new GroupLeadership(this, Duration.ofMillis(500));
    }

    /**
     * Completes when this replica is in the in-sync set, as leader or follower, or is a {@linkplain
     * HaNode.Builder#replicas standby}, and has applied what is committed. Fails if the replica stops with a fault, or
     * after the time-out.
     */
    CompletableFuture<GroupStatus> awaitInSync(Duration timeout);

    /**
     * Does the same as {@link #awaitInSync}, except on a {@linkplain HaNode.Builder#learner learner}, which is never in
     * sync: there it completes when the replica has applied what is committed.
     */
    default CompletableFuture<GroupStatus> awaitReady(Duration timeout) {
        return awaitInSync(timeout);
    }

    /** Completes when a leader is known and serves. */
    CompletableFuture<GroupStatus> awaitLeader(Duration timeout);

    /**
     * Transfers the leadership from this node to another one. Commands and reads continue on every node and do not
     * fail; they wait for a moment while the new leader begins. The target has to catch up and to answer, for each of
     * which the node's drain time-out applies; the configuration store may take longer.
     *
     * @return completes when the new leader serves; fails with a {@link dev.handover.TransferRefusedException} if this
     *     node does not lead or the target cannot lead at the moment, and with an {@link
     *     dev.handover.OutcomeUnknownException} if the configuration store does not answer for long
     */
    CompletableFuture<TransferResult> transferTo(NodeId target);

    /**
     * Transfers the leadership as {@link #transferTo} does, to the in-sync replica with the most complete log.
     *
     * @return also fails with a {@link dev.handover.TransferRefusedException} if this is the last in-sync replica
     */
    CompletableFuture<TransferResult> handOver();

    /**
     * Removes a node from the group until {@link #admitMember}, whether it is running or has failed. Its replicas can
     * no longer follow or be in sync, even after a restart with an empty directory. Call it on the leader. It takes at
     * most the drain time-out, and as long as the configuration store needs.
     *
     * @return completes when the configuration has changed; fails with a {@link
     *     dev.handover.MembershipRefusedException} if this node does not lead, is the one to be removed, or fewer than
     *     {@code minInSync} replicas would stay in sync, and with an {@link dev.handover.OutcomeUnknownException} if
     *     the configuration store does not answer for long
     */
    default CompletableFuture<GroupStatus> removeMember(NodeId node) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(getClass().getName() + " removes no members"));
    }

    /**
     * Admits a node that was removed. Other nodes need no admission. Call it on the leader; it completes and fails as
     * {@link #removeMember} does.
     */
    default CompletableFuture<GroupStatus> admitMember(NodeId node) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(getClass().getName() + " admits no members"));
    }

    /**
     * Leaves the group: transfers the leadership if this replica has it, answers submitted commands, and stops. Blocks
     * for at most three times the drain time-out, and longer with {@link HaNode.Builder#replicas}. Closing twice has no
     * effect.
     */
    @Override
    void close();
}
