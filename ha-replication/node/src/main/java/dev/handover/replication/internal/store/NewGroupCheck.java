package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.context.RecoverAdvice;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.replication.recovery.internal.GroupRenewal;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Checks the other nodes and the archive before a replica creates its group (R12). If one of them has a history of the
 * group, the configuration store's data was lost, and an empty group must not replace it unless an operator wants that.
 * While they do not answer, this is unknown, and the group waits. Any thread.
 */
final class NewGroupCheck {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    private static final long PAUSE_MILLIS = 1_000;
    private static final int QUIET_ATTEMPTS = 5;

    private final ReplicaContext replica;
    private final ConfigurationStore store;
    private final AtomicInteger quietAttempts = new AtomicInteger(QUIET_ATTEMPTS);
    private volatile String waitsFor = "";
    private volatile String logged = "";

    NewGroupCheck(ReplicaContext replica, ConfigurationStore store) {
        this.replica = replica;
        this.store = store;
    }

    /** Returns why the group does not begin yet; empty if it need not wait. */
    String waitsFor() {
        SiteStart site = replica.node().siteStart();
        return site == null || site.waitsFor(replica.group()).isEmpty() ? waitsFor : site.waitsFor(replica.group());
    }

    /**
     * Completes with the stored configuration. Fails if there is none and the group must not begin now.
     *
     * @param found the group's configuration in the store, if there is one
     */
    CompletableFuture<Optional<VersionedConfiguration>> before(Optional<VersionedConfiguration> found) {
        SiteStart site = replica.node().siteStart();
        if (site != null && found.isEmpty() && replica.store().recovered().lineage() == null) {
            return site.founding(replica.group()).thenCompose(this::unlessItExists);
        } else if (site != null) {
            site.founded(replica.group());
        }
        return unlessItExists(found);
    }

    private CompletableFuture<Optional<VersionedConfiguration>> unlessItExists(Optional<VersionedConfiguration> found) {
        RecoveredReplica log = replica.store().recovered();
        boolean founds = found.isEmpty()
                && log.lineage() == null
                && log.lastIndex() == 0
                && !replica.node().options().protocol().learner();
        if (!founds) {
            waitsFor = "";
            return CompletableFuture.completedFuture(found);
        }
        return GroupRenewal.wasInterrupted(store, replica.group())
                .thenCompose(interrupted -> interrupted ? unlessCompleted() : unlessKnown(found));
    }

    private CompletableFuture<Optional<VersionedConfiguration>> unlessCompleted() {
        return store.read(replica.group()).thenCompose(again -> {
            if (again.isPresent()) {
                waitsFor = "";
                return CompletableFuture.completedFuture(again);
            }
            return waitFor(
                    "a recovery of group " + replica.group() + " was interrupted, so it does not begin empty. Repeat"
                            + " that command, or " + RecoverAdvice.of(replica) + nodesOption(),
                    null,
                    Level.WARN);
        });
    }

    private CompletableFuture<Optional<VersionedConfiguration>> unlessKnown(Optional<VersionedConfiguration> found) {
        return replica.node()
                .histories()
                .holders(replica.group())
                .thenCompose(holders -> holders.isEmpty() ? unlessArchived(found) : unlessHeld(holders));
    }

    private CompletableFuture<Optional<VersionedConfiguration>> unlessHeld(SortedSet<NodeId> holders) {
        return store.read(replica.group()).thenCompose(again -> {
            if (again.isPresent()) { // one of them has created it meanwhile
                waitsFor = "";
                return CompletableFuture.completedFuture(again);
            }
            return GroupRemoval.wasCarriedOut(store, replica.group())
                    .thenCompose(wanted -> wanted ? unlessArchived(again) : waitForNodes(holders));
        });
    }

    /** Nodes that start together need a moment to connect, so the first attempts are no warning. */
    private <T> CompletableFuture<T> waitForNodes(SortedSet<NodeId> holders) {
        boolean early = quietAttempts.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        return waitFor(heldBy(holders), null, early ? Level.DEBUG : Level.WARN);
    }

    private String heldBy(SortedSet<NodeId> holders) {
        return "the configuration store has no group " + replica.group() + ", but the nodes " + holders
                + " have a history of it, or have joined it and do not answer. An empty group does not begin beside"
                + " them. If the store has lost its data, " + RecoverAdvice.of(replica)
                + nodesOption() + ". To start without that history, stop these nodes";
    }

    private CompletableFuture<Optional<VersionedConfiguration>> unlessArchived(Optional<VersionedConfiguration> found) {
        GroupExtension.Backup archive = replica.extensions().backup();
        if (archive == null) {
            waitsFor = "";
            return CompletableFuture.completedFuture(found);
        }
        if (waitsFor.isEmpty()) {
            waitsFor = "the archive is being asked whether it has a history of group " + replica.group();
        }
        return archive.restorable()
                .handle((archived, failure) -> failure == null ? answered(archived) : unanswered(failure))
                .thenCompose(answer -> answer)
                .thenCompose(archived -> archived.isEmpty()
                        ? CompletableFuture.completedFuture(found)
                        : store.read(replica.group()) // another node may have created it meanwhile
                                .thenCompose(again -> again.isPresent()
                                        ? CompletableFuture.completedFuture(again)
                                        : unlessWanted(archived)));
    }

    private CompletableFuture<String> answered(String archived) {
        waitsFor = "";
        return CompletableFuture.completedFuture(archived);
    }

    private CompletableFuture<String> unanswered(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String reason = cause instanceof IOException known ? IoErrors.reason(known) : cause.toString();
        String waits = "the configuration store has no group " + replica.group()
                + ", and it does not begin before the archive has said that it has no history of it, either: " + reason;
        return waitFor(waits, cause, Level.WARN);
    }

    /** Fails after a pause, because the core immediately repeats its request. */
    private <T> CompletableFuture<T> waitFor(String waits, @Nullable Throwable cause, Level level) {
        waitsFor = waits;
        if (!(level + waits).equals(logged)) { // each problem is logged once at each level
            logged = level + waits;
            Loggers.log(LOG, level, "{} {}", replica.label(), waits);
        }
        CompletableFuture<T> unknown = new CompletableFuture<>();
        replica.environment()
                .timers()
                .after(
                        PAUSE_MILLIS,
                        TimeUnit.MILLISECONDS,
                        () -> unknown.completeExceptionally(new IOException(waits, cause)));
        return unknown;
    }

    private CompletableFuture<Optional<VersionedConfiguration>> unlessWanted(String archived) {
        return GroupRemoval.wasCarriedOut(store, replica.group()).thenApply(wanted -> {
            if (!wanted) {
                String refusal = refusal(archived);
                replica.post(new Event.DataLost(refusal));
                throw new CompletionException(new IOException(refusal));
            }
            return Optional.empty();
        });
    }

    private String refusal(String archived) {
        String option = store.description().option();
        return "The configuration store has no group " + replica.group() + ", but the archive has its history: "
                + archived + ". A restart does not help, and the group does not begin empty. To restore it, "
                + RecoverAdvice.of(replica) + nodesOption()
                + ". To start empty without these data, run 'ha-admin group forget " + replica.group()
                + " " + option + "', and start the nodes again. If another cluster archives there, give this one an"
                + " archive of its own"
                + (store.voterStatus().isPresent()
                        ? ". 'group forget' needs the voters, or witnesses in their place"
                        : "");
    }

    /** A database or ZooKeeper that has lost its data does not know the nodes any more. */
    private String nodesOption() {
        return store.voterStatus().isPresent() || replica.node().options().isDisposable()
                ? ""
                : ", and add --nodes with the ids of all nodes";
    }
}
