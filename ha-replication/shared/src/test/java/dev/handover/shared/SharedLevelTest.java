package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.VotingNodes;
import dev.handover.replication.recovery.internal.EntrySkip;
import dev.handover.replication.recovery.internal.SkippedEntries;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The newer commands need feature level 4. A node with {@code maxFeatureLevel} 2 stands for one of preview 3. */
@Timeout(120)
@Simulated
class SharedLevelTest {
    private static final GroupId GROUP = GroupId.of("shared");
    private static final GroupId OTHER = GroupId.of("other");
    private static final List<String> VOTERS = List.of("a", "b", "c");
    private static final Consumer<HaNode.Builder> NEW = builder -> {};
    private static final Consumer<HaNode.Builder> OLD = builder -> builder.maxFeatureLevel(2);

    private final VotingNodes nodes = new VotingNodes(SimulatedTests.directory());
    private final Map<String, SharedState> states = new TreeMap<>();
    private UnaryOperator<StateMachine> wrapper = machine -> machine;

    @AfterEach
    void close() {
        nodes.close();
    }

    private void start(String name, Consumer<HaNode.Builder> settings) {
        HaNode node = nodes.start(name, settings);
        node.join(OTHER, Command::payload);
        StateMachine machine = SharedState.stateMachine();
        states.put(name, SharedState.of(node.join(GROUP, wrapper.apply(machine)), machine));
    }

    private void restart(String name, Consumer<HaNode.Builder> settings) {
        nodes.node(name).close();
        start(name, settings);
    }

    /** Starts the voters, of which a leads. */
    private void startVoters(String... old) throws Exception {
        VOTERS.forEach(name -> start(name, List.of(old).contains(name) ? OLD : NEW));
        awaitReady();
        ReplicatedLog leader =
                log(Objects.requireNonNull(log("a").status().leader()).value());
        if (leader != log("a")) {
            Await.get(leader.transferTo(NodeId.of("a")));
        }
    }

    private void awaitReady() throws Exception {
        for (SharedState state : states.values()) {
            Await.get(state.log().awaitReady(VotingNodes.LIMIT));
        }
    }

    private ReplicatedLog log(String name) {
        return states.get(name).log();
    }

    private Configuration configuration(GroupId group) {
        return nodes.node("a").status(group).orElseThrow().configuration();
    }

    private int level() {
        return configuration(GROUP).featureLevel();
    }

    private void useNewCall(String name) {
        states.get(name).map("m").putAll(Map.of("one", name, "other", name));
    }

    private void assertRefused(String name, String... words) {
        assertThatThrownBy(() -> useNewCall(name))
                .isInstanceOfSatisfying(
                        HandoverException.class, e -> assertThat(e.retry()).isEqualTo(HandoverException.Retry.SAFE))
                .hasMessageContainingAll("putAll", "needs feature level 4", "nothing was changed")
                .hasMessageContainingAll(words);
        assertThat(states.get(name).map("m").view()).isEmpty();
        assertThat(level()).isEqualTo(2);
    }

    private static void idle(Duration time) throws InterruptedException {
        TestEnvironment.current().sleep(time.toNanos());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "learner"})
    void shouldRiseOnlyWithTheFirstNewCallAndOnlyInItsGroup(String caller) throws Exception {
        startVoters();
        start("learner", builder -> builder.learner(true));
        awaitReady();
        states.get(caller).map("old").compute("k", any -> "v");
        idle(Duration.ofSeconds(5)); // the group rests
        assertThat(states.get(caller).calls().hasLevel()).isFalse();
        assertThat(level()).isEqualTo(2);

        useNewCall(caller);

        assertThat(states.get(caller).calls().hasLevel()).isTrue();
        assertThat(states.get("c").map("m").get("other")).isEqualTo(caller);
        assertThat(level()).isEqualTo(4);
        assertThat(configuration(OTHER).featureLevel()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void shouldNameTheOlderNodeAndRiseAfterItsUpgrade(String old) throws Exception {
        startVoters(old);
        assertRefused("b", "Nodes [" + old + "] have maxFeatureLevel", "Remove the setting");
        assertRefused(old, "This node has maxFeatureLevel (handover.max-feature-level) 2", "Remove the setting");
        assertThatThrownBy(() -> states.get("b")
                        .transaction()
                        .add(states.get("b").counter("n"), 1)
                        .commit())
                .hasMessageContaining("Nodes [" + old + "]");

        idle(Duration.ofSeconds(1));
        restart(old, NEW);
        awaitReady();
        assertThat(level()).as("refused calls do not raise it later").isEqualTo(2);

        useNewCall("b");
        restart("c", OLD);
        Await.until("c is refused", () -> log("c").status().fault() != null);
        assertThat(log("c").status().fault()).contains("The group writes at feature level 4");
    }

    @Test
    void shouldSendWaitingRequestsInTheirOrderWhenAHoldEnds() throws Exception {
        startVoters();
        VOTERS.forEach(name -> nodes.node(name).holdFeatureLevel(GROUP, true));
        assertRefused("b", "HaNode.holdFeatureLevel, holds the level");

        SharedClient calls = states.get("b").calls();
        CompletableFuture<byte[]> last = null;
        for (byte value = '0'; value <= '9'; value++) {
            Batch.Put put = new Batch.Put("m", "k", Batch.ENDLESS, new byte[] {value});
            last = calls.send(new Request.Atomic(new Batch(List.of(), List.of(put))));
        }
        idle(Duration.ofSeconds(1));
        assertThat(last).isNotDone();
        VOTERS.forEach(name -> nodes.node(name).holdFeatureLevel(GROUP, false));

        Await.get(last);
        assertThat(states.get("a").map("m").get("k")).isEqualTo("9");
    }

    @Test
    void shouldRiseInTheBackgroundBehindAWrapperThatHidesTheStateMachine() throws Exception {
        wrapper = machine -> machine::apply;
        startVoters();

        states.get("b").calls().wantLevel("a test");

        Await.until("the level has risen", states.get("b").calls()::hasLevel);
    }

    @Test
    void shouldNotTrustTheSkippedEntriesOfAnEarlierGroup() throws Exception {
        startVoters();
        try (ConfigurationStore store = nodes.connect()) {
            byte[] stale = "format=1\n2@1\n".getBytes(StandardCharsets.US_ASCII);
            Await.get(store.records().compareAndSet(SkippedEntries.recordName(GROUP), RecordStore.NOT_EXISTING, stale));

            useNewCall("b");
            restart("c", NEW);
            awaitReady();
            useNewCall("c");
            assertThat(states.values()).allMatch(state -> state.log().status().fault() == null);

            Configuration next = new EntrySkip(store, GROUP, VotingNodes.LIMIT).carryOut(1000, 1, GROUP.value());
            assertThat(next.featureLevel()).isEqualTo(5);
            assertThat(Await.get(SkippedEntries.read(store, GROUP, next)).list())
                    .containsExactly("1000@1");
        }
    }
}
