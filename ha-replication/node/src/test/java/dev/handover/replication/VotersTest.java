package dev.handover.replication;

import static dev.handover.replication.InSimulation.nanoTime;
import static dev.handover.replication.InSimulation.next;
import static dev.handover.replication.InSimulation.since;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VoterStatus;
import dev.handover.replication.admin.VoterClient;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes that keep the configuration themselves. */
@Simulated
@Timeout(120)
class VotersTest extends VotersFixture {
    @Test
    void shouldServeWithOneVoter() throws Exception {
        assertThat(submit(begin("a", "self"), "one")).isEqualTo("one");
        nodes.remove("a").close();
        assertThat(submit(begin("a", "self"), "two")).isEqualTo("two");
    }

    /** Its group has a directory by then, but nothing that could be lost. */
    @Test
    void shouldStartAfterAFirstTryWithoutTheOtherVoters() throws Exception {
        String voters = "a=memory:97,b=memory:98,c=memory:99";
        ReplicatedLog alone = begin("a", voters);
        assertThatThrownBy(() -> submit(alone, "one")).hasRootCauseInstanceOf(NotLeaderException.class);
        assertThat(nodes.get("a").storeStatus().detail())
                .contains("voter a: waits until all voters run", "voter b: not connected");
        TestNodes.crash(nodes.remove("a"));
        List<ReplicatedLog> logs = new ArrayList<>();
        for (String name : new String[] {"a", "b", "c"}) {
            logs.add(begin(name, voters));
        }
        for (ReplicatedLog log : logs) {
            assertThat(submit(log, "one")).isEqualTo("one");
        }
    }

    /** A message of the library can be pasted into a shell. */
    @Test
    void shouldNameTheVotersInTheRemedy() throws Exception {
        HaNode node = HaNode.builder(NodeId.of("a"))
                .voters("self")
                .transport(network.transportAt('a'))
                .dataDirectory(directory.resolve("a"))
                .start();
        nodes.put("a", node);
        ReplicatedLog log = node.join(GROUP, command -> {
            throw new IllegalStateException("cannot apply");
        });
        log.awaitLeader(LIMIT).thenCompose(leader -> log.submit(new byte[1]));
        Await.until("it has stopped itself", () -> log.status().fault() != null);
        assertThat(log.status().fault())
                .containsPattern("ha-admin log skip --group orders --index \\d+ --address memory:97$");
    }

    @Test
    void shouldSayWhichVotersAreMissing() throws Exception {
        String voters = "a=memory:97,b=memory:98,c=memory:99";
        for (String name : new String[] {"a", "b", "c"}) {
            begin(name, voters);
        }
        HaNode a = nodes.get("a");
        Await.until("all vote", () -> status(a).missing().isEmpty());
        assertThat(status(a).canLoseAnother()).isTrue();
        assertThat(status(a).problem()).isEmpty();
        TestNodes.crash(nodes.remove("b"));
        Await.until("b is missing", () -> status(a).missing().containsKey(NodeId.of("b")));
        assertThat(status(a).canDecide()).isTrue();
        assertThat(status(a).canLoseAnother()).isFalse();
        assertThat(status(a).problem()).contains("voter b: not connected. If another voter fails, failovers wait");
        TestNodes.crash(nodes.remove("c"));
        Await.until("c is missing", () -> !status(a).canDecide());
        assertThat(status(a).problem()).contains("Most voters are missing");
    }

    private static VoterStatus status(HaNode node) {
        return node.voterStatus().orElseThrow();
    }

    /** An election without a state machine. */
    @Test
    void shouldRunATaskOnOneNodeOnly() throws Exception {
        String voters = "a=memory:97,b=memory:98,c=memory:99";
        for (String name : new String[] {"a", "b", "c"}) {
            begin(name, voters);
        }
        Queue<String> leaders = new ArrayDeque<>();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        Map<String, Registration> tasks = new HashMap<>();
        for (HaNode node : nodes.values()) {
            Registration task = node.leadership("billing").runWhileLeading(leading -> {
                most.accumulateAndGet(running.incrementAndGet(), Math::max);
                leaders.add(node.id().value());
                try {
                    new Latch().await();
                } finally {
                    running.decrementAndGet();
                }
            });
            tasks.put(node.id().value(), task);
        }
        String first = next(leaders);
        assertThat(first).isNotNull();
        ReplicatedLog log = nodes.get(first).log(GroupId.of("billing")).orElseThrow();
        Await.until(
                "others are in sync",
                () -> log.status().configuration().inSync().size() == 3);
        tasks.get(first).close(); // only this promises that the task ends before the next leader's begins
        nodes.remove(first).close();
        String second = first;
        while (first.equals(second)) { // a task that was interrupted for a moment begins again on the same node
            second = next(leaders);
        }
        assertThat(second).isNotNull();
        assertThat(most).hasValue(1);
    }

    @Test
    void shouldAnswerATool() throws Exception {
        String voters = "a=memory:97,b=memory:98,c=memory:99";
        List<ReplicatedLog> logs = new ArrayList<>();
        for (String name : new String[] {"a", "b", "c"}) {
            logs.add(begin(name, voters));
        }
        for (ReplicatedLog log : logs) {
            log.awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        }
        try (ConfigurationStore store = VoterClient.connect(network.transportAt(120), "default", voters, LIMIT)) {
            assertThat(store.groups().get(10, TimeUnit.SECONDS)).containsExactly(GROUP);
            assertThat(store.read(GROUP).get(10, TimeUnit.SECONDS)).isPresent();
            assertThat(store.startedNodes(GROUP).get(10, TimeUnit.SECONDS)).hasSize(3);
        }
        nodes.remove("b").close();
        nodes.remove("c").close();
        assertThatThrownBy(
                        () -> VoterClient.connect(network.transportAt(121), "default", voters, Duration.ofMillis(200)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("most voters do not answer within 200 ms: {b=");
    }

    @Test
    void shouldFailOverWhenALeaderThatIsAVoterDies() throws Exception {
        String voters = "a=memory:97,b=memory:98,c=memory:99";
        Map<String, ReplicatedLog> logs = new TreeMap<>();
        for (String name : new String[] {"a", "b", "c"}) {
            logs.put(name, begin(name, voters));
        }
        assertThat(submit(logs.get("a"), "one")).isEqualTo("one");
        for (ReplicatedLog log : logs.values()) {
            log.awaitInSync(LIMIT).get(30, TimeUnit.SECONDS);
        }
        String leader = logs.entrySet().stream()
                .filter(log -> log.getValue().status().role().leads())
                .findAny()
                .orElseThrow()
                .getKey();
        logs.remove(leader);
        TestNodes.crash(nodes.remove(leader));
        long begun = nanoTime();
        for (ReplicatedLog log : logs.values()) {
            assertThat(submit(log, "two")).isEqualTo("two");
        }
        assertThat(since(begun))
                .as("broken connections are noticed before the failure timeout")
                .isLessThan(Duration.ofMillis(500));
        logs.put(leader, begin(leader, voters));
        Await.until("in sync again", () -> logs.get(leader).status().role() == Role.FOLLOWER);
    }
}
