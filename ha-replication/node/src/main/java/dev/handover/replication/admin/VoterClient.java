package dev.handover.replication.admin;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.store.ToolTrust;
import dev.handover.replication.internal.values.VotersAwayException;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import dev.handover.replication.voters.internal.TransportLink;
import dev.handover.replication.voters.internal.VoterStore;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Connects operators' tools to the voters of a cluster, which hold the configuration of its groups. */
public final class VoterClient {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private VoterClient() {}

    /**
     * Returns the store that the voters keep, when most of them answer. Blocks until then, at most for the timeout.
     *
     * @param transport a transport for this store alone, not started; it is closed with the store, also if this method
     *     throws. It needs the secret of the nodes, or a certificate for the name {@code ha-admin}
     * @param cluster the same as {@code HaNode.Builder.cluster} on the nodes
     * @param voters the same as {@code HaNode.Builder.voters} on the nodes, but with an address also for a single voter
     * @throws IOException if most voters do not answer in time; the message names them with the reasons
     * @throws IllegalArgumentException if the voters are not valid
     */
    public static ConfigurationStore connect(Transport transport, String cluster, String voters, Duration timeout)
            throws IOException {
        Environment environment = Environment.ofHolder(transport);
        NodeId self = NodeId.of(NodeId.TOOL + "." + environment.randomUuid());
        VoterStore store;
        try {
            store = VoterStore.of(self, Voters.parse(voters), environment);
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
        Listener listener = new Listener(store, new Hello(cluster, self, environment.randomUuid(), Map.of()));
        store.link(new TransportLink(transport, self, true));
        try {
            transport.requireSecret(new ToolTrust());
            transport.start(self, listener);
            transport.connectTo(new TreeMap<>(store.addresses()));
            listener.await(environment, timeout);
            return store;
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static final class Listener implements TransportListener {
        private final VoterStore store;
        private final Hello hello;
        private final Map<NodeId, String> reasons = new ConcurrentHashMap<>();
        private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();

        Listener(VoterStore store, Hello hello) {
            this.store = store;
            this.hello = hello;
        }

        void await(Environment environment, Duration timeout) throws IOException {
            long end = environment.nanoTime() + timeout.toNanos();
            VoterStatus status = status();
            while (!status.canDecide()) {
                if (environment.nanoTime() - end >= 0) {
                    throw failure(status, timeout);
                }
                try {
                    environment.sleep(PAUSE_NANOS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted", e);
                }
                status = status();
            }
        }

        private IOException failure(VoterStatus status, Duration timeout) {
            Set<NodeId> given = store.addresses().keySet();
            Map<NodeId, String> missing = new TreeMap<>(status.missing());
            missing.replaceAll((node, reason) -> reasons.getOrDefault(node, reason));
            if (!given.containsAll(status.voters())) {
                return new IOException("the list that was given (--voters) is outdated: it names " + given
                        + ", and the voters are " + status.voters()
                        + ". Use the present voters setting of the nodes. Missing: " + missing);
            }
            String problem = "most voters do not answer within " + timeout.toMillis() + " ms: " + missing
                    + (connected.containsAll(missing.keySet())
                            ? ""
                            : ". Compare the names and addresses in this list (--voters) with the present setting of"
                                    + " the nodes, and start the nodes. A voter whose application cannot run can be"
                                    + " started as a witness with its directory (docs/operations/voters.md)."
                                    + " If most voters have"
                                    + " lost their disks, " + RecoverLine.ADVICE);
            Map<Boolean, List<String>> byAnswer = status.voters().stream()
                    .collect(Collectors.partitioningBy(
                            connected::contains, Collectors.mapping(NodeId::value, Collectors.toList())));
            return new VotersAwayException(
                    problem, byAnswer.getOrDefault(true, List.of()), byAnswer.getOrDefault(false, List.of()));
        }

        private VoterStatus status() {
            return store.voterStatus().orElseThrow();
        }

        @Override
        public Hello hello() {
            return hello;
        }

        @Override
        public @Nullable String refusalOf(Hello peer) {
            return null;
        }

        @Override
        public void connected(Hello peer) {
            reasons.remove(peer.node());
            connected.add(peer.node());
            store.connected(peer.node());
        }

        @Override
        public void disconnected(NodeId peer, String reason) {
            connected.remove(peer);
            store.disconnected(peer);
        }

        @Override
        public void refused(NodeId peer) {
            reasons.put(peer, "no process listens there");
        }

        @Override
        public void rejected(NodeId peer, String reason) {
            reasons.put(peer, reason);
        }

        @Override
        public void receivedAll() {}

        @Override
        public void received(Envelope envelope) {
            if (envelope.message() instanceof Message.Registers registers) {
                store.received(envelope.from().node(), registers.content());
            }
        }
    }
}
