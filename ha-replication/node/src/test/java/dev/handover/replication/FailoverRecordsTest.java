package dev.handover.replication;

import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.RecordedProofs.awaitProof;
import static dev.handover.replication.RecordedProofs.proof;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.protocol.internal.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each failover is recorded once, with what was observed and measured, whoever dies meanwhile. */
@Simulated
class FailoverRecordsTest {
    private static final Pattern RECORD =
            Pattern.compile("\"from\":\"(\\w+)\",\"to\":(?:\"(\\w+)\"|null),\"epoch\":(\\d+)");

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static long records(HaNode node) {
        return Continuity.of(node).export().lines().count();
    }

    @Test
    void shouldMeasureAProcessThatWasKilledAndAHandOver() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        HaNode c = nodes.get(2).node();
        nodes.get(0).log().submit(bytes("1")).get(20, TimeUnit.SECONDS);
        nodes.get(0).log().transferTo(NodeId.of("b")).get(20, TimeUnit.SECONDS);
        Proof handOver = awaitProof(c, Failure.HAND_OVER);
        assertThat(handOver.state()).isEqualTo(Proof.State.MEASURED);
        assertThat(handOver.recovery()).isBetween(Duration.ZERO, Duration.ofMillis(10));
        assertThat(handOver.lostEntries()).isZero();
        assertThat(handOver.group()).isEqualTo(GROUP);
        assertThat(proof(c, Failure.KILLED).state()).isEqualTo(Proof.State.UNPROVEN);

