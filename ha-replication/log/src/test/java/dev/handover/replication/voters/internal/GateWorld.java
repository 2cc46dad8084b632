package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.Proposer;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterNode;
import dev.handover.replication.register.internal.VoterList;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Hosts of several clusters in one thread, with delays that come from one seed. Each runs registers behind a {@link
 * ClusterGate}. Hosts find each other by port, and have one connection for each node id, as with a real transport.
 */
final class GateWorld implements RegisterNode.World {
    static final long MILLI = 1_000_000;

    private record Step(long at, long order, Runnable action) {}

    /** One connection. */
    private static final class Line {
        long lastArrival;
        boolean closed;
    }

    private final SplittableRandom random;
    private final PriorityQueue<Step> steps =
            new PriorityQueue<>(Comparator.comparingLong(Step::at).thenComparingLong(Step::order));
    private final Map<RegisterNode, Host> hosts = new HashMap<>();
    private final Map<Integer, Host> listening = new HashMap<>();
    private long now;
    private long order;

    /** Longest time of a message. */
    long delayNanos = 5 * MILLI;
    /** Longest time of a sync. */
    long syncNanos = 2 * MILLI;

    GateWorld(long seed) {
        random = new SplittableRandom(seed);
    }

    /** A node with its disk. */
    final class Host implements ClusterGate.Listener {
        final NodeId id;
        final RegisterNode registers;
        /** The contents that it has read. */
        final Set<String> seen = new HashSet<>();

        private final Map<NodeId, Host> peers = new TreeMap<>();
        private final Map<NodeId, Line> lines = new HashMap<>();
        private int port;
        private Voters setting;
        ClusterGate gate;
        ClusterGate.Findings findings;
        boolean replaced;
        /** Whether it dials no other host. */
        boolean isolated;
        /** Longest time in which it checks an address. */
        long checkNanos = 20 * MILLI;
        /** Whether it reads a register after each change, as a watch does. */
        boolean watches;

        Host(String name) {
            id = NodeId.of(name);
            registers = new RegisterNode(GateWorld.this, id);
            hosts.put(registers, this);
        }

        Host start(int at, String voters, ClusterGate.Start start) {
            port = at;
            setting = Voters.parse(voters);
            findings = ClusterGate.Findings.NONE;
            listening.put(port, this);
            gate = new ClusterGate(id, setting, start, this);
            registers.start(setting.nodes(id), start != ClusterGate.Start.WITH_DATA, 2000 * MILLI);
            gate.open(list());
            soon(100 * MILLI, this::dial);
            return this;
        }

        void stop() {
            registers.crash();
            listening.remove(port);
            List.copyOf(peers.keySet()).forEach(this::hangUp);
        }

        /** Returns the list on its disk; null if there is none. */
        VoterList list() {
            return registers.backup().newest();
        }

        /** Stores the content unless the register has one, and notes what it then has. */
        void offer(String content) {
            registers.change(
                    "r/owner",
                    present -> present.content() == null
                            ? Decision.store(content.getBytes(StandardCharsets.US_ASCII), true)
                            : Decision.keep(false),
                    this::note);
        }

        private void note(Proposer.Ended<?> end) {
            if (end instanceof Proposer.Stored<?> stored && stored.register().content() != null) {
                seen.add(new String(stored.register().content(), StandardCharsets.US_ASCII));
            }
        }

        private void soon(long longest, Runnable action) {
            ClusterGate mine = gate;
            after(registers, below(longest), () -> {
                if (registers.isRunning() && gate == mine) {
                    action.run();
                }
            });
        }

