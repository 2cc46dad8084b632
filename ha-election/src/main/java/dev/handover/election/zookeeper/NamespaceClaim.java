package dev.handover.election.zookeeper;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;

/**
 * Keeps apart applications that rely on their Curator namespaces for that. The first one records its namespace in the
 * cluster, and a client with another one is refused, or warned if the user has named the cluster. The namespace is not
 * part of the paths, because stored groups would then not be found. Any thread.
 */
final class NamespaceClaim {
    private static final Logger LOG = Loggers.of(NamespaceClaim.class);
    private static final String RECORD = "curator-namespace";
    /** Follows the namespace in claims that earlier releases have stored. No stored sample has a claim. */
    private static final String OLDER = "\nolder";

    private final String own;
    private final String cluster;
    private final boolean isChosen;
    private volatile boolean isAdmitted;

    /** @param isChosen whether the user has named the cluster */
    NamespaceClaim(String namespace, String cluster, boolean isChosen) {
        own = "/" + namespace;
        this.cluster = cluster;
        this.isChosen = isChosen;
    }

    /** Returns the refusal if the cluster belongs to another namespace, and otherwise an empty text. */
    CompletableFuture<String> make(RecordStore records) {
        if (isAdmitted) {
            return CompletableFuture.completedFuture("");
        }

        return records.compareAndSet(RECORD, RecordStore.NOT_EXISTING, own.getBytes(StandardCharsets.UTF_8))
                .thenApply(outcome -> refusal(outcome instanceof RecordOutcome.Applied ? own : found(outcome)));
    }

    private static String found(RecordOutcome outcome) {
        VersionedRecord other = outcome instanceof RecordOutcome.Conflict conflict ? conflict.current() : null;
        if (other == null) {
            throw new CompletionException(
                    new IOException("the record " + RECORD + " got no answer from ZooKeeper: " + outcome));
        }
        return new String(other.content(), StandardCharsets.UTF_8);
    }

    private String refusal(String claim) {
        String owner = claim.replace(OLDER, "");
        if (!owner.equals(own)) {
            String problem = "/" + cluster + " in this ZooKeeper belongs to an application with the Curator namespace '"
                    + owner + "', and this one has '" + own + "'. Namespaces do not apply to Handover, so both would"
                    + " share their jobs and state. Give this application its own handover.cluster, in plain Java"
                    + " cluster(String)";
            if (!isChosen) {
                return problem + ". If the stored state is its own, set it to '" + cluster + "'";
            }
            LOG.warn("{}", problem);
        }
        isAdmitted = true;
        return "";
    }
}
