package dev.handover.replication.internal.transfer;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.event.HaEvent.SnapshotStep;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.context.SnapshotBoard;
import dev.handover.replication.internal.state.PendingRestores;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.SnapshotAnswer;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Transfers snapshots of one group between nodes: sends those that the core requests, and receives one at a time. On
 * the transfer thread, except where noted. When a connection is lost, the receiver keeps what it has, and a snapshot
 * with the same id continues from there.
 */
public final class SnapshotTransfer {
    private static final Logger LOG = Loggers.of(SnapshotTransfer.class);
    private static final long MIN_TIMEOUT_NANOS = 10_000_000_000L;

    private final PendingRestores restores;
    private final ReplicaContext replica;
    private final long timeoutNanos;
    private final Map<ReplicaId, SnapshotSender> sending = new TreeMap<>();
    private @Nullable Receiving receiving;
    private boolean stopped;

    SnapshotTransfer(ReplicaContext replica, PendingRestores restores) {
        this.replica = replica;
        this.restores = restores;
        timeoutNanos = Math.max(
                MIN_TIMEOUT_NANOS,
                4 * replica.node().options().timeouts().failure().toNanos());
    }

    private static final class Receiving {
        final ReplicaId from;
        final SnapshotInfo info;
        final SnapshotSink sink;
        final long begunNanos;
        long heardNanos;
        boolean completing;

        Receiving(ReplicaId from, SnapshotInfo info, SnapshotSink sink, long nowNanos) {
            begunNanos = nowNanos;
            heardNanos = nowNanos;
            this.from = from;
            this.info = info;
            this.sink = sink;
        }
    }

    // ---- sending

    /**
     * Sends a snapshot that the core has requested.
     *
     * @param epoch the epoch in which this replica leads
     */
    void send(ReplicaId to, long atLeast, long epoch) {
        SnapshotSender before = sending.remove(to);
        if (before != null) {
            before.close();
            board().sendingEnded(to.node());
        }
        if (stopped) {
            return;
        }
        try {
            List<SnapshotInfo> there = replica.store().snapshots().list();
            if (there.isEmpty() || there.get(0).position().index() < atLeast) {
                throw new IOException("there is no snapshot at or after index " + atLeast);
            }
            SnapshotInfo newest = there.get(0);
            sending.put(
                    to,
                    new SnapshotSender(
                            replica, to, epoch, replica.store().snapshots().open(newest)));
            sending.get(to).offer();
            LOG.info(
                    "{} sends the snapshot at index {}, {} bytes, to {}",
                    replica.label(),
                    newest.position().index(),
                    newest.bytes(),
                    to);
        } catch (IOException | RuntimeException e) {
            ended(to, SnapshotStep.SENDING_FAILED, 0, 0, "to " + to + ": " + e);
        }
    }

    /** Sends a snapshot that a replica has requested, unless it is getting one. */
    void sendOnce(ReplicaId to, long atLeast, long epoch) {
        if (!sending.containsKey(to)) {
            send(to, atLeast, epoch);
        }
    }

    private SnapshotBoard board() {
        return replica.snapshotBoard();
    }

    private void ended(ReplicaId to, SnapshotStep step, long index, long bytes, String detail) {
        replica.publishSnapshotStep(step, index, bytes, detail);
        replica.post(new Event.SnapshotSendEnded(to));
    }

    private void end(SnapshotSender one, SnapshotStep step, String detail) {
        sending.remove(one.to());
        one.close();
        board().sendingEnded(one.to().node());
        ended(one.to(), step, one.info().position().index(), one.info().bytes(), "to " + one.to() + detail);
    }

    void answered(ReplicaId from, Message.SnapshotAck ack) {
        SnapshotSender one = sending.get(from);
        if (one == null || !one.info().id().equals(ack.id())) {
            return; // of an earlier transfer
        }
        switch (ack.answer()) {
            case DONE -> end(one, SnapshotStep.SENT, "");
            case REFUSED ->
                end(
                        one,
                        SnapshotStep.SENDING_FAILED,
                        ": it does not want it now, or cannot write it (see the log of that node)");
            case GO_ON, AGAIN -> {
                try {
                    one.acknowledged(ack.position(), ack.answer() == SnapshotAnswer.AGAIN);
                    board().sending(from.node(), one.info(), ack.position());
                } catch (IOException | RuntimeException e) {
                    end(one, SnapshotStep.SENDING_FAILED, ": " + e);
                }
            }
        }
    }

    // ---- receiving

    /** Accepts a snapshot from the leader of the adopted epoch. Called only if this replica does not lead. */
    void offered(ReplicaId from, Message.SnapshotOffer offer) {
        if (stopped) {
            return;
        }
        try {
            SnapshotInfo info = new SnapshotInfo(
                    offer.id(),
                    new SnapshotPosition(offer.index(), offer.indexEpoch(), offer.timestamp()),
                    offer.lineage(),
                    null,
                    offer.featureLevel(),
                    offer.createdAtMillis(),
                    offer.bytes(),
                    offer.contentChecksum());
            Receiving now = receiving;
            if (now == null || !now.info.equals(info) || !now.from.equals(from)) {
                if (now != null && now.completing) {
                    return; // completes the present one first; the offer is repeated
                }
                closeReceiving();
                now = new Receiving(
                        from,
                        info,
                        replica.store().snapshots().receive(info),
                        replica.environment().nanoTime());
                receiving = now;
                LOG.info(
                        "{} receives a snapshot at index {}, {} bytes, from {}, and has {} of it",
                        replica.label(),
                        offer.index(),
                        offer.bytes(),
                        from,
                        now.sink.position());
            }
            taken(now, SnapshotAnswer.AGAIN);
        } catch (IOException | RuntimeException e) {
            refuse(from, offer.id(), offer.index(), e);
        }
    }

