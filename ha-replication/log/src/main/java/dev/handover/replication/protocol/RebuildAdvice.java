package dev.handover.replication.protocol;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Advice about a data directory that a node cannot use, for the end of a message. An empty directory is the remedy only
 * while another replica can fill it. Otherwise the last copy would be lost.
 */
public final class RebuildAdvice {
    /** For callers that do not know the group's configuration. */
    public static final String IF_OTHERS_ARE_IN_SYNC =
            "If another replica is in sync (ha-admin config show), start this node with an empty data directory; it is rebuilt from its peers."
                    + " If none is, keep this directory: it may be the only copy";

    private RebuildAdvice() {}

    /** Returns the advice for this replica, as far as the configuration is known. */
    public static String of(@Nullable Configuration configuration, ReplicaId self) {
        if (configuration == null) {
            return IF_OTHERS_ARE_IN_SYNC;
        }
        List<NodeId> others = configuration.inSync().stream()
                .map(ReplicaId::node)
                .filter(node -> !node.equals(self.node()))
                .toList();
        return others.isEmpty()
                ? "Keep the data directory: no other replica is in sync, and an empty one would lose what it holds"
                : "Start this node with an empty data directory; it is rebuilt from its peers (in sync: " + others
                        + (configuration.commitsWithoutOne() ? "; the leader or two of them must run" : "")
                        + "). Keep the present one aside until then";
    }
}
