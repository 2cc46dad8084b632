package dev.handover.event;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Role;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** An event of a node or group that operators need to see. Later releases may add events. */
public sealed interface HaEvent {
    /** Returns the time of the event, by the wall clock of the reporting node. */
    Instant at();

    /** Returns the node that reports the event. */
    NodeId node();

    /** Returns the group of the event. */
    GroupId group();

    /** A replica has changed its role; {@code reason} says why, in words. */
    record RoleChanged(Instant at, NodeId node, GroupId group, Role from, Role to, long epoch, String reason)
            implements HaEvent {}

    /** A replica has learned of a newer configuration, with another leader or another in-sync set. */
    record ConfigurationChanged(Instant at, NodeId node, GroupId group, Configuration configuration)
            implements HaEvent {}

    /**
     * The number of copies or the set of missing nodes has changed.
     *
     * @param epoch epoch of the configuration that changed it
     * @param reason reason of that configuration: which node was removed or added, and why
     */
    record RedundancyChanged(Instant at, NodeId node, GroupId group, Redundancy redundancy, long epoch, String reason)
            implements HaEvent {}

    /**
     * The steps of a take-over (failover), in order. Each event has its time, from which the duration of a failover can
     * be computed.
     */
    enum TakeOverStep {
        /** The leader is considered failed. */
        SUSPECTED,
        /** The compare-and-set was sent. */
        PROPOSED,
        /** Another replica was faster, or the leader is still working. */
        LOST,
        /** The compare-and-set was confirmed: this replica leads the new epoch. */
        WON,
        /**
         * The barrier has committed: this replica has everything that was acknowledged before, and accepts commands.
         */
        SERVING
    }

    /**
     * A step of a take-over (failover) by the reporting replica. {@code nanos} is its monotonic clock, for differences
     * only.
     *
     * @param silence in the step {@code SUSPECTED}, the time since the leader's last sign of life. It is zero in other
     *     steps, and if an idle leader has stopped in order
     */
    record TakeOver(
            Instant at,
            NodeId node,
            GroupId group,
            TakeOverStep step,
            long epoch,
            long nanos,
            String detail,
            Duration silence)
            implements HaEvent {}

    /** The steps of a leadership transfer, as the old leader sees them. */
    enum TransferStep {
        /** A transfer was requested. The target catches up while this leader serves. */
        ASKED(false),
        /** The compare-and-set was sent. This leader serves. */
        PROPOSED(false),
        /** The answer was lost. This leader serves until it knows the outcome. */
        IN_DOUBT(false),
        /** The compare-and-set was confirmed: the target leads. The pause begins here. */
        TRANSFERRED(false),
        /** The new leader has reported that it serves. The pause ends here. */
        SERVING(true),
        /** The transfer was not begun; the detail says why. */
        REFUSED(true),
        /** The leadership was not transferred, and this leader continues. */
        GIVEN_UP(true),
        /** Another node than the target leads that epoch or a later one. */
        OVERTAKEN(true),
        /** The leadership was transferred, but the new leader has not reported that it serves. */
        UNHEARD(true);

        private final boolean last;

        TransferStep(boolean last) {
            this.last = last;
        }

        /** Returns whether this is a final step. */
        public boolean isLast() {
            return last;
        }
    }

    /**
     * A step of a leadership transfer by the reporting replica. {@code nanos} is its monotonic clock, for differences
     * only. The new leader reports its own steps as {@link TakeOver}.
     *
     * <p>The steps of one group are reported in order. Steps of different groups that happen at almost the same time
     * may be reported in either order.
     *
     * @param target null while it is not chosen
     * @param epoch epoch of the new leader; the present one before the transfer is proposed
     */
    record Transfer(
            Instant at,
            NodeId node,
            GroupId group,
            TransferStep step,
            @Nullable NodeId target,
            long epoch,
            long nanos,
            String detail)
            implements HaEvent {}

    /** The replica has stopped itself; {@code reason} names the cause and the remedy. */
    record ReplicaFaulted(Instant at, NodeId node, GroupId group, String reason) implements HaEvent {}

