package dev.handover.replication.internal.history;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * W8: lets a site that returns give way before its replicas start, because a running replica cannot change its log.
 * There are two steps, since the first node of a site may run long before its configuration store does: {@link
 * #whyLeft} gives up the log, and {@link #beforeStart} changes the configuration. Any thread.
 */
public final class SiteReturn {
    private static final Logger LOG = Loggers.of(SiteReturn.class);
    private static final long STORE_MILLIS = 5000;
    /** Includes the time in which a new process connects. */
    private static final long SITE_MILLIS = 3000;

    private static final long AGAIN_MILLIS = 200;

    private final Environment environment;
    private final NodeId self;
    private final SitePeers peers;
    private final ConfigurationStore store;
    /** The other site's reports for which logs were given up, until their successors have started. */
    private final Map<GroupId, Report> winners = new ConcurrentHashMap<>();
    /** A node with many groups waits only once for a store that does not answer. */
    private volatile boolean storeIsSilent;

    SiteReturn(NodeId self, SitePeers peers, ConfigurationStore store) {
        environment = peers.environment();
        this.self = self;
        this.peers = peers;
        this.store = store;
    }

    /**
     * Returns why a log that was just opened has to be set aside; null if it need not, as far as is known now. Blocks
     * for some seconds if the store or the other site does not answer.
     *
     * @param directory of the replica
     */
    public @Nullable String whyLeft(GroupId group, RecoveredReplica log, Path directory) throws IOException {
        if (log.lineage() == null) {
            return null;
        }
        CompletableFuture<Optional<Report>> asked = inquire(group, log.highestEpoch());
        Optional<VersionedConfiguration> found = null;
        try {
            found = storeIsSilent ? null : environment.get(store.read(group), STORE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            storeIsSilent = true;
            LOG.info("[{} {}] asks only the other site which site leads: {}", group, self, IoErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
        Report other = null;
        String why;
        if (found == null) {
            why = LeftLogs.noted(directory, log);
            if (why == null) { // a connection may have been made since the first question
                other = environment
                        .join(asked)
                        .or(() -> environment.join(inquire(group, log.highestEpoch())))
                        .orElse(null);
                why = other == null ? null : LeftLogs.why(log, other);
            }
        } else if (found.isEmpty()) {
            return null; // the core refuses the log
        } else {
            Configuration now = found.get().configuration();
            other = now.followsOtherSite() ? null : environment.join(asked).orElse(null);
            why = LeftLogs.why(log, now, other);
        }
        if (why != null && other != null && other.serves()) {
            winners.put(group, other);
        }
        return why;
    }

    /** Asks the other site. If that leads in a later turn than the epoch, only the answer of its leader decides. */
    private CompletableFuture<Optional<Report>> inquire(GroupId group, long epoch) {
        return peers.isSilent()
                ? CompletableFuture.completedFuture(Optional.empty())
                : peers.inquire(group, SITE_MILLIS, other -> !other.leads() || other.turn() <= Turns.of(epoch));
    }

    /**
     * Checks the configuration that a replica has read for its start, and completes with the one that it may use. An
     * empty log must not take the lineage of a site that has to give way. In that case, this replaces the
     * configuration and fails after a pause, so that the core reads again.
     */
    public CompletableFuture<Optional<VersionedConfiguration>> beforeStart(
            GroupId group, RecoveredReplica log, Optional<VersionedConfiguration> found) {
        storeIsSilent = false;
        if (log.lineage() != null
                || found.isEmpty()
                || found.get().configuration().followsOtherSite()) {
            winners.remove(group);
            return CompletableFuture.completedFuture(found);
        }
        return beforeEmptyLog(group, found.get());
    }

    private CompletableFuture<Optional<VersionedConfiguration>> beforeEmptyLog(
            GroupId group, VersionedConfiguration stored) {
        Configuration now = stored.configuration();
        Report winner = winners.get(group);
        CompletableFuture<Optional<Report>> answer = winner != null && Turns.mustGiveWay(now, winner)
                ? CompletableFuture.completedFuture(Optional.of(winner))
                : inquire(group, now.epoch());
        return answer.thenCompose(other -> {
            if (other.isEmpty() || !Turns.mustGiveWay(now, other.get())) {
                winners.remove(group);
                return store.read(group); // it may have changed during the inquiry
            }
            winners.put(group, other.get());
            Configuration next = Turns.left(now, other.get(), environment.randomUuid(), environment.randomUuid());
            return store.compareAndSet(group, stored.version(), next).thenCompose(outcome -> readAgain());
        });
    }

    private CompletableFuture<Optional<VersionedConfiguration>> readAgain() {
        CompletableFuture<Optional<VersionedConfiguration>> failing = new CompletableFuture<>();
        environment
                .timers()
                .after(
                        AGAIN_MILLIS,
                        TimeUnit.MILLISECONDS,
                        () -> failing.completeExceptionally(
                                new IOException("it is being changed to follow the other site")));
        return failing;
    }
}
