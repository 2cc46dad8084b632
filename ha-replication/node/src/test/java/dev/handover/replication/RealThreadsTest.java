package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ReplicaClosedException;
import dev.handover.Tier;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a node does with the threads of the system, which a simulation lends to any task. */
@Timeout(60)
class RealThreadsTest {

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static List<String> threadsOf(String node) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .filter(name -> name.startsWith("handover-" + node + "-") || name.equals("in-memory-transport-" + node))
                .toList();
    }

    @Test
    void shouldLeaveNoThread() throws Exception {
        Running a = cluster.startInSync("threads").get(0);
        a.log().submit(bytes("x")).get(10, TimeUnit.SECONDS);
        assertThat(threadsOf("threads")).hasSizeBetween(6, 8);
        a.node().close();
        a.node().close();
        Await.until("no thread left", () -> threadsOf("threads").isEmpty());
        assertThatThrownBy(() -> a.node().join(GROUP, new Journal())).isInstanceOf(ReplicaClosedException.class);
    }

    @Test
    void shouldHandOverWhenItIsClosedOnAnInterruptedThread() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        Running b = both.get(1);
        for (int i = 0; i < 50; i++) {
            both.get(0).log().submit(bytes("x")).get(10, TimeUnit.SECONDS);
        }
        Thread.currentThread().interrupt();
        both.get(0).node().close();
        assertThat(Thread.interrupted()).as("the flag is kept").isTrue();
        assertThat(threadsOf("a")).as("it was closed on return").isEmpty();
        b.log().awaitLeader(LONG).get(20, TimeUnit.SECONDS);
        assertThat(b.log().status().configuration().reason()).as("in order").doesNotContain("take-over");
        assertThat(text(b.log().submit(bytes("y")).get(10, TimeUnit.SECONDS))).isEqualTo("51");
    }

    /** Only a thread of the system identifies an event loop between its tasks. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFailAWaitOnTheEventLoopThatGetsTheAnswer() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofMinutes(2)); // longer than the test
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, "event-loop"));
        try {
            EventLoopLog own = log.onEventLoop(thread);
            for (int i = 0; i < 2; i++) { // also before it has had any answer
                assertThat(CompletableFuture.supplyAsync(
                                () -> own.submit(bytes("x")).join(), thread))
                        .failsWithin(LONG)
                        .withThrowableThat()
                        .havingRootCause()
                        .isInstanceOf(IllegalStateException.class)
                        .withMessageContaining("event loop");
            }
            assertThat(own.submit(bytes("y"))).as("from another thread").succeedsWithin(LONG);
        } finally {
            thread.shutdownNow();
        }
    }
}
