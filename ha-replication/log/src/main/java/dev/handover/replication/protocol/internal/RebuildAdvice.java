package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Advice about a group's directory that a node cannot use, for the end of a message. Giving it up is the remedy only
 * while another replica leads. Being in sync is not enough, because all replicas may get this advice at once. The rest
 * of the data directory always stays: it has the node's vote and its other groups.
 */
public final class RebuildAdvice {
    /** The steps that make a node copy a group again, as the end of a sentence. */
    public static final String REPLACE_DIRECTORY = "stop this node, move the group's directory out of the data"
            + " directory (leave everything else, above all _voter), and start it again";

    /** For callers that do not know the group's configuration. */
    public static final String IF_OTHERS_ARE_IN_SYNC = "If another replica is in sync and leads (ha-admin status), "
            + REPLACE_DIRECTORY
            + "; it is rebuilt from its peers. If none does, keep this directory: it may be the only"
            + " copy";

    /** The remedy after a disaster, as the end of a sentence. A node adds the arguments of the command. */
    public static final String RECOVER =
            "stop all nodes, and run 'ha-admin recover' on each host, with the node and the directory of that host";

    private RebuildAdvice() {}

    /** Returns the advice for this replica, as far as the configuration is known. */
    public static String of(@Nullable Configuration configuration, ReplicaId self) {
        if (configuration == null) {
            return IF_OTHERS_ARE_IN_SYNC + ". If none can lead although all were started, " + RECOVER;
        } else if (configuration.followsOtherSite()) {
            return "If the other site serves the group (ha-admin site status), " + REPLACE_DIRECTORY
                    + "; it copies the group again. If not, keep this directory: it may be the only copy";
        }
        List<NodeId> others = configuration.inSync().stream()
                .map(ReplicaId::node)
                .filter(node -> !node.equals(self.node()))
                .toList();
        return others.isEmpty()
                ? "Keep the data directory: no other replica is in sync, and an empty one would lose what it holds."
                        + " Put the original directory back. If that is lost, " + RECOVER
                : "When another node leads the group (ha-admin status), " + REPLACE_DIRECTORY
                        + "; it is rebuilt from its peers (in sync: " + others
                        + (configuration.commitsWithoutOne() ? "; the leader or two of them must run" : "")
                        + "). If none can lead although all were started, as after a rollback of all volumes, keep the"
                        + " directory, " + RECOVER;
    }
}
