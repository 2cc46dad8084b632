package dev.handover.archive;

import static dev.handover.archive.internal.reader.RestoreTestArchive.GROUP;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node with an empty disk and an empty configuration store finds out whether its group is new, or was lost. */
@Timeout(120)
@Simulated
class NewGroupTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final Environment environment = TestEnvironment.current();
    private final Path data = SimulatedTests.directory();

    private final InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore(environment);
    private final InMemoryNetwork network = new InMemoryNetwork(environment);
    private final RestoreTestArchive archive = new RestoreTestArchive(ArchiveKeys.none());

    @AfterEach
    void close() {
        zooKeeper.close();
        network.close();
    }

    private HaNode node(String id) {
        return HaNode.builder(NodeId.of(id))
                .configurationStore(zooKeeper.connect())
                .transport(network.transport())
                .dataDirectory(data.resolve(id))
                .archive(archive)
                .start();
    }

    private static ReplicatedLog join(HaNode node) {
        return node.join(GROUP, command -> new byte[0]);
    }

    private static void assertServes(ReplicatedLog log) throws Exception {
        log.awaitInSync(LONG).get(30, SECONDS);
        log.submit(new byte[1]).get(20, SECONDS);
    }

    private void assertRefused() throws Exception {
        try (HaNode a = node("a")) {
            ReplicatedLog log = join(a);
            assertThatThrownBy(() -> log.awaitInSync(LONG).get(30, SECONDS))
                    .hasMessageContainingAll(
                            "no group orders, but the archive has its history: entries 0 to 9",
                            "'ha-admin recover a=" + data.resolve("a") + " --zookeeper",
                            " --archive ",
                            "'ha-admin group forget orders --zookeeper");
        }
        assertThat(zooKeeper.configuration(GROUP)).isEmpty();
    }

    @Test
    void shouldNotBeginAGroupAnewWhoseHistoryIsArchived() throws Exception {
        archive.log(1, 9);
        assertRefused();
        try (ConfigurationStore store = zooKeeper.connect()) {
            Restore.from(archive, GROUP)
                    .node(NodeId.of("a"))
                    .plan(store, List.of())
                    .carryOut(data.resolve("a"), progress -> {}); // over what the refused node has left
        }
        try (HaNode a = node("a");
                HaNode b = node("b")) {
            assertServes(join(a));
            assertServes(join(b));
            assertThat(a.status(GROUP).orElseThrow().lastIndex()).isGreaterThan(9);
        }
    }

    @Test
    void shouldBeginItAnewWhenAnOperatorHasSaidSo() throws Exception {
        archive.log(1, 9);
        assertRefused();
        try (ConfigurationStore store = zooKeeper.connect()) {
            GroupRemoval.plan(GROUP, store, List.of(), LONG).carryOut("orders");
        }
        try (HaNode a = node("a")) {
            assertServes(join(a));
            assertThat(a.status(GROUP).orElseThrow().lastIndex()).isLessThan(9);
        }
    }

    /** Nobody knows whether the group is new, so it waits, says why, and begins by itself. */
    @Test
    void shouldWaitForAnArchiveThatDoesNotAnswer() throws Exception {
        archive.beforeList = () -> {
            throw new IOException("the volume is away");
        };
        try (HaNode a = node("a")) {
            ReplicatedLog log = join(a);
            Await.until("the reason is known", () -> reason(log)
                    .contains("does not begin before the archive has said that it has no history of it, either:"
                            + " the volume is away"));
            assertThat(zooKeeper.configuration(GROUP)).isEmpty();
            archive.beforeList = () -> {};
            assertServes(log);
        }
    }

    private static String reason(ReplicatedLog log) throws Exception {
        try {
            log.awaitInSync(Duration.ofMillis(50)).get(20, SECONDS);
            return "";
        } catch (ExecutionException e) {
            return e.getCause().getMessage();
        }
    }

    /** Another node has founded the group between two looks, and archives it already. */
    @Test
    void shouldJoinAGroupThatHasJustBegun() throws Exception {
        try (HaNode a = node("a");
                HaNode b = node("b")) {
            ReplicatedLog first = join(a);
            ReplicatedLog second = join(b);
            assertServes(first);
            assertServes(second);
        }
    }
}
