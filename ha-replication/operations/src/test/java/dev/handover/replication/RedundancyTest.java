package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Redundancy;
import dev.handover.RedundancyException;
import dev.handover.event.HaEvent;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.replication.TestCluster.Running;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How many copies there are is told as an event, in the status, and as meters. */
@Timeout(120)
@Simulated
class RedundancyTest {
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static List<Redundancy> told(Running node) {
        return node.events().stream()
                .filter(HaEvent.RedundancyChanged.class::isInstance)
                .map(event -> ((HaEvent.RedundancyChanged) event).redundancy())
                .toList();
    }

    private static Redundancy redundancy(
            Redundancy.Level level, int minInSync, List<String> inSync, String... missing) {
        return new Redundancy(
                level,
                inSync.stream().map(NodeId::of).toList(),
                minInSync,
                List.of(missing).stream().map(NodeId::of).toList());
    }

    @Test
    void shouldTellWhoIsMissingAndThatAllAreBack() throws Exception {
        Running a = cluster.startInSync("a", "b", "c").get(0);
        cluster.crash("c");
        Await.until("two are left", () -> a.log().status().redundancy().inSync().size() == 2);
        cluster.crash("b");
        Await.until("one is left", () -> a.log().status().redundancy().inSync().size() == 1);
        cluster.startInSync("c", "b"); // one after the other, or one change may add both
        Await.until("all are back", () -> a.log().status().redundancy().level() == Redundancy.Level.FULL);
        Await.until("it is told", () -> told(a).size() >= 7);

        assertThat(told(a).subList(0, 5))
                .containsExactly(
                        redundancy(Redundancy.Level.FULL, 1, List.of("a")),
                        redundancy(Redundancy.Level.FULL, 1, List.of("a", "b")),
                        redundancy(Redundancy.Level.FULL, 1, List.of("a", "b", "c")),
                        redundancy(Redundancy.Level.REDUCED, 1, List.of("a", "b"), "c"),
                        redundancy(Redundancy.Level.LAST_COPY, 1, List.of("a"), "b", "c"));
        assertThat(a.events()).anySatisfy(event -> assertThat(event)
                .isInstanceOfSatisfying(HaEvent.RedundancyChanged.class, changed -> assertThat(changed.reason())
                        .contains("removed [c/")));
    }

    @Test
    void shouldWarnOfTheLastCopyAfterARestartIfThereWasAnother() throws Exception {
        cluster.startInSync("a");
        cluster.crash("a");
        Running alone = cluster.startInSync("a").get(0);
        assertThat(alone.log().status().redundancy())
                .as("there was never another")
                .isEqualTo(redundancy(Redundancy.Level.FULL, 1, List.of("a")));
        cluster.startInSync("b");
        cluster.crash("b");
        Await.until("a is alone", () -> alone.log().status().redundancy().level() == Redundancy.Level.LAST_COPY);
        cluster.crash("a");
        assertThat(cluster.startInSync("a").get(0).log().status().redundancy().level())
                .isEqualTo(Redundancy.Level.LAST_COPY);
    }

    @Test
    void shouldCountItselfAsMissingUntilItIsInSync() throws Exception {
        cluster.startInSync("a", "b", "c");
        cluster.crash("c");
        Await.until(
                "c is missed",
                () -> cluster.running
                                .get("a")
                                .log()
                                .status()
                                .redundancy()
                                .inSync()
                                .size()
                        == 2);
        Running c = cluster.startInSync("c").get(0);
        Await.until("it is told", () -> told(c).size() == 2);
        assertThat(told(c))
                .containsExactly(
                        redundancy(Redundancy.Level.REDUCED, 1, List.of("a", "b"), "c"),
                        redundancy(Redundancy.Level.FULL, 1, List.of("a", "b", "c")));
    }

    @Test
    void shouldSayForWhichNodeTheGroupWaits() throws Exception {
        cluster.startInSync("a", "b");
        cluster.crash("a");
        Running b = cluster.running.get("b");
        Await.until(
                "b leads alone", () -> b.log().status().redundancy().inSync().size() == 1);
        cluster.crash("b");
        Running a = cluster.start("a");
        Await.until("it is told", () -> told(a).size() == 1);
        assertThat(told(a)).containsExactly(redundancy(Redundancy.Level.LAST_COPY, 1, List.of("b"), "a"));
        assertThat(a.events()).anySatisfy(event -> assertThat(event)
                .isInstanceOfSatisfying(HaEvent.RedundancyChanged.class, changed -> assertThat(changed.reason())
                        .contains("not connected with a leader, which only one of [b] can be")));
    }

    @Test
    void shouldNotCountALearnerAsMissing() throws Exception {
        cluster.startInSync("a", "b");
        cluster.settings = builder -> builder.learner(true);
        Running learner = cluster.start("c");
        learner.log().awaitLeader(TestCluster.LONG).get(30, TimeUnit.SECONDS);
        assertThat(learner.log().status().redundancy())
                .isEqualTo(redundancy(Redundancy.Level.FULL, 1, List.of("a", "b")));
    }