    /** The connection to another node was established ({@code lost} is null) or lost. */
    record PeerConnection(Instant at, NodeId node, GroupId group, NodeId peer, @Nullable String lost)
            implements HaEvent {}

    /** What can happen to a snapshot. */
    enum SnapshotStep {
        /** A snapshot of this replica's state is on the disk. */
        TAKEN,
        /** A snapshot could not be taken; the replica continues with its log. */
        TAKING_FAILED,
        /** A snapshot was sent to another replica. */
        SENT,
        /** Sending was given up; it begins again while the other replica needs the snapshot. */
        SENDING_FAILED,
        /** A snapshot was received completely and is on the disk. */
        RECEIVED,
        /** The received snapshot is not usable or could not be written; the leader sends it again. */
        RECEIVING_FAILED,
        /** The state machine has the state of the received snapshot. */
        INSTALLED
    }

    /**
     * A step in the life of a snapshot.
     *
     * @param index index of its last entry; 0 if unknown
     * @param bytes its size; 0 if unknown
     * @param detail the other replica, or what went wrong
     */
    record Snapshot(Instant at, NodeId node, GroupId group, SnapshotStep step, long index, long bytes, String detail)
            implements HaEvent {}

    /** Findings on the disk that do not stop the replica. */
    enum StorageFinding {
        /**
         * The end of the log was cut when it was opened, because a crash had interrupted a write, or because a snapshot
         * replaces it. It had nothing that was acknowledged.
         */
        TAIL_CUT(false),
        /**
         * Data that was synced to disk is missing or wrong. The log was set aside, and the replica is rebuilt from the
         * others.
         */
        LOG_DAMAGED(true),
        /** A snapshot is damaged or does not belong to the log. An older one is used instead. */
        SNAPSHOT_UNUSABLE(true),
        /**
         * The disk is nearly full. A leader accepts no commands, and transfers the leadership if another replica has
         * room. A follower stops when the rest is full.
         */
        NO_ROOM(true),
        /** The disk has room again. */
        ROOM_AGAIN(false);

        private final boolean alarm;

        StorageFinding(boolean alarm) {
            this.alarm = alarm;
        }

        /** Returns whether an operator should look at it. */
        public boolean isAlarm() {
            return alarm;
        }
    }

    /** A finding on the disk; {@code detail} says what and where, how many bytes, and what to do. */
    record Storage(Instant at, NodeId node, GroupId group, StorageFinding finding, String detail) implements HaEvent {}

    /** What happens to a group's archive. */
    enum ArchiveStep {
        /** This node uploads from now on. */
        STARTED(false),
        /** A snapshot was archived. */
        SNAPSHOT(false),
        /** The newest entries are not archived: they would be lost with all nodes. */
        BEHIND(true),
        /** Everything is archived again, after {@link #BEHIND} or {@link #DAMAGED}. */
        CAUGHT_UP(false),
        /**
         * Some states cannot be restored, because entries were deleted from the log before they could be archived, or
         * were lost in the archive afterwards. The archive continues with a snapshot.
         */
        GAP(true),
        /** Objects of the archive are missing or damaged. */
        DAMAGED(true),
        /** This node archives nothing until an operator has done what the event says. Other nodes may take over. */
        BLOCKED(true),
        /** This node can archive again, after {@link #BLOCKED}. */
        UNBLOCKED(false),
        /** Another cluster archives a group of the same name in the same place. */
        SHARED(true),
        /** The other cluster has archived nothing there for an hour, after {@link #SHARED}. */
        UNSHARED(false);

        private final boolean alarm;

        ArchiveStep(boolean alarm) {
            this.alarm = alarm;
        }

        /** Returns whether an operator should look at it. */
        public boolean isAlarm() {
            return alarm;
        }
    }

    /**
     * A change of a group's archive, reported by the node that uploads; {@link ArchiveStep#BLOCKED} and
     * {@link ArchiveStep#UNBLOCKED} by each node that they concern.
     *
     * @param index index of the last archived entry, or of the snapshot
     * @param detail what and why, and what to do
     */
    record Archive(Instant at, NodeId node, GroupId group, ArchiveStep step, long index, String detail)
            implements HaEvent {}

