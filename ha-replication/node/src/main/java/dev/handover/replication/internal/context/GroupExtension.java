package dev.handover.replication.internal.context;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@code NodeExtension} for one group. No method may block. {@link #committed} and {@link #led}
 * run during a failover, so they use no lambdas. Any thread, except where noted.
 */
public interface GroupExtension {
    /** Ignores all reports. */
    GroupExtension NONE = new GroupExtension() {};

    /** A copy of the group outside the cluster. */
    interface Backup {
        /** Describes what it can restore; empty if nothing. Fails if it does not answer. */
        CompletableFuture<String> restorable();

        /** Returns the highest archived epoch of a history that goes beyond this configuration or entry; else 0. */
        CompletableFuture<Long> epochBeyond(Configuration known, long index);
    }

    /** What a leader does with new commands. */
    enum Intake {
        OPEN,
        /** They wait for a moment. */
        HELD,
        /** They fail, for the reason of {@link #backlog}. */
        CLOSED
    }

    // ---- what the replica reports

    /** Called before the replica starts, with the nodes that are connected already. On the event loop. */
    default void starts(List<NodeId> connected) {}

    /** Stores what must precede the replica's first proposal. Called again if it fails. */
    default CompletableFuture<?> beforeBoot() {
        return CompletableFuture.completedFuture(true);
    }

    /** Takes entries that were just committed. On the event loop. */
    default void committed(List<LogEntry> entries) {}

    /** Takes the first entry of a leadership, which is applied after this index. On the applier thread. */
    default void led(LogEntry barrier, long appliedIndex) {}

    /** Executes an effect of a leader that writes through. On the event loop. */
    default void execute(Effect.OfTable effect) {}

    /** Called when the replica has stopped, before its log is closed. */
    default void leaves() {}

    /** Called when the replica's log is closed, and nothing more is applied. */
    default void left() {}

    // ---- what the node asks

    /** Returns the first entry that must stay in the log; {@link Long#MAX_VALUE} if none is needed. */
    default long neededFrom() {
        return Long.MAX_VALUE;
    }

    /** Returns why the group has no leader, if the extension is about to give it one; empty otherwise. */
    default String awaited() {
        return "";
    }

    /** Returns by how much the present restart of the group takes longer than one with the default settings. */
    default Duration restartDelay() {
        return Duration.ZERO;
    }

    /** Returns whether the group is down on all instances, and only waits for the time at which it may continue. */
    default boolean awaitsRestart() {
        return false;
    }

    /** Returns whether this leader accepts commands. Called for each batch, on the event loop. */
    default Intake intake(long nowNanos) {
        return Intake.OPEN;
    }

    /** Returns how many bytes of commands may be uncommitted while the intake is open. On the event loop. */
    default long roomBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns why a leader may be refusing commands, and the remedy; empty if that is unknown. On the event loop. */
    default String backlog() {
        return "";
    }

    /** Returns what may have a history of the group that the configuration store lacks; null if there is nothing. */
    default @Nullable Backup backup() {
        return null;
    }

    /** Adds names and values to the status for operators' tools. */
    default void describe(Map<String, Object> status) {}

    /** Executes the request of an operator's tool; returns null if it is for another extension. */
    default @Nullable CompletableFuture<Map<String, Object>> answer(Message.AdminRequest request) {
        return null;
    }
}
