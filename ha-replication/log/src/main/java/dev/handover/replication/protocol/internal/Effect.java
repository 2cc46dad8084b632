package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.event.HaEvent.TransferStep;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An action that the protocol core requests from the shell. Effects are executed in the order given. */
public sealed interface Effect {
    /** Sends a message to a node. The message may be lost. */
    record Send(NodeId to, Message.OfCore message) implements Effect {}

    /**
     * A write to the disk. Writes are executed strictly in order, and {@link Event.Persisted} reports when they are
     * durable. Several writes may share one fsync.
     */
    sealed interface Write extends Effect {
        /** Returns the number of this write, which is one higher than that of the previous write. */
        long writeId();
    }

    /** Appends entries to the log. */
    record WriteEntries(long writeId, List<LogEntry> entries) implements Write {}

    /** Truncates the log: removes the entry at {@code fromIndex} and everything after it. */
    record TruncateLog(long writeId, long fromIndex) implements Write {}

    /** Removes the log before {@code firstIndex}, as far as is convenient, because a snapshot contains it. */
    record CompactLog(long writeId, long firstIndex) implements Write {}

    /**
     * Replaces the whole log by the snapshot that {@link Event.SnapshotReceived} has reported. The log continues after
     * it.
     *
     * <p>The state machine is restored from the snapshot, too: after everything that was passed to it before this
     * effect, and before everything that is passed to it later. {@link Event.Applied} then reports the snapshot's
     * index.
     */
    record InstallSnapshot(long writeId, SnapshotPosition position) implements Write {}

    /** Replaces the small durable state that is stored apart from the log. */
    record WriteState(long writeId, UUID lineage, long highestEpoch) implements Write {}

    /**
     * Proposes a configuration. At most one proposal is in progress at a time. The same one, with the same nonce, may
     * be proposed again.
     */
    record CompareAndSet(int expectedVersion, Configuration next) implements Effect {}

    /** Reads the configuration linearizably. */
    record ReadConfiguration() implements Effect {}

    /** Records this start in the configuration store. */
    record RecordBoot(long bootCounter) implements Effect {}

    /**
     * Reads entries from the log on disk, after all writes that were requested before. The answer contains at least the
     * entry at {@code fromIndex}, no entry after {@code toIndex}, and about {@code maxBytes}.
     */
    record Fetch(long fetchId, long fromIndex, long toIndex, int maxBytes) implements Effect {}

    /** Passes committed entries to the state machine, in order and each exactly once per process. */
    record Apply(List<LogEntry> entries) implements Effect {}

    /**
     * Sends the newest snapshot to a replica that needs entries which the log no longer contains.
     * {@link Event.SnapshotSendEnded} is the answer; the effect is not repeated for this replica before it.
     *
     * @param atLeast lowest index at which the snapshot may end
     */
    record SendSnapshot(ReplicaId to, long atLeast) implements Effect {}

    /** The proposals were appended in this order, from {@code firstIndex} on, in {@code epoch}. */
    record Accepted(List<? extends Proposed> proposals, long firstIndex, long epoch) implements Effect {}

    /** The proposals were not appended. */
    record Rejected(List<? extends Proposed> proposals, Rejection reason) implements Effect {}

    /** Reason why a proposal or read was refused. In each case it was certainly not appended. */
    enum Rejection {
        /** This replica does not lead. */
        NOT_LEADER,
        /** This replica leads, but its barrier is not committed yet. Try again in a moment. */
        NOT_YET,
        /** Too many commands are in progress. */
        OVERLOADED,
        /** Fewer replicas than {@code minInSync} are in sync. */
        TOO_FEW_IN_SYNC
    }

    /** The read may be answered as soon as everything up to {@code index} is applied. */
    record ReadReady(long readId, long index) implements Effect {}

    /**
     * The read may be answered as soon as everything up to {@code index} is applied, if the lease is still valid after
     * that. Otherwise, request it again with {@link Event.Read}.
     */
    record ReadLeased(long readId, long index, Lease lease) implements Effect {}

