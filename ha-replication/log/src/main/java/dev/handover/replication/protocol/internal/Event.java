package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An input of the protocol core: something that has happened to a replica. */
public sealed interface Event {
    /**
     * Time has passed. Sent before other events whenever the clock has advanced, and at least every few milliseconds.
     */
    record Tick(long nowNanos, long wallClockMillis) implements Event {}

    /**
     * Starts the replica. This is the first event, and is sent once. The log on disk was read before, see
     * {@link RecoveredReplica}.
     */
    record Start() implements Event {}

    /**
     * Answers {@link Effect.ReadConfiguration}.
     *
     * @param configuration null if the group has none
     * @param firstEpoch the epoch with which the group is created in that case (R12)
     */
    record ConfigurationRead(@Nullable VersionedConfiguration configuration, long firstEpoch) implements Event {
        /** Creates the answer for a group that has no predecessor of the same name. */
        public ConfigurationRead(@Nullable VersionedConfiguration configuration) {
            this(configuration, 1);
        }
    }

    /** {@link Effect.ReadConfiguration} has failed. The core tries again later. */
    record ConfigurationUnavailable() implements Event {}

    /** A watch has reported this configuration. It may be old, repeated or out of order. */
    record ConfigurationSeen(VersionedConfiguration configuration) implements Event {}

    /** Answers {@link Effect.CompareAndSet}. */
    record CasCompleted(UUID nonce, CasOutcome outcome) implements Event {}

    /** Answers {@link Effect.RecordBoot} with the highest counter that was recorded before. */
    record BootRecorded(long highestBefore) implements Event {}

    /** {@link Effect.RecordBoot} has failed. The core tries again later. */
    record BootUnavailable() implements Event {}

    /** A message has arrived. It may be old, repeated or out of order. */
    record Received(ReplicaId from, Message.OfCore message) implements Event {}

    /**
     * A connection to the node is established. Also sent once for each connection that exists when the group starts.
     */
    record PeerConnected(NodeId peer) implements Event {}

    /** The connection to the node was lost. */
    record PeerDisconnected(NodeId peer) implements Event {}

    /** The node's host has refused a connection. No process listens on the node's port, so its process has ended. */
    record PeerRefused(NodeId peer) implements Event {}

    /**
     * Part of a long message has arrived from the node and delays its other messages. A leader on that node is not
     * considered silent.
     */
    record Receiving(NodeId peer) implements Event {}

    /**
     * No node vouches any longer for the replicas that rest with this peer (R21). {@link Beats} reports this.
     *
     * @param heardNanos when the peer last vouched for them, on the clock of the ticks
     */
    record Unvouched(NodeId peer, long heardNanos) implements Event {}

    /**
     * Commands for the leader. {@link Effect.Accepted} or {@link Effect.Rejected} answers each of them.
     *
     * @param records records of outcomes (O1), which are appended before the commands and share their commit. No limit
     *     applies to them, and no effect answers them
     */
    record Propose(List<? extends Proposed> proposals, List<? extends Proposed> records) implements Event {
        /** Creates the event without records. */
        public Propose(List<? extends Proposed> proposals) {
            this(proposals, List.of());
        }
    }

    /**
     * Records of outcomes (O1) that are appended without commands. No limit applies to them, and no effect answers
     * them. To save their commit, pass them with the next {@link Propose} instead.
     */
    record ProposeRecords(List<? extends Proposed> records) implements Event {}

    /**
     * Reads that may be answered under a lease (R16). {@link Effect.ReadLeased} answers each of them. If there is no
     * lease, or a follower has entries that it does not know to be committed (R30), they are answered like {@link
     * Read}.
     */
    record ReadLeased(List<Long> readIds) implements Event {}

    /** Linearizable reads. {@link Effect.ReadReady} or {@link Effect.ReadFailed} answers each of them. */
    record Read(List<Long> readIds) implements Event {}

    /** This write and all writes that were requested before it are durable. */
    record Persisted(long writeId) implements Event {}

    /** Answers {@link Effect.Fetch}. */
    record Fetched(long fetchId, List<LogEntry> entries) implements Event {}

    /** A write, fsync or read of the disk has failed (R15). */
    record DiskFailed(String reason) implements Event {}

    /**
     * Something that this replica needs is gone and will not return by itself, such as its data directory. The replica
     * must fault. The reason is written for the operator and contains the remedy.
     */
    record DataLost(String reason) implements Event {}

    /**
     * Reports whether this replica's disk has room for further writes (R15). Until the first report, it is assumed to
     * have room.
     */
    record DiskRoom(boolean there) implements Event {}

    /** The state machine has applied everything up to and including {@code index}. */
    record Applied(long index) implements Event {}

    /**
     * The state machine has begun to apply the entry at {@code index}, and has finished with everything before it. This
     * promises less than {@link Applied} and is sent when a batch takes long. It is used only to judge whether the
     * state machine makes progress.
     */
    record AppliesNow(long index) implements Event {}

