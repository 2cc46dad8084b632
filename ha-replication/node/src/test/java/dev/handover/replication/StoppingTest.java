package dev.handover.replication;

import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.TestThread;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.protocol.internal.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A node that is being stopped leads nothing any more, whatever happens to the other one: the group must be able to go
 * on without it.
 */
@Simulated
@Timeout(120)
class StoppingTest {
    private static final NodeId B = NodeId.of("b");

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static boolean leads(Running node) {
        return node.log().status().role() == Role.LEADER;
    }

    private Configuration configuration() {
        return cluster.store.configuration(GROUP).orElseThrow();
    }

    private static void assertNeverACandidate(Running node) {
        assertThat(node.events())
                .noneMatch(
                        e -> e instanceof HaEvent.TakeOver t
                                && t.step() == TakeOverStep.PROPOSED
                                && !t.detail().contains("in-sync set [a/") // the first one founds the group
                        );
    }

    @Test
    void shouldLeaveTheGroupToTheOtherOneThatDiesWhileThisOneStops() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        Running a = nodes.get(0);
        a.node().prepareClose(LONG).get(30, TimeUnit.SECONDS);
        Await.until("b leads", () -> leads(nodes.get(1)));
        assertThat(text(a.log().submit(bytes("still served")).get(10, TimeUnit.SECONDS)))
                .isEqualTo("1");
        cluster.crash("b");
        cluster.running.remove("a").node().close();
        assertThat(configuration().leader().node()).isEqualTo(B);
        assertThat(configuration().inSync()).as("b may lead when it is back").hasSize(2);
        Running again = cluster.start("b");
        assertThat(text(again.log().submit(bytes("x")).get(30, TimeUnit.SECONDS)))
                .isEqualTo("2");
    }

    @Test
    void shouldNotTakeOverAgainWhileItsCallersAreOwedAnswers() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        Running a = nodes.get(0);
        AtomicReference<Registration> held = new AtomicReference<>();
        cluster.network.watch((from, to, envelope) -> {
            if (envelope.message() instanceof Message.Transferred && held.get() == null) {
                held.set(cluster.logs.holdForce(GROUP, B)); // b leads, and does not get to serve
            }
        });
        a.node().prepareClose(LONG);
        Await.until("b is to lead", () -> held.get() != null);
        CompletableFuture<byte[]> owed = a.log().submit(bytes("x"));
        TestThread<Void> closer = TestThread.run(() -> a.node().close());
        sleep(Duration.ofMillis(1)); // the close begins
        cluster.crash("b");
        held.get().close();
        assertThat(closer.result()).succeedsWithin(LONG);
        assertThat(owed).isDone();
        cluster.running.remove("a");
        assertThat(configuration().inSync()).as("b may lead when it is back").hasSize(2);
        Running again = cluster.start("b");
        again.log().submit(bytes("y")).get(30, TimeUnit.SECONDS);
    }

    @Test
    void shouldWaitForTheOtherOneThatIsAboutToBeInSync() throws Exception {
        cluster.settings = builder -> builder.drainTimeout(Duration.ofSeconds(15));
        Running a = cluster.startInSync("a").get(0);
        a.log().submit(bytes("x")).get(10, TimeUnit.SECONDS);
        Registration held = cluster.logs.holdForce(GROUP, B);
        Running b = cluster.start("b");
        Await.until("b follows", () -> !a.log().status().followers().isEmpty());
        TestThread<Void> closer = TestThread.run(() -> a.node().close());
        Await.until("a is being stopped", () -> {
            try {
                a.log().submit(bytes("refused")).get(10, TimeUnit.SECONDS);
                return false;
            } catch (Exception e) {
                return true;
            }
        });
        assertThat(configuration().inSync()).as("the last copy").hasSize(1);
        held.close();
        assertThat(closer.result()).succeedsWithin(LONG);
        cluster.running.remove("a");
        Await.until("b leads", () -> leads(b));
        assertThat(configuration().leader().node()).isEqualTo(B);
        assertThat(b.log().submit(bytes("y")).get(10, TimeUnit.SECONDS)).isNotEmpty();
    }

    @Test
    void shouldNotBeGivenTheLeadershipWhileItStops() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        nodes.get(1).node().prepareClose(LONG).get(30, TimeUnit.SECONDS);
        // The leader gets this command after the notice that b stops.
        nodes.get(1).log().submit(bytes("x")).get(30, TimeUnit.SECONDS);
        assertThatThrownBy(() -> nodes.get(0).log().transferTo(B).get(20, TimeUnit.SECONDS))
                .hasMessageContaining("is stopping");
        assertThat(nodes.get(0).log().handOver().get(20, TimeUnit.SECONDS).to()).isEqualTo(NodeId.of("c"));
        cluster.crash("c");
        Await.until("a leads, though b is in sync", () -> leads(nodes.get(0)));
        assertNeverACandidate(nodes.get(1));
    }

    @Test
    void shouldStopAtOnceWhenBothAreStopped() throws Exception {
        cluster.settings = builder -> builder.drainTimeout(Duration.ofSeconds(60));
        List<Running> nodes = cluster.startInSync("a", "b");
        List<TestThread<Void>> closers =
                nodes.stream().map(node -> TestThread.run(node.node()::close)).toList();
        for (TestThread<Void> closer : closers) {
            assertThat(closer.result()).succeedsWithin(LONG);
        }
        cluster.running.clear();
        for (String id : List.of("a", "b")) {
            cluster.start(id);
        }
        assertThat(cluster.running.get("a").log().submit(bytes("x")).get(30, TimeUnit.SECONDS))
                .isNotEmpty();
    }

    @Test
    void shouldLetMainWaitForTheEndButNoCallback() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        TestThread<Void> main = TestThread.run(() -> awaitClosed(a));
        assertThat(a.log().read(Consistency.LOCAL, () -> awaitClosed(a))) // on the thread of the state machines
                .failsWithin(LONG)
                .withThrowableThat()
                .withRootCauseInstanceOf(IllegalStateException.class)
                .withMessageContaining("belongs to node a");
        assertThat(main.result()).isNotDone();
        a.node().close();
        assertThat(main.result()).succeedsWithin(LONG);
    }

    private static boolean awaitClosed(Running node) {
        try {
            node.node().awaitClosed();
            return true;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldRefuseATimeoutThatMakesNoSense() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        assertThatThrownBy(() -> a.node().prepareClose(Duration.ZERO)).hasMessageContaining("PT0S is not between 1 ms");
        assertThatThrownBy(() -> a.node().prepareClose(Duration.ofSeconds(Long.MAX_VALUE)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is not between 1 ms");
        a.node().prepareClose(LONG).get(10, TimeUnit.SECONDS); // nobody else is there
        assertThat(leads(a)).as("it serves until it is closed").isTrue();
    }
}
