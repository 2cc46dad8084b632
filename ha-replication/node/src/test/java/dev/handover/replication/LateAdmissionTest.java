package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a new connection, a node drops the messages of a voter until it knows that both belong to one cluster. */
@Simulated
@Timeout(120)
class LateAdmissionTest extends VotersFixture {
    private final Map<NodeId, ReplicatedLog> logs = new TreeMap<>();
    private final List<Runnable> held = new ArrayList<>();
    private final AtomicInteger forwards = new AtomicInteger();
    /** Nodes that cannot be identified at present. */
    private volatile Set<NodeId> unidentified = Set.of();

    @ParameterizedTest
    @ValueSource(strings = {"sender", "leader", "both"})
    void shouldRepeatACommandThatWasDroppedOrWhoseAnswerWas(String unknown) throws Exception {
        List.of("a", "b", "c").forEach(this::start);
        for (ReplicatedLog log : logs.values()) {
            Await.get(log.awaitInSync(LIMIT));
            submit(log, "opens the session");
        }
        NodeId leader =
                logs.get(NodeId.of("a")).status().configuration().leader().node();
        NodeId sender = logs.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
        unidentified = Map.of("sender", Set.of(sender), "leader", Set.of(leader), "both", Set.of(sender, leader))
                .get(unknown);
        network.cut(leader, sender);
        network.heal();
        Await.until("they are connected again", () -> !held.isEmpty());
        forwards.set(0);
        CompletableFuture<byte[]> answer = logs.get(sender).submit(new byte[1]);
        Await.until("the command is sent", () -> forwards.get() > 0);
        long sentNanos = TestEnvironment.current().nanoTime();
        Await.until("it has arrived", () -> TestEnvironment.current().nanoTime() - sentNanos > 100_000_000);

        unidentified = Set.of();
        held.forEach(Runnable::run);

        assertThat(Await.get(answer)).hasSize(1);
    }

    private void start(String name) {
        NodeId id = NodeId.of(name);
        HaNode node = HaNode.builder(id)
                .voters("a=memory:97,b=memory:98,c=memory:99")
                .transport(holdingBack(id, network.transportAt(name.charAt(0))))
                .failureTimeout(LIMIT) // the leader must stay the same
                .dataDirectory(directory.resolve(name))
                .start();
        nodes.put(name, node);
        logs.put(id, node.join(GROUP, Command::payload));
    }

    /** Delays the handshake messages of unidentified nodes, and blocks the check of their addresses. */
    private Transport holdingBack(NodeId self, Transport real) {
        return (Transport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("greetingAt") && unidentified.contains((NodeId) arguments[0])) {
                        return new CompletableFuture<>();
                    } else if (method.getName().equals("send") && arguments[1] instanceof Envelope envelope) {
                        forwards.addAndGet(envelope.message() instanceof Message.Forward ? 1 : 0);
                        if (envelope.message() instanceof Message.Registers && unidentified.contains(self)) {
                            return held.add(() -> real.send((NodeId) arguments[0], envelope));
                        }
                    }
                    return method.invoke(real, arguments);
                });
    }
}
