package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.continuity.Dependency;
import dev.handover.continuity.Risk;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsHealth;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import dev.handover.replication.SiteStatus.State;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the page, the health checks, the metrics and the risks show on each of two sites. */
@Timeout(180)
@Simulated
class SitesShownTest {
    private final Path directory = SimulatedTests.directory();

    private static double gauge(HaNode node, String name) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(node)) {
            metrics.bindTo(registry);
            return registry.get(name).gauge().value();
        }
    }

    private static OpsItem item(HaNode node, String kind) {
        try (OpsModel model = OpsModel.of(node)) {
            return model.snapshot().items().stream()
                    .filter(item -> item.kind().equals(kind))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static OpsHealth.Answer ready(HaNode node) throws Exception {
        try (OpsModel model = OpsModel.of(node)) {
            return Await.get(model.health().ready(null));
        }
    }

    @Test
    void shouldShowABlockedCopyOnBothSites() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.startBoth();
            sites.write("a1", "old");
            sites.read("b1");
            sites.replaceHistoryAtHome();
            sites.awaitState(List.of("a1", "b1"), State.BLOCKED);
            HaNode leading = sites.running.get("a1").node();
            HaNode following = sites.running.get("b1").node();

            for (HaNode node : List.of(leading, following)) {
                Await.until(
                        node.id() + " shows it",
                        () -> gauge(node, "handover.site.blocked") == 1
                                && item(node, "two sites").level() == OpsLevel.BAD);
            }
            assertThat(gauge(leading, "handover.site.leads")).isOne();
            assertThat(gauge(following, "handover.site.leads")).isZero();
            Await.until("the leader is heard", () -> gauge(following, "handover.site.other.leads") == 1);
            assertThat(ready(following).detail()).contains("This may be the better copy");
            assertThat(following.continuity().dependencies().list())
                    .filteredOn(dependency -> dependency.kind() == Dependency.Kind.LOG)
                    .extracting(Dependency::state)
                    .containsExactly(Dependency.State.DOWN);
            Await.until("the leading site is ready", () -> ready(leading).ok());
        }
    }

    @Test
    void shouldExpectNoArchiveOfASiteThatHasSwitchedButNoticeACutLink() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.start(sites.second);
            ArchiveSettings archive =
                    ArchiveSettings.of(FileArchiveStore.open(Files.createDirectory(directory.resolve("copy"))));
            sites.settings = builder -> builder.archive(archive);
            sites.start(sites.home);
            sites.write("a1", "archived");
            HaNode home = sites.running.get("a1").node();
            Await.until(
                    "the archive has an age",
                    () -> home.archiveStatus(GROUP).orElseThrow().age() != null);
            Await.until("a rehearsal is missed", () -> missesRehearsal(home));

            sites.retryUntilAccepted(sites.home, true, "switch");
            sites.write("b1", "elsewhere");
            sites.read("a1");

            assertThat(gauge(home, "handover.archive.age")).isNaN();
            assertThat(item(home, "archives").level()).isEqualTo(OpsLevel.OK);
            Await.until("no rehearsal is missed", () -> !missesRehearsal(home));
            sites.awaitState(sites.home, State.FOLLOWS); // the status may be 100 ms old
            Await.until("the copy is current", () -> item(home, "two sites").level() == OpsLevel.OK);

            sites.cutLink();
            Await.until("the cut is noticed", () -> sites.status("a1").otherLeader() == null);
            assertThat(item(home, "two sites").level()).isEqualTo(OpsLevel.WARN);
            assertThat(ready(home).detail()).contains("check the link");
        }
    }

    private static boolean missesRehearsal(HaNode node) {
        return node.continuity().risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.NOT_REHEARSED);
    }
}
