package dev.handover.election.zookeeper;

import dev.handover.coordination.RecordStore;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets records survive a ZooKeeper that goes back to a backup. It remembers the newest value of each record that this
 * process has used. After each new connection, it compares that with the znode before the record is used again, and
 * writes it back if the znode is older. The highest version that any process knows thus wins. Any thread.
 */
final class KnownRecords {
    private static final Logger LOG = Loggers.of(KnownRecords.class);

    /** Beyond this, the records that were used longest ago are forgotten. */
    private static final long MAX_BYTES = 8 << 20;

    private static final long RECORD_BYTES = 256;

    /** Keeps a transaction below ZooKeeper's limit of 1 MB. */
    private static final int MAX_WRITES = 1000;

    /** @param connection the one on which ZooKeeper has had this value */
    private record Known(byte[] content, Stat stat, long connection) {}

    private final ZooKeeperSession session;
    private final String parent;

    // Guarded by this:
    private final Map<String, Known> known = new LinkedHashMap<>();
    private long bytes;

    KnownRecords(ZooKeeperSession session, String parent) {
        this.session = session;
        this.parent = parent;
    }

    /** Takes a value that was read or written, unless a newer one is known. */
    synchronized void seen(String path, byte[] content, Stat stat) {
        Known before = known.get(path);
        if (before == null
                || (before.stat.getCzxid() == stat.getCzxid()
                        ? before.stat.getVersion() <= stat.getVersion()
                        : before.stat.getCtime() <= stat.getCtime())) {
            forget(path);
            known.put(path, new Known(content, stat, session.connections()));
            bytes += RECORD_BYTES + content.length;
            while (bytes > MAX_BYTES) {
                forget(known.keySet().iterator().next());
            }
        }
    }

    /** Notes that a record is deleted. */
    synchronized void forget(String path) {
        Known before = known.remove(path);
        bytes -= before == null ? 0 : RECORD_BYTES + before.content.length;
    }

    private synchronized @Nullable Known doubted(String path) {
        Known own = known.get(path);
        return own == null || own.connection == session.connections() ? null : own;
    }

    /** Returns the records that were not compared on the present connection. */
    synchronized List<String> doubted() {
        return known.keySet().stream().filter(path -> doubted(path) != null).toList();
    }

    /** Returns what each attempt of an operation on this record has to pass. */
    ZooKeeperOperation.Gate gate(String path) {
        return (zooKeeper, operation) -> {
            Known own = doubted(path);
            if (own == null) {
                operation.attempt(zooKeeper);
            } else {
                new Repair(zooKeeper, operation, path, own).compare();
            }
        };
    }

    /** The repair of one record before an attempt. Several may run at once, because each write names its version. */
    private final class Repair {
        private final ZooKeeper zooKeeper;
        private final ZooKeeperOperation<?> operation;
        private final String path;
        private final Known own;

        Repair(ZooKeeper zooKeeper, ZooKeeperOperation<?> operation, String path, Known own) {
            this.zooKeeper = zooKeeper;
            this.operation = operation;
            this.path = path;
            this.own = own;
        }

        void compare() {
            ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
                Code code = Code.get(rc);
                if (code == Code.OK) {
                    found(data == null ? new byte[0] : data, stat);
                } else if (code == Code.NONODE) {
                    missing();
                } else {
                    operation.retryOrFail(session, code, path);
                }
            });
        }

        private void found(byte[] content, Stat stat) {
            int wanted = own.stat.getVersion();
            boolean isOwn = Arrays.equals(content, own.content);
            boolean isNewRecord = !isOwn && stat.getCzxid() > own.stat.getMzxid(); // deleted, and created again
            if (isNewRecord || stat.getVersion() > wanted || stat.getVersion() == wanted && isOwn) {
                seen(path, content, stat);
                proceed();
            } else if (stat.getVersion() == wanted) {
                write(wanted, wanted + 1, content); // it was written after the restore, and stays
            } else {
                write(stat.getVersion(), wanted, own.content);
            }
        }

        /** A deletion is a later change of the parent than the creation. An emptied ZooKeeper needs a recovery. */
        private void missing() {
            zooKeeper.exists(
                    parent,
                    false,
                    (rc, p, context, stat) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK && stat.getPzxid() < own.stat.getCzxid()) {
                            write(RecordStore.NOT_EXISTING, own.stat.getVersion(), own.content);
                        } else if (code == Code.OK || code == Code.NONODE) {
                            proceed();
                        } else {
                            operation.retryOrFail(session, code, parent);
                        }
                    },
                    null);
        }

        private void proceed() {
            synchronized (KnownRecords.this) {
                if (own.equals(known.get(path))) {
                    forget(path);
                }
            }
            operation.attempt(zooKeeper);
        }

        /** ZooKeeper cannot set a version, so one transaction writes once for each that is missing. */
        private void write(int from, int to, byte[] content) {
            if (operation.isDone()) {
                return;
            }
            int end = (int) Math.min(to, (long) from + MAX_WRITES);
            List<Op> writes = new ArrayList<>();
            for (int version = from; version < end; version++) {
                byte[] data = version + 1 == end ? content : new byte[0];
                writes.add(
                        version == RecordStore.NOT_EXISTING
                                ? Op.create(path, data, session.acl(), CreateMode.PERSISTENT)
                                : Op.setData(path, data, version));
            }
            zooKeeper.multi(
                    writes,
                    (rc, p, context, results) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK && end == to) {
                            LOG.warn("ZooKeeper has lost changes of {}. It is written back with version {}", path, to);
                        }
                        switch (code) {
                            case OK, BADVERSION, NODEEXISTS, NONODE -> compare();
                            default -> operation.retryOrFail(session, code, path);
                        }
                    },
                    null);
        }
    }
}