        private void dial() {
            setting.addresses().forEach((voter, address) -> {
                Host other = listening.get(address.getPort());
                if (isolated || voter.equals(id) || peers.containsKey(voter)) {
                    return;
                }
                if (other == null) {
                    gate.refused(voter);
                } else if (other.id.equals(voter) && !other.peers.containsKey(id)) {
                    Line line = new Line();
                    peers.put(voter, other);
                    lines.put(voter, line);
                    other.peers.put(id, this);
                    other.lines.put(id, line);
                    gate.connected(voter, false);
                    other.gate.connected(id, false);
                }
            });
            soon(600 * MILLI, this::dial);
        }

        private void hangUp(NodeId peer) {
            Host other = peers.remove(peer);
            if (other != null) {
                lines.remove(peer).closed = true;
                other.peers.remove(id);
                other.lines.remove(id);
                other.gate.disconnected(id);
                if (registers.isRunning()) {
                    gate.disconnected(peer);
                }
            }
        }

        @Override
        public void send(NodeId to, RegisterMessage message) {
            Line line = lines.get(to);
            Host other = peers.get(to);
            if (line != null) {
                line.lastArrival = Math.max(line.lastArrival + 1, now + below(delayNanos));
                after(registers, line.lastArrival - now, () -> {
                    if (!line.closed) {
                        other.gate.received(id, message);
                    }
                });
            }
        }

        @Override
        public void checkAddress(NodeId voter, Consumer<Boolean> isRight) {
            Host connected = peers.get(voter);
            int wanted = setting.addresses().get(voter).getPort();
            soon(checkNanos, () -> isRight.accept(listening.get(wanted) == connected));
        }

        @Override
        public void drop(NodeId peer, String reason) {
            soon(20 * MILLI, () -> hangUp(peer));
        }

        @Override
        public void admitted(NodeId peer) {
            registers.connected(peer);
        }

        @Override
        public void left(NodeId peer) {
            registers.disconnected(peer);
        }

        @Override
        public void deliver(NodeId from, RegisterMessage message) {
            if (message instanceof RegisterMessage.Changed changed) {
                soon(30 * MILLI, () -> changed.names().forEach(name -> registers.read(name, this::note)));
            } else {
                registers.received(from, message);
            }
        }

        @Override
        public void changed(ClusterGate.Findings next) {
            findings = next;
            registers.preventFounding(!next.orphans().isEmpty());
        }

        @Override
        public void replaced(List<NodeId> voters) {
            replaced = true;
        }
    }

    Host host(String name) {
        return new Host(name);
    }

    <T> List<T> shuffled(List<T> all) {
        List<T> left = new ArrayList<>(all);
        List<T> result = new ArrayList<>();
        while (!left.isEmpty()) {
            result.add(left.remove(random.nextInt(left.size())));
        }
        return result;
    }

    void run(long millis) {
        long end = now + millis * MILLI;
        while (!steps.isEmpty() && steps.peek().at <= end) {
            Step step = steps.remove();
            now = step.at;
            step.action.run();
        }
        now = end;
    }

    /** Number of values that voters have accepted. */
    int accepted;

    @Override
    public void accepted(UUID voter, String name, Register register, VoterList list) {
        accepted++;
    }

    @Override
    public void changed(RegisterNode node, List<String> names) {
        Host voter = hosts.get(node);
        voter.peers.forEach((id, peer) -> {
            if (peer.watches) {
                voter.send(id, new RegisterMessage.Changed(names));
            }
        });
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void after(RegisterNode node, long nanos, Runnable action) {
        steps.add(new Step(now + nanos, ++order, action));
    }

    @Override
    public long below(long bound) {
        return random.nextLong(bound);
    }

    @Override
    public void send(RegisterNode from, NodeId to, RegisterMessage message) {
        hosts.get(from).send(to, message);
    }

    @Override
    public void sendToItself(RegisterNode node, RegisterMessage message) {
        hosts.get(node).gate.received(node.id(), message);
    }

    @Override
    public boolean mayUseVoters(RegisterNode node) {
        return hosts.get(node).gate.isUsable();
    }

    @Override
    public long syncNanos(RegisterNode node) {
        return below(syncNanos);
    }
}
