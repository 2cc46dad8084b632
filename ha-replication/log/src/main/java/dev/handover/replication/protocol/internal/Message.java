package dev.handover.replication.protocol.internal;

import dev.handover.coordination.VersionedConfiguration;
import java.util.List;
import java.util.UUID;

/** A message between replicas of one group. The sender's identity is sent beside it. */
public sealed interface Message {
    /** Returns the approximate size of the entries, commands or answers in this message. */
    default long contentBytes() {
        int overhead = 64;
        long bytes = 0;
        if (this instanceof Append append) {
            for (LogEntry entry : append.entries()) {
                bytes += entry.size();
            }
        } else if (this instanceof Promise promise) {
            for (LogEntry entry : promise.entries()) {
                bytes += entry.size();
            }
        } else if (this instanceof Forward forward) {
            for (Proposal proposal : forward.proposals()) {
                bytes += overhead + proposal.payload().length;
            }
        } else if (this instanceof Replies replies) {
            for (Reply reply : replies.replies()) {
                bytes += overhead + reply.result().length;
            }
        }
        return bytes;
    }

    /** A message that {@link ReplicaProtocol} sends and receives. All others are exchanged between shells. */
    sealed interface OfCore extends Message {}

    /**
     * Sent by the leader of {@code epoch}: the entries after {@code (prevIndex, prevEpoch)}. Without entries it is a
     * heartbeat and a probe.
     *
     * @param prevIndex index before the first entry; 0 at the start of the log
     * @param prevEpoch epoch of the entry at {@code prevIndex}; 0 at the start of the log
     * @param entries entries without gaps, from {@code prevIndex + 1} on
     * @param commitIndex commit index of the leader
     * @param round increases with every read that waits for confirmation; the answer contains the greatest one
     *     received (R16)
     */
    record Append(long epoch, long prevIndex, long prevEpoch, List<LogEntry> entries, long commitIndex, long round)
            implements OfCore {}

    /**
     * Sent to the leader of {@code epoch}: what is durable here and matches the leader's log (R4). Members also send
     * it to a follower that may commit directly (R33). A frame of this type from the leader is a {@code LeaderAck}.
     *
     * @param durableIndex everything up to this index is durable and equal to the leader's log
     * @param round greatest round received in this epoch
     */
    record Ack(long epoch, long durableIndex, long round) implements OfCore {}

    /**
     * Sent to the leader of {@code epoch}: the entry before those in an {@link Append} is missing here, or is another
     * one.
     *
     * @param prevIndex {@code prevIndex} of the {@link Append} that did not match
     * @param hintIndex where the sender's log may match: the greatest index at or below {@code prevIndex} whose
     *     epoch is not above {@code prevEpoch}; 0 for the start
     * @param hintEpoch epoch of the entry at {@code hintIndex}
     * @param round greatest round received in this epoch
     */
    record Mismatch(long epoch, long prevIndex, long hintIndex, long hintEpoch, long round) implements OfCore {}

    /**
     * Sent by the new leader of {@code epoch} before it appends anything, and repeated until it is answered: asks for a
     * {@link Promise} (R26).
     *
     * @param index the sender wants the entries after this one, if the receiver's log is more recent
     * @param indexEpoch epoch of the sender's entry at {@code index}
     */
    record Prepare(long epoch, long index, long indexEpoch) implements OfCore {}

    /**
     * Answers {@link Prepare}: the sender has adopted {@code epoch} durably, so it helps no earlier leader any more
     * (R26).
     *
     * @param lastIndex end of the sender's log
     * @param lastEpoch epoch of the entry at {@code lastIndex}
     * @param grantedNanos for how much longer an earlier leader may rely on a lease of the sender (R16)
     * @param prevIndex index before the first entry, at which the logs may agree; {@link #COMPACTED} if only a snapshot
     *     contains what the new leader lacks
     * @param prevEpoch epoch of the entry at {@code prevIndex}
     * @param entries entries without gaps, from {@code prevIndex + 1} on; empty if the new leader lacks none
     */
    record Promise(
            long epoch,
            long lastIndex,
            long lastEpoch,
            long grantedNanos,
            long prevIndex,
            long prevEpoch,
            List<LogEntry> entries)
            implements OfCore {
        /** Value of {@code prevIndex}: the sender's log no longer contains the entries that were asked for. */
        public static final long COMPACTED = -1;
    }

