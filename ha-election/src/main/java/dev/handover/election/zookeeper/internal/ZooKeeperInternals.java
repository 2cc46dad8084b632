package dev.handover.election.zookeeper.internal;

import dev.handover.election.zookeeper.ZooKeeperConfigurationStore.Builder;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** What Spring and {@code ha-admin} need of a {@code ZooKeeperConfigurationStore} beyond its public API. Any thread. */
public interface ZooKeeperInternals {
    /** The same for the store's builder. */
    interface Settings {
        /** Sets the cluster to the application's name, which the user has not chosen for it. */
        Builder clusterOfApplication(String name);

        /** Sets the namespace of the client whose settings were copied. */
        Builder clientNamespace(String value);
    }

    /** Returns this view of a store, whose own methods of these names are deprecated. */
    static ZooKeeperInternals of(ZooKeeperInternals store) {
        return store;
    }

    static Settings settingsOf(Settings builder) {
        return builder;
    }

    /** Claims the cluster for the namespace of the Curator client. Returns the refusal, or an empty text. */
    CompletableFuture<String> claimNamespace();

    /** Returns the clusters in this ZooKeeper, each with the name that its nodes have for it. */
    CompletableFuture<SortedMap<String, String>> clusters();

    /** Gives new znodes the access list of the cluster's groups, and returns whether that is known. */
    CompletableFuture<Boolean> adoptAccessList();
}
