package dev.handover.replication.internal.history;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.Turns;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a node with a second site does while a group has no running replica: it decides which site creates the group
 * (W1), and gives up a copy at a person's request (W3). Any thread.
 */
public final class SiteStart {
    private static final Logger LOG = Loggers.of(SiteStart.class);
    private static final long INQUIRY_MILLIS = 1000;
    private static final long AGAIN_MILLIS = 200;

    private final Environment environment;
    private final NodeId self;
    private final SitePeers peers;
    private final ConfigurationStore store;
    private final Map<GroupId, String> waitsFor = new ConcurrentHashMap<>();
    private final SiteReturn siteReturn;

    public SiteStart(NodeId self, SitePeers peers, ConfigurationStore store) {
        environment = peers.environment();
        this.self = self;
        this.peers = peers;
        this.store = store;
        siteReturn = new SiteReturn(self, peers, store);
    }

    /** Returns the part that gives way to a site that has taken over meanwhile. */
    public SiteReturn siteReturn() {
        return siteReturn;
    }

    /** Returns why the group does not begin yet; empty if it need not wait. */
    public String waitsFor(GroupId group) {
        return waitsFor.getOrDefault(group, "");
    }

    /** Notes that another node has created the group. */
    public void founded(GroupId group) {
        waitsFor.remove(group);
    }

    /**
     * W1: called for an empty log whose group the store does not have. Completes with the group's first configuration
     * if the other site leads it, and with none if this site may create it. Otherwise it fails after a pause.
     */
    public CompletableFuture<Optional<VersionedConfiguration>> founding(GroupId group) {
        return peers.inquire(group, INQUIRY_MILLIS).thenCompose(answer -> {
            Report other = answer.orElse(null);
            String obstacle = obstacle(other);
            String before = waitsFor.put(group, obstacle);
            if (other == null || !obstacle.isEmpty()) {
                if (!obstacle.equals(before)) {
                    LOG.warn("[{} {}] {}", group, self, obstacle);
                }
                return environment.timers().orTimeout(new CompletableFuture<>(), AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            } else if (!other.leads()) {
                return store.read(group); // another node may have created it meanwhile
            }
            Configuration first = Turns.first(other, environment.randomUuid(), environment.randomUuid());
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
     * W3: gives up this site's logs of a group, at a person's request.
     *
     * @return fails with an {@link IllegalArgumentException} if nothing was changed
     */
    public CompletableFuture<Void> follow(GroupId group) {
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
                    Configuration next =
                            Turns.left(now.configuration(), other, environment.randomUuid(), environment.randomUuid());
                    return store.compareAndSet(group, now.version(), next);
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