    /**
     * No {@link Lease} up to this term is valid any more. All threads that check leases must know this before the
     * effects after this one are executed.
     */
    record LeaseDropped(long term) implements Effect {}

    /** The read was not confirmed. Request it again; after {@code NOT_LEADER}, when a leader is known. */
    record ReadFailed(long readId, Rejection reason) implements Effect {}

    /**
     * The role, epoch, leader or in-sync set has changed. The next leader answers proposals that were accepted in
     * epochs of an earlier leadership and are not applied yet.
     *
     * @param epoch highest adopted epoch
     * @param leader node to which commands should be sent; null if unknown
     * @param configuration newest known configuration; null if there is none
     */
    record StatusChanged(
            Role role, long epoch, @Nullable NodeId leader, @Nullable Configuration configuration, String reason)
            implements Effect {}

    /**
     * Commands begin to wait for a learner that would be the only other copy, or for a spare member that falls behind
     * (R24). Reported once until the in-sync set changes.
     *
     * @param behind number of entries that the learner lacks
     */
    record Paced(long behind) implements Effect {}

    /** The replica continues in a new history (D4). Its sessions may not exist there. */
    record HistoryChanged() implements Effect {}

    /** An effect that concerns the archive's table, see {@link Durability}. */
    sealed interface OfTable extends Effect {}

    /** The leader of this epoch asks to be replaced by a member that can commit to the table (L7). It is repeated. */
    record LeaderCannotStore(long epoch) implements OfTable {}

    /**
     * This leader writes through in this configuration, with the lease that this gives it. The mark may be set (L2).
     *
     * @param index every log that is as recent as this entry has all that was acknowledged before
     * @param lastIndex end of the log
     */
    record LeadsAlone(Configuration configuration, long index, long indexEpoch, long lastIndex) implements OfTable {}

    /**
     * Stores entries in the database, after the mark of this epoch (L1). It is repeated until {@link
     * Event.WrittenThrough} can be sent, or the epoch has ended. The payloads are valid only during the execution.
     *
     * @param previousEpoch epoch of the entry before the first one
     */
    record WriteThrough(long epoch, long previousEpoch, List<LogEntry> entries) implements OfTable {}

    /**
     * A step of a take-over (failover) by this replica.
     *
     * @param countsSilence whether the service of the suspected leader may have ended with its last message
     */
    record TakeOver(TakeOverStep step, long epoch, String detail, boolean countsSilence) implements Effect {
        public TakeOver(TakeOverStep step, long epoch, String detail) {
            this(step, epoch, detail, false);
        }
    }

    /**
     * A step of the leadership transfer that was requested with this id (R18).
     *
     * @param target null until it is chosen
     * @param epoch the epoch that the transfer creates; before the proposal, and after a refusal, the current one
     */
    record Transfer(long id, TransferStep step, @Nullable NodeId target, long epoch, String detail) implements Effect {}

    /** Outcome of a change of members. */
    enum MembersOutcome {
        /** The configuration contains the change. */
        DONE,
        /** The change was not made, and will not be. */
        REFUSED,
        /** The outcome is not known yet. The configuration will show it. */
        UNKNOWN
    }

    /**
     * A requested change of members has ended (R22).
     *
     * @param id id of the {@link Event.ChangeMembers}
     * @param epoch epoch of the newest known configuration
     */
    record MembersChanged(long id, NodeId node, MembersOutcome outcome, long epoch, String detail) implements Effect {}

    /** The replica has stopped itself permanently. It sends, persists and applies nothing more. */
    record Faulted(String reason, Cause cause) implements Effect {
        /** What has failed. */
        public enum Cause {
            /** The state machine; the log is intact. */
            APPLICATION,
            /** The disk or the protocol; the log may never be readable again. */
            REPLICA
        }
    }

    /** Answers {@link Event.Stop}: everything is handed over, or this was not possible in time. */
    record Stopped(String detail) implements Effect {}
}
