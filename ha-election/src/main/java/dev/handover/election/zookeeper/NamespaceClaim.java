package dev.handover.election.zookeeper;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/**
 * Notices two applications that rely on their Curator namespaces to keep them apart. The first one records its
 * namespace in the default cluster, and the replicas of a client with another one are refused.
 *
 * @param isChosen whether the application has named the default cluster, and so may share it
 */
record NamespaceClaim(String namespace, boolean isChosen) {
    private static final String RECORD = "curator-namespace";

    /** Fails with a {@link StoreRefusedException} if the cluster belongs to another namespace. */
    CompletableFuture<Boolean> make(RecordStore records) {
        String own = "/" + namespace;
        return records.compareAndSet(RECORD, RecordStore.NOT_EXISTING, own.getBytes(StandardCharsets.UTF_8))
                .thenCompose(outcome -> {
                    if (isChosen || outcome instanceof RecordOutcome.Applied) {
                        return CompletableFuture.completedFuture(true);
                    }
                    VersionedRecord other =
                            outcome instanceof RecordOutcome.Conflict conflict ? conflict.current() : null;
                    return CompletableFuture.failedFuture(
                            other == null
                                    ? new IOException(
                                            "the record " + RECORD + " got no answer from ZooKeeper: " + outcome)
                                    : refusal(own, new String(other.content(), StandardCharsets.UTF_8)));
                });
    }

    private static StoreRefusedException refusal(String own, String other) {
        return new StoreRefusedException("/handover in this ZooKeeper belongs to an application with the Curator"
                + " namespace '" + other + "', and this one has '" + own + "'. Namespaces do not apply to Handover, so"
                + " both would share their jobs and state. Give this application its own handover.cluster, in plain"
                + " Java cluster(String). If the stored state is its own, set it to 'handover'");
    }
}
