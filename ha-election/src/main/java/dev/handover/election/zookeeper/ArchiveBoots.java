package dev.handover.election.zookeeper;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;

/**
 * Moves the boot records of a group's former replicas into its {@link BootArchive}, after one of its replicas has
 * started. A replica is a former one if it is not in sync, and its node does not run or has another log. Records of
 * condemned replicas stay in their own znodes.
 *
 * <p>All changes are made in one transaction, on the versions that were read. If anything has changed meanwhile, for
 * example because the started replica was admitted, nothing is moved. The operation is then repeated a few times, and
 * otherwise left to the next start.
 */
final class ArchiveBoots extends ZooKeeperOperation<Boolean> {
    private static final Logger LOG = Loggers.of(ArchiveBoots.class);

    private static final int ATTEMPTS = 6;
    private static final long RETRY_MILLIS = 50;

    private final ZooKeeperSession session;
    private final Paths paths;
    private final GroupId group;
    private final ReplicaId started;
    private int attempts;

    ArchiveBoots(ZooKeeperSession session, Paths paths, GroupId group, ReplicaId started) {
        super("tidying of " + paths.replicas(group));
        this.session = session;
        this.paths = paths;
        this.group = group;
        this.started = started;
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        if (!isDone()) {
            new Attempt(zooKeeper).begin();
        }
    }

    private interface Next<T> {
        void accept(T answer, Stat stat) throws MalformedContentException;
    }

    /** Sends one request after the other, on the event thread of one handle. Nothing waits for the result. */
    private final class Attempt {
        private final ZooKeeper zooKeeper;
        private final Set<String> running = new HashSet<>();
        private final Set<String> inSync = new HashSet<>();
        private final Set<String> nodesInSync = new HashSet<>();
        private final Deque<String> nodes = new ArrayDeque<>();
        private final List<Op> changes = new ArrayList<>();

        Attempt(ZooKeeper zooKeeper) {
            this.zooKeeper = zooKeeper;
        }

        void begin() {
            children(paths.nodes(), (announced, ignored) -> {
                running.addAll(announced);
                data(paths.configuration(group), this::configured);
            });
        }

        private void configured(byte[] stored, Stat stat) throws MalformedContentException {
            Configuration configuration = ZooKeeperRequests.configuration(
                            paths.configuration(group), stored, stat.getVersion())
                    .configuration();
            for (ReplicaId replica : configuration.inSync()) {
                inSync.add(BootArchive.key(replica));
                nodesInSync.add(replica.node().value());
            }
            nodesInSync.add(started.node().value());
            changes.add(Op.check(paths.configuration(group), stat.getVersion()));
            children(paths.replicas(group), (names, ignored) -> {
                names.stream()
                        .filter(name -> !running.contains(name) || nodesInSync.contains(name))
                        .forEach(nodes::add);
                data(paths.replicas(group), (archive, version) -> {
                    nextNode(BootArchive.decode(archive), version.getVersion());
                });
            });
        }

        private void nextNode(BootArchive archive, int version) {
            String node = nodes.poll();
            if (node == null) {
                commit(archive, version);
                return;
            }
            children(paths.replicas(group) + "/" + node, (logs, ignored) -> {
                Deque<String> former = new ArrayDeque<>();
                for (String log : logs) {
                    String replica = node + "/" + log;
                    if (!inSync.contains(replica) && !replica.equals(BootArchive.key(started))) {
                        former.add(replica);
                    }
                }
                nextRecord(archive, version, node, former, logs.size());
            });
        }

        private void nextRecord(BootArchive archive, int version, String node, Deque<String> former, int left) {
            String replica = former.poll();
            if (replica == null) {
                if (left == 0) {
                    changes.add(Op.delete(paths.replicas(group) + "/" + node, -1));
                }
                nextNode(archive, version);
                return;
            }
            String path = paths.replicas(group) + "/" + replica;
            data(path, (stored, stat) -> {
                BootRecord found = BootRecord.decode(stored);
                boolean moves = found.bootCounter() != ConfigurationStore.CONDEMNED;
                if (moves) {
                    archive.add(replica, found);
                    changes.add(Op.delete(path, stat.getVersion()));
                }
                nextRecord(archive, version, node, former, moves ? left - 1 : left);
            });
        }

        private void commit(BootArchive archive, int version) {
            if (changes.size() == 1) {
                complete(false);
                return;
            }
            changes.add(Op.setData(paths.replicas(group), archive.encode(), version));
            zooKeeper.multi(
                    changes,
                    (rc, p, context, results) -> {
                        Code code = Code.get(rc);
                        if (code != Code.OK && ++attempts < ATTEMPTS) {
                            session.again(ArchiveBoots.this, "of " + code, RETRY_MILLIS << attempts);
                        } else {
                            complete(code == Code.OK);
                        }
                    },
                    null);
        }

        private void children(String path, Next<List<String>> next) {
            zooKeeper.getChildren(
                    path,
                    false,
                    (int rc, String p, Object context, List<String> names, Stat stat) ->
                            answered(Code.get(rc), path, names, stat, next),
                    null);
        }

        private void data(String path, Next<byte[]> next) {
            zooKeeper.getData(
                    path,
                    false,
                    (rc, p, context, stored, stat) ->
                            answered(Code.get(rc), path, stored == null ? new byte[0] : stored, stat, next),
                    null);
        }

        private <T> void answered(Code code, String path, T answer, Stat stat, Next<T> next) {
            if (code != Code.OK) {
                LOG.debug("{} cannot be read: {}", path, code);
                complete(false);
                return;
            }
            try {
                next.accept(answer, stat);
            } catch (MalformedContentException e) {
                LOG.warn("Boot records of group {} stay as they are: {}", group, e.getMessage());
                complete(false);
            }
        }
    }
}
