package dev.handover.replication.site.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.SnapshotAnswer;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The snapshots of one simulated process. It takes them, sends them within its site in one piece, and receives those of
 * the other site in chunks, as {@code SnapshotTransfer} does.
 */
final class SimSnapshots implements Excerpts.Files {
    /** The node of the other site that has sent the last offer. */
    NodeId supplier;
    /** The snapshot of the other site that has arrived last in this process, and when. */
    SnapshotPosition copied = SnapshotPosition.NONE;

    long copiedMillis;
    /** The next last chunk gets no answer, because the replica has given the transfer up after ten seconds. */
    boolean dropsLastChunk;

    private final SiteWorld world;
    private final SimNode node;
    private final SimDisk disk;
    private SnapshotInfo receiving;
    private NodeId receivingFrom;
    private boolean isCompleting;
    private boolean isTaking;
    private long threadFreeMillis;

    SimSnapshots(SiteWorld world, SimNode node) {
        this.world = world;
        this.node = node;
        disk = node.disk;
    }

    private static byte contentAt(SnapshotInfo snapshot, long offset) {
        return (byte) (snapshot.id().hashCode() + offset);
    }

    // ---- taking

    void applied(SimState state) {
        long newest =
                disk.snapshots.isEmpty() ? 0 : disk.snapshots.get(0).position().index();
        if (isTaking || state.last.index() - newest < world.snapshotEntries) {
            return;
        }
        isTaking = true;
        int bytes = world.random.nextInt(20) == 0 ? 0 : world.between(1, 600);
        SnapshotInfo info = new SnapshotInfo(
                node.newId(), state.position(), node.core.status().lineage(), null, 1, 0, bytes, 0);
        node.later(
                world.between(1, 60),
                () -> node.afterWrites(() -> {
                    isTaking = false;
                    disk.add(info);
                    disk.prune();
                    node.step(new Event.SnapshotTaken(info.position(), 1));
                }));
    }

    // ---- within the site

    void send(ReplicaId to) {
        SnapshotInfo info = disk.snapshots.get(0);
        long epoch = node.core.status().epoch();
        world.send(node, to.node(), mate -> mate.snapshots.fromLeader(info, epoch));
        node.later(200, () -> node.step(new Event.SnapshotSendEnded(to)));
    }

    private void fromLeader(SnapshotInfo info, long epoch) {
        if (wants(info, epoch)) {
            onThread(() -> {
                if (!isCompleting) {
                    world.count("snapshots within a site");
                    disk.partial = null;
                    complete(info, () -> {});
                }
            });
        }
    }

    private boolean wants(SnapshotInfo info, long epoch) {
        return epoch == node.core.status().epoch()
                && !node.core.status().role().leads()
                && info.lineage().equals(node.core.status().lineage());
    }

    // ---- from the other site

    /** Returns whether a part of a snapshot has arrived in this process, and the rest is missing. */
    boolean isCopying() {
        return receiving != null && !isCompleting && disk.partialBytes > 0;
    }

    void install(Message message) {
        if (message instanceof Message.SnapshotChunk chunk) {
            onThread(() -> received(chunk));
        } else if (message instanceof Message.SnapshotOffer offer) {
            SnapshotPosition position = new SnapshotPosition(offer.index(), offer.indexEpoch(), offer.timestamp());
            SnapshotInfo info = new SnapshotInfo(offer.id(), position, offer.lineage(), null, 1, 0, offer.bytes(), 0);
            boolean isWanted = wants(info, offer.epoch());
            onThread(isWanted ? () -> offered(info) : () -> answer(info, 0, SnapshotAnswer.REFUSED));
        }
    }