    void refuse(ReplicaId from, UUID id) {
        replica.send(from.node(), new Message.SnapshotAck(id, 0, SnapshotAnswer.REFUSED));
    }

    private void refuse(ReplicaId from, UUID id, long index, Throwable e) {
        closeReceiving();
        replica.publishSnapshotStep(SnapshotStep.RECEIVING_FAILED, index, 0, "from " + from + ": " + e);
        refuse(from, id);
    }

    void received(ReplicaId from, Message.SnapshotChunk chunk) {
        Receiving now = receiving;
        if (now == null
                || now.completing
                || !now.from.equals(from)
                || !now.info.id().equals(chunk.id())) {
            return; // of a transfer that has ended
        }
        try {
            now.heardNanos = replica.environment().nanoTime();
            long position = now.sink.position();
            if (chunk.offset() > position) {
                answer(now, position, SnapshotAnswer.AGAIN);
                return;
            }
            long known = position - chunk.offset();
            if (known < chunk.data().length) {
                now.sink.write(ByteBuffer.wrap(chunk.data(), (int) known, chunk.data().length - (int) known));
            }
            taken(now, SnapshotAnswer.GO_ON);
        } catch (IOException | RuntimeException e) {
            refuse(from, chunk.id(), now.info.position().index(), e);
        }
    }

    private void taken(Receiving now, SnapshotAnswer answer) {
        long position = now.sink.position();
        board().receiving(now.from.node(), now.info, position);
        if (position < now.info.bytes()) {
            answer(now, position, answer);
        } else if (!now.completing) {
            now.completing = true;
            answer(now, position, SnapshotAnswer.GO_ON);
            restores.afterAll(() -> completeAfterWrites(now));
        }
    }

    /** R2: the epoch in which the snapshot was offered must be durable before the snapshot is. Any thread. */
    private void completeAfterWrites(Receiving now) {
        replica.node().disk().afterWrites(replica.logWrites(), durable -> replica.node()
                .transferThread()
                .run(() -> complete(now, durable)));
    }

    private void answer(Receiving now, long position, SnapshotAnswer answer) {
        replica.send(now.from.node(), new Message.SnapshotAck(now.info.id(), position, answer));
    }

    private void complete(Receiving now, boolean durable) {
        if (stopped || receiving != now) {
            return;
        }
        try {
            if (!durable) {
                throw new IOException("the log's disk has failed");
            }
            SnapshotInfo info = now.sink.commit();
            board().complete(info, Duration.ofNanos(replica.environment().nanoTime() - now.begunNanos));
            closeReceiving();
            replica.publishSnapshotStep(
                    SnapshotStep.RECEIVED, info.position().index(), info.bytes(), "from " + now.from);
            replica.post(new Event.SnapshotReceived(info.position(), info.lineage()));
            answer(now, info.bytes(), SnapshotAnswer.DONE);
        } catch (IOException | RuntimeException e) {
            refuse(now.from, now.info.id(), now.info.position().index(), e);
        }
    }

    private void closeReceiving() {
        Receiving now = receiving;
        receiving = null;
        board().receivingEnded();
        if (now != null) {
            try {
                now.sink.close();
            } catch (IOException | RuntimeException e) {
                LOG.warn("{} closing a snapshot that was being received failed", replica.label(), e);
            }
        }
    }

    // ---- time and end

    /**
     * Repeats messages without an answer, and abandons transfers without one for a long time. Returns whether there are
     * transfers.
     */
    public boolean retryOrAbandon() {
        long now = replica.environment().nanoTime();
        for (SnapshotSender one : List.copyOf(sending.values())) {
            try {
                if (now - one.lastAnswerNanos() > timeoutNanos) {
                    end(one, SnapshotStep.SENDING_FAILED, ": no answer for " + timeoutNanos / 1_000_000 + " ms");
                } else {
                    one.resendIfStalled(now);
                }
            } catch (IOException | RuntimeException e) {
                end(one, SnapshotStep.SENDING_FAILED, ": " + e);
            }
        }
        Receiving one = receiving;
        if (one != null && !one.completing && now - one.heardNanos > timeoutNanos) {
            closeReceiving(); // the received part is kept for a repeated offer
        }
        return !sending.isEmpty() || receiving != null;
    }

    /**
     * Ends the transfers to this node, because the connection is lost. The node requests a snapshot again after it has
     * reconnected.
     */
    void disconnected(NodeId peer) {
        for (SnapshotSender one : List.copyOf(sending.values())) {
            if (one.to().node().equals(peer)) {
                end(one, SnapshotStep.SENDING_FAILED, ": the connection was lost");
            }
        }
    }

    /** Stops sending, because this replica no longer leads. */
    void stopSending() {
        for (Iterator<SnapshotSender> all = sending.values().iterator(); all.hasNext(); ) {
            SnapshotSender one = all.next();
            one.close();
            board().sendingEnded(one.to().node());
            all.remove();
        }
    }

    public void stop() {
        stopped = true;
        stopSending();
        closeReceiving();
    }
}
