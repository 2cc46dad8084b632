package dev.handover.replication;

import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.TestThread;
import dev.handover.replication.TestCluster.Running;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A replica leads that can answer at once: not one that restores its state or has much to apply, and not one whose
 * state machine stands still.
 */
@Simulated
@Timeout(120)
class ReadyReplicaTest {
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");

    private final TestCluster cluster = new TestCluster();
    /** What a state machine waits for before it restores its state, or applies a command of that text. */
    private final Map<String, Latch> held = new ConcurrentHashMap<>();

    private volatile Latch restoring = opened();

    @AfterEach
    void close() {
        restoring.open();
        held.values().forEach(Latch::open);
        cluster.close();
    }

    private final class Slow extends SnapshotClusterTest.CopyingJournal {
        @Override
        public void restore(InputStream in) throws IOException {
            awaitQuietly(restoring);
            super.restore(in);
        }

        @Override
        public byte[] apply(Command command) {
            awaitQuietly(held.getOrDefault(text(command.payload()), restoring));
            return super.apply(command);
        }
    }

    private static void awaitQuietly(Latch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Latch opened() {
        Latch latch = new Latch();
        latch.open();
        return latch;
    }

    private static boolean leads(Running node) {
        return node.log().status().role() == Role.LEADER;
    }

    private boolean isInSync(String id) {
        return cluster.store.configuration(GROUP).orElseThrow().inSync().stream()
                .anyMatch(member -> member.node().equals(NodeId.of(id)));
    }

    /** The first one leads; b has started again, is in sync, and restores its state until it is let go. */
    private List<Running> withRestoring(String... ids) throws Exception {
        cluster.machines = Slow::new;
        List<Running> nodes = cluster.startInSync(ids);
        nodes.get(0).log().submit(bytes("x")).get(10, TimeUnit.SECONDS);
        Await.until("applied on b", () -> nodes.get(1).journal().commands.size() == 1);
        nodes.get(1).log().snapshot().get(10, TimeUnit.SECONDS);
        cluster.running.remove("b").node().close();
        return nodes;
    }

    private Running startRestoring() throws Exception {
        Latch latch = new Latch();
        restoring = latch;
        Running b = cluster.start("b");
        Await.until("b is in sync", () -> isInSync("b"));
        return b;
    }

    @Test
    void shouldBeTakenOverByTheReplicaThatIsReady() throws Exception {
        List<Running> nodes = withRestoring("a", "b", "c");
        Running b = startRestoring();
        assertThat(b.log().awaitInSync(Duration.ofMillis(300)))
                .as("in sync and not ready")
                .failsWithin(Duration.ofSeconds(10));
        cluster.crash("a");
        Await.until("c leads", () -> leads(nodes.get(2)));
        assertThat(b.events()).noneMatch(e -> e.toString().contains("RECONCILING"));
        restoring.open();
        b.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
    }

    @Test
    void shouldHandOverToTheReplicaThatIsReady() throws Exception {
        List<Running> nodes = withRestoring("a", "b", "c");
        startRestoring();
        assertThat(nodes.get(0).log().handOver().get(20, TimeUnit.SECONDS).to()).isEqualTo(C);
    }

    @Test
    void shouldServeUntilTheOnlyOtherReplicaIsReady() throws Exception {
        cluster.settings = builder -> builder.drainTimeout(Duration.ofSeconds(60));
        List<Running> nodes = withRestoring("a", "b");
        Running b = startRestoring();
        Latch busy = restoring;
        CompletableFuture<TransferResult> transfer = nodes.get(0).log().handOver();
        restoring = opened(); // what a applies
        for (int i = 0; i < 50; i++) {
            nodes.get(0).log().submit(bytes("c" + i)).get(10, TimeUnit.SECONDS);
            sleep(Duration.ofMillis(10));
        }
        assertThat(transfer).as("b restores its state").isNotDone();
        assertThat(leads(nodes.get(0))).isTrue();
        busy.open();
        assertThat(transfer.get(20, TimeUnit.SECONDS).to()).isEqualTo(B);
        Await.until("b leads", () -> leads(b));
    }

    /** A state that takes longer to restore than a command may take. */
    @Test
    void shouldLoseNoRequestInARollingRestartThatWaitsForReadiness() throws Exception {
        cluster.settings =
                builder -> builder.commandTimeout(Duration.ofSeconds(2)).sessionTimeout(Duration.ofMinutes(1));
        cluster.machines = () -> new SnapshotClusterTest.CopyingJournal() {
            @Override
            public void restore(InputStream in) throws IOException {
                sleep(Duration.ofSeconds(4));
                super.restore(in);
            }
        };
        List<Running> nodes = cluster.startInSync("a", "b");
        for (Running node : nodes) {
            node.log().submit(bytes("x" + node.node().id())).get(10, TimeUnit.SECONDS);
        }
        for (Running node : nodes) {
            Await.until("both are applied", () -> node.journal().commands.size() == 2);
            node.log().snapshot().get(10, TimeUnit.SECONDS);
        }
        AtomicBoolean over = new AtomicBoolean();
        ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
        for (String id : List.of("b", "a", "b")) {
            Running other = cluster.running.get(id.equals("a") ? "b" : "a");
            over.set(false);
            TestThread<Void> caller = TestThread.run(() -> call(other, over, failures));
            cluster.running.remove(id).node().close();
            cluster.start(id).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            over.set(true);
            caller.get();
            assertThat(failures).as("while %s was restarted", id).isEmpty();
        }
    }

    private static void call(Running node, AtomicBoolean over, ConcurrentLinkedQueue<String> failures) {
        for (int i = 0; !over.get(); i++) {
            try {
                node.log().submit(bytes("c" + i)).get(10, TimeUnit.SECONDS);
            } catch (Exception e) {
                failures.add("c" + i + ": " + e);
            }
            sleep(Duration.ofMillis(10));
        }
    }

    @Test
    void shouldGiveTheLeadershipAwayWhileACallbackBlocksTheStateMachine() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        Latch blocks = new Latch();
        held.put("callback", blocks);
        CallbacksTest.inCallback(nodes.get(0).log(), answer -> {
            awaitQuietly(blocks);
            return answer;
        });
        Await.until(
                "the first command is applied",
                () -> nodes.get(0).journal().commands.size() == 1);
        CompletableFuture<byte[]> next = nodes.get(1).log().submit(bytes("y"));
        Await.until("b leads", () -> leads(nodes.get(1)));
        assertThat(text(next.get(10, TimeUnit.SECONDS))).isEqualTo("2");
        blocks.open();
        Await.until("a goes on", () -> nodes.get(0).journal().commands.size() == 2);
    }

    @Test
    void shouldLeadOnWhenACommandIsSlowOnEveryReplica() throws Exception {
        cluster.machines = Slow::new;
        cluster.settings =
                builder -> builder.commandTimeout(Duration.ofSeconds(30)).sessionTimeout(Duration.ofMinutes(5));
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        nodes.get(0).log().submit(bytes("x")).get(10, TimeUnit.SECONDS);
        long epoch = cluster.store.configuration(GROUP).orElseThrow().epoch();
        Latch slow = new Latch();
        held.put("slow", slow);
        CompletableFuture<byte[]> answer = nodes.get(0).log().submit(bytes("slow"));
        sleep(Duration.ofSeconds(4)); // eight failure time-outs: nothing may happen
        slow.open();
        assertThat(text(answer.get(10, TimeUnit.SECONDS))).isEqualTo("2");
        assertThat(cluster.store.configuration(GROUP).orElseThrow().epoch()).isEqualTo(epoch);
    }
}
