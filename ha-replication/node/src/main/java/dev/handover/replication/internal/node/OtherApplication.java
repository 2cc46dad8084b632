package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Another application that uses the same location in the configuration store and the id of this node.
 *
 * @param nodes its registered nodes, including the one that has the id of this node
 * @param hasPeers whether the one that has the id of this node replicates to others, registered or not
 */
record OtherApplication(List<Member> nodes, boolean hasPeers) {
    /**
     * Nodes with a lower feature level connect to any process that is registered with the id of a peer. A later release
     * whose {@code maxFeatureLevel} is 1 cannot be distinguished from them.
     */
    private static final int KEEPS_ITS_PEERS = FeatureLevels.SKIPPED_ENTRIES;

    private static final long TIMEOUT_SECONDS = 5;

    /** Determines the application of a process that is registered with the id of this node. */
    static CompletableFuture<OtherApplication> of(Environment environment, Member rival, ConfigurationStore store) {
        return announced(environment, store).thenCompose(members -> {
            List<Member> nodes = members.stream()
                    .filter(member -> member.node().equals(rival.node())
                            || !Collections.disjoint(
                                    member.logs().keySet(), rival.logs().keySet()))
                    .toList();
            CompletableFuture<Boolean> hasPeers = CompletableFuture.completedFuture(nodes.size() > 1);
            for (GroupId group : rival.logs().keySet()) {
                hasPeers = hasPeers.thenCombine(
                        store.read(group),
                        (already, found) -> already
                                || found.isPresent()
                                        && found.get().configuration().inSync().size() > 1);
            }
            return hasPeers.thenApply(any -> new OtherApplication(nodes, any));
        });
    }

    private static CompletableFuture<List<Member>> announced(Environment environment, ConfigurationStore store) {
        CompletableFuture<List<Member>> present = new CompletableFuture<>();
        Registration watch = store.membership().watch(present::complete);
        return environment
                .timers()
                .orTimeout(present, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((members, failure) -> watch.close());
    }

    /** Returns whether its nodes would lose their connections if this node was registered. */
    boolean wouldBreak() {
        return hasPeers && nodes.stream().anyMatch(member -> member.featureLevel() < KEEPS_ITS_PEERS);
    }
}
