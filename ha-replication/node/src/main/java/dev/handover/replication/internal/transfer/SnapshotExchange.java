package dev.handover.replication.internal.transfer;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.state.PendingRestores;
import dev.handover.replication.internal.threads.SnapshotThread;
import dev.handover.replication.internal.values.SnapshotRequest;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ReplicaStatus;

/**
 * The event loop's part of snapshots between nodes. It decides which of them are wanted, and leaves the work to {@link
 * SnapshotTransfer}, which has its own thread. On the event loop.
 */
public final class SnapshotExchange {
    private final ReplicaContext replica;
    private final SnapshotThread thread;
    private final ReplicaStatus core;
    private final SnapshotTransfer transfer;

    public SnapshotExchange(ReplicaContext replica, ReplicaStatus core, PendingRestores restores) {
        this.replica = replica;
        this.core = core;
        thread = replica.node().transferThread();
        transfer = new SnapshotTransfer(replica, restores);
    }

    /** Returns the part that sends and receives snapshots on the transfer thread. */
    public SnapshotTransfer transfer() {
        return transfer;
    }

    /** Sends the newest snapshot, as the core has requested. */
    public void send(ReplicaId to, long atLeast) {
        long epoch = core.epoch();
        thread.run(() -> transfer.send(to, atLeast, epoch));
    }

    /** R2, R12: accepts a snapshot only from the leader of the adopted epoch, and only of the same history. */
    public void offered(ReplicaId from, Message.SnapshotOffer offer) {
        if (offer.epoch() > core.epoch()) {
            return; // the offer is repeated, and the epoch will be known by then
        }
        boolean wanted = offer.epoch() == core.epoch()
                && !core.role().leads()
                && offer.lineage().equals(core.lineage());
        thread.run(() -> {
            if (wanted) {
                transfer.offered(from, offer);
            } else {
                transfer.refuse(from, offer.id());
            }
        });
    }

    public void received(ReplicaId from, Message.SnapshotChunk chunk) {
        thread.run(() -> transfer.received(from, chunk));
    }

    public void answered(ReplicaId from, Message.SnapshotAck ack) {
        long epoch = core.epoch();
        if (!SnapshotRequest.is(ack)) {
            thread.run(() -> transfer.answered(from, ack));
        } else if (core.role().leads() && replica.snapshotBoard().status().index() >= ack.position()) {
            thread.run(() -> transfer.sendOnce(from, ack.position(), epoch));
        } else if (core.role().leads()) {
            replica.node().wantedVersions().noteLostFollower(replica.group(), from.node());
        }
    }

    /** A class and no lambda, because a failover begins here. */
    public record Disconnected(SnapshotTransfer transfer, NodeId peer) implements Runnable {
        @Override
        public void run() {
            transfer.disconnected(peer);
        }
    }

    public void disconnected(NodeId peer) {
        thread.run(new Disconnected(transfer, peer));
    }

    /** Stops sending, because this replica no longer leads. */
    public void stopSending() {
        thread.run(transfer::stopSending);
    }
}
