package dev.handover.election.zookeeper.internal;

import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** What Spring and {@code ha-admin} need of a {@code ZooKeeperConfigurationStore} beyond its public API. Any thread. */
public interface ZooKeeperInternals {
    /** Claims the cluster for the namespace of the Curator client. Returns the refusal, or an empty text. */
    CompletableFuture<String> claimNamespace();

    /** Returns the clusters in this ZooKeeper, each with the name that its nodes have for it. */
    CompletableFuture<SortedMap<String, String>> clusters();

    /** Gives new znodes the access list of the cluster's groups, and returns whether that is known. */
    CompletableFuture<Boolean> adoptAccessList();
}
