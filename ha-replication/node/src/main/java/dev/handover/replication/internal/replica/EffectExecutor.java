package dev.handover.replication.internal.replica;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.context.RecoverAdvice;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.disk.DiskWriter;
import dev.handover.replication.internal.disk.ElectionLog;
import dev.handover.replication.internal.disk.LogWrites;
import dev.handover.replication.internal.disk.WriteBehind;
import dev.handover.replication.internal.requests.MemberChanges;
import dev.handover.replication.internal.requests.Requests;
import dev.handover.replication.internal.requests.Transfers;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.status.StatusBoard;
import dev.handover.replication.internal.status.StatusListeners;
import dev.handover.replication.internal.store.ConfigurationStoreClient;
import dev.handover.replication.internal.transfer.SnapshotExchange;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the effects that the protocol core requests, by passing each to the responsible part of the replica: first
 * those for the disk, then the others in their order. On the event loop, except where noted.
 */
public final class EffectExecutor {
    private final ReplicaContext replica;
    private final ReplicaStatus core;
    private final DiskWriter disk;
    private final LogWrites logWrites;
    /** Null unless the node is disposable. */
    private final @Nullable WriteBehind writeBehind;

    /** Null if the log is on disk. */
    private final @Nullable ElectionLog inMemory;

    private final Consumer<Event> poster;
    private long writtenInMemory;
    private final Requests requests;
    private final GroupApplier applied;
    private final SnapshotExchange snapshots;
    private final ConfigurationStoreClient storeClient;
    private final StatusBoard board;
    private final StatusListeners news;
    private final LeaderTerm term;
    private final Transfers leadershipTransfers;
    private final MemberChanges memberChanges;
    private final ReplicaShutdown shutdown;

    /** Address at which this node listens. */
    private final String address;

    private volatile @Nullable UUID lineage;

    public EffectExecutor(
            ReplicaContext replica,
            ReplicaStatus core,
            Requests requests,
            GroupApplier applied,
            SnapshotExchange snapshots,
            ConfigurationStoreClient storeClient,
            StatusBoard board,
            StatusListeners news,
            Transfers leadershipTransfers,
            MemberChanges memberChanges,
            ReplicaShutdown shutdown) {
        this.replica = replica;
        this.core = core;
        disk = replica.node().disk();
        logWrites = replica.logWrites();
        writeBehind = replica.node().options().hasStoreLease() ? new WriteBehind(disk, logWrites) : null;
        inMemory = replica.store() instanceof ElectionLog log ? log : null;
        poster = replica::post;
        this.requests = requests;
        this.applied = applied;
        this.snapshots = snapshots;
        this.storeClient = storeClient;
        this.board = board;
        this.news = news;
        this.leadershipTransfers = leadershipTransfers;
        this.memberChanges = memberChanges;
        this.shutdown = shutdown;
        term = new LeaderTerm(replica.node(), requests, applied, snapshots);
        lineage = replica.store().recovered().lineage();
        InetSocketAddress own = replica.node().address();
        address = own.getHostString() + ":" + own.getPort();
    }

    /** Returns the history to which the log belongs; null while it is unknown. Any thread. */
    public @Nullable UUID lineage() {
        return lineage;
    }

    /** Returns the last entry that this leader has committed; null if it does not serve. */
    public @Nullable CommittedPosition committed() {
        UUID history = lineage;
        return !term.serves() || history == null || core.commitIndex() == 0
                ? null
                : new CommittedPosition(
                        history,
                        core.epoch(),
                        core.commitIndex(),
                        core.commitEpoch(),
                        replica.environment().now(),
                        address,
                        core.heldByMembers());
    }

    /** Returns the last write that needs no answer of the disk thread, once; otherwise 0. */
    long takeCompletedWrite() {
        if (inMemory != null) {
            long writeId = writtenInMemory;
            writtenInMemory = 0;
            return writeId;
        }
        return writeBehind == null ? 0 : writeBehind.takeCompleted();
    }

    public void execute(List<Effect> effects) {
        List<Effect> forDisk = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Write || effect instanceof Effect.Fetch) {
                forDisk.add(effect);
            }
        }
        if (inMemory != null) {
            writtenInMemory = inMemory.execute(forDisk, poster);
        } else if (!forDisk.isEmpty() && writeBehind != null) {
            writeBehind.submit(forDisk);
        } else if (!forDisk.isEmpty()) {
            disk.submit(logWrites, forDisk);
        }
        for (int i = 0; i < effects.size(); i++) {
            if (effects.get(i) instanceof Effect.Apply) {
                news.showFrom(effects, i + 1);
            }
            execute(effects.get(i));
        }
    }

    private void execute(Effect effect) {
        if (effect instanceof Effect.Send send) {
            replica.send(send.to(), send.message()); // the core handles lost messages
        } else if (requests.execute(effect)) {
            return;
        } else if (effect instanceof Effect.OfTable lone) {
            replica.extensions().execute(lone);
        } else if (effect instanceof Effect.ReadConfiguration) {
            storeClient.read();
        } else if (effect instanceof Effect.CompareAndSet cas) {
            storeClient.compareAndSet(cas.expectedVersion(), cas.next());
        } else if (effect instanceof Effect.RecordBoot boot) {
            storeClient.recordBoot(replica.self(), boot.bootCounter());
        } else if (effect instanceof Effect.SendSnapshot send) {
            snapshots.send(send.to(), send.atLeast());
        } else if (effect instanceof Effect.InstallSnapshot install) {
            applied.restores().add(() -> applied.loader().install(install.position()));
        } else if (effect instanceof Effect.WriteState state) {
            lineage = state.lineage();
        } else if (effect instanceof Effect.StatusChanged changed) {
            statusChanged(changed);
        } else if (effect instanceof Effect.TakeOver step) {
            tookOver(step);
        } else if (effect instanceof Effect.Transfer step) {
            leadershipTransfers.happened(step);
        } else if (effect instanceof Effect.MembersChanged change) {
            memberChanges.happened(change);
        } else if (effect instanceof Effect.Paced paced) {
            replica.publish(new HaEvent.Paced(
                    replica.environment().now(), replica.self().node(), replica.group(), paced.behind()));
        } else if (effect instanceof Effect.Faulted faulted) {
            shutdown.faulted(RecoverAdvice.complete(faulted.reason(), replica), faulted.cause());
        } else if (effect instanceof Effect.Stopped stop) {
            shutdown.left(stop.detail());
        }
    }

    private void statusChanged(Effect.StatusChanged changed) {
        if (board.standing().fault() != null && changed.role() != Role.FAULTED) {
            return; // the core has ended a dismissed replica in order, and reports its last role afterwards
        }
        board.indexes(core.lastIndex(), core.commitIndex());
        Standing before = news.show(changed);
        term.changed(changed.role(), changed.epoch(), shutdown.leaderWork().onlyHandsOver());
        requests.leaderIs(changed.leader());
        news.publishChanges(before, changed);
        replica.touch();
    }

    private void tookOver(Effect.TakeOver step) {
        GroupId group = replica.group();
        NodeId self = replica.self().node();
        long now = replica.environment().nanoTime();
        Configuration known = replica.standing().configuration();
        long silentNanos = step.countsSilence() && known != null
                ? Math.max(
                        0,
                        now - replica.node().loop().lastSignNanos(known.leader().node(), core.leaderHeardNanos()))
                : 0;
        replica.publish(new HaEvent.TakeOver(
                replica.environment().now(),
                self,
                group,
                step.step(),
                step.epoch(),
                now,
                step.detail(),
                Duration.ofNanos(silentNanos)));
    }
}