    @Test
    void shouldRefuseWritesAtOneCopyWhenTwoAreAskedFor() throws Exception {
        cluster.settings = builder -> builder.minInSync(2);
        cluster.start("a");
        cluster.start("b");
        Running a = cluster.running.get("a");
        a.log().awaitInSync(TestCluster.LONG).get(30, TimeUnit.SECONDS);
        cluster.running.get("b").log().awaitInSync(TestCluster.LONG).get(30, TimeUnit.SECONDS);
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);

        cluster.crash("b");
        Await.until("a is alone", () -> a.log().status().redundancy().inSync().size() == 1);
        assertThat(a.log().status().redundancy())
                .isEqualTo(redundancy(Redundancy.Level.REFUSING, 2, List.of("a"), "b"));
        assertThatThrownBy(() -> a.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RedundancyException.class);
    }

    @Test
    void shouldCountAKilledReplicaAsAFailureAndNoStoppedOne() throws Exception {
        List<Running> all = cluster.startInSync("a", "b", "c");
        MeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(all.get(0).node())) {
            metrics.bindTo(registry);
            all.get(2).node().close();
            Await.until("c has left", () -> gauge(registry, "handover.in.sync") == 2);
            cluster.crash("b");

            Await.until(
                    "both were counted",
                    () -> registry.get("handover.configuration.changes")
                                            .counter()
                                            .count()
                                    >= 2
                            && registry.get("handover.configuration.failures")
                                            .counter()
                                            .count()
                                    >= 1);
            assertThat(registry.get("handover.configuration.failures").counter().count())
                    .isEqualTo(1);
        }
    }

    @Test
    void shouldShowItInMetersAndRemoveThemOnClose() throws Exception {
        Running a = cluster.startInSync("a", "b").get(0);
        MeterRegistry registry = new SimpleMeterRegistry();
        HandoverMetrics metrics = new HandoverMetrics(a.node());
        metrics.bindTo(registry);
        assertThat(names(registry)).isEqualTo(documented());
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);

        assertThat(gauge(registry, "handover.redundancy")).isEqualTo(3);
        assertThat(gauge(registry, "handover.in.sync")).isEqualTo(2);
        assertThat(gauge(registry, "handover.leads")).isEqualTo(1);
        assertThat(registry.get("handover.role").tag("role", "leader").gauge().value())
                .isEqualTo(1);
        assertThat(gauge(registry, "handover.commit.index")).isGreaterThan(1);
        Await.until("b's lag is known", () -> gauge(registry, "handover.follower.lag") == 0);
        Await.until("b is counted", () -> gauge(registry, "handover.followers") == 1);

        cluster.crash("b");
        Await.until("it is seen", () -> gauge(registry, "handover.redundancy") == 1);
        assertThat(gauge(registry, "handover.missing")).isEqualTo(1);
        Await.until(
                "it was counted",
                () -> registry.get("handover.configuration.changes").counter().count() >= 1
                        && registry.get("handover.connections.lost").counter().count() >= 1);

        metrics.close();
        metrics.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void shouldMeasureTakeOversAndForgetGroupsThatAreLeft() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        Running b = nodes.get(1);
        MeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(b.node())) {
            metrics.bindTo(registry);
            cluster.crash("a");
            Await.until(
                    "a take-over was measured",
                    () -> registry.get("handover.takeover").timer().count() == 1);
            assertThat(registry.get("handover.takeover").timer().totalTime(TimeUnit.MILLISECONDS))
                    .isPositive();
            b.log().close();
            assertThat(b.node().groups()).isEmpty();
            cluster.start("a"); // its connection is news, and news are when meters are swept
            ReplicatedLog other = b.node().join(dev.handover.GroupId.of("other"), cluster.machines.get());
            other.awaitLeader(TestCluster.LONG).get(30, TimeUnit.SECONDS);
            Await.until(
                    "the group's meters are gone, the other's are there",
                    () -> registry.find("handover.epoch")
                                    .tag("group", GROUP.value())
                                    .meters()
                                    .isEmpty()
                            && registry.find("handover.epoch").meters().size() == 1);
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    private static double gauge(MeterRegistry registry, String name) {
        return registry.get(name).gauge().value();
    }

    private static Set<String> names(MeterRegistry registry) {
        return registry.getMeters().stream()
                .map(Meter::getId)
                .map(Meter.Id::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Leaves out the meters of other binders, and of features that this node does not use. */
    private static Set<String> documented() throws IOException {
        return Pattern.compile("(?m)^\\| `(handover\\.[^`]*)`")
                .matcher(ProjectFiles.page("reference/metrics.md"))
                .results()
                .map(row -> row.group(1))
                .filter(name -> Stream.of(
                                "partitions.",
                                "archive.",
                                "voters",
                                "shared.",
                                "outbox.",
                                "budget.",
                                "site.",
                                "job.",
                                "guard.",
                                "switch.live",
                                "switch.way.back",
                                "switch.worse",
                                "sessions.")
                        .noneMatch(other -> name.startsWith("handover." + other)))
                .filter(name -> !name.startsWith("handover.endpoint.") && !name.equals("handover.leader.only"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
