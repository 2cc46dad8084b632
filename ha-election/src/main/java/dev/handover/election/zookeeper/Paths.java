package dev.handover.election.zookeeper;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;

/**
 * The paths of a cluster's znodes.
 *
 * <pre>
 * /handover/groups/GROUP                          the cluster that the group belongs to; persistent
 * /handover/groups/GROUP/config                   the configuration; persistent, never deleted
 * /handover/groups/GROUP/replicas                 the boot counters of former replicas; persistent
 * /handover/groups/GROUP/replicas/NODE/LOGID      the replica's boot counter; persistent
 * /handover/records/NAME                          a record; persistent
 * /handover/nodes/NODE                            the node's announcement; ephemeral
 * /handover/beat                                  empty; written before each read on which a lease rests
 * </pre>
 */
record Paths(String root) {
    /**
     * Returns the paths below a chroot such as {@code /shop}, or an empty one. The chroot is created like every other
     * parent of a znode.
     */
    static Paths ofCluster(String chroot, String cluster) {
        if (!cluster.matches("[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9][A-Za-z0-9_.-]*)*")
                || cluster.equals("zookeeper")) {
            throw new IllegalArgumentException("cluster '" + cluster
                    + "' cannot be the path of its znodes; use names of letters, digits, and after the first character '-', '_', '.',"
                    + " separated by single '/', for example 'handover' or 'shop/handover'");
        }
        return new Paths(chroot + "/" + cluster);
    }

    String groups() {
        return root + "/groups";
    }

    String group(GroupId group) {
        return groups() + "/" + group;
    }

    String configuration(GroupId group) {
        return group(group) + "/config";
    }

    String replicas(GroupId group) {
        return group(group) + "/replicas";
    }

    String replica(GroupId group, ReplicaId replica) {
        return replicas(group) + "/" + replica.node() + "/" + replica.logId();
    }

    String records() {
        return root + "/records";
    }

    String record(String name) {
        return records() + "/" + name;
    }

    String beat() {
        return root + "/beat";
    }

    String nodes() {
        return root + "/nodes";
    }

    String node(NodeId node) {
        return nodes() + "/" + node;
    }
}
