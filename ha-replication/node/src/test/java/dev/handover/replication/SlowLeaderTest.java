package dev.handover.replication;

import static dev.handover.replication.InSimulation.joinAll;
import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.TestCluster.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.TestThread;
import dev.handover.continuity.Continuity;
import dev.handover.event.HaEvent;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.slowness.TimingReport;
import dev.handover.replication.protocol.internal.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader that works, but is much slower than its followers. */
@Simulated
@Timeout(120)
class SlowLeaderTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final Duration SLOW = Duration.ofMillis(60);

    private final TestCluster cluster = new TestCluster();
    private final AtomicInteger reportsOfA = new AtomicInteger();
    private final List<TestThread<Void>> threads = new ArrayList<>();
    private volatile boolean over;

    @AfterEach
    void close() throws Exception {
        over = true;
        joinAll(threads); // fails if a command has failed
        cluster.close();
    }

    private Running start(String id, Consumer<HaNode.Builder> settings) throws Exception {
        cluster.network.watch((from, to, envelope) -> {
            if (from.equals(A) && to.equals(B) && envelope.message() instanceof Message.Timings) {
                reportsOfA.incrementAndGet();
            }
        });
        cluster.settings = builder ->
                settings.accept(builder.failureTimeout(Duration.ofSeconds(3)).commandTimeout(Duration.ofSeconds(15)));
        return cluster.startInSync(id).get(0);
    }

    private Running start(String id) throws Exception {
        return start(id, builder -> {});
    }

    private void repeat(Runnable step) {
        threads.add(TestThread.run(() -> {
            while (!over) {
                step.run();
                sleep(Duration.ofMillis(5));
            }
        }));
    }

    private void writeThrough(Running node) {
        repeat(() -> node.log().submit(new byte[10]).join());
    }

    private static boolean leads(Running node) {
        return node.log().status().role() == Role.LEADER;
    }

    private static void awaitSlow(Running node) throws InterruptedException {
        Await.until(node.node().id() + " is slow", () -> node.node().score().slow());
    }

    /** Waits until node a has judged itself this many more times. */
    private void awaitReports(int count) throws InterruptedException {
        int enough = reportsOfA.get() + count;
        Await.until("a reports", () -> reportsOfA.get() >= enough);
    }

    private static List<HaEvent> transfersBy(Running node) {
        return node.events().stream()
                .filter(event -> event instanceof HaEvent.Transfer step && step.step() == HaEvent.TransferStep.ASKED)
                .toList();
    }

    private void skip(Duration time) {
        cluster.running
                .values()
                .forEach(one -> one.node().internals().runtime().slowness().skip(time));
    }

    @Test
    void shouldHandOverRecordWhyAndNotMoveTheGroupAgainForTenMinutes() throws Exception {
        Running b = start("b");
        Running a = start("a");
        Running c = start("c", builder -> builder.priority(-1));
        writeThrough(c);
        cluster.logs.slowForce(GROUP, B, SLOW);
        Await.until("a leads", () -> leads(a));
        String why = "the own disk is slow: a sync takes ";
        assertThat(a.log().status().configuration().reason()).contains(why);
        assertThat(b.node().score().reason()).contains("the disk is slow");
        Await.until("it is recorded", () -> Continuity.of(c.node()).export().contains(why));

        cluster.logs.slowForce(GROUP, B, Duration.ZERO);
        cluster.logs.slowForce(GROUP, A, SLOW);
        awaitSlow(a);
        awaitReports(3);
        assertThat(transfersBy(a)).isEmpty();
        skip(Duration.ofMinutes(10));
        Await.until("another node leads", () -> leads(b) || leads(c));
    }

    @Test
    void shouldGiveAPreferredLeaderNothingBackUntilItHasBeenWellForAWhile() throws Exception {
        Duration timeout = Duration.ofMillis(400); // a preferred node gets the leadership after ten of them
        Running a = start("a", builder -> builder.failureTimeout(timeout).priority(5));
        Running b = start("b", builder -> builder.failureTimeout(timeout));
        writeThrough(b);
        cluster.logs.slowForce(GROUP, A, SLOW);
        awaitSlow(a);
        Await.until("b leads", () -> leads(b));
        cluster.logs.slowForce(GROUP, A, Duration.ZERO);
        Await.until("a is well", () -> a.node().score().reason().startsWith("well for "));
        awaitReports(25);
        assertThat(transfersBy(b)).noneMatch(event -> event.toString().contains("preferred"));
        assertThat(b.node().leaderRanks(GROUP).get(A)).isNegative();

        skip(Duration.ofMinutes(10));
        Await.until("a leads again", () -> leads(a));
        assertThat(a.node().score().slow()).isFalse();
    }

    @Test
    void shouldStayWhileAutomaticActionsAreStopped() throws Exception {
        Running a = start("a");
        Running b = start("b");
        Continuity.of(b.node()).drills().stop("operator", "sales day").get(20, TimeUnit.SECONDS);
        Await.until("a knows", () -> !a.node().internals().runtime().peers().allowsAutomaticTransfers());
        writeThrough(a);
        cluster.logs.slowForce(GROUP, A, SLOW);
        awaitSlow(a);
        awaitReports(3);
        assertThat(transfersBy(a)).isEmpty();
        assertThat(b.node().leaderRanks(GROUP))
                .as("so that no balancing moves it")
                .containsEntry(A, 0);

        Continuity.of(b.node()).drills().allow("operator").get(20, TimeUnit.SECONDS);
        Await.until("b leads", () -> leads(b));
    }

    @Test
    void shouldOnlyMeasureIfItIsSwitchedOff() throws Exception {
        Running a = start("a", builder -> builder.transferWhenSlow(false));
        Running b = start("b");
        writeThrough(a);
        cluster.logs.slowForce(GROUP, A, SLOW);
        awaitSlow(a);
        awaitReports(3);
        assertThat(transfersBy(a)).isEmpty();
        assertThat(b.node().internals().runtime().slowness().slowNodes()).isEmpty();
    }

    @Test
    void shouldSpreadAllGroupsOfTheSlowNodeAlsoIdleOnes() throws Exception {
        List<Running> nodes = List.of(start("a"), start("b"), start("c"));
        List<GroupId> groups = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            groups.add(GroupId.of("idle" + i));
            for (Running one : nodes) {
                one.node()
                        .join(groups.get(i), new TestCluster.Journal())
                        .awaitInSync(TestCluster.LONG)
                        .get(30, TimeUnit.SECONDS);
            }
        }
        writeThrough(nodes.get(0));
        cluster.logs.slowForce(GROUP, A, SLOW);
        Await.until("a leads nothing", () -> groups.stream().map(this::leaderOf).noneMatch(A::equals));
        assertThat(groups.stream().map(this::leaderOf)).contains(B, NodeId.of("c"));
    }

    private NodeId leaderOf(GroupId group) {
        return cluster.store.configuration(group).orElseThrow().leader().node();
    }

    @Test
    void shouldMeasurePausesOfTheEventLoop() throws Exception {
        Running a = start("a");
        start("b");
        writeThrough(start("c"));
        AtomicInteger most = new AtomicInteger();
        cluster.network.watch((from, to, envelope) -> {
            if (from.equals(A) && envelope.message() instanceof Message.Timings timings) {
                most.accumulateAndGet(TimingReport.decode(timings.content()).pausedPermille(), Math::max);
            }
        });
        a.node().internals().runtime().loop().run(() -> sleep(Duration.ofMillis(500)));
        Await.until("a reports a tenth of the last five seconds", () -> most.get() >= 95);
    }
}
