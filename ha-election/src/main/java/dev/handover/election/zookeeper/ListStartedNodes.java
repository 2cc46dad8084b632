package dev.handover.election.zookeeper;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/**
 * Lists the nodes that have a boot record of a group, in a znode of their own or in the group's {@link BootArchive}.
 */
final class ListStartedNodes extends ZooKeeperOperation<SortedSet<NodeId>> {
    private final ZooKeeperSession session;
    private final String path;

    ListStartedNodes(ZooKeeperSession session, Paths paths, GroupId group) {
        super("list of the nodes in " + paths.replicas(group));
        this.session = session;
        path = paths.replicas(group);
    }

    /** Reads the znodes first. A record that is moved between the two requests is then found in the archive. */
    @Override
    void attempt(ZooKeeper zooKeeper) {
        TreeSet<NodeId> nodes = new TreeSet<>();
        zooKeeper.getChildren(
                path,
                false,
                (int rc, String p, Object context, List<String> names) -> {
                    if (isAnswer(Code.get(rc))) {
                        if (names != null) {
                            names.forEach(name -> nodes.add(NodeId.of(name)));
                        }
                        archive(zooKeeper, nodes);
                    }
                },
                null);
    }

    private void archive(ZooKeeper zooKeeper, TreeSet<NodeId> nodes) {
        zooKeeper.getData(
                path,
                false,
                (rc, p, context, data, stat) -> {
                    if (isAnswer(Code.get(rc))) {
                        try {
                            nodes.addAll(BootArchive.decode(data).nodes());
                            complete(nodes);
                        } catch (MalformedContentException e) {
                            fail(e.at(path, data == null ? new byte[0] : data));
                        }
                    }
                },
                null);
    }

    private boolean isAnswer(Code code) {
        if (code == Code.OK || code == Code.NONODE) {
            return true;
        }
        retryOrFail(session, code, path);
        return false;
    }
}
