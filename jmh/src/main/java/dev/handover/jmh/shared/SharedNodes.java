package dev.handover.jmh.shared;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.examples.harness.LocalSecret;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;

/** Three voters with shared state in this JVM, with logs on disk and Netty over loopback. */
final class SharedNodes implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<HaNode> nodes = new ArrayList<>();

    /** The shared state of one node. */
    record Replica(ReplicatedLog log, StateMachine machine, SharedState state) {}

    /** Starts the nodes, and returns the leader when all are in sync. */
    Replica start(Path directory) throws IOException, InterruptedException, ExecutionException {
        int[] ports = freePorts();
        String voters = "0=127.0.0.1:" + ports[0] + ",1=127.0.0.1:" + ports[1] + ",2=127.0.0.1:" + ports[2];
        for (int i = 0; i < ports.length; i++) {
            nodes.add(HaNode.builder(NodeId.of(String.valueOf(i)))
                    .voters(voters)
                    .transport(NettyTransport.builder("127.0.0.1", ports[i])
                            .secret(LocalSecret.VALUE)
                            .build())
                    .dataDirectory(directory.resolve("node-" + i))
                    .commandTimeout(Duration.ofSeconds(20))
                    .failureTimeout(Duration.ofSeconds(5)) // one collection pauses all three nodes
                    .snapshotBytes(1L << 44) // only on request
                    .start());
        }
        List<Replica> replicas = new ArrayList<>();
        for (HaNode node : nodes) {
            StateMachine machine = SharedState.stateMachine();
            ReplicatedLog log = node.join(GroupId.of("shared"), machine);
            replicas.add(new Replica(log, machine, SharedState.of(log, machine)));
        }
        for (Replica replica : replicas) {
            replica.log.awaitInSync(TIMEOUT).get();
        }
        NodeId leader = replicas.get(0).log.awaitLeader(TIMEOUT).get().leader();
        return replicas.get(Integer.parseInt(Objects.requireNonNull(leader).value()));
    }

    private static int[] freePorts() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, loopback);
                ServerSocket b = new ServerSocket(0, 1, loopback);
                ServerSocket c = new ServerSocket(0, 1, loopback)) {
            return new int[] {a.getLocalPort(), b.getLocalPort(), c.getLocalPort()};
        }
    }

    @Override
    public void close() {
        nodes.forEach(HaNode::close);
        nodes.clear();
    }
}
