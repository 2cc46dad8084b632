package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What docs/operations/voters.md says about starts, losses and changes of voters. */
@Simulated
@Timeout(120)
class ChangedVotersTest extends VotersFixture {
    private ReplicatedLog start(String name, String voters) throws Exception {
        ReplicatedLog log = begin(name, voters);
        log.awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        return log;
    }

    private void stop(String name) {
        HaNode node = nodes.remove(name);
        if (node != null) {
            node.close();
        }
    }

    private static String voters(String... names) {
        return Stream.of(names)
                .map(name -> name + "=memory:" + (int) name.charAt(0))
                .collect(Collectors.joining(","));
    }

    private void awaitVoters(String... names) throws Exception {
        List<NodeId> expected = Stream.of(names).map(NodeId::of).toList();
        Await.until(() -> expected + " vote, as all say", () -> nodes.values().stream()
                .map(node -> node.voterStatus().orElseThrow())
                .allMatch(status ->
                        status.voters().equals(expected) && status.missing().isEmpty()));
    }

    private String submit(String name, String text) throws Exception {
        return submit(nodes.get(name).log(GROUP).orElseThrow(), text);
    }

    /** As Kubernetes does: one pod after the other, none of which is ready before the last has begun. */
    @Test
    void shouldBeginWhenTheLastVoterHasStarted() throws Exception {
        ReplicatedLog a = begin("a", voters("a", "b", "c"));
        ReplicatedLog b = begin("b", voters("a", "b", "c"));
        nodes.get("a").alive().get(10, TimeUnit.SECONDS); // so that nobody restarts it
        assertThat(a.status().role().leads() || b.status().role().leads()).isFalse();

        start("c", voters("a", "b", "c"));

        a.awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        assertThat(submit("b", "one")).isEqualTo("one");
    }

    @Test
    void shouldServeAfterAFullStopWithMostVoters() throws Exception {
        for (String name : new String[] {"a", "b", "c"}) {
            begin(name, voters("a", "b", "c"));
        }
        for (HaNode node : nodes.values()) {
            node.log(GROUP).orElseThrow().awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        }
        nodes.values().forEach(TestNodes::crash);
        nodes.clear();

        begin("b", voters("a", "b", "c"));
        start("c", voters("a", "b", "c"));

        assertThat(submit("c", "one")).isEqualTo("one");
    }

    @Test
    void shouldGrowFromOneVoterToThree() throws Exception {
        start("a", "self");
        assertThat(submit("a", "one")).isEqualTo("one");
        stop("a");

        begin("a", voters("a", "b", "c"));
        begin("b", voters("a", "b", "c"));
        start("c", voters("a", "b", "c"));

        awaitVoters("a", "b", "c");
        assertThat(submit("b", "two")).isEqualTo("two");
        assertThat(nodes.get("c").log(GROUP).orElseThrow().status().commitIndex())
                .isGreaterThanOrEqualTo(3);
    }

    @Test
    void shouldReplaceAVoterWithRestartsOneAfterTheOther() throws Exception {
        for (String name : new String[] {"a", "b", "c"}) {
            begin(name, voters("a", "b", "c"));
        }
        awaitVoters("a", "b", "c");
        for (HaNode node : nodes.values()) {
            node.log(GROUP).orElseThrow().awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        }
        start("d", voters("a", "b", "d"));
        for (String name : new String[] {"c", "b", "a"}) {
            stop(name);
            start(name, voters("a", "b", "d"));
            assertThat(submit("d", name)).isEqualTo(name);
        }

        awaitVoters("a", "b", "d");
        stop("c");
        stop("b"); // the new voter and one of the old ones are most voters
        assertThat(submit("d", "end")).isEqualTo("end");
    }

    @Test
    void shouldGiveAVoterWithoutItsDiskItsVoteAgain() throws Exception {
        for (String name : new String[] {"a", "b", "c"}) {
            begin(name, voters("a", "b", "c"));
        }
        awaitVoters("a", "b", "c");
        for (HaNode node : nodes.values()) {
            node.log(GROUP).orElseThrow().awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        }
        TestNodes.crash(nodes.remove("a"));
        delete(directory.resolve("a"));

        start("a", voters("a", "b", "c"));

        awaitVoters("a", "b", "c");
        TestNodes.crash(nodes.remove("b"));
        assertThat(submit("a", "one")).isEqualTo("one");
    }

    /** Each leaves the in-sync replicas first, so nothing has to be decided when the voters are gone. */
    @Test
    void shouldServeAloneAfterTheOthersWereStoppedInOrder() throws Exception {
        for (String name : new String[] {"a", "b", "c"}) {
            begin(name, voters("a", "b", "c"));
        }
        for (HaNode node : nodes.values()) {
            node.log(GROUP).orElseThrow().awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        }
        stop("a");
        stop("b");

        VoterStatus status = nodes.get("c").voterStatus().orElseThrow();
        assertThat(status.canDecide()).isFalse();
        assertThat(submit("c", "one")).isEqualTo("one");
    }

    private static void delete(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
