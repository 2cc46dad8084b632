package dev.handover.replication;

import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Repetitions;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A second site follows, and is switched to. */
@Simulated
@Timeout(300)
class SiteSwitchTest {
    private final Path directory = SimulatedTests.directory();

    private volatile boolean writes = true;

    @Test
    @Tag(Repetitions.TAG)
    void shouldSwitchUnderLoadWithoutLossAndWithoutUnknownOutcomes() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 3)) {
            sites.startBoth();
            sites.write("a2", "first");
            assertThat(sites.read("b3")).containsExactly("first");
            assertThatThrownBy(() -> sites.write("b1", "refused"))
                    .cause()
                    .isInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("Send it to the other site");

            ConcurrentLinkedQueue<String> acknowledged = new ConcurrentLinkedQueue<>(List.of("first"));
            List<TestThread<Void>> writers = Stream.of("1", "2", "3")
                    .map(number -> TestThread.run(() -> write(sites, number, acknowledged)))
                    .toList();
            try {
                for (int i = 0; i < Repetitions.of(4, 100); i++) {
                    int before = acknowledged.size();
                    Await.until("the writers go on", () -> acknowledged.size() > before + 10);
                    sites.retryUntilAccepted(i % 2 == 0 ? sites.home : sites.second, true, "switch");
                }
            } finally {
                writes = false;
            }
            for (TestThread<Void> writer : writers) {
                writer.get();
            }

            List<String> history = sites.read("a1");
            assertThat(history.stream().sorted().toList())
                    .isEqualTo(acknowledged.stream().sorted().toList());
            assertThat(sites.read("b2")).isEqualTo(history);
            sites.awaitState(sites.second, State.FOLLOWS);
        }
    }

    /** Writes on the node with this number, and changes to the other site whenever it is refused. */
    private void write(TwoSites sites, String number, ConcurrentLinkedQueue<String> acknowledged) {
        boolean atHome = true;
        for (int i = 0; writes; i++) {
            try {
                sites.write((atHome ? "a" : "b") + number, number + "-" + i);
                acknowledged.add(number + "-" + i);
                sleep(Duration.ofMillis(2));
            } catch (ExecutionException e) {
                assertThat(e.getCause()).isInstanceOf(NotLeaderException.class).hasMessageContaining("the other site");
                atHome = !atHome;
                sleep(Duration.ofMillis(2));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    void shouldWaitForTheOtherSiteBeforeAGroupBegins() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.start(sites.home);
            assertThatThrownBy(() -> sites.running
                            .get("a1")
                            .log()
                            .awaitInSync(Duration.ofSeconds(3))
                            .get())
                    .hasMessageContaining(
                            "before the other site has said whether it has it: start one of the nodes [b1]");
            assertThat(sites.status("a1").detail()).contains("start one of the nodes [b1]");
            sites.start(sites.second);
            sites.write("a1", "first");
            assertThat(sites.read("b1")).containsExactly("first");

            Await.until("home knows of the copy", () -> sites.status("a1").age() != null);
            sites.cutLink();
            sites.write("a1", "alone");
            Await.until("home knows", () -> sites.status("a1").detail().startsWith("the other site does not answer"));
            assertThatThrownBy(() -> sites.ask("a1", "switch")).hasMessageContaining("the other site is not ready");
            assertThatThrownBy(() -> sites.running
                            .get("b1")
                            .log()
                            .read(Duration.ofMillis(500), () -> "")
                            .get())
                    .hasMessageContaining("cannot prove that its copy is at most");
            assertThat(sites.status("b1").age()).isGreaterThan(Duration.ofMillis(500));
        }
    }

    @Test
    void shouldCopyASnapshotToANewNodeAndKeepTheLogForOneThatIsAway() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.settings = builder -> builder.snapshotMarginEntries(0)
                    .snapshotMarginBytes(0)
                    .storage(StorageOptions.defaults().withSegmentBytes(64 << 10));
            sites.startBoth();
            List<String> written = new ArrayList<>();
            sites.cutLink();
            fillAndCompact(sites, written);
            sites.network.heal();
            assertThat(sites.read("b1")).isEqualTo(written);
            assertThat(sites.running.get("b1").log().status().snapshots().index())
                    .isZero();

            fillAndCompact(sites, written);
            Await.until("the log is compacted", () -> firstIndex(sites) > 2);
            assertThat(sites.ask("b1", "follow")).containsKey("detail");
            sites.awaitState(sites.second, State.LEFT);
            sites.crash(sites.second);
            sites.start(sites.second);
            assertThat(sites.read("b1")).isEqualTo(written);
            assertThat(sites.running.get("b1").log().status().snapshots().index())
                    .isPositive();

            sites.retryUntilAccepted(sites.home, true, "switch");
            sites.write("b1", "last");
            assertThat(sites.read("a1")).startsWith(written.get(0)).endsWith("last");
            Await.until("a1 names b1", () -> NodeId.of("b1")
                    .equals(sites.status("a1").otherLeader()));
        }
    }

    private static long firstIndex(TwoSites sites) {
        return sites.running
                .get("a1")
                .node()
                .internals()
                .runtime()
                .replica(TestCluster.GROUP)
                .store()
                .firstIndex();
    }

    private static void fillAndCompact(TwoSites sites, List<String> written) throws Exception {
        ReplicatedLog log = sites.running.get("a1").log();
        for (int snapshots = 0; snapshots < 3; snapshots++) {
            for (int i = 0; i < 20; i++) {
                written.add(written.size() + "x".repeat(10_000));
                log.submit(bytes(written.get(written.size() - 1))).get(30, TimeUnit.SECONDS);
            }
            log.snapshot().get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void shouldRefuseSettingsThatMixTheSites() {
        try (InMemoryNetwork network = new InMemoryNetwork(TestEnvironment.current())) {
            assertThatThrownBy(() -> builder(network).otherSite("a1=memory:1").start())
                    .hasMessageContaining("Name only the nodes of the other site");
            assertThatThrownBy(() -> builder(network).secondSite(true).start())
                    .hasMessageContaining("secondSite is set without otherSite");
            assertThatThrownBy(() -> builder(network).otherSite("b1:7101"))
                    .hasMessageContaining("otherSite 'b1:7101': 'b1:7101' is not node=host:port");
        }
    }

    private HaNode.Builder builder(InMemoryNetwork network) {
        return HaNode.builder(NodeId.of("a1"))
                .voters("self")
                .transport(network.transport())
                .dataDirectory(directory);
    }
}