    /**
     * A snapshot of this replica's state is durable. So is every write that was requested before the entry at the
     * snapshot's position was passed to the state machine. Therefore the durable epoch is never behind the snapshot
     * (R2).
     *
     * @param marginFrom the entries from this index up to the snapshot are small enough in total to be kept for
     *     followers that are behind; earlier ones are not
     */
    record SnapshotTaken(SnapshotPosition position, long marginFrom) implements Event {}

    /**
     * A leader's snapshot was received completely and verified, and is durable. The epoch in which it was sent was
     * adopted here and is durable, too.
     *
     * @param lineage lineage to which the snapshot belongs
     */
    record SnapshotReceived(SnapshotPosition position, UUID lineage) implements Event {}

    /** Answers {@link Effect.SendSnapshot}: the replica has the snapshot, or sending it was abandoned. */
    record SnapshotSendEnded(ReplicaId to) implements Event {}

    /**
     * The whole process has stood still for seconds, for example because its virtual machine was suspended (R25). Sent
     * before all events that have happened since.
     */
    record StoodStill() implements Event {}

    /**
     * These members cannot use the configuration store, although this replica has just read it (R31). Repeated while
     * there are any, and sent once when there are none again.
     */
    record WithoutStore(Set<NodeId> nodes) implements Event {}

    /**
     * An event that sets a value or releases messages, and makes no decision. It never changes the role, and may be
     * sent at any time.
     */
    sealed interface Hint extends Event {}

    /** Sets the time without checking what is due, for a core that has received a {@link Tick} a moment ago. */
    record Clock(long nowNanos, long wallClockMillis) implements Hint {}

    /**
     * Whether the clock of the ticks has counted all time of the last lease period (R16). It has not after a machine
     * was suspended. With leases, send this and the time after each message about reads has arrived.
     */
    record ClockTrusted(boolean trusted) implements Hint {}

    /**
     * Has a leader send its commit index now instead of with the next tick. While commits follow each other closely,
     * only replicas named by {@link AwaitedOn} get it, and the others get it with the next entries. Send it after
     * {@link Propose}.
     */
    record AnnounceCommit() implements Hint {}

    /** A caller on that node waits for its own replica. A leader holds nothing back for it (R29). */
    record AwaitedOn(NodeId node) implements Hint {}

    /** Has a leader let followers commit what it holds durably (R33). Where it may not, this is {@link AwaitedOn}. */
    record AcknowledgeTo(List<NodeId> nodes) implements Hint {}

    /** A caller has read under {@link ReplicaStatus#lease}, so leases should still be renewed (R21). */
    record LeaseUsed() implements Hint {}

    /** Bytes of entries that may stay in memory without being needed; at first {@link ProtocolOptions#tailBytes()}. */
    record MemoryLimit(long bytes) implements Hint {}

    /** Requests {@link FeatureLevels#SHARED_STATE} (R20). Repeat it until the configuration has that level. */
    record RequestFeatureLevel() implements Hint {}

    /** The highest level that all nodes can read which have announced a replica (R20). */
    record AnnouncedLevel(int level) implements Hint {}

    /** Whether a colour that may become live again cannot read {@link FeatureLevels#LONG_LEASE} (R20). */
    record HoldLongLease(boolean held) implements Hint {}

    /** Whether nodes of the other site hold {@link FeatureLevels#SHARED_STATE} back (R20). */
    record OtherSiteOlder(boolean older) implements Hint {}

    /** Whether the archive's table has been failing or silent for some seconds (L6). */
    record TableAway(boolean away) implements Hint {}

    /** Whether this leader gets nothing into the archive's table, and asks to be replaced (L7). */
    record CannotStore(boolean cannot) implements Hint {}

    /**
     * The nodes that have announced a replica of the group (R29).
     *
     * @param shunned those for which no member is exchanged, because they are slow or drain
     */
    record Placement(Map<NodeId, ReplicaLimit.Announced> nodes, Set<NodeId> shunned) implements Hint {}

    /** The patience of a group that only elects a job's leader (R32); at first 0. Send it before {@link Start}. */
    record JobPatience(long nanos) implements Hint {}

    /**
     * Has a leader mark its barrier, and commit a record of its last outcomes before it leaves (O2).
     *
     * @param mark identifies this replica's build; 0, as at first, if it records nothing
     * @param sameBuild the nodes of that build, which a transfer prefers (O7)
     */
    record RecordsOutcomes(long mark, Set<NodeId> sameBuild) implements Hint {}

    /** Why the state machine does not apply what it was given; at first {@link #NONE}. */
    enum Obstacle implements Hint {
        NONE,
        /** It waits for a record of outcomes that is not committed yet (O3), which it would not do as the leader. */
        AWAITS_RECORD,
        /** Its state contradicts a record, so it cannot lead before a snapshot has replaced that state (O4, O5). */
        WRONG_STATE
    }

    /** No job of an earlier leadership runs any more. Answers {@link ReplicaStatus#awaitsEndOfJob} (R32). */
    record JobEnded() implements Hint {}

