package dev.handover.election.zookeeper;

import dev.handover.Configuration;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.zookeeper.AsyncCallback.DataCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/** Requests to ZooKeeper that more than one operation sends. */
final class ZooKeeperRequests {
    private ZooKeeperRequests() {}

    /**
     * Reads the newest state: {@code sync} makes the connected server catch up with the leader. Both requests are sent
     * at once, because ZooKeeper answers the requests of a session in order.
     */
    static void syncAndRead(ZooKeeper zooKeeper, String path, DataCallback callback) {
        int[] synced = new int[1];
        zooKeeper.sync(path, (rc, p, context) -> synced[0] = rc, null);
        zooKeeper.getData(
                path,
                false,
                (rc, p, context, data, stat) -> callback.processResult(
                        synced[0] == Code.OK.intValue() ? rc : synced[0], p, context, data, stat),
                null);
    }

    /** ZooKeeper's answer to the creation of one znode. */
    record Creation(Code code, String path) {
        boolean isThere() {
            return code == Code.OK || code == Code.NODEEXISTS;
        }
    }

    /**
     * Creates all missing znodes above the path, persistent and empty. The requests are sent at once and answered in
     * order. Calls back with the answer for the last znode. If that one fails because a parent is missing, the callback
     * gets the reason why the parent could not be created. Other refusals do not count, because an ACL may forbid the
     * creation of a znode that exists.
     */
    static void createParents(ZooKeeper zooKeeper, String path, List<ACL> acl, Consumer<Creation> callback) {
        int last = path.lastIndexOf('/');
        AtomicReference<@Nullable Creation> topmost = new AtomicReference<>();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            int end = slash;
            zooKeeper.create(
                    path.substring(0, end),
                    new byte[0],
                    acl,
                    CreateMode.PERSISTENT,
                    (rc, created, context, name) -> {
                        Creation creation = new Creation(Code.get(rc), created);
                        if (creation.code() != Code.NONODE) {
                            topmost.set(creation);
                        }
                        if (end == last) {
                            Creation reason = topmost.get();
                            callback.accept(reason == null || reason.isThere() ? creation : reason);
                        }
                    },
                    null);
        }
    }

    /** Does the same, with one callback for success and one for the code and path of the failure. */
    static void createParents(
            ZooKeeper zooKeeper, String path, List<ACL> acl, Runnable then, BiConsumer<Code, String> trouble) {
        createParents(zooKeeper, path, acl, created -> {
            if (created.isThere()) {
                then.run();
            } else {
                trouble.accept(created.code(), created.path());
            }
        });
    }

    static VersionedRecord record(String path, byte @Nullable [] data, int version) {
        return new VersionedRecord(data == null ? new byte[0] : data, version);
    }

    static VersionedConfiguration configuration(String path, byte @Nullable [] data, int version)
            throws MalformedContentException {
        byte[] content = data == null ? new byte[0] : data;
        try {
            Configuration configuration = ConfigurationZnode.decode(content);
            return new VersionedConfiguration(configuration, version);
        } catch (MalformedContentException e) {
            throw e.at(path, content);
        }
    }
}
