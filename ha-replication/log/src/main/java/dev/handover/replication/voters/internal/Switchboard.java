package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.register.internal.RegisterCodec;
import dev.handover.replication.register.internal.RegisterMessage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects the parts of a {@link VoterStore} with the other nodes, through the {@link ClusterGate}. Any thread. */
final class Switchboard implements ClusterGate.Listener {
    /** The parts that receive messages. */
    record Parts(
            RegisterClient client,
            VoterMembers members,
            VoterMonitor watch,
            VoterClocks clocks,
            @Nullable VoterThread voter) {}

    private final Environment environment;
    private final NodeId self;
    private final ClusterGate gate;
    private volatile Parts parts;
    private volatile RegisterLink link = (to, message) -> {};

    @SuppressWarnings("NullAway.Init") // the parts need this object, and are attached before they are started
    Switchboard(Environment environment, NodeId self, Voters setting, ClusterGate.Start start) {
        this.environment = environment;
        this.self = self;
        gate = new ClusterGate(self, setting, start, this);
    }

    void attach(Parts all) {
        parts = all;
    }

    void link(RegisterLink connections) {
        link = connections;
    }

    ClusterGate gate() {
        return gate;
    }

    void close() {
        link.close();
    }

    @Override
    public void send(NodeId to, RegisterMessage message) {
        if (to.equals(self)) {
            gate.received(self, message);
        } else {
            link.send(to, RegisterCodec.encode(message));
        }
    }

    @Override
    public void checkAddress(NodeId voter, Consumer<Boolean> isRight) {
        link.isAtItsAddress(voter).thenAccept(isRight);
    }

    @Override
    public void drop(NodeId peer, String reason) {
        link.drop(peer, reason);
    }

    @Override
    public void admitted(NodeId peer) {
        connectionChanged(peer, true);
        link.admitted(peer);
    }

    @Override
    public void left(NodeId peer) {
        connectionChanged(peer, false);
    }

    /** Both changes share a lambda, so that a failover does not have to link one. */
    private void connectionChanged(NodeId peer, boolean isConnected) {
        Parts to = parts;
        to.client.connectionChanged(peer, isConnected);
        to.client.run(() -> {
            if (isConnected) {
                to.members.connected(peer);
            } else {
                to.members.disconnected(peer);
                to.watch.disconnected(peer);
            }
        });
        if (to.voter != null) {
            to.voter.connectionChanged(peer, isConnected);
        }
    }

    @Override
    public void deliver(NodeId from, RegisterMessage message) {
        Parts to = parts;
        if (message instanceof RegisterMessage.Members list) {
            to.client.run(() -> to.members.received(from, list));
        } else if (message instanceof RegisterMessage.AskTime ask) {
            send(from, new RegisterMessage.TimeIs(ask.id(), environment.currentTimeMillis()));
        } else if (message instanceof RegisterMessage.TimeIs time) {
            to.client.run(() -> to.clocks.received(time));
        } else if (message instanceof RegisterMessage.Answer || message instanceof RegisterMessage.Changed) {
            to.client.received(from, message);
        } else if (to.voter != null) {
            to.voter.received(from, message);
        }
        if (message instanceof RegisterMessage.Here here) {
            if (gate.isUsable()) { // V17: without a list, the proposer asks no voter
                to.client.received(from, here);
            }
            to.client.run(() -> to.watch.onPresence(from, here)); // after the list, which decides whether it counts
        }
    }

    @Override
    public void changed(ClusterGate.Findings findings) {
        Parts to = parts;
        to.client.run(() -> to.watch.found(findings));
        if (to.voter != null) {
            to.voter.preventFounding(!findings.orphans().isEmpty());
        }
    }

    @Override
    public void replaced(List<NodeId> voters) {
        link.replaced("The voters " + voters + " have another history than this node: they have lost their files"
                + " and were founded again, or their addresses now belong to another cluster. Two leaders must not"
                + " serve, so this replica has stopped itself. Its data is unchanged. Check the voters setting. If"
                + " 'ha-admin recover' has run without this node, restart it. Otherwise " + RecoverLine.ADVICE);
    }
}
