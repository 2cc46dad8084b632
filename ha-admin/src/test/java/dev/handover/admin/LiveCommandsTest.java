package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands against running nodes. */
@Timeout(120)
@Simulated
@Tag(Tier.SLOW)
class LiveCommandsTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private TestZooKeeper zooKeeper;
    private HaNode a;
    private HaNode b;
    private ReplicatedLog logOfA;
    private ReplicatedLog logOfB;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
        a = node("a").start();
        logOfA = a.join(GROUP, new Nothing());
        logOfA.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        b = node("b").start();
        logOfB = b.join(GROUP, new Nothing());
        logOfB.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        logOfA.submit(new byte[] {1}).get(20, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        for (HaNode node : new HaNode[] {b, a}) {
            if (node != null) {
                node.close();
            }
        }
        zooKeeper.close();
    }

    private HaNode.Builder node(String name) {
        return TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .failureTimeout(Duration.ofSeconds(10)) // nobody takes over by himself, on a busy machine either
                .commandTimeout(Duration.ofSeconds(30));
    }

    private Ran admin(String... arguments) {
        String[] all = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, all, 0, arguments.length);
        all[arguments.length] = "--zookeeper";
        all[arguments.length + 1] = zooKeeper.connectString();
        return Ran.command("", all);
    }

    @Test
    void shouldShowWhatEachReplicaIsDoingAndTransfer() throws Exception {
        a.join(GroupId.of("second"), new Nothing()).awaitInSync(LONG).get(60, TimeUnit.SECONDS);

        Ran status = admin("status");
        assertThat(status.err()).isEmpty();
        assertThat(status.code()).isEqualTo(Admin.OK);
        assertThat(status.out())
                .contains("group: g", "group: second", "redundancy: 2", "redundancy: 1")
                .containsPattern(
                        "a/[0-9a-f-]+ at 127.0.0.1:\\d+, supports level \\d+: LEADER in epoch \\d+, in sync, last \\d+")
                .containsPattern(
                        "b/[0-9a-f-]+ at .*: FOLLOWER in epoch \\d+, in sync, last \\d+, committed \\d+, applied \\d+");
        assertThat(admin("status", "--group", "second").out()).contains("a/").doesNotContain("b/", "group: g");

        Ran refused = admin("transfer", "--group", "g", "--to", "nobody");
        assertThat(refused.code()).isEqualTo(Admin.REFUSED);
        assertThat(refused.err()).contains("node a: ", "nobody").doesNotContain("outcome");
        assertThat(logOfA.status().role().leads()).as("nothing has changed").isTrue();

        Ran transfer = admin("transfer", "--group", "g", "--to", "b", "--json");
        assertThat(transfer.err()).isEmpty();
        assertThat(transfer.json()).containsEntry("from", "a").containsEntry("to", "b");
        assertThat(transfer.json().get("pauseMillis")).isInstanceOf(Long.class);
        assertThat(logOfB.status().role().leads()).isTrue();
        assertThat(admin("transfer", "--group", "g").out()).contains("to: a");
        assertThat(logOfA.status().role().leads()).isTrue();
    }

    @Test
    void shouldHaveASnapshotTaken() {
        Ran snapshot = admin("snapshot", "--group", "g", "--node", "b");
        assertThat(snapshot.err()).isEmpty();
        assertThat(snapshot.out()).contains("snapshotIndex: ");
        assertThat(logOfB.status().snapshots().toString()).as("snapshots of b").isNotEmpty();
        assertThat(admin("snapshot", "--group", "g", "--node", "x").err()).contains("node x is not announced");
        assertThat(admin("snapshot", "--group", "other", "--node", "b").err())
                .contains("node b has not joined group other");
        assertThat(admin("snapshot", "--group", "g").err()).contains("--node is missing");
    }

    @Test
    void shouldRemoveAMemberAndAdmitItAgainAndRefuseWhatTheSituationDoesNotCallFor() throws Exception {
        Ran unknown = admin("member", "remove", "--group", "g", "--node", "x");
        assertThat(unknown.code()).isEqualTo(Admin.REFUSED);
        assertThat(unknown.err()).contains("refused: node x is not in group g", "Check the name");
        Ran leader = admin("member", "remove", "--group", "g", "--node", "a");
        assertThat(leader.code()).isEqualTo(Admin.REFUSED);
        assertThat(leader.err()).contains("a leads; hand the leadership over first");
        Ran early = admin("member", "admit", "--group", "g", "--node", "b");
        assertThat(early.code()).isEqualTo(Admin.REFUSED);
        assertThat(early.err()).contains("node b was not removed from group g");
        assertThat(logOfA.status().configuration().inSync())
                .as("nothing has changed")
                .hasSize(2);

        Ran remove = admin("member", "remove", "--group", "g", "--node", "b");
        assertThat(remove.err()).isEmpty();
        assertThat(remove.code()).isEqualTo(Admin.OK);
        assertThat(remove.out()).contains("node: b", "removed: [b]").doesNotContain("node: a");
        assertThat(logOfA.status().configuration().isRemoved(NodeId.of("b"))).isTrue();
        assertThat(admin("status", "--group", "g").out()).contains("redundancy: 1", "not in sync");
        assertThat(admin("member", "remove", "--group", "g", "--node", "b").err())
                .contains("node b is removed from group g already");

        assertThat(admin("member", "admit", "--group", "g", "--node", "b").out())
                .contains("node: b", "removed: []");
        logOfB.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        assertThat(logOfA.status().configuration().inSync()).hasSize(2);
    }

    @Test
    void shouldSayWhyANodeCannotBeAsked() {
        Ran status = admin("status", "--group", "g", "--node-cluster", "elsewhere");
        assertThat(status.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(status.out()).contains("cannot be reached: ", "belongs to cluster 'default'");
    }

    @Test
    void shouldRemoveANodeThatIsDeadForLong() throws Exception {
        b.close();
        for (int i = 0; i < 3; i++) { // their boot records push that of b aside
            try (HaNode pod = node("pod-" + i).start()) {
                pod.join(GROUP, new Nothing()).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
            }
        }
        assertThat(admin("status", "--group", "g").out()).doesNotContain("b/");
        Ran remove = admin("member", "remove", "--group", "g", "--node", "b", "--json");
        assertThat(remove.err()).isEmpty();
        assertThat(remove.code()).isEqualTo(Admin.OK);
        assertThat(remove.json()).containsEntry("removed", List.of("b"));
    }

    @Test
    void shouldShowThatANodeWasRemoved() throws Exception {
        assertThat(admin("member", "remove", "--group", "g", "--node", "b").code())
                .isEqualTo(Admin.OK);
        Await.until(
                "b learns of its removal", () -> logOfB.status().configuration().isRemoved(NodeId.of("b")));
        Ran status = admin("status", "--group", "g");
        assertThat(status.out()).containsPattern("b/.*, removed from the group");
        assertThat(status.code()).isEqualTo(Admin.OK);
        Ran transfer = admin("transfer", "--group", "g", "--to", "b");
        assertThat(transfer.code()).isEqualTo(Admin.REFUSED);
        assertThat(transfer.err()).contains("node b was removed from group g");
    }

    @Test
    void shouldDrainANodeWithTheResultForEachGroup() throws Exception {
        a.join(GroupId.of("alone"), new Nothing()).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        Ran partly = admin("drain", "a", "--json");
        assertThat(partly.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(partly.err()).contains("node a still leads [alone]");
        assertThat(partly.json().get("groups"))
                .asInstanceOf(InstanceOfAssertFactories.list(Map.class))
                .satisfiesExactly(
                        alone -> assertThat(alone.toString()).contains("group=alone", "result=stillLed", "reason="),
                        g -> assertThat(g.toString()).contains("group=g", "result=transferred", "leader=b"));
        assertThat(logOfB.status().role().leads()).isTrue();
        assertThat(a.isDraining()).isTrue();

        Ran resumed = admin("drain", "a", "--resume");
        assertThat(resumed.code()).isEqualTo(Admin.OK);
        assertThat(a.isDraining()).isFalse();

        Ran other = admin("drain", "b");
        assertThat(other.err()).contains("Node b leads nothing");
        assertThat(other.code()).isEqualTo(Admin.OK);
        assertThat(other.out()).contains("g: transferred to a");
        assertThat(logOfA.status().role().leads()).isTrue();
        assertThat(admin("drain", "b").out()).contains("g: not led by b");
        assertThat(admin("drain", "nobody").err()).contains("node nobody is not announced");
    }

    @Test
    void shouldBeNoPeerOfTheReplicas() throws Exception {
        admin("status");
        assertThat(logOfA.submit(new byte[] {2}).get(20, TimeUnit.SECONDS)).isEmpty();
        assertThatThrownBy(() -> HaNode.builder(NodeId.of("ha-admin.x")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'ha-admin.x'");
    }

    /** Holds nothing. */
    private static final class Nothing implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            return (StateSnapshot.Handle) out -> out.write(0);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.readAllBytes();
        }
    }
}
