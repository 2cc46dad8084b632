package dev.handover.election.zookeeper;

import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/**
 * Writes to an empty znode. A {@code sync} does not involve the quorum, so a leader of ZooKeeper that is cut off still
 * answers it for some seconds. A write does.
 */
final class Commit extends ZooKeeperOperation<Boolean> {

    private static final int ANY_VERSION = -1;

    private final ZooKeeperSession session;
    private final String path;

    Commit(ZooKeeperSession session, String path) {
        super("write of " + path);
        this.session = session;
        this.path = path;
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        zooKeeper.setData(
                path, new byte[0], ANY_VERSION, (rc, p, context, stat) -> written(zooKeeper, Code.get(rc)), null);
    }

    private void written(ZooKeeper zooKeeper, Code code) {
        if (code == Code.OK) {
            complete(true);
        } else if (code == Code.NONODE) {
            ZooKeeperRequests.createParents(
                    zooKeeper,
                    path + "/",
                    session.acl(),
                    () -> session.again(this, "the znode was missing", 0),
                    this::trouble);
        } else {
            trouble(code, path);
        }
    }

    private void trouble(Code code, String where) {
        retryOrFail(session, code, where);
    }
}
