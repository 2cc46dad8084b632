package dev.handover.election.zookeeper.internal;

import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What Spring and {@code ha-admin} need of a {@code ZooKeeperConfigurationStore} beyond its public API. Any thread. */
public interface ZooKeeperInternals {
    /** Where the name of a store's cluster comes from. It decides which other applications may share the cluster. */
    final class ClusterNaming {
        /** Whether the cluster has the application's name, which the user has not chosen for it. */
        public boolean isNamedByApplication;

        /** The namespace of the Curator client whose settings were copied; null without such a client. */
        public @Nullable String namespace;

        /** The names of the application, of which the first claims the default cluster. Plain Java has none. */
        public List<String> application = List.of();
    }

    /** Claims the cluster for the application and its Curator namespace. Returns the refusal, or an empty text. */
    CompletableFuture<String> claimCluster();

    /** Returns the clusters in this ZooKeeper, each with the name that its nodes have for it. */
    CompletableFuture<SortedMap<String, String>> clusters();

    /** Gives new znodes the access list of the cluster's groups, and returns whether that is known. */
    CompletableFuture<Boolean> adoptAccessList();
}
