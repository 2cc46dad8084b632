package dev.handover.replication;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.io.IoErrors;
import dev.handover.logging.Loggers;
import dev.handover.replication.protocol.RecoveredReplica;
import dev.handover.replication.site.Report;
import dev.handover.replication.site.Turns;
import dev.handover.timing.Timers;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a node with a second site does while a group has no running replica: it decides which site creates the group
 * (W1), and whether a log has to be given up (W8). Any thread.
 */
final class SiteStart {
    private static final Logger LOG = Loggers.of(SiteStart.class);
    private static final long INQUIRY_MILLIS = 1000;
    private static final long STORE_MILLIS = 5000;
    private static final long AGAIN_MILLIS = 200;

    private final NodeId self;
    private final SitePeers peers;
    private final ConfigurationStore store;
    private final Map<GroupId, String> waitsFor = new ConcurrentHashMap<>();
    /** A node with many groups waits only once for a store, or for a site, that does not answer. */
    private volatile boolean storeIsSilent;

    private volatile boolean siteIsSilent;

    SiteStart(NodeId self, SitePeers peers, ConfigurationStore store) {
        this.self = self;
        this.peers = peers;
        this.store = store;
    }

    /** Returns why the group does not begin yet; empty if it need not wait. */
    String waitsFor(GroupId group) {
        return waitsFor.getOrDefault(group, "");
    }

    /** Notes that another node has created the group. */
    void founded(GroupId group) {
        waitsFor.remove(group);
    }

    /**
     * W1: called for an empty log whose group the store does not have. Completes with the group's first configuration
     * if the other site leads it, and with none if this site may create it. Otherwise it fails after a pause.
     */
    CompletableFuture<Optional<VersionedConfiguration>> founding(GroupId group) {
        return peers.inquire(group, INQUIRY_MILLIS).thenCompose(answer -> {
            Report other = answer.orElse(null);
            String obstacle = obstacle(other);
            String before = waitsFor.put(group, obstacle);
            if (other == null || !obstacle.isEmpty()) {
                if (!obstacle.equals(before)) {
                    LOG.warn("[{} {}] {}", group, self, obstacle);
                }
                return Timers.SHARED.orTimeout(new CompletableFuture<>(), AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            } else if (!other.leads()) {
                return store.read(group); // another node may have created it meanwhile
            }
            Configuration first = Turns.first(other, UUID.randomUUID(), UUID.randomUUID());
            return store.compareAndSet(group, ConfigurationStore.NOT_EXISTING, first)
                    .thenCompose(outcome -> store.read(group))
                    .thenApply(found -> Optional.of(found.orElseThrow())); // none would make the core create it
        });
    }

    private String obstacle(@Nullable Report other) {
        String waits = "the group does not begin ";
        if (other == null) {
            return waits + "before the other site has said whether it has it: start one of the nodes "
                    + peers.setting().ids() + " with its configuration store, and check their addresses"
                    + (peers.setting().second()
                            ? ""
                            : ". If that site never had the group, you can start this one once without otherSite");
        } else if (other.leads()) {
            return "";
        } else if (other.site().epoch() > 0) {
            return waits + "empty, because the other site has a copy of it: run 'ha-admin site take-over' there";
        } else if (other.site().second() == peers.setting().second()) {
            return waits + "because secondSite is " + other.site().second() + " on both sites; set it on exactly one";
        }
        return peers.setting().second() ? waits + "before the first site has created it" : "";
    }

    /**
     * W8: returns why a log that was just opened has to be set aside; null if it need not, as far as is known now.
     * Blocks for up to six seconds. A site that returns gives way here, so it never serves, and needs no second start.
     */
    @Nullable
    String whyLeft(GroupId group, RecoveredReplica log) {
        if (log.lineage() == null || storeIsSilent) {
            return null;
        }
        try {
            Configuration now = store.read(group)
                    .thenCompose(found ->
                            found.isEmpty() ? CompletableFuture.completedFuture(found) : giveWay(group, found.get()))
                    .get(STORE_MILLIS + INQUIRY_MILLIS, TimeUnit.MILLISECONDS)
                    .map(VersionedConfiguration::configuration)
                    .orElse(null);
            boolean isLeft = now != null
                    && !now.lineage().equals(log.lineage())
                    && (now.followsOtherSite() || Turns.of(now.epoch()) > Turns.of(log.highestEpoch()));
            return now != null && isLeft ? why(now, log) : null;
        } catch (ExecutionException | TimeoutException e) {
            storeIsSilent = true;
            LOG.info("[{} {}] begins before it knows which site leads: {}", group, self, IoErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    private CompletableFuture<Optional<VersionedConfiguration>> giveWay(GroupId group, VersionedConfiguration now) {
        if (now.configuration().followsOtherSite() || siteIsSilent) {
            return CompletableFuture.completedFuture(Optional.of(now));
        }
        return peers.inquire(group, INQUIRY_MILLIS).thenCompose(other -> {
            siteIsSilent = other.isEmpty();
            return other.isPresent() && Turns.mustGiveWay(now.configuration(), other.get())
                    ? leave(group, now, other.get()).thenCompose(outcome -> store.read(group))
                    : CompletableFuture.completedFuture(Optional.of(now));
        });
    }

    private CompletableFuture<CasOutcome> leave(GroupId group, VersionedConfiguration now, Report other) {
        Configuration next = Turns.left(now.configuration(), other, UUID.randomUUID(), UUID.randomUUID());
        return store.compareAndSet(group, now.version(), next);
    }

    private static String why(Configuration now, RecoveredReplica log) {
        long parting = Turns.parting(now);
        String only = parting < 0
                ? "Its last entries may exist only here; compare them with 'ha-admin log dump'"
                : parting >= log.lastIndex()
                        ? "The other site had all its entries"
                        : "The entries " + (parting + 1) + " to " + log.lastIndex() + " exist only here, and may have"
                                + " been acknowledged; 'ha-admin log dump . --from " + (parting + 1)
                                + " --payload' shows them, in the directory of why.txt";
        return "This site gave way to the other one. This log of lineage " + log.lineage() + " ends at entry "
                + log.lastIndex() + ". " + only;
    }

    /**
     * W3: gives up this site's logs of a group, at a person's request.
     *
     * @return fails with an {@link IllegalArgumentException} if nothing was changed
     */
    CompletableFuture<Void> follow(GroupId group) {
        return store.read(group)
                .thenCombine(peers.inquire(group, INQUIRY_MILLIS), (found, answer) -> {
                    Report other = answer.filter(Report::serves)
                            .orElseThrow(() -> new IllegalArgumentException("no leader of the other site answers,"
                                    + " so this may be the last copy; it is kept"));
                    VersionedConfiguration now =
                            found.orElseThrow(() -> new IllegalArgumentException("this site has no such group"));
                    if (other.turn() + 1 < Turns.of(now.configuration().epoch())
                            || !now.configuration().followsOtherSite()
                                    && other.turn()
                                            < Turns.of(now.configuration().epoch())) {
                        throw new IllegalArgumentException("this site has led after the other one, which gives way"
                                + " by itself; switch back afterwards with 'ha-admin site switch'");
                    }
                    return leave(group, now, other);
                })
                .thenCompose(outcome -> outcome)
                .thenAccept(outcome -> {
                    if (!(outcome instanceof CasOutcome.Applied)) {
                        throw new CompletionException(
                                new IOException(
                                        "the configuration store has not confirmed the change; look at 'ha-admin site status'"));
                    }
                });
    }
}
