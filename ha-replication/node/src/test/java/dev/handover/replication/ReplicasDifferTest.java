package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.CommandRejectedException;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.Difference;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.comparison.Results;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** State machines that do not come to the same are found, and no others. */
@Simulated
@Timeout(120)
class ReplicasDifferTest {
    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();
    private int made;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Counts, and rejects every tenth command in words of its own. */
    private class Counting extends TestCluster.SnapshotJournal {
        final int number = ++made;
        long state;

        @Override
        public byte[] apply(Command command) {
            if (text(command.payload()).endsWith("9")) {
                throw new CommandRejectedException("rejected by machine " + number);
            }
            state += command.payload().length;
            return super.apply(command);
        }

        @Override
        public OptionalLong stateDigest() {
            return OptionalLong.of(state);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            state = commands.stream().mapToLong(String::length).sum();
        }
    }

    private void submit(String id, int from, int to) throws Exception {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int i = from; i < to; i++) {
            answers.add(cluster.running.get(id).log().submit(bytes("c" + i)));
        }
        for (CompletableFuture<byte[]> answer : answers) {
            answer.exceptionally(e -> null).get(20, TimeUnit.SECONDS);
        }
    }

    private static List<HaEvent.ReplicasDiffer> found(Running node) {
        return node.events().stream()
                .filter(HaEvent.ReplicasDiffer.class::isInstance)
                .map(HaEvent.ReplicasDiffer.class::cast)
                .toList();
    }

    @Test
    void shouldNameTheReplicaThatAnsweredOnceDifferentlyAlsoIfNothingFollows() throws Exception {
        cluster.machines = () -> new Counting() {
            @Override
            public byte[] apply(Command command) {
                byte[] answer = super.apply(command);
                return number == 3 && commands.size() == 5 ? bytes("something else") : answer;
            }
        };
        cluster.startInSync("a", "b", "c");
        submit("b", 0, 8);
        Running a = cluster.running.get("a");
        Await.until("the leader finds it", () -> !found(a).isEmpty());
        HaEvent.ReplicasDiffer differ = found(a).get(0);
        assertThat(differ.other().value()).isEqualTo("c");
        assertThat(differ.what()).isEqualTo(Difference.ANSWERS);
        assertThat(differ.first()).isLessThanOrEqualTo(8);
        assertThat(differ.last()).isGreaterThanOrEqualTo(5);
        assertThat(found(a)).hasSize(1);
    }

    @Test
    void shouldFindADifferenceAmongManyCommands() throws Exception {
        cluster.machines = () -> new Counting() {
            @Override
            public byte[] apply(Command command) {
                byte[] answer = super.apply(command);
                return number == 2 && commands.size() == 3000 ? bytes("something else") : answer;
            }
        };
        cluster.startInSync("a", "b", "c");
        submit("c", 0, 10_000);
        Running a = cluster.running.get("a");
        Await.until("the leader finds it", () -> !found(a).isEmpty());
        HaEvent.ReplicasDiffer differ = found(a).get(0);
        assertThat(differ.other().value()).isEqualTo("b");
        assertThat(differ.last() - differ.first()).isLessThan(Results.WINDOW);
    }

    @Test
    void shouldFindStatesThatDifferAlthoughAnswersDoNot() throws Exception {
        cluster.machines = () -> new Counting() {
            @Override
            public OptionalLong stateDigest() {
                return OptionalLong.of(number == 2 && state > 0 ? state + 1 : state);
            }
        };
        cluster.startInSync("a", "b", "c");
        submit("c", 0, 3);
        Running a = cluster.running.get("a");
        Await.until("the leader finds it", () -> !found(a).isEmpty());
        assertThat(found(a)).extracting(HaEvent.ReplicasDiffer::what).containsOnly(Difference.STATE);
        assertThat(found(a)).extracting(event -> event.other().value()).containsOnly("b");
    }

    @Test
    void shouldNotReportTheAnswersOfADeclaredRelease() throws Exception {
        cluster.machines = () -> new Counting() {
            @Override
            public byte[] apply(Command command) {
                super.apply(command);
                return bytes(implementationVersion());
            }

            @Override
            public String implementationVersion() {
                return number == 2 ? "1.1" : "1.0";
            }
        };
        cluster.startInSync("a", "b", "c");
        submit("b", 0, 1000);
        assertComparedWithoutAFinding();
    }

    @Test
    void shouldFindOneRejectionAtTheEndOfALongReplay() throws Exception {
        cluster.machines = Counting::new;
        cluster.startInSync("a");
        for (int from = 0; from < 30_000; from += 10_000) {
            submit("a", from, from + 10_000);
        }
        cluster.machines = () -> new Counting() {
            @Override
            public byte[] apply(Command command) {
                if (text(command.payload()).equals("c29000")) {
                    throw new CommandRejectedException("no longer allowed");
                }
                return super.apply(command);
            }

            @Override
            public String implementationVersion() {
                return "2";
            }
        };
        assertThatThrownBy(() -> cluster.start("b").log().awaitInSync(LONG).get(30, TimeUnit.SECONDS))
                .hasMessageContaining("on node b rejects the command at index 2900");
    }

    /** The leader has gone on comparing, and nobody has found anything. */
    private void assertComparedWithoutAFinding() throws Exception {
        String leader =
                cluster.store.configuration(GROUP).orElseThrow().leader().node().value();
        submit(leader, 0, 4 * Results.WINDOW);
        long last = cluster.running.get(leader).log().status().appliedIndex();
        cluster.running.forEach((id, node) -> Await.until(
                "followers are compared",
                () -> id.equals(leader)
                        || node.node()
                                        .internals()
                                        .runtime()
                                        .replica(GROUP)
                                        .appliedState()
                                        .comparison()
                                        .clearance()
                                        .confirmedIndex()
                                >= last));
        for (Running node : cluster.running.values()) {
            assertThat(found(node)).isEmpty();
        }
    }

    @Test
    void shouldGiveNoFalseAlarmWhileReplicasRestartFromSnapshotsAndLeadersChange() throws Exception {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(
                StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0));
        cluster.machines = Counting::new;
        cluster.startInSync("a", "b", "c");
        int next = 0;
        List<HaEvent.ReplicasDiffer> alarms = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            String leader = cluster.store
                    .configuration(GROUP)
                    .orElseThrow()
                    .leader()
                    .node()
                    .value();
            String other = leader.equals("a") ? "b" : "a";
            submit(other, next, next += 700);
            cluster.running.get(other).log().snapshot().get(20, TimeUnit.SECONDS);
            submit(other, next, next += 77);
            Running stopped = cluster.running.get(round % 2 == 0 ? leader : other);
            String id = stopped.node().id().value();
            alarms.addAll(found(stopped));
            stopped.node().close();
            cluster.running.remove(id);
            submit(cluster.running.keySet().iterator().next(), next, next += 300);
            cluster.start(id).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        }
        assertThat(alarms).isEmpty();
        assertComparedWithoutAFinding();
    }
}