    private void offered(SnapshotInfo info) {
        if (isCompleting) {
            if (info.equals(disk.partial)) { // not if a leader of this site has sent it, who alone learns the outcome
                answer(info, info.bytes(), SnapshotAnswer.GO_ON);
            }
            return;
        }
        if (disk.partial != null && disk.partialBytes > 0) {
            if (info.equals(disk.partial)) {
                world.count("copies resumed");
            } else if (receivingFrom != null) {
                world.count(supplier.equals(receivingFrom) ? "copies of a newer snapshot" : "copies from another node");
            }
        }
        if (!info.equals(disk.partial)) {
            disk.partial = info;
            disk.partialBytes = disk.snapshots.contains(info) ? info.bytes() : 0;
        }
        receiving = info;
        receivingFrom = supplier;
        taken(info, SnapshotAnswer.AGAIN);
    }

    private void received(Message.SnapshotChunk chunk) {
        SnapshotInfo info = receiving;
        if (info == null || isCompleting || !info.id().equals(chunk.id())) {
            return;
        }
        if (dropsLastChunk && chunk.offset() + chunk.data().length == info.bytes()) {
            dropsLastChunk = false;
            receiving = null;
            return;
        }
        assertThat(chunk.offset()).isLessThanOrEqualTo(disk.partialBytes);
        for (int i = 0; i < chunk.data().length; i++) {
            if (chunk.data()[i] != contentAt(info, chunk.offset() + i)) {
                throw new AssertionError(node.id + " has received a wrong byte at " + (chunk.offset() + i));
            }
        }
        disk.partialBytes = Math.max(disk.partialBytes, chunk.offset() + chunk.data().length);
        taken(info, SnapshotAnswer.GO_ON);
    }

    private void taken(SnapshotInfo info, SnapshotAnswer answer) {
        if (disk.partialBytes < info.bytes()) {
            answer(info, disk.partialBytes, answer);
            world.copies(node);
            return;
        }
        answer(info, info.bytes(), SnapshotAnswer.GO_ON);
        complete(info, () -> {
            disk.partial = null;
            copied = info.position();
            copiedMillis = world.now;
            answer(info, info.bytes(), SnapshotAnswer.DONE);
            world.copied(node);
        });
    }

    /** Syncs the snapshot, which can take seconds, and then reports it to the core. */
    private void complete(SnapshotInfo info, Runnable then) {
        receiving = info;
        isCompleting = true;
        int sync = !world.isCalm && world.random.nextInt(10) == 0 ? world.between(100, 7000) : world.between(1, 20);
        node.afterWrites(() -> node.later(sync, () -> {
            disk.add(info);
            node.later(world.between(0, 5), () -> {
                receiving = null;
                isCompleting = false;
                world.trace(node.id + " has received the snapshot at " + info.position());
                node.step(new Event.SnapshotReceived(info.position(), info.lineage()));
                then.run();
            });
        }));
    }

    private void answer(SnapshotInfo info, long position, SnapshotAnswer answer) {
        node.later(0, () -> node.link.sentToLeader(new Message.SnapshotAck(info.id(), position, answer)));
    }

    private void onThread(Runnable task) {
        threadFreeMillis = Math.max(threadFreeMillis, world.now) + world.between(0, 3);
        node.later(threadFreeMillis - world.now, task);
    }

    // ---- for the other site

    @Override
    public long firstIndex() {
        return disk.firstIndex();
    }

    @Override
    public List<LogEntry> read(long fromIndex, int maxEntries) {
        return disk.read(fromIndex, node.core.status().commitIndex(), maxEntries);
    }

    @Override
    public List<SnapshotInfo> snapshots() {
        return List.copyOf(disk.snapshots);
    }

    @Override
    public SnapshotSource open(SnapshotInfo snapshot) {
        return new SnapshotSource() {
            @Override
            public SnapshotInfo info() {
                return snapshot;
            }

            @Override
            public int read(long position, ByteBuffer target) {
                if (!disk.snapshots.contains(snapshot)) {
                    world.count("chunks of a deleted snapshot");
                }
                int length = (int) Math.min(target.remaining(), snapshot.bytes() - position);
                for (int i = 0; i < length; i++) {
                    target.put(contentAt(snapshot, position + i));
                }
                return length;
            }

            @Override
            public void close() {}
        };
    }
}
