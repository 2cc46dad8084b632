package dev.handover.replication.simulator;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.event.HaEvent.TransferStep;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Watches every step, and hands what has changed to those who check it. */
final class Checkers {
    /** What the checkers know of a process. */
    static final class Observed {
        final SimReplica replica;
        /** The epoch that its disk knew when it started. */
        final long startedEpoch;
        /** The adopted epoch. */
        long epoch;
        /** What the others have acknowledged to it in that epoch. */
        final Map<ReplicaId, Long> acknowledged = new TreeMap<>();
        /** The replicas that have reported to this process that they want a spare member. */
        final Set<ReplicaId> wantSpare = new TreeSet<>();
        /** What it has proposed in that epoch; null if nothing. */
        Configuration proposed;
        /** Entry that its leadership began with; 0 if it does not lead. */
        long barrierIndex;
        /** As many members as a commit needs were known to hold that entry, once. */
        boolean barrierHeld;

        /** End of its log when it was asked for a transfer (R18). */
        long transferAskedAt;
        /** For how long its disk had stood still when it chose the target. The proposal may leave later (R30). */
        long stoodStillNanos;

        long commitIndex;
        long appliedIndex;

        Observed(SimReplica replica) {
            this.replica = replica;
            startedEpoch = replica.core().status().epoch();
            epoch = startedEpoch;
        }
    }

    private final Simulation sim;
    private final Observed[] observed;
    private final LogChecker logs;
    private final CommitChecker commits;
    private final FenceChecker fences;
    private final ConfigurationChecker configurations;
    private final ReadChecker reads;
    private long leasedReads;
    private final ApplyChecker applies;

    Checkers(Simulation sim) {
        this.sim = sim;
        observed = new Observed[sim.parameters.replicas];
        logs = new LogChecker();
        commits = new CommitChecker(sim, logs);
        fences = new FenceChecker(sim, logs);
        configurations = new ConfigurationChecker(sim);
        reads = new ReadChecker(commits);
        applies = new ApplyChecker(commits, logs);
    }

    void started(SimReplica replica) {
        Observed process = new Observed(replica);
        observed[replica.index()] = process;
        process.commitIndex = replica.core().status().commitIndex();
        process.appliedIndex = process.commitIndex;
        commits.startedAt(replica, process.commitIndex);
    }

    /** A step is about to be taken. */
    void before(SimReplica replica, Event event) {
        if (event instanceof Event.Received received && received.message() instanceof Message.Ack ack) {
            Observed process = observed[replica.index()];
            if (ack.epoch() == process.epoch) {
                process.acknowledged.merge(received.from(), ack.durableIndex(), Math::max);
            }
        } else if (event instanceof Event.Received received && received.message() instanceof Message.WantsSpare) {
            observed[replica.index()].wantSpare.add(received.from());
        }
    }

    /** A step was taken; its writes were seen, its other effects were not yet. */
    void after(SimReplica replica) {
        Observed process = observed[replica.index()];
        long epoch = replica.core().status().epoch();
        if (epoch != process.epoch) {
            SimFailure.unless(
                    epoch > process.epoch, "I5", replica.node() + " went from epoch " + process.epoch + " to " + epoch);
            process.epoch = epoch;
            process.acknowledged.clear();
            process.proposed = null;
        }
        if (!replica.core().status().role().leads()) {
            process.barrierIndex = 0;
            process.barrierHeld = false;
        } else if (process.barrierIndex > 0 && !process.barrierHeld) {
            process.barrierHeld = configurations.enoughHold(process, process.barrierIndex);
        }
        long commitIndex = replica.core().status().commitIndex();
        if (commitIndex != process.commitIndex) {
            commits.committed(process, commitIndex);
            process.commitIndex = commitIndex;
        }
    }

