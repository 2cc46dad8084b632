package dev.handover.replication;

import static dev.handover.replication.InSimulation.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.continuity.Continuity;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.site.internal.SiteLink;
import dev.handover.replication.storage.internal.OfflineLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first site is lost, and comes back. */
@Simulated
@Timeout(180)
class SiteTakeOverTest {
    private final Path directory = SimulatedTests.directory();

    @Test
    void shouldShowTheLossAndKeepWhatOnlyTheOldSiteHad() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 3)) {
            sites.startBoth();
            sites.write("a1", "copied");
            assertThat(sites.read("b1")).containsExactly("copied");
            assertThatThrownBy(() -> sites.ask("b1", "plan")).hasMessageContaining("use 'ha-admin site switch'");
            sites.cutLink();
            sites.write("a1", "lost");
            Instant lostAt = now().truncatedTo(ChronoUnit.MILLIS);

            Map<String, Object> shown = sites.takeOver(sites.second);

            assertThat((Instant) shown.get("since")).isBeforeOrEqualTo(lostAt);
            sites.write("b2", "new");
            sites.network.heal();
            sites.awaitState(sites.home, State.LEFT);
            assertThat(sites.status("a2").detail()).contains("Restart this node");

            sites.crash(sites.home);
            sites.start(sites.home);
            assertThat(sites.read("a3")).containsExactly("copied", "new");
            assertKept(sites.directoryOf(sites.leader(sites.second).replace('b', 'a')), shown);
            assertThatThrownBy(() -> sites.write("a1", "x")).hasCauseInstanceOf(NotLeaderException.class);
            Continuity records = Continuity.of(sites.running.get("b1").node());
            Await.until(
                    "the loss of the site is recorded", () -> records.export().contains("\"failure\":\"site-lost\""));

            sites.retryUntilAccepted(sites.second, true, "switch");
            sites.write("a2", "back");
            assertThat(sites.read("b3")).containsExactly("copied", "new", "back");
            assertThat(records.export()).doesNotContain("unobserved\"");
        }
    }

    private static void assertKept(Path replica, Map<String, Object> shown) throws IOException {
        long first = (Long) shown.get("lastIndex") + 1;
        assertThat(replica.resolve("left-1/why.txt")).content().contains("The entries " + first + " to ");
        try (OfflineLog left = OfflineLog.read(replica.resolve("left-1"))) {
            assertThat(left.entries(first, left.lastIndex(), 1 << 20))
                    .anyMatch(entry -> TestCluster.text(entry.payload()).equals("lost"));
        }
    }

    @Test
    void shouldFollowAtOnceWhenTheOldSiteIsStartedAgainOrRebuilt() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.startBoth();
            sites.write("a1", "copied");
            sites.read("b1");
            sites.crash(List.of("a1", "b1"));
            sites.start(sites.second);
            Await.until(
                    "the copy is applied",
                    () -> sites.running.get("b1").journal().commands.contains("copied"));
            sites.takeOver(sites.second);
            sites.write("b1", "new");

            sites.start(sites.home);
            assertThat(sites.read("a1")).containsExactly("copied", "new");
            assertThat(sites.running.get("a1").journal().leadership).isEmpty();

            sites.crash(sites.home);
            sites.deleteData("a1");
            sites.start(sites.home);
            assertThat(sites.read("a1")).containsExactly("copied", "new");
            sites.awaitState(sites.home, State.FOLLOWS);
        }
    }

    @Test
    void shouldKeepTheBetterCopyWhenTheFirstSiteBeginsAgainEmpty() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.startBoth();
            sites.write("a1", "old");
            sites.read("b1");
            sites.replaceHistoryAtHome();

            sites.awaitState(sites.second, State.BLOCKED);

            assertThat(sites.status("b1").detail()).contains("This may be the better copy");
            assertThat(sites.running.get("b1").journal().commands).containsExactly("old");
        }
    }

    @Test
    void shouldWaitForTheOtherSiteOnlyAfterAllReplicasWereAway() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 3)) {
            sites.startBoth();
            sites.crash(sites.second);
            String leader = sites.leader(sites.home);
            String restarted = leader.equals("a1") ? "a2" : "a1";
            sites.crash(List.of(restarted));
            sites.start(List.of(restarted));
            sites.awaitReady(sites.home);
            sites.running.get(leader).log().transferTo(NodeId.of(restarted)).get();
            assertThat(gate(sites, sites.leader(List.of(restarted)))).isEqualTo(SiteLink.Gate.OPEN);

            sites.crash(sites.home);
            sites.start(sites.home);
            assertThat(gate(sites, sites.leader(sites.home))).isEqualTo(SiteLink.Gate.SEALED);
            sites.start(sites.second);
            sites.write("a1", "served");
        }
    }

    private static SiteLink.Gate gate(TwoSites sites, String id) throws Exception {
        ReplicaSite site = sites.running
                .get(id)
                .node()
                .internals()
                .runtime()
                .replica(TestCluster.GROUP)
                .site();
        return site.request(link -> CompletableFuture.completedFuture(link.gate()))
                .get();
    }
}