    /**
     * Sent to the leader of {@code epoch} while commits wait for all members: the sender knows R26, and its setting
     * allows commits without the slowest member.
     */
    record WantsSpare(long epoch) implements OfCore {}

    /** Answers a message of an older epoch (R2): the sender has adopted {@code epoch}. */
    record Stale(long epoch) implements OfCore {}

    /**
     * Sent to the presumed leader, and repeated until the leader sends messages: announces the sender, whose log ends
     * at {@code (lastIndex, lastEpoch)}.
     *
     * @param epoch highest epoch adopted
     * @param lineage lineage of the sender's log, all zero while it has none
     * @param featureLevel highest entry format that the sender can read
     * @param learner whether the sender only follows and must never be in sync (R22)
     */
    record Join(long epoch, UUID lineage, long lastIndex, long lastEpoch, int featureLevel, boolean learner)
            implements OfCore {}

    /**
     * Sent to the leader of {@code epoch} with every answer to a heartbeat, while the group's feature level is below
     * what the sender can read (R20).
     *
     * <p>With {@link FeatureLevels#SHARED_STATE} or more, it also requests that level. The leader then sends it to the
     * other replicas as a question.
     *
     * @param featureLevel highest entry format that the sender can read
     */
    record Supports(long epoch, int featureLevel) implements OfCore {}

    /**
     * Sent to the leader of {@code epoch} with every answer to a heartbeat, while the sender's disk has no room for
     * much more. Another replica should lead (R15).
     */
    record LacksRoom(long epoch) implements OfCore {}

    /**
     * Reports whether the sender could lead at once (R18, R23). A follower repeats it to its leader while it is not
     * ready, and sends it once when it is ready again. A replica that has reported nothing is ready. The message is
     * independent of epochs.
     *
     * @param appliedIndex everything up to this index is applied
     */
    record Readiness(ReadinessState state, long appliedIndex) implements OfCore {}

    /** Whether a replica could lead at once. */
    enum ReadinessState {
        /** The replica has applied what is committed. */
        READY,
        /**
         * The replica restores its state, has much to apply, or has a state machine that makes no progress. As leader
         * it would answer no request for a while.
         */
        APPLYING,
        /** The replica is being stopped. */
        STOPPING,
        /** The replica gets nothing into the database's table. A leader that reports this asks to be replaced (L7). */
        WITHOUT_TABLE
    }

    /**
     * Sent by the leader of {@code epoch} beside a heartbeat: there is nothing to do, and no message will follow until
     * there is (R21).
     *
     * @param lastIndex end of the log
     */
    record Rest(long epoch, long lastIndex) implements OfCore {}

    /**
     * Sent to the leader of {@code epoch}: the sender holds everything up to {@code lastIndex}, knows that it is
     * committed, and rests (R21).
     */
    record Resting(long epoch, long lastIndex) implements OfCore {}

    /**
     * Sent from node to node: the sender is alive, and so are its replicas of all groups that rest with the receiver's
     * (R21).
     *
     * @param number increases with every change of the lists
     * @param listed whether the message contains the lists; otherwise they are those of the beat with the same number
     * @param led {@link Beats#term} of each group that the sender leads and the receiver follows
     * @param followed the same for each group that the receiver leads and the sender follows
     */
    record Beat(long number, boolean listed, List<Long> led, List<Long> followed) implements Message {}

    /** The sender is being stopped in order. If it leads, it acknowledges nothing any more. */
    record Goodbye(long epoch) implements OfCore {}

