package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Carries out what commands, nodes and docs/operations/runbook.md say about directories, with both configuration
 * stores.
 */
@Timeout(240)
@Simulated
@Tag(Tier.SLOW)
class RemediesTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final List<String> ALL = List.of("a", "b", "c");
    private static final String YES = "--yes-i-lose-data=orders";

    private final Path directory = SimulatedTests.directory();

    private final List<HaNode> witnesses = new ArrayList<>();
    private final String voters = TestNodes.voters("a", "b", "c");
    private AdminCluster cluster;

    @AfterEach
    void close() {
        witnesses.forEach(HaNode::close);
        cluster.close();
    }

    @Test
    void shouldServeWithHigherEpochsAfterARestoreAndARemoval() throws Exception {
        begin();
        cluster.count(2);
        long before = stopAll();
        Files.move(cluster.data("a").resolve("orders"), directory.resolve("lost"));
        startWitnesses();
        Path keys = Files.writeString(directory.resolve("keys"), AdminCluster.KEY);
        String restored = done(
                "archive restore --group orders --node a " + YES,
                "--store=file:" + directory.resolve("it's the backup"),
                "--archive-keys=" + keys,
                "--to=" + cluster.data("a"));
        assertThat(restored).doesNotContain("second site");
        follow(restored, "b");
        startAll(); // c has kept its copy, and is told the same
        follow(refusalOf("c"), "c");
        cluster.start("c");
        cluster.count(3);
        assertBeginsAbove(before, restored);

        before = stopAll();
        startWitnesses();
        String removed = done("group forget orders " + YES);
        for (String node : ALL) {
            follow(removed, node);
        }
        startAll();
        cluster.count(1);
        assertBeginsAbove(before, removed);
    }

    @Test
    void shouldServeAfterOneVolumeAndAfterAllVolumesWereRolledBack() throws Exception {
        begin();
        int commands = 1;
        for (String node : ALL) {
            cluster.node(node)
                    .log(GROUP)
                    .orElseThrow()
                    .read(Consistency.LINEARIZABLE, () -> "it has all commands")
                    .get();
            cluster.stop(node);
            AdminCluster.copy(cluster.data(node), directory.resolve("snapshot-" + node));
            cluster.start(node);
            cluster.count(++commands);
        }
        rollBack("b");
        cluster.start("b");
        String refusal = refusalOf("b");
        assertThat(refusal).contains("was rolled back", "leads");
        follow(refusal, "b");
        cluster.start("b");
        cluster.count(++commands);

        long before = stopAll();
        for (String node : ALL) {
            rollBack(node);
            AdminCluster.delete(cluster.data(node).resolve("_voter"));
        }
        startWitnesses();
        String recovered = done(
                "force-recover --restored-backup " + YES + " --store-was-lost",
                cluster.data("c").resolve("orders").toString());
        follow(recovered, "a");
        follow(recovered, "b");
        startAll();
        cluster.count(4); // the snapshot of c has three commands
        assertBeginsAbove(before, recovered);
    }

    private void begin() throws Exception {
        cluster = AdminCluster.planned(directory, List.of("--voters", voters), true, "orders")
                .withFailureTimeout(Duration.ofSeconds(1));
        startAll();
        cluster.count(1);
    }

    /** Does what a message says about a node's directories. */
    private void follow(String message, String node) throws IOException {
        assertThat(message)
                .contains("move the group's directory", "above all _voter")
                .doesNotContainPattern("empty (data |one|director)");
        cluster.stop(node);
        Files.move(cluster.data(node).resolve("orders"), cluster.newPlace());
    }

    private String refusalOf(String node) throws Exception {
        return Await.value(
                node + " is refused",
                () -> Objects.toString(
                        cluster.node(node).status(GROUP).orElseThrow().fault(), ""),
                fault -> !fault.isEmpty());
    }

    /** Runs a command, and repeats it while a stopped node is still announced. */
    private String done(String command, String... options) throws Exception {
        Ran ran = Await.value(command, () -> cluster.admin(command, options), one -> !one.err()
                .contains(" runs with "));
        assertThat(ran.code()).as(ran.err()).isEqualTo(Admin.OK);
        return ran.err();
    }

    /** Checks the first epoch that a command has announced, and that the group has reached it. */
    private void assertBeginsAbove(long before, String message) {
        Matcher first = Pattern.compile("Epochs continue at ([0-9]+)").matcher(message);
        assertThat(first.find()).as(message).isTrue();
        assertThat(Long.parseLong(first.group(1))).isGreaterThan(before).isLessThanOrEqualTo(epoch());
    }

    private long epoch() {
        return cluster.node("a").status(GROUP).orElseThrow().epoch();
    }

    /** Returns the highest epoch that a node has seen, including those that the stops have caused. */
    private long stopAll() {
        long running = epoch();
        List<ReplicatedLog> logs = ALL.stream()
                .map(node -> cluster.node(node).log(GROUP).orElseThrow())
                .toList();
        cluster.close();
        long last = logs.stream().mapToLong(log -> log.status().epoch()).max().orElseThrow();
        assertThat(last).as("the epoch of the closed logs").isGreaterThanOrEqualTo(running);
        return last;
    }

    private void startAll() throws IOException {
        witnesses.forEach(HaNode::close);
        witnesses.clear();
        for (String node : ALL) {
            cluster.start(node);
        }
    }

    private void startWitnesses() throws Exception {
        for (String node : ALL) {
            witnesses.add(TestNodes.witness(node, voters, cluster.data(node)));
        }
        Await.until("all witnesses vote", () -> witnesses.stream()
                .allMatch(one -> one.voterStatus().orElseThrow().missing().isEmpty()));
    }

    private void rollBack(String node) throws IOException {
        cluster.loseDisk(node);
        AdminCluster.copy(directory.resolve("snapshot-" + node), cluster.data(node));
    }
}
