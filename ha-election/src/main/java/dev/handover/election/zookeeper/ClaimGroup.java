package dev.handover.election.zookeeper;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.election.zookeeper.internal.Content;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Records in the znode above a group's configuration to which cluster ({@code HaNode.Builder.cluster}) the group
 * belongs. Refuses a replica of another cluster, because its node would never connect to those of the group.
 *
 * <p>The first replica of a new group claims it. So does any replica in the in-sync set, because it has kept the group,
 * under whatever name before. An election has no such replica after a restart, so any may claim it when no member runs.
 * Groups of preview 1 have no owner until then, and accept every replica. Needed for preview-1/stored-closed.zip.
 */
final class ClaimGroup extends ZooKeeperOperation<Boolean> {
    private static final int FORMAT = 1;

    private final ZooKeeperSession session;
    private final Paths paths;
    private final GroupId group;
    private final ReplicaId replica;
    private final String cluster;
    private final boolean isElection;

    ClaimGroup(
            ZooKeeperSession session,
            Paths paths,
            GroupId group,
            ReplicaId replica,
            String cluster,
            boolean isElection) {
        super("claim of " + paths.group(group));
        this.session = session;
        this.paths = paths;
        this.group = group;
        this.replica = replica;
        this.cluster = cluster;
        this.isElection = isElection;
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        if (isDone()) {
            return;
        }
        ZooKeeperRequests.syncAndRead(zooKeeper, paths.group(group), (rc, p, context, data, stat) -> {
            Code code = Code.get(rc);
            if (code == Code.NONODE) {
                create(zooKeeper);
            } else if (code == Code.OK) {
                owned(zooKeeper, data == null ? new byte[0] : data, stat);
            } else {
                trouble(code, paths.group(group));
            }
        });
    }

    private void owned(ZooKeeper zooKeeper, byte[] data, Stat stat) {
        String owner;
        try {
            owner = data.length == 0 ? "" : decode(data);
        } catch (MalformedContentException e) {
            fail(e.at(paths.group(group), data));
            return;
        }
        if (owner.equals(cluster)) {
            complete(true);
            return;
        }
        String path = paths.configuration(group);
        zooKeeper.getData(
                path,
                false,
                (rc, p, context, stored, ignored) -> {
                    Code code = Code.get(rc);
                    if (code == Code.OK || code == Code.NONODE) {
                        decide(zooKeeper, owner, stat.getVersion(), code == Code.OK, stored);
                    } else {
                        trouble(code, path);
                    }
                },
                null);
    }

    private void decide(ZooKeeper zooKeeper, String owner, int version, boolean exists, byte @Nullable [] stored) {
        List<ReplicaId> inSync;
        try {
            inSync = exists ? inSync(stored) : List.of();
        } catch (MalformedContentException e) {
            fail(e);
            return;
        }
        if (isElection && !owner.isEmpty()) {
            zooKeeper.getChildren(
                    paths.nodes(),
                    false,
                    (int rc, String p, Object context, List<String> running) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK || code == Code.NONODE) {
                            claim(zooKeeper, owner, version, code == Code.NONODE || isAbandoned(inSync, running));
                        } else {
                            trouble(code, p);
                        }
                    },
                    null);
        } else {
            claim(zooKeeper, owner, version, inSync.contains(replica) || owner.isEmpty() && !exists);
        }
    }

    private boolean isAbandoned(List<ReplicaId> inSync, List<String> running) {
        return inSync.stream()
                .map(ReplicaId::node)
                .noneMatch(node -> !node.equals(replica.node()) && running.contains(node.value()));
    }

    private void claim(ZooKeeper zooKeeper, String owner, int version, boolean mayClaim) {
        if (mayClaim) {
            zooKeeper.setData(
                    paths.group(group),
                    encode(),
                    version,
                    (rc, p, context, written) -> claimed(zooKeeper, Code.get(rc)),
                    null);
        } else if (owner.isEmpty()) {
            complete(false);
        } else {
            fail(
                    new StoreRefusedException(
                            "group " + group + " at " + paths.group(group) + " belongs to cluster '" + owner
                                    + "', and node " + replica.node() + " to cluster '" + cluster
                                    + "'. Another application? Give this one a place of its own in ZooKeeper: ZooKeeperConfigurationStore.builder(...).cluster(\""
                                    + cluster
                                    + "\"), or another group. The same application? Give all its nodes the same HaNode.Builder.cluster"));
        }
    }

    private List<ReplicaId> inSync(byte @Nullable [] stored) throws MalformedContentException {
        Configuration configuration = ZooKeeperRequests.configuration(paths.configuration(group), stored, 0)
                .configuration();
        return configuration.inSync();
    }

    private void create(ZooKeeper zooKeeper) {
        String path = paths.group(group);
        zooKeeper.create(
                path,
                encode(),
                session.acl(),
                CreateMode.PERSISTENT,
                (rc, p, context, name) -> {
                    Code code = Code.get(rc);
                    if (code == Code.NONODE) {
                        ZooKeeperRequests.createParents(
                                zooKeeper, path, session.acl(), () -> attempt(zooKeeper), this::trouble);
                    } else {
                        claimed(zooKeeper, code);
                    }
                },
                null);
    }

    /** Handles the answer to a write. If another process has written meanwhile, its content is read and counts. */
    private void claimed(ZooKeeper zooKeeper, Code code) {
        switch (code) {
            case OK -> complete(true);
            case NODEEXISTS, BADVERSION, NONODE -> attempt(zooKeeper);
            default -> trouble(code, paths.group(group));
        }
    }

    private void trouble(Code code, String where) {
        retryOrFail(session, code, where);
    }

    private byte[] encode() {
        return Content.ofFormat(FORMAT).with("cluster", cluster).encode();
    }

    static String decode(byte[] data) throws MalformedContentException {
        Content content = Content.decode(data, FORMAT);
        String owner = content.take("cluster");
        content.expectNoMore();
        return owner;
    }
}