    /**
     * Sent by the leader of the previous epoch to all replicas (R18): it has proposed this configuration, which names
     * another leader, and knows that it is stored. The sender has sent everything else before, acknowledges nothing any
     * more, and serves no reads.
     */
    record Transferred(VersionedConfiguration configuration) implements OfCore {}

    /** Sent by a follower: asks up to which index it must have applied the log to answer a read that arrives now. */
    record ReadIndexRequest(long requestId) implements OfCore {
        /** The three highest bits of a request that confirms. */
        private static final long CONFIRMING = 0b110L << 61;

        private static final long MARK = 0b111L << 61;

        /** Returns a request with this number that {@link #confirms}. */
        static ReadIndexRequest confirming(long number) {
            return new ReadIndexRequest(number & ~MARK | CONFIRMING);
        }

        /**
         * Returns whether the sender has heard the receiver as leader of its adopted epoch, and accepts an answer only
         * from that replica. The request then counts as the sender's confirmation of the read (R16).
         */
        boolean confirms() {
            return (requestId & MARK) == CONFIRMING;
        }
    }

    /**
     * Answers {@link ReadIndexRequest}.
     *
     * @param readIndex the index; -1 if the receiver of the request does not lead
     */
    record ReadIndexReply(long requestId, long readIndex) implements OfCore {}

    /**
     * Sent by a leader to a replica that needs a snapshot, and repeated until it is answered.
     *
     * @param epoch epoch that the sender leads
     * @param id identifies exactly these bytes
     * @param index last entry that the snapshot contains
     * @param indexEpoch epoch of that entry
     * @param timestamp timestamp of that entry
     * @param bytes length of the content
     * @param contentChecksum CRC32C of the content
     */
    record SnapshotOffer(
            long epoch,
            UUID id,
            long index,
            long indexEpoch,
            long timestamp,
            UUID lineage,
            int featureLevel,
            long createdAtMillis,
            long bytes,
            int contentChecksum)
            implements Message {}

    /** A part of the snapshot's content, from {@code offset} on. */
    record SnapshotChunk(UUID id, long offset, byte[] data) implements Message {}

    /**
     * Sent to the replica that has offered the snapshot.
     *
     * @param position everything before this position has arrived
     */
    record SnapshotAck(UUID id, long position, SnapshotAnswer answer) implements Message {}

    /** What the sender of a snapshot should do next. */
    enum SnapshotAnswer {
        /** Send the next part. */
        GO_ON,
        /** Send again from {@code position} on, because something is missing. */
        AGAIN,
        /** Nothing: the snapshot is complete and durable. */
        DONE,
        /** Give up: the snapshot is not wanted, or could not be written. */
        REFUSED
    }

    /**
     * Sent by the leader of {@code epoch}: asks the receiver to commit nothing without this leader for a period (R16).
     *
     * @param sentNanos time of sending on the leader's clock; it has no meaning for the receiver, which returns it
     *     in the answer
     * @param periodNanos length of the period on the receiver's clock, counted from the receipt. A negative value asks
     *     for a pledge of that length instead, and 0 ends the pledges to the sender (R32)
     */
    record LeaseRequest(long epoch, long sentNanos, long periodNanos) implements OfCore {}

    /**
     * Sent to the leader of {@code epoch}: grants the lease that was requested at {@code sentNanos}. A negative {@code
     * epoch} gives a pledge of that many nanoseconds instead (R32).
     */
    record LeaseGranted(long epoch, long sentNanos) implements OfCore {}

    /** A message about the lease of a follower (R30). */
    sealed interface OfFollowerLease extends OfCore {}

    /**
     * Sent to the leader of {@code epoch} after {@link LeaseGranted}: no {@link Goodbye} ends that grant, and the
     * sender asks for a lease of its own.
     *
     * @param sentNanos as in the grant
     */
    record LeaseWanted(long epoch, long sentNanos, long requestId) implements OfFollowerLease {}

    /**
     * Answers {@link LeaseWanted}: for some time, the receiver has everything that is committed.
     *
     * @param durationNanos that time on the receiver's clock, counted from its request
     */
    record LeaseLent(long requestId, long durationNanos) implements OfFollowerLease {}

