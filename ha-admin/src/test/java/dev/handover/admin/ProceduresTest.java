package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.Tier;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Procedures of the manual, carried out as they are written there. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class ProceduresTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private final Map<String, Replica> running = new ConcurrentHashMap<>();
    private TestZooKeeper zooKeeper;

    /** One node with the numbers that its state machine has applied, and how often. */
    private record Replica(HaNode node, ReplicatedLog log, Map<Long, Integer> applied) {}

    @BeforeEach
    void startZooKeeper() throws Exception {
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
    }

    @AfterEach
    void stopAll() {
        running.keySet().forEach(this::stop);
        zooKeeper.close();
    }

    @Test
    void shouldLoseNothingInARollingRestartAndWhenADiskOrAMemberIsReplaced() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            startInSync(name);
        }
        try (Writer writer = new Writer()) {
            for (String name : List.of("a", "b", "c")) {
                Ran drained = admin("", "drain", name);
                assertThat(drained.code()).as(drained.out() + drained.err()).isEqualTo(Admin.OK);
                writer.awaitMore();
                stop(name);
                writer.awaitMore();
                startInSync(name);
            }
            stop("b");
            AdminCluster.delete(directory.resolve("b"));
            startInSync("b");
            writer.awaitMore();

            startInSync("d");
            Ran drained = admin("", "drain", "a");
            assertThat(drained.code()).as(drained.out() + drained.err()).isEqualTo(Admin.OK);
            Ran removed = admin("", "member", "remove", "--group", "g", "--node", "a");
            assertThat(removed.code()).as(removed.out() + removed.err()).isEqualTo(Admin.OK);
            stop("a");
            writer.awaitMore();
            writer.stop();

            for (Replica replica : running.values()) {
                Map<Long, Integer> applied = replica.log()
                        .read(Consistency.LINEARIZABLE, () -> new HashMap<>(replica.applied()))
                        .get(60, TimeUnit.SECONDS);
                assertThat(applied.keySet()).containsAll(writer.acknowledged);
                assertThat(applied.values()).as("how often each was applied").containsOnly(1);
            }
        }
    }

    @Test
    void shouldServeAgainFromABackupWhenAllDataDirectoriesAreLost() throws Exception {
        startInSync("a").log().submit(command(1)).get(60, TimeUnit.SECONDS);
        stop("a");
        Path backup = directory.resolve("backup");
        AdminCluster.copy(directory.resolve("a"), backup);
        startInSync("a").log().submit(command(2)).get(60, TimeUnit.SECONDS);
        stop("a");
        AdminCluster.delete(directory.resolve("a"));
        AdminCluster.copy(backup, directory.resolve("a"));
        String log = directory.resolve("a/g").toString();

        Ran refused = admin("g\n", "force-recover", log);
        assertThat(refused.code()).isEqualTo(Admin.REFUSED);
        assertThat(refused.err()).contains("restored from a backup", "--restored-backup");
        Replica rolledBack = start("a"); // what the message warns of
        assertThatThrownBy(() -> rolledBack.log().awaitInSync(LONG).get(60, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("was rolled back or copied");
        stop("a");

        Ran recovered = admin("g\n", "force-recover", log, "--restored-backup");
        assertThat(recovered.code()).as(recovered.err()).isEqualTo(Admin.OK);
        assertThat(recovered.err()).contains("This begins a new history of group g", "is lost");
        Replica a = startInSync("a");
        a.log().submit(command(3)).get(60, TimeUnit.SECONDS);
        assertThat(a.log()
                        .read(
                                Consistency.LINEARIZABLE,
                                () -> Set.copyOf(a.applied().keySet()))
                        .get(60, TimeUnit.SECONDS))
                .as("what was written after the backup is lost")
                .containsExactlyInAnyOrder(1L, 3L);
        assertThat(startInSync("b").log().status().configuration())
                .satisfies(now -> assertThat(now.inSync()).hasSize(2));
    }

    private Replica startInSync(String name) throws Exception {
        Replica replica = start(name);
        replica.log().awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        return replica;
    }

    private Replica start(String name) {
        Map<Long, Integer> applied = new ConcurrentHashMap<>();
        HaNode node = TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .commandTimeout(Duration.ofSeconds(30))
                .start();
        ReplicatedLog log = node.join(GROUP, command -> {
            applied.merge(ByteBuffer.wrap(command.payload()).getLong(), 1, Integer::sum);
            return new byte[0];
        });
        Replica replica = new Replica(node, log, applied);
        running.put(name, replica);
        return replica;
    }

    private void stop(String name) {
        Replica replica = running.remove(name); // first: the writer leaves it
        if (replica != null) {
            replica.node().close();
        }
    }

    private Ran admin(String typed, String... arguments) {
        return Ran.command(
                typed,
                Stream.concat(Stream.of(arguments), Stream.of("--zookeeper", zooKeeper.connectString()))
                        .toArray(String[]::new));
    }

    private static byte[] command(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Writes one number after the other, through any node that runs, and keeps those that were acknowledged. */
    private final class Writer implements AutoCloseable {
        private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        private final TestThread<Void> thread;
        private volatile boolean stopped;

        Writer() {
            thread = TestThread.run(this::write);
        }

        private void write() throws InterruptedException {
            for (long number = 1; !stopped; number++) {
                TestEnvironment.current().sleep(TimeUnit.MILLISECONDS.toNanos(2));
                for (Replica replica : running.values()) {
                    try {
                        replica.log().submit(command(number)).get(60, TimeUnit.SECONDS);
                        acknowledged.add(number);
                    } catch (Exception e) {
                        // not acknowledged: this number may be missing, but is never written again
                    }
                    break;
                }
            }
        }

        void awaitMore() {
            int before = acknowledged.size();
            Await.until("further writes are acknowledged", () -> acknowledged.size() >= before + 20);
        }

        void stop() throws Exception {
            stopped = true;
            thread.get();
        }

        @Override
        public void close() {
            stopped = true;
        }
    }
}
