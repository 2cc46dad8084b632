package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.voters.internal.Voters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@code recover} or {@code store move}.
 *
 * @param directories the data directories that this process is shown; at least one
 * @param voters null if no voters are involved
 * @param service the database or ZooKeeper, which the caller closes; null if there is none
 * @param cluster the same as {@code HaNode.Builder.cluster} on the nodes
 * @param nodes the nodes whose directories are needed besides those of voters; empty for those that the store knows
 * @param lost the nodes whose directories are lost
 * @param stopped addresses at which no node runs, whatever listens there
 * @param timeout how long to wait for the command on another host
 */
public record RecoverySettings(
        SortedMap<NodeId, Path> directories,
        @Nullable Voters voters,
        @Nullable ConfigurationStore service,
        String cluster,
        SortedSet<NodeId> nodes,
        SortedSet<NodeId> lost,
        List<String> stopped,
        Duration timeout) {
    /** For each answer of a store or a node. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Checks that the nodes fit together. */
    public RecoverySettings {
        for (NodeId node : directories.keySet()) {
            if (lost.contains(node)) {
                throw new IllegalArgumentException("--lost names " + node + ", whose directory is "
                        + directories.get(node) + "; leave out one of the two");
            }
        }
        if (voters != null && voters.addresses().isEmpty()) {
            throw new IllegalArgumentException("voters 'self' has no address; write --voters NODE=HOST:PORT");
        } else if (voters != null && lost.containsAll(voters.addresses().keySet())) {
            throw new IllegalArgumentException("--lost names all voters. Run this command also on the host of one"
                    + " voter, with NODE=DIRECTORY for its new, empty data directory");
        }
    }

    /** Returns the environment of this process. */
    Environment environment() {
        return Environment.of(directories.values().iterator().next());
    }

    /** Returns the voters that take part. */
    SortedSet<NodeId> votersLeft() {
        SortedSet<NodeId> left =
                new TreeSet<>(voters == null ? Set.of() : voters.addresses().keySet());
        left.removeAll(lost);
        return left;
    }
}