    void effect(SimReplica replica, Effect effect) {
        Observed process = observed[replica.index()];
        sim.counts.effect(replica, process.proposed == null ? null : process.proposed.nonce(), effect);
        if (effect instanceof Effect.Send send) {
            fences.sending(process, send.message());
        } else if (effect instanceof Effect.CompareAndSet cas) {
            fences.proposing(process);
            configurations.proposing(process, cas);
            process.proposed = cas.next();
        } else if (effect instanceof Effect.ReadReady ready) {
            reads.ready(process, ready);
        } else if (effect instanceof Effect.Transfer transfer && transfer.step() == TransferStep.ASKED) {
            process.transferAskedAt = replica.core().status().lastIndex();
        } else if (effect instanceof Effect.Transfer transfer && transfer.step() == TransferStep.PROPOSED) {
            process.stoodStillNanos = replica.disk().stoodStillNanos();
        } else if (effect instanceof Effect.Transfer transfer
                && transfer.step() == TransferStep.GIVEN_UP
                && process.proposed != null
                && !process.proposed.leader().equals(replica.id())) {
            // let go after a doubt. It changes nobody's in-sync set, so what old and new (R6) must hold stays the same,
            // and
            // of two proposals for the same version one is stored at most
            process.proposed = null;
        } else if (effect instanceof Effect.InstallSnapshot install) {
            applies.installed(process, install.position().index());
        } else if (effect instanceof Effect.Apply apply) {
            applies.handed(process, apply.entries());
        }
    }

    void appended(SimReplica replica, List<LogEntry> entries) {
        Observed process = observed[replica.index()];
        for (LogEntry entry : entries) {
            SimFailure.unless(
                    entry.kind() != LogEntry.Kind.BARRIER
                            || entry.payload().length == 0
                            || replica.release().featureLevel() >= FeatureLevels.BARRIER_REASON,
                    "R20",
                    replica.node() + " supports level " + replica.release().featureLevel() + " and got " + entry);
            logs.appended(replica, entry);
            if (entry.kind() == LogEntry.Kind.BARRIER
                    && replica.core().status().role().leads()
                    && entry.epoch() == replica.core().status().epoch()) {
                commits.barrier(replica, entry);
                process.barrierIndex = entry.index();
            }
        }
    }

    void truncating(SimReplica replica, Event cause, long fromIndex) {
        long epoch = cause instanceof Event.Received received && received.message() instanceof Message.Append append
                ? append.epoch()
                : replica.core().status().epoch();
        commits.truncating(replica, epoch, fromIndex);
    }

    void snapshotStored(SimReplica replica, SimSnapshot snapshot) {
        commits.snapshot(replica, snapshot);
    }

    void installing(SimReplica replica, SnapshotPosition position, SimSnapshot snapshot) {
        commits.installing(replica, position, snapshot);
    }

    /** The state machine is that of the snapshot at this index now. */
    void restored(SimReplica replica, long index, long digest) {
        applies.restored(replica, index, digest);
    }

    void durableChanged(SimReplica replica) {
        commits.durableChanged(replica);
    }

    /** An operator was told how a change of members ended. */
    void membersChanged(Effect.MembersChanged changed, boolean remove) {
        configurations.changed(changed, remove);
    }

    void configurationStored(Configuration before, Configuration next) {
        configurations.stored(before, next);
        sim.counts.stored(before, next);
        for (SimReplica replica : sim.replicas) {
            commits.durableChanged(replica);
        }
    }

    void readByLease(SimReplica replica, Effect.ReadLeased read) {
        leasedReads++;
        reads.byLease(replica, read);
    }

    /** Checks the leases that hold at this moment, also those of paused processes. */
    void leases() {
        for (SimReplica replica : sim.replicas) {
            if (replica.isRunning() && replica.shell().holdsLease()) {
                reads.leaseHolds(replica);
            }
        }
    }

    /** Reads that were answered under a lease. */
    long leasedReads() {
        return leasedReads;
    }

    void readArrived(long readId) {
        reads.arrived(readId);
    }

    void executed(LogEntry command) {
        applies.executed(command);
    }

    void applied(SimReplica replica, LogEntry entry, long digest) {
        applies.applied(replica, entry, digest);
    }

    /** Whether anybody has ever executed it. */
    boolean wasExecuted(SimStateMachine.Input input) {
        return applies.wasExecuted(input.value());
    }

    /** How much was committed, by anyone. */
    long committedIndex() {
        return commits.lastIndex();
    }
}
