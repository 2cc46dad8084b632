package dev.handover.election.zookeeper;

import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Records a boot counter and returns the previous one (R12). It reads the record and writes it on condition that the
 * version is unchanged, until that succeeds. A record with the same recorder and counter is an earlier attempt of this
 * operation whose answer was lost; the result is then the counter that was recorded before it.
 *
 * <p>A replica that was away for long may find its record in the {@link BootArchive}. It gets a znode of its own again,
 * which counts from then on.
 */
final class RecordBoot extends ZooKeeperOperation<Long> {
    private final ZooKeeperSession session;
    private final String path;
    private final String archivePath;
    private final ReplicaId replica;
    private final long bootCounter;
    private final UUID recorder;

    RecordBoot(
            ZooKeeperSession session, Paths paths, GroupId group, ReplicaId replica, long bootCounter, UUID recorder) {
        super("boot record at " + paths.replica(group, replica));
        this.session = session;
        path = paths.replica(group, replica);
        archivePath = paths.replicas(group);
        this.replica = replica;
        this.bootCounter = bootCounter;
        this.recorder = recorder;
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        if (isDone()) {
            return;
        }
        ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
            Code code = Code.get(rc);
            if (code == Code.OK) {
                found(zooKeeper, data, stat);
            } else if (code == Code.NONODE) {
                readFromArchive(zooKeeper);
            } else {
                trouble(code);
            }
        });
    }

    private void found(ZooKeeper zooKeeper, byte @Nullable [] data, Stat stat) {
        byte[] content = data == null ? new byte[0] : data;
        BootRecord stored = null;
        if (content.length > 0) { // empty if created as a parent
            try {
                stored = BootRecord.decode(content);
            } catch (MalformedContentException e) {
                fail(e.at(path, content));
                return;
            }
        }
        long previous = stored == null ? 0 : stored.bootCounter();
        answer(
                stored,
                next -> zooKeeper.setData(
                        path,
                        next.encode(),
                        stat.getVersion(),
                        (rc, p, context, written) -> written(zooKeeper, Code.get(rc), previous),
                        null));
    }

    /**
     * Reads the archive after the replica's own znode was missing, because a record is always in at least one of the
     * two places.
     */
    private void readFromArchive(ZooKeeper zooKeeper) {
        zooKeeper.getData(
                archivePath,
                false,
                (rc, p, context, data, stat) -> {
                    Code code = Code.get(rc);
                    if (code != Code.OK && code != Code.NONODE) {
                        trouble(code, archivePath);
                        return;
                    }
                    try {
                        create(zooKeeper, BootArchive.decode(data).find(replica));
                    } catch (MalformedContentException e) {
                        fail(e.at(archivePath, data == null ? new byte[0] : data));
                    }
                },
                null);
    }

    private void create(ZooKeeper zooKeeper, @Nullable BootRecord archived) {
        long previous = archived == null ? 0 : archived.bootCounter();
        answer(
                archived,
                next -> zooKeeper.create(
                        path,
                        next.encode(),
                        session.acl(),
                        CreateMode.PERSISTENT,
                        (rc, p, context, name) -> written(zooKeeper, Code.get(rc), previous),
                        null));
    }

    private void answer(@Nullable BootRecord stored, Consumer<BootRecord> write) {
        if (stored != null
                && stored.bootCounter() == bootCounter
                && stored.recorder().equals(recorder)) {
            complete(stored.previous());
        } else if (stored != null && stored.bootCounter() == ConfigurationStore.CONDEMNED) {
            complete(ConfigurationStore.CONDEMNED);
        } else {
            long previous = stored == null ? 0 : stored.bootCounter();
            long next = previous < bootCounter ? bootCounter : ConfigurationStore.CONDEMNED; // R12: refused for good
            write.accept(new BootRecord(next, previous, recorder));
        }
    }

    private void written(ZooKeeper zooKeeper, Code code, long previous) {
        if (code == Code.OK) {
            complete(previous);
        } else if (code == Code.BADVERSION || code == Code.NODEEXISTS) {
            attempt(zooKeeper);
        } else if (code == Code.NONODE) {
            ZooKeeperRequests.createParents(zooKeeper, path, session.acl(), () -> attempt(zooKeeper), this::trouble);
        } else {
            trouble(code);
        }
    }

    private void trouble(Code code) {
        trouble(code, path);
    }

    private void trouble(Code code, String where) {
        retryOrFail(session, code, where);
    }
}
