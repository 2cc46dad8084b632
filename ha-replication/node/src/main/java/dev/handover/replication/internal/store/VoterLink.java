package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.RegisterLink;
import dev.handover.replication.voters.internal.TransportLink;
import dev.handover.replication.voters.internal.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a configuration store that the nodes run themselves to the transport of this node, and passes the same
 * events to the {@link DatabaseLink}. With ZooKeeper, it does nothing. Any thread.
 */
public final class VoterLink implements RegisterLink {
    private final NodeId node;
    private final Transport transport;
    private final TransportLink sender;
    private final DatabaseLink database;
    private final Supplier<Collection<? extends ReplicaContext>> replicas;
    private final Consumer<NodeId> onAdmission;
    private final @Nullable VoterStore store;
    private final Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
    /** The processes that are connected as voters. */
    private final Map<NodeId, UUID> incarnations = new ConcurrentHashMap<>();
    /** Voters whose histories are being compared with those of this node. */
    private final Set<NodeId> comparing = ConcurrentHashMap.newKeySet();

    public VoterLink(
            ConfigurationStore configurationStore,
            NodeId node,
            Transport transport,
            Supplier<Collection<? extends ReplicaContext>> replicas,
            Consumer<NodeId> onAdmission) {
        this.onAdmission = onAdmission;
        this.node = node;
        this.transport = transport;
        this.replicas = replicas;
        sender = new TransportLink(transport, node, false);
        database = new DatabaseLink(configurationStore, node, transport);
        store = configurationStore instanceof VoterStore voters ? voters : null;
        if (store != null) {
            addresses.putAll(store.addresses());
            addresses.remove(node);
            store.link(this);
        }
    }

    /** Returns the addresses of the voters. The transport always connects to them. */
    public Map<NodeId, InetSocketAddress> addresses() {
        return addresses;
    }

    /** Lets the voter of this node open its file. */
    public void start() {
        if (store != null) {
            try {
                store.start();
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "node " + node + " cannot open the voter's file: " + IoErrors.reason(e), e);
            }
        }
    }

    public void connected(Hello peer) {
        database.connected(peer.node());
        if (store != null) {
            if (addresses.containsKey(peer.node())) {
                incarnations.put(peer.node(), peer.incarnation());
            }
            store.connected(peer.node(), peer.groups().values().stream().anyMatch(log -> log.lineage() != null));
        }
    }

    public void disconnected(NodeId peer) {
        database.disconnected(peer);
        if (store != null) {
            incarnations.remove(peer);
            store.disconnected(peer);
        }
    }

    public void refused(NodeId peer) {
        if (store != null) {
            store.refused(peer);
        }
    }

    /** Finds out whether a voter that cannot be connected has another history of one of this node's groups. */
    public void rejected(NodeId peer) {
        VoterStore voters = store;
        InetSocketAddress address = addresses.get(peer);
        if (voters == null || address == null || !comparing.add(peer)) {
            return;
        }
        try {
            transport.greetingAt(peer, address).thenAccept(answer -> {
                comparing.remove(peer);
                if (answer.filter(this::hasOtherHistory).isPresent()) {
                    voters.hasOtherHistory(peer);
                }
            });
        } catch (UnsupportedOperationException e) {
            // The peer stays in the set, so this transport is not asked again.
        }
    }

    private boolean hasOtherHistory(Hello voter) {
        return replicas.get().stream().anyMatch(replica -> {
            Hello.GroupIdentity theirs = voter.groups().get(replica.group());
            UUID ours = replica.lineage();
            return theirs != null && theirs.lineage() != null && ours != null && !ours.equals(theirs.lineage());
        });
    }

    /** Returns whether a connected node belongs to this cluster. */
    public boolean admits(NodeId peer) {
        return store == null || store.admits(peer);
    }

    @Override
    public void send(NodeId to, byte[] message) {
        sender.send(to, message);
    }

    @Override
    public CompletableFuture<Boolean> isAtItsAddress(NodeId voter) {
        InetSocketAddress address = addresses.get(voter);
        UUID connected = incarnations.get(voter);
        if (address == null || connected == null) {
            return CompletableFuture.completedFuture(false);
        }
        try {
            return transport.greetingAt(voter, address).thenApply(answer -> answer.filter(
                            hello -> hello.incarnation().equals(connected))
                    .isPresent());
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(true); // as Transport.greetingAt documents
        }
    }

    @Override
    public void admitted(NodeId peer) {
        onAdmission.accept(peer);
    }

    @Override
    public void drop(NodeId peer, String reason) {
        transport.reject(peer, reason);
    }

    @Override
    public void replaced(String reason) {
        for (ReplicaContext replica : replicas.get()) {
            if (replica.standing().configuration() != null) { // the others cannot start without their voters
                replica.post(new Event.DataLost(reason));
            }
        }
    }

    /** Ends the announcement of this node, before its connections are closed. */
    public void leave() {
        database.leave();
        if (store != null) {
            store.leave();
        }
    }

    public void received(NodeId from, Message.Registers message) {
        database.received(from, message);
        if (store != null) {
            store.received(from, message.content());
        }
    }
}