    /** An event that only the replicas of a disposable group get. */
    sealed interface OfDisposable extends Event {}

    /** Answers {@link Effect.LeaderCannotStore} of this epoch: this node has just committed to the table (L7). */
    record CanStore(long epoch) implements Event {}

    /**
     * A linearizable read of the group's register has shown this lineage and no notice (D1). It replaces the store
     * lease.
     *
     * @param begunNanos when the read began, on the clock of the ticks
     * @param periodNanos how long it counts; 0 ends the lease
     * @param firstEpoch the lowest epoch in which it counts: the stored one if another replica leads it (L4)
     * @param lastEpoch the highest epoch in which it counts (D7)
     * @param committedNanos when the period began: at the last commit of the server that has answered
     */
    record StoreConfirmed(
            UUID lineage, long begunNanos, long periodNanos, long firstEpoch, long lastEpoch, long committedNanos)
            implements OfDisposable {}

    /**
     * Committed entries from the archive, for a replica that has no leader (D4).
     *
     * @param lineage history to which they belong
     * @param entries at least one, without a gap
     */
    record Archived(UUID lineage, List<LogEntry> entries) implements OfDisposable {}

    /** Sets whether the present leadership does without other members, so that the database gets all entries (D11). */
    record GiveWay(boolean wanted) implements OfDisposable {}

    /** The archive has this epoch, which the store has lost. The group is frozen, and continues above it (D7). */
    record LostEpoch(UUID lineage, long epoch) implements OfDisposable {}

    /**
     * The database has the entries of an {@link Effect.WriteThrough} of this epoch, which end at this index (L1).
     *
     * @param takesTwo whether a batch should not wait for the previous one
     */
    record WrittenThrough(long epoch, long lastIndex, boolean takesTwo) implements OfDisposable {}

    /**
     * Entries that a leader has written through, for a replica that is about to replace it (L4). They need not be
     * committed.
     *
     * @param written what that leader has stored
     */
    record Inherited(UUID lineage, Effect.WriteThrough written) implements OfDisposable {}

    /**
     * The store has a configuration of another lineage (D4).
     *
     * @param origin the lineage from which the new one has begun; null if that is unknown
     * @param sharedIndex both have the same entries up to this one
     */
    record NewHistory(VersionedConfiguration configuration, @Nullable UUID origin, long sharedIndex)
            implements OfDisposable {}

    /**
     * The application cannot continue, for example because the state machine has thrown an exception. The replica must
     * fault.
     */
    record ApplicationFailed(String reason) implements Event {}

    /**
     * Removes a node from the group, or admits it again (R22). One {@link Effect.MembersChanged} reports the end.
     *
     * @param id returned with the effect
     * @param node any node, also one that is not in the group
     * @param remove false to admit the node again
     * @param patienceNanos how long this may take
     */
    record ChangeMembers(long id, NodeId node, boolean remove, long patienceNanos) implements Event {}

    /**
     * Transfers the leadership to another replica of the in-sync set (R18). The last effect is an
     * {@link Effect.Transfer} whose step {@link dev.handover.event.HaEvent.TransferStep#isLast is the last}.
     *
     * @param id returned with every effect
     * @param target null for the replica that holds most
     * @param patienceNanos how long the target may take to catch up, and then to be heard as leader
     * @param reason why the node itself asks for it, which becomes part of the configuration; empty if a caller does
     */
    record Transfer(long id, @Nullable NodeId target, long patienceNanos, String reason) implements Event {
        /** Creates the request of a caller. */
        public Transfer(long id, @Nullable NodeId target, long patienceNanos) {
            this(id, target, patienceNanos, "");
        }
    }

    /**
     * Sets whether this leader must keep the group's feature level as it is (R20). This is necessary while a switch
     * between two versions is open, because going back must remain possible. Initially the level may rise.
     */
    record HoldFeatureLevel(boolean held) implements Event {}

    /**
     * Ranks of the nodes as leaders, compared with each other (R23). Nodes with a higher rank are preferred, and a node
     * that is not named has rank 0. May be sent at any time.
     *
     * @param ranks ranks of the nodes that announce themselves
     * @param transfers whether a leader should transfer the leadership to a member of a higher rank that could have
     *     led for some time
     */
    record Ranks(SortedMap<NodeId, Integer> ranks, boolean transfers) implements Event {}

    /**
     * The replica will be stopped soon. It works as before until then, but it is no target of a transfer, and gives
     * away the leadership whenever it has it and another replica could lead. It takes over only in a group with a store
     * lease, and only if no other member does. Sent before {@link Stop}, which may follow at any time.
     */
    record PrepareStop() implements Event {}

    /**
     * The replica's process will end, and may be killed at any time. The replica reports that, so that its leader no
     * longer relies on its copy (L6). Unlike after {@link PrepareStop}, it keeps a leadership, and can take over.
     */
    record AnnounceStop() implements Event {}

    /** Stops the replica in order. A leader hands over first. {@link Effect.Stopped} reports the end. */
    record Stop() implements Event {}
}
