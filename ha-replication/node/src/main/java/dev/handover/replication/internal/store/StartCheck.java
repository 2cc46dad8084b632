package dev.handover.replication.internal.store;

import dev.handover.Configuration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.FirstEpochs;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.replication.recovery.internal.MovedGroup;
import dev.handover.replication.recovery.internal.Succession;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Compares the data directory with the configuration store, once, before the replica takes part (R12). A replica in the
 * in-sync set has everything that was committed, or with a spare replica everything that it has acknowledged. If it has
 * less, its directory was rolled back or copied, and it must neither lead nor count as a copy. A replica outside that
 * set may have less, because the leader sends it the rest.
 */
final class StartCheck {
    private final ReplicaContext replica;
    private final ConfigurationStore store;
    private final NewGroupCheck newGroup;
    private volatile boolean passed;
    private volatile boolean readAgain;
    private volatile long firstEpoch = 1;

    StartCheck(ReplicaContext replica, ConfigurationStore store) {
        this.replica = replica;
        this.store = store;
        newGroup = new NewGroupCheck(replica, store);
    }

    /** Returns why a new group does not begin yet, see {@link NewGroupCheck#waitsFor}. */
    String waitsFor() {
        return newGroup.waitsFor();
    }

    /**
     * Passes on the result of reading the configuration if the directory is complete. Otherwise, the replica stops
     * itself, and the result fails.
     */
    CompletableFuture<Optional<VersionedConfiguration>> before(
            CompletableFuture<Optional<VersionedConfiguration>> read) {
        if (passed) {
            return read;
        }
        CompletableFuture<Optional<CommittedPosition>> noted =
                replica.guarantees().isElection()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CommittedPosition.read(store, replica.group());
        return read.thenCompose(newGroup::before)
                .thenCompose(this::withFirstEpoch)
                .thenCombine(noted, (found, committed) -> {
                    found.ifPresent(stored -> check(stored.configuration(), committed.orElse(null)));
                    passed = true;
                    return found;
                });
    }

    /** Returns the epoch with which this replica creates the group. It is known when {@link #before} has completed. */
    long firstEpoch() {
        return firstEpoch;
    }

    private CompletableFuture<Optional<VersionedConfiguration>> withFirstEpoch(Optional<VersionedConfiguration> found) {
        return found.isPresent()
                ? CompletableFuture.completedFuture(found)
                : GroupRemoval.epochOfNewGroup(store, replica.group()).thenApply(epoch -> {
                    // E1: nothing else may show that the store has lost an election
                    firstEpoch = replica.guarantees().isElection()
                            ? Math.max(
                                    epoch,
                                    FirstEpochs.floor(replica.environment().now()))
                            : epoch;
                    return found;
                });
    }

    private void check(Configuration configuration, @Nullable CommittedPosition committed) {
        if (MovedGroup.isMark(configuration)) {
            String refusal = MovedGroup.refusal(configuration);
            replica.post(new Event.DataLost(refusal));
            throw new CompletionException(new IOException(refusal));
        }
        RecoveredReplica log = replica.store().recovered();
        String recovered = recovered(log.lineage(), configuration);
        if (recovered != null) {
            replica.post(new Event.DataLost(recovered));
            throw new CompletionException(new IOException(recovered));
        }
        if (!configuration.lineage().equals(log.lineage())) {
            return; // the core refuses the log, or the log is empty
        }
        if (!configuration.isInSync(replica.self())) {
            replica.node().transferThread().run(replica.store()::acceptCopy);
            return;
        }
        String evidence = replica.store().copyFinding().orElse("");
        if (committed != null && committed.lineage().equals(log.lineage())) {
            if (committed.configurationEpoch() > configuration.epoch() && !readAgain) {
                readAgain = true; // the configuration was read first, and may lack later changes
                throw new CompletionException(new IOException("the configuration has changed meanwhile"));
            }
            if (configuration.commitsWithoutOne()) {
                long acknowledged = committed.held().getOrDefault(replica.self(), 0L);
                if (log.lastIndex() < acknowledged || acknowledged == committed.index() && !holds(log, committed)) {
                    evidence = "it ends at entry " + log.lastIndex() + ", and it had acknowledged entry " + acknowledged
                            + " by " + committed.at();
                }
            } else if (!holds(log, committed)) {
                evidence = "it ends at entry " + log.lastIndex() + ", and entry " + committed.index() + " of epoch "
                        + committed.epoch() + " was committed by " + committed.at();
            }
        }
        if (!evidence.isEmpty()) {
            String refusal = refusal(evidence, configuration);
            replica.post(new Event.DataLost(refusal));
            throw new CompletionException(new IOException(refusal));
        }
    }

    /**
     * Returns the refusal if {@code ha-admin recover} has changed only one of log and configuration; otherwise null.
     */
    private @Nullable String recovered(@Nullable UUID lineage, Configuration configuration) {
        if (lineage == null) {
            return null;
        } else if (Succession.replaces(configuration.lineage(), lineage) && !configuration.isInSync(replica.self())) {
            return "A recovery has replaced the history of this log. Restart this node: it then keeps the log in a"
                    + " directory left-N, and copies the group";
        }
        return Succession.isRelated(lineage, configuration.lineage())
                        && Succession.generation(lineage) != Succession.generation(configuration.lineage())
                ? "A recovery was interrupted, or was rolled back in part. Keep this directory, "
                        + RebuildAdvice.RECOVER
                : null;
    }

    /** Returns whether the log, or the snapshot before it, has exactly this entry. */
    static boolean holds(RecoveredReplica log, CommittedPosition committed) {
        long epoch = 0;
        for (EpochStart start : log.epochs()) {
            if (start.index() <= committed.index()) {
                epoch = start.epoch();
            }
        }
        return committed.index() <= log.lastIndex()
                && (committed.index() < log.firstIndex() - 1 || committed.epoch() == epoch);
    }

    private String refusal(String evidence, Configuration configuration) {
        return "The data directory was rolled back or copied: " + evidence
                + ". What this replica had acknowledged since may be missing. "
                + RebuildAdvice.of(configuration, replica.self());
    }
}