    /** The steps of a blue-green switch, and its possible results. */
    enum SwitchStep {
        /** The new version joins and catches up, and all instances learn that a switch is open. */
        PREPARE(false),
        /** The application's warm-up runs on the instances of the new version. */
        WARM(false),
        /** The instances of the new version are asked whether they are ready. */
        GATE(false),
        /** The new colour is live, and the leadership of every group moves to it. */
        SWITCH(false),
        /** The new version is compared with the old one. */
        BAKE(false),
        /** The new version stays. From here on there is no automatic roll-back. */
        COMMIT(false),
        /** The instances of the old version finish their work. */
        DRAIN(false),
        /** The old colour is live again, and the leadership of every group returns to it. */
        ROLL_BACK(false),
        /** Result: the new colour is live. */
        COMMITTED(true),
        /** Result: the switch was rolled back, and the old colour is live. */
        ROLLED_BACK(true),
        /** Result: the switch ended before the new colour was live. */
        ABORTED(true),
        /** Result: a dry run that would have switched next. */
        REHEARSED(true);

        private final boolean last;

        SwitchStep(boolean last) {
            this.last = last;
        }

        /** Returns whether the switch is over. */
        public boolean isLast() {
            return last;
        }
    }

    /**
     * A step of a blue-green switch has begun, as each instance of the service reports it.
     *
     * @param group first group of the service
     * @param service name of the service
     * @param live colour that is live from this step on
     * @param generation generation of the live colour; it grows by one whenever another colour becomes live
     * @param detail the instance that carries out the step, and the reason
     */
    record ColourSwitch(
            Instant at,
            NodeId node,
            GroupId group,
            String service,
            SwitchStep step,
            String from,
            String to,
            String live,
            long generation,
            String detail)
            implements HaEvent {}

    /**
     * A leader accepts writes more slowly for a while, so that a replica can catch up: one that would be the only other
     * copy, or an in-sync replica that commits do not wait for. This is reported once for each in-sync set.
     *
     * @param behind number of entries that the replica lacks now
     */
    record Paced(Instant at, NodeId node, GroupId group, long behind) implements HaEvent {
        /** Returns a description for operators. */
        public String explained() {
            return "writes are taken more slowly until a replica that is " + behind
                    + " entries behind has caught up: the group would otherwise lack this copy";
        }
    }

    /**
     * A leader has been unable to commit anything for more than three seconds, or commits again. It waits for a replica
     * that does not answer and that the configuration store does not let it remove, or for its own disk.
     *
     * @param over whether it commits again, or no longer leads
     * @param detail what is missing, and what has to come back
     */
    record Stalled(Instant at, NodeId node, GroupId group, boolean over, String detail) implements HaEvent {}

    /** What an instance sees or does while partitions are balanced. */
    enum BalanceStep {
        /** There is something to move, or an instance is awaited. */
        SPREADING,
        /** This instance has transferred a partition. */
        MOVED,
        /** A transfer of a partition by this instance was refused or failed; it is planned again. */
        NOT_MOVED,
        /**
         * A partition returns to this instance repeatedly. The instance waits longer each time before it transfers it
         * again.
         */
        TO_AND_FRO,
        /** There is nothing to move, and no instance is awaited. */
        SETTLED
    }

    /**
     * The balance of a service's partitions, as each instance reports it for itself.
     *
     * @param group group of the partition, or of the first partition if the event is about all
     * @param partitions name of the partitions
     * @param detail the new leader, the reason of a refusal, or the awaited instances
     */
    record PartitionBalance(Instant at, NodeId node, GroupId group, String partitions, BalanceStep step, String detail)
            implements HaEvent {}