    /** Sent by the leader of {@code epoch}: asks the receiver to give up its lease. */
    record LeaseRecall(long epoch, long serial) implements OfFollowerLease {}

    /** Answers {@link LeaseRecall} with its values: the sender relies on no lease that it has asked for so far. */
    record LeaseReturned(long epoch, long serial) implements OfFollowerLease {}

    /** Commands that have reached a node which does not lead. The tags are the sender's. */
    record Forward(List<Proposal> proposals) implements Message {}

    /** Answers to forwarded commands. */
    record Replies(List<Reply> replies) implements Message {}

    /**
     * Answer to one forwarded command.
     *
     * @param tag tag of the forwarded proposal
     * @param result result of the state machine, or the text of the error
     * @param index index of the command in the log; 0 if it is in no log
     */
    record Reply(long tag, Status status, byte[] result, long index) {
        /** Creates the answer to a command that is in no log. */
        public Reply(long tag, Status status, byte[] result) {
            this(tag, status, result, 0);
        }
    }

    /** Outcome of a forwarded command. */
    enum Status {
        /** Applied; the result is the state machine's. */
        APPLIED,
        /**
         * The receiver does not lead, or has lost the leadership before the entry was committed. Send the command to
         * the new leader, with the same session and sequence.
         */
        NOT_LEADER,
        /** Refused before it was appended, because a bounded queue is full. */
        OVERLOADED,
        /** Refused before it was appended, because fewer replicas than {@code minInSync} are in sync. */
        TOO_FEW_IN_SYNC,
        /**
         * The session is unknown or has expired. The command was not applied now, but an earlier attempt may have been.
         */
        SESSION_EXPIRED
    }

    /**
     * Sent between the configuration stores of two nodes. The package {@code dev.handover.replication.register} defines
     * the content.
     */
    record Registers(byte[] content) implements Message {}

    /** Sent from node to node: how fast the sender is, so that a slow leader notices it. Nodes define the content. */
    record Timings(byte[] content) implements Message {}

    /**
     * Sent between two sites, and within one. The package {@code dev.handover.replication.site} defines the content.
     */
    record Site(byte[] content) implements Message {}

    /**
     * Sent by an operator's tool to any node.
     *
     * @param requestId returned with the answer
     * @param argument argument of the verb; empty if it needs none
     */
    record AdminRequest(long requestId, AdminVerb verb, String argument) implements Message {}

    /** What an operator can request from one replica. */
    enum AdminVerb {
        /** Report the current state. With an argument, report a page of a shared state instead. */
        STATUS,
        /** Transfer the leadership to the node that the argument names, or to the best one if it is empty (R18). */
        TRANSFER,
        /** Take a snapshot now. */
        SNAPSHOT,
        /** Remove the node that the argument names from the group, and keep it out (R22). */
        REMOVE,
        /** Admit the node that the argument names again (R22). */
        ADMIT,
        /**
         * Lead none of this node's groups that another node can lead (R23). Releases that support this have the field
         * {@code draining} in their status.
         */
        DRAIN,
        /** End {@link #DRAIN}: lead groups again. */
        RESUME,
        /**
         * Change or run failover drills as the argument says, in lines of {@code name=value}. Releases that support
         * this have the field {@code drills} in their status.
         */
        DRILL,
        /**
         * Report on the second site, switch to it, or take over, as the argument says. Nodes that know another site
         * have the field {@code site} in their status.
         */
        SITE
    }

    /**
     * Answers an operator's tool.
     *
     * @param done whether the request was carried out
     * @param text the answer in lines of {@code name=value}, or the reason why the request was not carried out. The
     *     reason ends with the line {@link #UNCHANGED} if nothing was changed
     */
    record AdminReply(long requestId, boolean done, String text) implements Message {
        /** Last line of a refusal that has changed nothing. */
        public static final String UNCHANGED = "outcome=REFUSED";
    }
}
