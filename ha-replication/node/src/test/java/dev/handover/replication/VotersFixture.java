package dev.handover.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/** Nodes of a test whose voters it chooses itself. */
abstract class VotersFixture {
    static final GroupId GROUP = GroupId.of("orders");
    static final Duration LIMIT = Duration.ofSeconds(30);

    final Path directory = SimulatedTests.directory();
    final InMemoryNetwork network = new InMemoryNetwork(TestEnvironment.current());
    final Map<String, HaNode> nodes = new TreeMap<>();

    @AfterEach
    void close() {
        nodes.values().forEach(HaNode::close);
    }

    /** Starts a node without waiting for the others. */
    ReplicatedLog begin(String name, String voters) {
        HaNode node = HaNode.builder(NodeId.of(name))
                .voters(voters)
                .transport(network.transportAt(name.charAt(0)))
                .dataDirectory(directory.resolve(name))
                .start();
        nodes.put(name, node);
        return node.join(GROUP, command -> command.payload());
    }

    static String submit(ReplicatedLog log, String text) throws Exception {
        return new String(log.submit(text.getBytes(UTF_8)).get(20, TimeUnit.SECONDS), UTF_8);
    }
}