    /**
     * The replica did not apply this entry, because an operator has had the group skip it.
     *
     * @param index index of the entry
     * @param epoch epoch of the entry
     */
    record EntrySkipped(Instant at, NodeId node, GroupId group, long index, long epoch) implements HaEvent {
        /** Returns a description for operators. */
        public String explained() {
            return "the entry at index " + index + " of epoch " + epoch
                    + " was not applied: an operator has had the group skip it";
        }
    }

    /**
     * The state machines of two replicas have applied the same commands with different results. The leader reports it
     * when it compares a follower with itself.
     *
     * @param first index of the first entry of the range in which the difference appeared
     * @param last index of the last entry of that range
     * @param other node of the follower that differs from the reporting leader
     * @param what whether the answers or the states differ
     */
    record ReplicasDiffer(Instant at, NodeId node, GroupId group, long first, long last, NodeId other, Difference what)
            implements HaEvent {
        /** Returns a description for operators. */
        public String explained() {
            return "the state machines on " + node + " and " + other + " differ: "
                    + (what == Difference.ANSWERS
                            ? "they answered the same commands differently"
                            : "their states are different after the same commands")
                    + ", in the entries from index " + first + " to " + last
                    + ". Either the state machine depends on more than its commands, such as the time, random "
                    + "numbers or the order of a hash table, or snapshot and restore lose a part of the state, or the"
                    + " nodes run different releases of the application. If a release changes answers or digests on"
                    + " purpose, override implementationVersion() with a new value";
        }
    }

    /**
     * A disposable group has begun a new history from its most recent copy, and later changes may be lost. The new
     * leader reports it.
     *
     * @param epoch first epoch of the new history
     * @param index index of the last entry that is certainly kept
     * @param restoredTo log time of that entry; {@link Instant#EPOCH} if the group begins empty
     * @param leaderlessSince since when the reporting node has had no leader that serves
     * @param cause why the old history could not continue
     */
    record HistoryRestarted(
            Instant at,
            NodeId node,
            GroupId group,
            long epoch,
            long index,
            Instant restoredTo,
            Instant leaderlessSince,
            String cause)
            implements HaEvent {
        /** Returns a description for operators. */
        public String explained() {
            return (index == 0
                            ? "the group begins empty, because nothing was archived yet. Earlier changes are lost"
                            : "the group continues with its state of " + restoredTo + " (entry " + index
                                    + "). Later changes may be lost")
                    + ": " + cause + ". Epochs and tokens continue above all earlier ones, from epoch " + epoch;
        }
    }

    /** What can differ between two replicas. */
    enum Difference {
        /** The answers of the state machines to the same commands. */
        ANSWERS,
        /** The results of {@code StateMachine.stateDigest} after the same commands. */
        STATE
    }

    /**
     * The configuration store has stopped answering, or answers again. Meanwhile failovers wait, and so do the writes
     * of disposable instances. A node reports it within five seconds, for each of its groups.
     */
    record Coordination(Instant at, NodeId node, GroupId group, boolean reachable, String detail) implements HaEvent {}

    /**
     * The configuration store has an older configuration of the group than this node has seen, as after an old backup
     * of the store was restored, or has the newest one again. The older one is not used.
     *
     * @param seenEpoch epoch of the newest configuration that this node has seen
     * @param storedEpoch epoch of the configuration in the store; 0 if it has none
     * @param over whether the store has the newest configuration again
     */
    record StoreRolledBack(Instant at, NodeId node, GroupId group, long seenEpoch, long storedEpoch, boolean over)
            implements HaEvent {
        /** Returns a description for operators. */
        public String explained() {
            return over
                    ? "the configuration store has the newest configuration again, of epoch " + storedEpoch
                    : "the configuration store was rolled back or wiped: "
                            + (storedEpoch == 0
                                    ? "it has no configuration of this group any more"
                                    : "its configuration of this group is of epoch " + storedEpoch)
                            + ", and this node has seen epoch " + seenEpoch
                            + ". The older state is not used: a leader goes on, but no other replica can take over."
                            + " Start no further node, and give the store its newest state back. If that is lost, stop"
                            + " all nodes, and run 'ha-admin recover' on each host (docs/operations/runbook.md)";
        }
    }
}