        cluster.crash("b");
        Proof killed = awaitProof(c, Failure.KILLED);
        assertThat(killed.state()).isEqualTo(Proof.State.MEASURED);
        assertThat(killed.recovery()).as("no timeout is waited for").isLessThan(Duration.ofMillis(100));
        assertThat(killed.lostEntries()).isZero();
        assertThat(killed.measured()).matches("[0-9]+ ms, 0 lost");
        assertThat(records(c)).isEqualTo(2);
        assertThat(Continuity.verify(Continuity.of(c).export(), Continuity.of(c).checkpoint()))
                .isEmpty();
    }

    @Test
    void shouldCountTheSilenceOfALeaderThatIsNotHeard() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        cluster.network.cutSilently(NodeId.of("a"), NodeId.of("b"));
        cluster.network.cutSilently(NodeId.of("a"), NodeId.of("c"));

        Proof silent = awaitProof(nodes.get(1).node(), Failure.SILENT);

        assertThat(silent.recovery()).isBetween(Duration.ofMillis(500), Duration.ofMillis(600));
        assertThat(silent.lostEntries()).isZero();
    }

    @Test
    void shouldNotRecordWhatIsNoFailover() throws Exception {
        cluster.startInSync("a");
        cluster.crash("a");
        Running again = cluster.start("a");
        again.log().awaitInSync(TestCluster.LONG).get(20, TimeUnit.SECONDS);
        again.log().submit(bytes("1")).get(20, TimeUnit.SECONDS);
        Running b = cluster.start("b");
        b.log().awaitInSync(TestCluster.LONG).get(20, TimeUnit.SECONDS);
        again.log().transferTo(NodeId.of("b")).get(20, TimeUnit.SECONDS);

        awaitProof(b.node(), Failure.HAND_OVER);

        assertThat(records(b.node()))
                .as("a restart of the only node, and a hand-over")
                .isEqualTo(1);
    }

    @Test
    void shouldRecordWhatHappenedWhileTheStoreDidNotAnswerAndLeaveNodesThatRecordNothingAlone() throws Exception {
        cluster.settings = builder -> builder.recordFailovers(false);
        Running a = cluster.startInSync("a").get(0);
        cluster.settings = builder -> {};
        Running b = cluster.start("b");
        b.log().awaitInSync(TestCluster.LONG).get(20, TimeUnit.SECONDS);
        a.log().transferTo(NodeId.of("b")).get(20, TimeUnit.SECONDS);
        cluster.store.reachable(false);
        assertThat(records(b.node())).isZero();
        sleep(Duration.ofMillis(700)); // longer than the delay before a record is written
        cluster.store.reachable(true);

        awaitProof(b.node(), Failure.HAND_OVER);

        assertThatThrownBy(() -> Continuity.of(a.node()).proofs())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("recordFailovers(false)");
    }

    /** Leaders are killed before, while and after they write; sometimes all nodes are. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag(Repetitions.TAG)
    void shouldRecordEachFailoverOnceWhoeverIsKilledMeanwhile(int size) throws Exception {
        int rounds = Integer.getInteger("continuity.rounds", Repetitions.of(10, 30));
        long seed = Repetitions.seed();
        Random random = new Random(seed);
        Map<Long, Configuration> configurations = new ConcurrentHashMap<>();
        cluster.store
                .connect()
                .watch(GROUP, seen -> configurations.put(seen.configuration().epoch(), seen.configuration()));
        List<String> names = List.of("a", "b", "c").subList(0, size);
        cluster.startInSync(names.toArray(String[]::new));
        for (int round = 0; round < rounds; round++) {
            String leader = awaitLeader(null);
            sleep(Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(1200) : random.nextInt(60)));
            cluster.crash(leader);
            awaitLeader(leader);
            if (random.nextInt(5) == 0) {
                for (String name : List.copyOf(cluster.running.keySet())) {
                    cluster.crash(name);
                }
            }
            for (String name : names) {
                if (!cluster.running.containsKey(name)) {
                    cluster.start(name);
                }
            }
            for (Running node : cluster.running.values()) {
                node.log().awaitInSync(TestCluster.LONG).get(30, TimeUnit.SECONDS);
            }
        }
        HaNode node = cluster.running.get(awaitLeader(null)).node();
        List<String> expected = failovers(cluster.logs.durable(GROUP, node.id()), configurations);

        Await.until(
                "seed " + seed + ": " + expected + " recorded, found " + recorded(node),
                () -> written(node) >= expected.size());

        List<String> found = recorded(node);
        found.replaceAll(record -> complete(record, expected));
        assertThat(written(node)).as("seed " + seed).isEqualTo(expected.size());
        assertThat(found).as("seed " + seed).doesNotHaveDuplicates().isSubsetOf(expected);
        if (found.size() < expected.size()) { // the oldest are dropped, but only for want of room
            assertThat(Continuity.of(node).export().length()).isGreaterThan(90_000);
        }
        assertThat(expected).hasSizeGreaterThanOrEqualTo(rounds / 2);
        assertThat(Continuity.verify(
                        Continuity.of(node).export(), Continuity.of(node).checkpoint()))
                .as("seed " + seed)
                .isEmpty();
    }

    /** How many records there ever were. */
    private static int written(HaNode node) {
        return Integer.parseInt(Continuity.of(node).checkpoint().split(":")[0]);
    }

    private String awaitLeader(String except) throws Exception {
        List<String> found = new ArrayList<>();
        Await.until("a leader serves", () -> {
            cluster.running.forEach((name, running) -> {
                if (running.log().status().role() == dev.handover.Role.LEADER && !name.equals(except)) {
                    found.add(name);
                }
            });
            return !found.isEmpty();
        });
        return found.get(0);
    }

    /** What the log and the history of the configuration tell, each as {@code from to epoch}. */
    private static List<String> failovers(List<LogEntry> log, Map<Long, Configuration> configurations) {
        List<String> found = new ArrayList<>();
        for (LogEntry entry : log) {
            String reason = configurations.get(entry.epoch()).reason();
            if (entry.kind() == LogEntry.Kind.BARRIER && reason.contains(" from ")) {
                String from = reason.replaceAll(".* from (\\w+)/.*", "$1");
                String to = configurations.get(entry.epoch()).leader().node().value();
                if (!from.equals(to)) {
                    found.add(from + " " + to + " " + entry.epoch());
                }
            }
        }
        return found;
    }

    /** Who led is not known if every node that knew it was killed at once; that, why, and from whom is in the log. */
    private static String complete(String record, List<String> expected) {
        String[] parts = record.split(" ");
        return expected.stream()
                .filter(known ->
                        parts[1].equals("null") && known.startsWith(parts[0] + " ") && known.endsWith(" " + parts[2]))
                .findFirst()
                .orElse(record);
    }

    private static List<String> recorded(HaNode node) {
        List<String> found = new ArrayList<>();
        Matcher record = RECORD.matcher(Continuity.of(node).export());
        while (record.find()) {
            found.add(record.group(1) + " " + record.group(2) + " " + record.group(3));
        }
        return found;
    }
}
