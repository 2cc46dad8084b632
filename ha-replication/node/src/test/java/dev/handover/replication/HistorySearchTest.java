package dev.handover.replication;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store such as ZooKeeper has lost its data, and a node that still serves has announced itself again. */
@Simulated
@Timeout(120)
class HistorySearchTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Path data = SimulatedTests.directory();
    private final InMemoryConfigurationStore before = new InMemoryConfigurationStore(TestEnvironment.current());
    private final InMemoryConfigurationStore wiped = new InMemoryConfigurationStore(TestEnvironment.current());
    private final InMemoryNetwork network = new InMemoryNetwork(TestEnvironment.current());

    @AfterEach
    void close() {
        before.close();
        wiped.close();
        network.close();
    }

    private HaNode node(String id, InMemoryConfigurationStore store) {
        return HaNode.builder(NodeId.of(id))
                .configurationStore(store.connect())
                .transport(network.transport())
                .dataDirectory(data.resolve(id))
                .start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBeginNoGroupBesideANodeThatHasItsHistory(boolean reachable) throws Exception {
        if (!reachable) {
            network.cut(NodeId.of("a"), NodeId.of("d"));
        }
        HaNode d = node("d", before);
        try (HaNode a = node("a", wiped)) {
            ReplicatedLog second;
            try (d;
                    ConfigurationStore session = wiped.connect()) {
                d.join(GROUP, command -> new byte[0]).awaitInSync(LONG).get(40, SECONDS);
                Await.until("d has announced the group", () -> d.members().stream()
                        .anyMatch(member -> member.logs().containsKey(GROUP)));
                Member announced = d.members().get(0);
                session.membership().announce(announced).get(20, SECONDS);
                Await.until("a knows d", () -> a.members().contains(announced));

                second = a.join(GROUP, command -> new byte[0]);
                ReplicatedLog waiting = second;
                Await.until(
                        "the reason is known", () -> reason(waiting).contains("the nodes [d] have a history of it"));
                assertThat(wiped.configuration(GROUP)).isEmpty();
            }
            second.awaitInSync(LONG).get(40, SECONDS);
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
}
