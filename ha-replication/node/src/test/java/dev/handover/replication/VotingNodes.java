package dev.handover.replication;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VoterStatus;
import dev.handover.replication.admin.VoterClient;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Nodes in one JVM that need no other service: {@code a}, {@code b} and {@code c} are the voters. */
public final class VotingNodes implements AutoCloseable {
    /** How long a test waits. */
    public static final Duration LIMIT = Duration.ofSeconds(30);

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final String VOTERS = "a=memory:97,b=memory:98,c=memory:99";

    private final Path directory;
    private final InMemoryNetwork network = new InMemoryNetwork(TestEnvironment.current());
    private final Map<String, HaNode> nodes = new TreeMap<>();
    private int tools = 1000;

    /** Creates no node yet. Each gets its data directory in this one. */
    public VotingNodes(Path directory) {
        this.directory = directory;
    }

    /** Starts all voters, each with these settings, and waits until they decide. */
    public List<HaNode> startVoters(Consumer<HaNode.Builder> settings) throws Exception {
        List<HaNode> started = new ArrayList<>();
        for (String name : NAMES) {
            started.add(start(name, settings));
        }
        Await.until("all voters answer", () -> started.stream()
                .allMatch(node -> status(node).missing().isEmpty()));
        return started;
    }

    /** Starts a node, which need not be a voter. */
    public HaNode start(String name, Consumer<HaNode.Builder> settings) {
        HaNode.Builder builder = HaNode.builder(NodeId.of(name))
                .voters(VOTERS)
                .transport(NAMES.contains(name) ? network.transportAt(name.charAt(0)) : network.transport())
                .dataDirectory(directory.resolve(name));
        settings.accept(builder);
        HaNode node = builder.start();
        nodes.put(name, node);
        return node;
    }

    /** Returns a running node. */
    public HaNode node(String name) {
        return nodes.get(name);
    }

    /** Returns what a node knows of the voters. */
    public static VoterStatus status(HaNode node) {
        return node.voterStatus().orElseThrow();
    }

    /** Ends a node as a crash of its process would. */
    public void crash(String name) {
        TestNodes.crash(nodes.remove(name));
    }

    /** Connects as an operator's tool does. */
    public ConfigurationStore connect() throws IOException {
        return VoterClient.connect(network.transportAt(++tools), "default", VOTERS, LIMIT);
    }

    @Override
    public void close() {
        nodes.values().forEach(HaNode::close);
        network.close();
    }
}
