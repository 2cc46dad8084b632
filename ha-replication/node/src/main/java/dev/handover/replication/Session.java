package dev.handover.replication;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Submits commands that are applied exactly once and in the order of their submission.
 *
 * <p>If two commands of a session are applied, the one that was submitted earlier is applied earlier, also during
 * failovers. A command that fails does not stop those after it: to prevent that, wait for each answer before you submit
 * the next command. A command with an unknown outcome is never applied after a later one of the session.
 *
 * <p>The futures of applied commands complete in the same order, each after the stages of the one before. A stage that
 * blocks is overtaken after 100 to 200 ms, and at once if it calls {@code get} or {@code join} on a future of this
 * session. Futures that have waited for a second still complete in order, but their stages may overlap.
 *
 * <p>Commands are sent in batches: those that are submitted while a batch is in progress leave together when it is
 * complete. So a session has the latency of {@link ReplicatedLog#submit}, and less throughput. The group forgets a
 * session after {@link HaNode.Builder#sessionTimeout} without a command, in log time, and replaces it without an error
 * at the next one. Methods may be called from any thread; the order is that of calls that do not overlap.
 */
public interface Session extends AutoCloseable {
    /**
     * Submits a command as {@link ReplicatedLog#submit} does. Earlier commands of this session are applied before it,
     * or never.
     */
    CompletableFuture<byte[]> submit(byte[] command);

    /** Calls {@link StateMachine#query} on this node; see {@link #read}. */
    CompletableFuture<byte[]> query(byte[] query);

    /**
     * Runs the reader on this node's state as soon as it has every answered command of this session, and everything
     * that earlier reads of the session have seen. So a session reads its own writes and never goes back in time.
     * Recent writes of others may be missing. This needs neither a message nor a leader if the state is already applied
     * here.
     *
     * @return fails with a {@link dev.handover.StaleReadException} if the state is not applied within the command
     *     time-out
     */
    <T> CompletableFuture<T> read(Supplier<T> reader);

    /**
     * Returns what this session has seen so far: the newest answered command or the newest state that was read. Pass it
     * to {@link ReplicatedLog#read(LogPosition, Supplier)} on another node.
     */
    LogPosition position();

    /** Accepts no more commands; those in progress complete. Closing twice has no effect. */
    @Override
    void close();
}
