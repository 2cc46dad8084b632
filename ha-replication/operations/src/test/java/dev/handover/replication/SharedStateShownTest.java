package dev.handover.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.internal.Environment;
import dev.handover.metrics.PrometheusMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsModel;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import io.micrometer.core.instrument.Gauge;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Metrics and the operations page find the shared states and outboxes that their node joins later. */
@Timeout(120)
@Simulated
class SharedStateShownTest {
    private static final GroupId GROUP = GroupId.of("shared");

    private final Environment environment = TestEnvironment.current();
    private final Path directory = SimulatedTests.directory();

    private VotingNodes nodes;
    private HaNode a;
    private PrometheusMetrics metrics;
    private OpsModel ops;

    @BeforeEach
    void start() throws Exception {
        nodes = new VotingNodes(directory);
        a = nodes.startVoters(builder -> {}).get(0);
        metrics = new PrometheusMetrics(a);
        ops = OpsModel.of(a);
    }

    @AfterEach
    void stop() {
        ops.close();
        metrics.close();
        nodes.close();
    }

    private double gauge(String name, String... tags) {
        Gauge gauge = metrics.registry().find(name).tags(tags).gauge();
        return gauge == null ? Double.NaN : gauge.value();
    }

    private OpsItem item(String kind, String name) {
        return ops.snapshot().items().stream()
                .filter(item -> item.kind().equals(kind) && item.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldShowSizesAndOwnersOfLocks() throws Exception {
        SharedState here = SharedState.join(a);
        SharedState there = SharedState.join(nodes.node("b"));
        SharedLock other = there.tryLock("reports", Duration.ZERO);
        SharedLock own = here.tryLock("billing", Duration.ZERO);
        TestThread<SharedLock> waiting = TestThread.call(() -> there.tryLock("billing", Duration.ofMinutes(1)));
        there.map("prices").put("tea", "3.20");
        there.map("prices").put("milk", "1.10");
        there.counter("invoices").add(7);
        here.internals().refusals().sessionsEvicted(3);
        Await.until("a call waits", () -> gauge("handover.shared.lock.waiting", "lock", "billing") == 1);
        Await.until("the counter is there", () -> gauge("handover.shared.counters") == 1);

        assertThat(gauge("handover.shared.lock.held", "lock", "billing")).isBetween(1.0, 120.0);
        assertThat(gauge("handover.shared.capacity"))
                .isEqualTo((double) here.status().room());
        assertThat(metrics.scrape())
                .contains(
                        "handover_shared_size_bytes{group=\"shared\",node=\"a\"} 1178.0", // with counters and locks
                        "handover_shared_maps{group=\"shared\",node=\"a\"} 1.0",
                        "handover_shared_locks{group=\"shared\",node=\"a\"} 2.0",
                        "handover_sessions_evicted_total{group=\"shared\",node=\"a\"} 3.0",
                        "handover_shared_limits{group=\"shared\",node=\"a\"} 0.0",
                        "handover_shared_map_entries{group=\"shared\",map=\"prices\",node=\"a\"} 2.0",
                        "handover_shared_map_size_bytes{group=\"shared\",map=\"prices\",node=\"a\"} 222.0")
                .doesNotContain("reports", "handover_outbox");
        assertThat(item("shared state", "shared: maps").detail()).endsWith("\nprices: 2 entries, 222 B");
        assertThat(item("shared state", "shared: counters").detail()).isEqualTo("invoices: 7");
        assertThat(item("shared state", "shared: locks").detail())
                .containsPattern("billing: held by a for \\d+ s, 1 waiting")
                .contains("reports: held by b");
        assertThat(ops.snapshot().toJson()).doesNotContain("milk");

        own.close();
        assertThat(waiting.get()).isNotNull();
        Await.until("a is no longer the owner", () -> gauge("handover.shared.lock.held", "lock", "billing") == 0);
        assertThat(item("shared state", "shared: locks").detail()).contains("billing: held by b");
        other.close();

        a.log(GROUP).orElseThrow().close();
        Await.until("the meters are removed", () -> !metrics.scrape().contains("handover_shared"));
        assertThat(ops.snapshot().toJson()).doesNotContain("shared state");
    }

    @Test
    void shouldShowTheOutboxOfAGroupThatWasJoinedAgain() throws Exception {
        ReplicatedLog plain = a.join(GROUP, Command::payload);
        plain.awaitInSync(VotingNodes.LIMIT).get();
        Await.until("the group has meters", () -> gauge("handover.leads") == 1);
        assertThat(metrics.scrape()).doesNotContain("handover_outbox", "handover_shared");
        MailMachine machine = new MailMachine();
        CompletableFuture<Void> joined =
                environment.timers().completeOnTimeout(environment.newFuture(), null, 60, TimeUnit.SECONDS);
        a.events().execute(joined::join); // the events of leaving arrive only when the group is joined again
        plain.close();
        ReplicatedLog log = a.join(GROUP, machine);
        joined.complete(null);
        log.awaitInSync(VotingNodes.LIMIT).get();
        log.submit("one two".getBytes(UTF_8)).get();

        Await.until(
                "the messages wait", () -> gauge("handover.outbox.messages") == 2 && gauge("handover.outbox.age") > 0);
        assertThat(metrics.scrape())
                .contains(
                        "handover_outbox_size_bytes{group=\"shared\",node=\"a\"} 134.0",
                        "handover_outbox_capacity_bytes{group=\"shared\",node=\"a\"} 6.7108864E7");
        assertThat(item("outboxes", "shared").figures()).containsEntry("messages", 2.0);
        assertThat(item("outboxes", "shared").detail()).isEqualTo("134 B of 64.0 MiB");

        machine.outbox().deliver(messages -> {});
        Await.until("they are delivered", () -> gauge("handover.outbox.messages") == 0);
        assertThat(gauge("handover.outbox.age")).isZero();
        assertThat(item("outboxes", "shared").state()).isEqualTo("empty");
    }

    @Test
    void shouldGiveAnyNamesABoundedNumberOfValidSeries() {
        assertThat(scrapeWithUnusualNames().lines().filter(line -> line.startsWith("handover_shared_map_entries{")))
                .hasSize(50)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.length() < 200 && line.endsWith("node=\"a\"} 1.0"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldPassPromtoolWithAnyNames() {
        String series = scrapeWithUnusualNames()
                .lines()
                .filter(line -> line.contains("handover_shared"))
                .collect(Collectors.joining("\n", "", "\n"));
        Program.of("promtool", "check", "metrics").input(series).succeed();
    }

    private String scrapeWithUnusualNames() {
        SharedState shared = SharedState.join(a);
        List<String> hostile = List.of("\"} 1\nup{a=\"", "\\", "", "\ud800", "\ud801", "\0", "x".repeat(60_000));
        hostile.forEach(name -> shared.map(name).put("key", "value"));
        Await.until("each has a series", () -> gauge("handover.shared.maps") == hostile.size());
        assertThat(metrics.registry().find("handover.shared.map.entries").gauges())
                .hasSameSizeAs(hostile);
        for (int i = 0; i < 60; i++) {
            shared.map("map-" + i).put("key", "value");
        }
        Await.until("all are counted", () -> gauge("handover.shared.maps") == hostile.size() + 60);
        return new String(metrics.scrape().getBytes(UTF_8), UTF_8);
    }
}
