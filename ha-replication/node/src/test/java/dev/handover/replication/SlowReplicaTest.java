package dev.handover.replication;

import static dev.handover.replication.InSimulation.nanoTime;
import static dev.handover.replication.InSimulation.newExecutor;
import static dev.handover.replication.TestCluster.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.event.HaEvent;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.protocol.internal.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * R7 and R8 on whole nodes: one replica of three is slow or stands still, because of its disk, its network or its
 * processor, while clients write.
 */
@Simulated
@Timeout(120)
class SlowReplicaTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(1);

    /** What the disk of a leader takes for a force. It sets the rate of commands. */
    private static final Duration BUSY = Duration.ofMillis(40);

    private final TestCluster cluster = new TestCluster();
    /**
     * Without a spare replica, writers depend on the removal of a slow one. {@link SpareReplicaTest} has the other
     * case.
     */
    private int spare;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Keeps a number of commands in progress, and measures the longest time without an answer. */
    private static final class Writers implements AutoCloseable {
        private final Running on;
        private final byte[] command;
        private final AtomicLong answered = new AtomicLong();
        private final AtomicReference<Throwable> failure = new AtomicReference<>();
        private final ExecutorService client = newExecutor("application");

        private volatile boolean over;
        private long lastNanos = nanoTime();
        private long longestNanos;

        Writers(Running on, int count, int bytes) throws InterruptedException {
            this.on = on;
            command = new byte[bytes];
            for (int i = 0; i < count; i++) {
                write();
            }
            awaitMore();
        }

        private void write() {
            on.log()
                    .submit(command)
                    .whenCompleteAsync(
                            (answer, thrown) -> {
                                if (thrown != null) {
                                    failure.compareAndSet(null, thrown);
                                    return;
                                }
                                answer();
                                if (!over) {
                                    write();
                                }
                            },
                            client);
        }

        private synchronized void answer() {
            long now = nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
            answered.incrementAndGet();
        }

        /** The longest time without an answer until now, and since this was asked last. */
        synchronized Duration longestGap() {
            long now = nanoTime();
            Duration gap = Duration.ofNanos(Math.max(longestNanos, now - lastNanos));
            longestNanos = 0;
            lastNanos = now;
            return gap;
        }

        void awaitMore() throws InterruptedException {
            long enough = answered.get() + 50;
            Await.until("more answers", () -> answered.get() >= enough || failure.get() != null);
            assertThat(failure.get()).as("no command fails").isNull();
        }

        @Override
        public void close() {
            over = true;
            client.shutdown();
        }
    }

    private List<Running> three() throws Exception {
        cluster.settings = builder -> builder.spare(spare)
                .failureTimeout(FAILURE_TIMEOUT)
                .transferWhenSlow(false) // the leader's disk is slowed on purpose
                .commandTimeout(Duration.ofSeconds(20))
                .sessionTimeout(Duration.ofMinutes(10));
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        cluster.logs.slowForce(GROUP, A, BUSY); // otherwise the logs in memory fill the heap within seconds
        return nodes;
    }

    private static boolean isMember(Running of, NodeId node) {
        Configuration configuration = of.log().status().configuration();
        return configuration != null
                && configuration.inSync().stream().map(ReplicaId::node).anyMatch(node::equals);
    }

    private static List<Configuration> configurations(Running of) {
        return of.events().stream()
                .filter(HaEvent.ConfigurationChanged.class::isInstance)
                .map(event -> ((HaEvent.ConfigurationChanged) event).configuration())
                .toList();
    }

    /** It is removed in time, the others write on, and it comes back when it is well. */
    private void isLeftBehindAndComesBack(List<Running> nodes, Writers writers, Runnable cure) throws Exception {
        Running a = nodes.get(0);
        Await.until("c is removed", () -> !isMember(a, C) || writers.failure.get() != null);
        assertThat(writers.failure.get()).as("no command fails").isNull();
        assertThat(writers.longestGap())
                .as("time without an acknowledged write")
                .isLessThan(FAILURE_TIMEOUT);
        writers.awaitMore();
        assertThat(isMember(a, B)).isTrue();
        assertThat(a.log().status().role().leads()).isTrue();
        writers.longestGap();
        cure.run();
        Await.until("c is back", () -> isMember(a, C));
        writers.awaitMore();
        assertThat(writers.longestGap())
                .as("its coming back stalls nobody either")
                .isLessThan(FAILURE_TIMEOUT);
        writers.close();
        Await.until("c holds the same", () -> nodes.get(2).journal().commands.equals(a.journal().commands));
    }

    @Test
    void shouldGoOnWithoutAReplicaWhoseDiskStandsStill() throws Exception {
        List<Running> nodes = three();
        try (Writers writers = new Writers(nodes.get(0), 8, 100)) {
            writers.longestGap();
            Registration disk = cluster.logs.holdForce(GROUP, C);
            isLeftBehindAndComesBack(nodes, writers, disk::close);
        }
    }

    @Test
    void shouldGoOnWithoutAReplicaBehindASlowNetwork() throws Exception {
        List<Running> nodes = three();
        try (Writers writers = new Writers(nodes.get(0), 64, 4096)) {
            writers.longestGap();
            cluster.network.slow(A, C, 30_000);
            isLeftBehindAndComesBack(nodes, writers, cluster.network::heal);
        }
    }

    /**
     * Who waits for the end of a long message does not take the leader for dead: it would take the leadership away from
     * who is well.
     */
    @Test
    void shouldGoOnWithoutAReplicaThatASingleMessageTakesLongToReach() throws Exception {
        List<Running> nodes = three();
        Running c = nodes.get(2);
        try (Writers writers = new Writers(nodes.get(0), 4, 48 << 10)) {
            writers.longestGap();
            cluster.network.slow(A, C, 30_000); // 1.6 s for one command
            isLeftBehindAndComesBack(nodes, writers, cluster.network::heal);
        }
        assertThat(c.events())
                .filteredOn(HaEvent.TakeOver.class::isInstance)
                .map(event -> ((HaEvent.TakeOver) event).step())
                .doesNotContain(HaEvent.TakeOverStep.SUSPECTED);
    }

    @Test
    void shouldGoOnWithoutAReplicaWhoseProcessorIsBusyElsewhere() throws Exception {
        List<Running> nodes = three();
        try (Writers writers = new Writers(nodes.get(0), 8, 100)) {
            writers.longestGap();
            Latch processor = stopped(nodes.get(2));
            isLeftBehindAndComesBack(nodes, writers, processor::open);
        }
    }

    /** Its loop does nothing any more until the latch is counted down. */
    private static Latch stopped(Running node) {
        Latch latch = new Latch();
        node.node().internals().runtime().loop().run(latch::pass);
        return latch;
    }

    @Test
    void shouldLetWhoIsRemovedAgainAndAgainWaitLongerEachTime() throws Exception {
        List<Running> nodes = three();
        Running a = nodes.get(0);
        int times = 3;
        try (Writers writers = new Writers(a, 8, 100)) {
            for (int i = 0; i < times; i++) {
                Registration disk = cluster.logs.holdForce(GROUP, C);
                Await.until("c is removed", () -> !isMember(a, C));
                disk.close();
                Await.until("c is back", () -> isMember(a, C));
            }
            writers.awaitMore();
        }
        List<Duration> waits = new ArrayList<>();
        HaEvent.ConfigurationChanged removed = null;
        for (HaEvent event : a.events()) {
            if (event instanceof HaEvent.ConfigurationChanged changed) {
                int size = changed.configuration().inSync().size();
                if (size == 3 && removed != null) {
                    waits.add(Duration.between(removed.at(), changed.at()));
                    removed = null;
                } else if (size == 2 && configurations(a).indexOf(changed.configuration()) > 2) {
                    removed = changed;
                }
            }
        }
        assertThat(waits)
                .as("one removal and one return each time, and no more")
                .hasSize(times);
        for (int i = 0; i < times; i++) {
            assertThat(waits.get(i)) // it begins to wait when its removal is proposed, a moment before the event
                    .isGreaterThan(FAILURE_TIMEOUT.multipliedBy(2L << i).minus(FAILURE_TIMEOUT.dividedBy(2)));
        }
    }

    /** R24: alone it is faster than any follower, so that one would not come back for as long as the load lasts. */
    @Test
    @Tag(Tier.SYSTEM) // needs a second of processor time
    void shouldGoSlowlyEnoughForTheOnlyOtherCopyToComeBack() throws Exception {
        int size = 18_000; // so that a message of a mebibyte passes in a fraction of the time-out
        cluster.settings = builder -> builder.transferWhenSlow(false).failureTimeout(FAILURE_TIMEOUT);
        Running a = cluster.startInSync("a", "b").get(0);
        cluster.logs.slowForce(GROUP, A, BUSY);
        try (Writers writers = new Writers(a, 64, size)) {
            Registration disk = cluster.logs.holdForce(GROUP, B);
            Await.until("b is removed", () -> !isMember(a, B));
            long removedAt = writers.answered.get();
            Await.until("b is far behind", () -> writers.answered.get() > removedAt + 500);
            long bytes = LogEntry.barrier(1, 1, 1, new byte[size]).size();
            long perSecond = 64 * 1000 / (3 * BUSY.toMillis()); // alone: a sync of others, its own, and its record's
            cluster.network.slow(A, B, perSecond * bytes * 2 / 5); // half of it may still be near enough (R8)
            disk.close();
            Await.until("b is back", () -> isMember(a, B));
            writers.awaitMore();
        }
        assertThat(a.events()).hasAtLeastOneElementOfType(HaEvent.Paced.class);
    }

    private static NodeId leadsNow(Running node) {
        return node.log().status().leader();
    }

    @ParameterizedTest(name = "spare {0}")
    @ValueSource(ints = {0, 1})
    void shouldHandOverAsALeaderWhoseDiskStandsStillInsteadOfRemovingTheOthers(int replicas) throws Exception {
        spare = replicas;
        List<Running> nodes = three();
        Running b = nodes.get(1);
        int before = configurations(b).size();
        try (Writers writers = new Writers(b, 8, 100)) {
            writers.longestGap();
            Registration disk = cluster.logs.holdForce(GROUP, A);
            Await.until("another one leads", () -> leadsNow(b) != null && !A.equals(leadsNow(b)));
            disk.close();
            writers.awaitMore();
            assertThat(writers.longestGap()).as("to notice and to hand over").isLessThan(FAILURE_TIMEOUT);
        }
        List<Configuration> after =
                configurations(b).subList(before, configurations(b).size());
        assertThat(after.get(0).leader().node()).isNotEqualTo(A);
        assertThat(after.get(0).inSync().stream().map(ReplicaId::node))
                .as("it removed nobody but itself, and that only if commits would wait for it")
                .containsExactlyElementsOf(replicas == 0 ? List.of(B, C) : List.of(A, B, C));
        assertThat(after).allSatisfy(one -> assertThat(one.inSync().stream().map(ReplicaId::node))
                .as("the healthy ones stay")
                .contains(B, C));
        Await.until(
                "all are in sync again",
                () -> b.log().status().configuration() != null
                        && b.log().status().configuration().inSync().size() == 3);
    }
}
