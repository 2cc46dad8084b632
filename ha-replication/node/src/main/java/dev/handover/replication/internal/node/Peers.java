package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreDescription;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.history.HistorySearch;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.questions.OpsChannel;
import dev.handover.replication.internal.releases.CheckResponder;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.store.PeerAdmission;
import dev.handover.replication.internal.store.VoterLink;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.Reply;
import dev.handover.replication.protocol.internal.Message.Status;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the other nodes: their addresses, the connections to them, and the messages that arrive from them. Any
 * thread.
 */
public final class Peers implements TransportListener {
    private static final Logger LOG = Loggers.of(Peers.class);
    private static final byte[] NOTHING = {};
    private static final UUID NO_LOG = new UUID(0, 0);
    private static final long MAX_WAITING_BYTES = 64L << 20;
    private static final int MESSAGE_OVERHEAD = 512;
    /** Maximal number of reasons for a refused connection that are logged for one node until it is connected. */
    private static final int MAX_REASONS = 8;

    /** Maximal number of nodes for which such reasons are kept. Strangers may come under ever new names. */
    private static final int MAX_REJECTED = 256;

    /** A message for one group. Its bytes are counted until it is processed. */
    private final class Incoming extends Task {
        private final Replica replica;
        private final Envelope envelope;
        private final long bytes;

        Incoming(Replica replica, Envelope envelope, long bytes) {
            this.replica = replica;
            this.envelope = envelope;
            this.bytes = bytes;
        }

        @Override
        public void run() {
            waitingBytes.addAndGet(-bytes);
            replica.driver().received(envelope);
        }
    }

    /**
     * A change of a connection. There is one class for all cases, so that the first connection loads it before a
     * failover.
     */
    private final class News extends Task {
        static final int CONNECTED = 0;
        static final int DISCONNECTED = 1;
        static final int REFUSED = 2;
        static final int ADMITTED = 3;

        private final int what;
        private final NodeId peer;
        private final String reason;

        News(int what, NodeId peer, String reason) {
            this.what = what;
            this.peer = peer;
            this.reason = reason;
        }

        @Override
        public void run() {
            if (what == CONNECTED || what == DISCONNECTED) {
                node.loop().connectionChanged(peer);
                node.slowness().connectionChanged(peer);
            }
            for (NodeLoop.Member replica : List.copyOf(node.loop().replicas())) {
                if (what == CONNECTED) {
                    replica.connected(peer);
                } else if (what == DISCONNECTED) {
                    replica.disconnected(peer, reason);
                } else if (what == ADMITTED) {
                    replica.admitted(peer);
                } else {
                    replica.step(new Event.PeerRefused(peer));
                }
            }
        }
    }

    private final NodeRuntime node;
    private final AdminRequests desk;
    private final Inspections inspections;
    private final OpsChannel operations;
    private final VoterLink voters;
    private final HistorySearch histories;
    private final @Nullable SitePeers site;
    private final UUID incarnation;
    private final PeerAdmission admission;
    private final Map<NodeId, Hello> connected = new ConcurrentHashMap<>();
    /** Known nodes that were connected and no longer are. */
    private final Set<NodeId> gone = ConcurrentHashMap.newKeySet();
    /** Nodes whose host has refused a connection since the last one was lost. */
    private final Set<NodeId> refusing = ConcurrentHashMap.newKeySet();

    private final Map<NodeId, InetSocketAddress> addresses = new HashMap<>();
    private final Map<NodeId, Set<String>> rejections = new ConcurrentHashMap<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private volatile List<Member> members = List.of();
    private volatile List<NodeId> connectedIds = List.of();
    private volatile boolean isolated;
    private volatile boolean transfersAllowed = true;
    private volatile boolean transfersHeld;
    /** The registered nodes, and those that are no longer registered but may still be running. */
    private final Map<NodeId, Member> remembered = new ConcurrentHashMap<>();

    Peers(NodeRuntime node) {
        this.node = node;
        incarnation = node.membership().replaced().newIncarnation();
        admission = new PeerAdmission(node.environment(), node.configurationStore(), node.self(), incarnation);
        desk = new AdminRequests(node);
        inspections = new Inspections(node, node::replica);
        operations = new OpsChannel(
                node.environment(), node.self(), node.options().cluster(), node.transport(), node.maxMessageBytes());
        site = node.sitePeers();
        voters = new VoterLink(
                node.configurationStore(), node.self(), node.transport(), node::replicas, peer -> node.loop()
                        .post(new News(News.ADMITTED, peer, "")));
        histories = new HistorySearch(
                node.environment(),
                node.self(),
                node.transport(),
                node.configurationStore(),
                connected.values(),
                this::hasEnded);
    }

    HistorySearch histories() {
        return histories;
    }

    PeerAdmission admission() {
        return admission;
    }

    /** Returns the nodes to which there are connections. */
    List<NodeId> connected() {
        return connectedIds;
    }

    private void connectionsChanged() {
        synchronized (connected) {
            connectedIds = connected.keySet().stream().sorted().toList();
        }
    }

    /**
     * Returns whether the node's last connected process has ended, because its host refuses connections. False if
     * unknown. Without an earlier connection, the address that refuses may be an outdated one.
     */
    public boolean hasEnded(NodeId peer) {
        return refusing.contains(peer) && !connected.containsKey(peer);
    }

    /** Returns the registered nodes, as they were last read. */
    List<Member> members() {
        return members;
    }

    /** Returns the last known registration of that node. Any thread. */
    @Nullable
    Member memberOf(NodeId peer) {
        return remembered.get(peer);
    }

    /** Returns the last known address of that node's transport. Any thread. */
    @Nullable
    InetSocketAddress addressOf(NodeId peer) {
        Member member = memberOf(peer);
        return member == null ? null : InetSocketAddress.createUnresolved(member.host(), member.port());
    }

    /**
     * Updates the registered nodes and their addresses. A node that is no longer in the list is kept while it is
     * connected or in a group's in-sync set, because a lost session of the configuration store does not mean that a
     * node has failed (R14).
     */
    synchronized void members(List<Member> members) {
        Set<GroupId> affected = MemberChange.groupsIfOnlyThose(this.members, members);
        this.members = List.copyOf(members);
        node.trust().learn(members);
        histories.members(this.members);
        Map<NodeId, InetSocketAddress> named = new TreeMap<>();
        for (Member announced : members) {
            Member member = peerOf(announced);
            remembered.put(member.node(), member);
            if (!member.node().equals(node.self())) {
                named.put(member.node(), InetSocketAddress.createUnresolved(member.host(), member.port()));
            }
        }
        addresses
                .keySet()
                .removeIf(peer -> !named.containsKey(peer)
                        && !connected.containsKey(peer)
                        && !node.joined().countsOn(peer));
        addresses.putAll(named);
        for (NodeId peer : List.copyOf(gone)) {
            if (!isDialled(peer)) {
                gone.remove(peer);
                rejections.remove(peer);
            }
        }
        remembered.keySet().removeIf(peer -> !peer.equals(node.self()) && !addresses.containsKey(peer));
        node.loop().run(() -> {
            for (Replica replica : node.replicas()) {
                if ((affected == null || affected.contains(replica.group()))
                        && replica.driver().hasStarted()) {
                    replica.driver().nodesChanged();
                }
            }
        });
        if (node.idCheck().mayConnect(members)) {
            connect();
        }
        node.drains().completeIfDrained();
    }

    /**
     * Returns the process to connect to for a registered id. This is the previous process if only that one has a group
     * of this node. The new one may then belong to another application that uses the same ids, and hide the previous
     * one. If it is the same process after a restart, it connects by itself, and announces the group when it has joined
     * it.
     */
    private Member peerOf(Member announced) {
        Member former = remembered.get(announced.node());
        if (former == null || former.port() == announced.port() && former.host().equals(announced.host())) {
            return announced;
        }
        return hasGroupOfThisNode(former) && !hasGroupOfThisNode(announced) ? former : announced;
    }

    private boolean hasGroupOfThisNode(Member member) {
        return node.replicas().stream().anyMatch(replica -> member.logs().containsKey(replica.group()));
    }

    /** Returns whether that node has announced a group that this one has joined. */
    boolean sharesGroupWith(NodeId peer) {
        Member member = memberOf(peer);
        return member != null && hasGroupOfThisNode(member);
    }

    private boolean isDialled(NodeId peer) {
        return addresses.containsKey(peer) || voters.addresses().containsKey(peer);
    }

    /** Returns whether a node is registered, connected, or in the in-sync set of a group of this node. */
    public boolean isPresent(NodeId peer) {
        return connected.containsKey(peer)
                || members.stream().anyMatch(member -> member.node().equals(peer))
                || node.joined().countsOn(peer);
    }

    /**
     * Forgets the nodes that are gone. A node that was still connected or in sync when its registration ended would
     * otherwise be dialled until the registry changes again.
     */
    synchronized void forgetGone() {
        connected.values().forEach(admission::retain);
        refusing.removeIf(peer -> !isDialled(peer)); // first, so that the evidence outlasts the dialling
        if (!addresses.keySet().stream().allMatch(this::isPresent)) {
            reprocessMembers();
        }
    }

    /** Processes the registered nodes again. */
    synchronized void reprocessMembers() {
        members(members);
    }

    /** For a drill: ends all connections and refuses new ones, or allows them again. */
    public synchronized void isolate(boolean cut) {
        isolated = cut;
        connect();
    }

    /** Returns whether a drill has cut all connections. */
    boolean isIsolated() {
        return isolated;
    }

    /** Ends the announcement of this node, if it needs connections for that. Blocks for a moment. */
    void leave() {
        voters.leave();
    }

    /** Starts this node's voter, and begins to connect to the others, through which all nodes are found. */
    void start() throws IOException {
        node.membership().replaced().askVoters(node.transport());
        startVoter();
    }

    private synchronized void startVoter() {
        voters.start();
        if (!voters.addresses().isEmpty() || site != null) {
            connect();
        }
    }

    private void connect() {
        Map<NodeId, InetSocketAddress> all = new TreeMap<>(addresses);
        all.putAll(voters.addresses());
        if (site != null) {
            all.putAll(site.setting().nodes());
        }
        node.transport().connectTo(isolated ? Map.of() : all);
    }

    /** Returns whether the leadership may be transferred to a preferred node now (R23). */
    boolean transfersToPreferred() {
        boolean wanted = transfersAllowed && !transfersHeld;
        return node.options().transferToPreferred()
                && (wanted || node.membership().isDraining());
    }

    /** Returns false while a person has stopped automatic actions. */
    public boolean allowsAutomaticTransfers() {
        return transfersAllowed;
    }

    /** Sets whether the leadership may be transferred to a preferred node. A draining node transfers it in any case. */
    public void allowPreferredTransfers(boolean allowed) {
        if (transfersAllowed != allowed) {
            transfersAllowed = allowed;
            node.loop().run(() -> node.loop().replicas().forEach(NodeLoop.Member::nodesChanged));
        }
    }

    /** Sets whether transfers to a preferred node wait, because an error budget burns. */
    public void holdPreferredTransfers(boolean held) {
        if (transfersHeld != held) {
            transfersHeld = held;
            node.loop().run(() -> node.loop().replicas().forEach(NodeLoop.Member::nodesChanged));
        }
    }

    /** Implements {@code ReplicaHost.ranks}. */
    SortedMap<NodeId, Integer> ranks(GroupId group, Set<NodeId> favoured, @Nullable NodeId leader) {
        Set<NodeId> slow = node.slowness().slowNodes();
        return LeaderRanks.of(
                remembered.values(), group, favoured, member -> slow.contains(member) && !member.equals(leader));
    }

    @Override
    public Hello hello() {
        Map<GroupId, Hello.GroupIdentity> groups = new TreeMap<>();
        for (Replica replica : node.replicas()) {
            groups.put(replica.group(), new Hello.GroupIdentity(replica.self().logId(), replica.lineage()));
        }
        return new Hello(node.options().cluster(), node.self(), incarnation, groups);
    }

    @Override
    public String storeOptions() {
        return node.configurationStore().adminOptions();
    }

    @Override
    public CompletableFuture<?> examine(Hello peer) {
        return admission.examine(peer);
    }

    @Override
    public @Nullable String refusalOf(Hello peer) {
        if (isolated && !peer.node().isTool()) {
            return "node " + node.self() + " is isolated for some seconds, for a drill";
        }
        if (node.idCheck().refusal() != null && !peer.node().isTool()) {
            return "this process has stopped its replicas, because another one runs as node " + node.self();
        }
        if (!peer.cluster().equals(node.options().cluster())) {
            return "node " + node.self() + " belongs to cluster '"
                    + node.options().cluster() + "', node " + peer.node() + " to cluster '" + peer.cluster()
                    + "'; correct the cluster name or the address of one of them"
                    + (StoreDescription.ZOOKEEPER.equals(node.store())
                            ? ". Two clusters that share a ZooKeeper need a path of their own each"
                                    + " (ZooKeeperConfigurationStore.Builder.cluster)"
                            : "");
        }
        if (peer.node().equals(node.self()) && !peer.incarnation().equals(incarnation)) {
            return "two processes call themselves node " + node.self() + "; give each its own node id";
        }
        if (site != null && site.isOfOtherSite(peer.node())) {
            return null; // it has its own store and its own lineages
        }
        String stranger = admission.refusalOf(peer);
        stranger = stranger == null ? node.idCheck().refusalOf(peer) : stranger;
        if (stranger != null) {
            return stranger;
        }

        for (Replica replica : node.replicas()) {
            Hello.GroupIdentity theirs = peer.groups().get(replica.group());
            // With a store lease, the register decides which history counts, and the other node may not have read it.
            UUID ours = replica.guarantees().hasStoreLease() ? null : replica.lineage();
            // R12: histories never mix
            if (theirs != null && theirs.lineage() != null && ours != null && !ours.equals(theirs.lineage())) {
                if (Succession.replaces(ours, theirs.lineage()) || Succession.replaces(theirs.lineage(), ours)) {
                    return "'ha-admin recover' has replaced the history of group " + replica.group() + " on node "
                            + (Succession.replaces(ours, theirs.lineage()) ? peer.node() : node.self())
                            + ". Restart that node: it then sets its log aside. If the command was"
                            + " interrupted, repeat it";
                }
                return "group " + replica.group() + " has lineage " + ours + " on node " + node.self() + " and "
                        + theirs.lineage() + " on node " + peer.node()
                        + ": one of the data directories belongs to another history; "
                        + "compare with the group's configuration (ha-admin config show). On the node with the other"
                        + " lineage: " + RebuildAdvice.REPLACE_DIRECTORY;
            }
        }
        return null;
    }

    @Override
    public void lost(String reason) {
        node.failure().transportLost(reason);
    }

    @Override
    public void connected(Hello peer) {
        if (site != null && site.isOfOtherSite(peer.node())) {
            rejections.remove(peer.node());
            site.connectionChanged(peer.node(), true);
            return;
        }
        voters.connected(peer);
        if (peer.node().isTool()) {
            admission.showPresence();
            return;
        }
        connected.put(peer.node(), peer);
        connectionsChanged();
        gone.remove(peer.node());
        refusing.remove(peer.node());
        rejections.remove(peer.node());
        node.loop().post(new News(News.CONNECTED, peer.node(), ""));
    }

    @Override
    public void disconnected(NodeId peer, String reason) {
        if (site != null && site.isOfOtherSite(peer)) {
            site.connectionChanged(peer, false);
            return;
        }
        voters.disconnected(peer);
        if (peer.isTool()) {
            return;
        }
        connected.remove(peer);
        connectionsChanged();
        gone.add(peer);
        node.loop().post(new News(News.DISCONNECTED, peer, reason));
    }

    @Override
    public void refused(NodeId peer) {
        if (site != null && site.isOfOtherSite(peer)) {
            return;
        }
        if (gone.contains(peer)) {
            refusing.add(peer); // before the news, which lets others look
        }
        node.loop().post(new News(News.REFUSED, peer, ""));
        voters.refused(peer);
    }

    @Override
    public void rejected(NodeId peer, String reason) {
        // The connection is retried repeatedly, and each side words its refusals differently. Each reason is logged
        // once.
        if (rejections.size() >= MAX_REJECTED) {
            rejections.clear();
        }
        Set<String> said = rejections.computeIfAbsent(peer, any -> new CopyOnWriteArraySet<>());
        if (said.size() < MAX_REASONS && said.add(reason)) {
            LOG.warn("[{}] no connection with node {}: {}", node.self(), peer, reason);
        }
        if (peer.equals(node.self())) {
            admission.showPresence(); // so the other process sees whether it uses this database
        }
        voters.rejected(peer);
    }

    @Override
    public void duplicate(NodeId id, String detail) {
        if (admission.isActive() && id.equals(node.self())) {
            // It may use a copy of the database, which is no problem of this cluster. Otherwise, it stops itself.
            rejected(id, "another process has this id, and uses this database or a copy of it; see its log");
        } else {
            node.idCheck().seen(id, detail);
        }
    }

    @Override
    public void receiving(NodeId peer) {
        node.loop().run(() -> node.loop().receiving(peer));
    }

    @Override
    public void received(Envelope envelope) {
        NodeId from = envelope.from().node();
        if (envelope.message() instanceof Message.Site message) {
            if (site != null) {
                site.received(from, envelope.group(), message, remembered.containsKey(from) && voters.admits(from));
            }
        } else if (site == null || !site.isOfOtherSite(from)) { // the other site must not reach replicas or voters
            receivedFromOwnSite(envelope);
        }
    }

    public OpsChannel operations() {
        return operations;
    }

    private void receivedFromOwnSite(Envelope envelope) {
        Message message = envelope.message();
        if (message instanceof Message.Registers registers) {
            voters.received(envelope.from().node(), registers);
            return;
        }
        if (!envelope.from().node().isTool() && !voters.admits(envelope.from().node())) {
            if (message instanceof Message.Forward forward) { // its sender would wait until its time-out
                refuse(envelope, forward, Status.NOT_LEADER, NO_LOG);
            }
            return; // it may belong to another cluster
        }
        if (node.shutdown().jobs().lingering().received(envelope) || operations.received(envelope)) {
            return;
        }
        if (message instanceof Message.AdminRequest request) {
            if (Inspections.isFor(envelope, request)) {
                inspections.received(envelope, request);
            } else {
                desk.received(envelope, request);
            }
            return;
        }
        if (envelope.from().node().isTool()) {
            return; // tools send nothing to replicas
        }
        if (message instanceof Message.Timings timings) {
            node.slowness().received(envelope.from().node(), timings);
            return;
        }
        if (message instanceof Message.Beat beat) {
            node.loop().postQuietly(new Worker.RunnableTask(() -> node.loop()
                    .beat(envelope.from().node(), beat)));
            return;
        }
        Replica replica = node.replica(envelope.group());
        if (replica == null) {
            receivedWithoutReplica(envelope);
            return;
        }
        if (message instanceof Message.Append append && !append.entries().isEmpty()) {
            compareClocks(replica, envelope.from().node(), append.entries());
        }
        long bytes = MESSAGE_OVERHEAD + message.contentBytes();
        if (waitingBytes.addAndGet(bytes) > MAX_WAITING_BYTES && !(message instanceof Message.Replies)) {
            waitingBytes.addAndGet(-bytes);
            if (message instanceof Message.Forward forward) {
                refuse(envelope, forward, Status.OVERLOADED, replica.self().logId());
            }
            return; // the same as a lost message: the core repeats it
        }
        if (!node.loop().postQuietly(new Incoming(replica, envelope, bytes))) {
            waitingBytes.addAndGet(-bytes);
        }
    }

    /** Answers what a caller waits for. Any other message for a group that is not joined counts as lost. */
    private void receivedWithoutReplica(Envelope envelope) {
        if (envelope.message() instanceof Message.Forward forward) {
            refuse(envelope, forward, Status.NOT_LEADER, NO_LOG);
        }
        Message answer = CheckResponder.answerWithoutReplica(envelope.message());
        if (answer != null) {
            ReplicaId self = new ReplicaId(node.self(), NO_LOG);
            node.transport().send(envelope.from().node(), new Envelope(envelope.group(), self, answer));
        }
    }

    @Override
    public void receivedAll() {
        node.loop().received();
    }

    private void refuse(Envelope envelope, Message.Forward forward, Status status, UUID logId) {
        List<Reply> replies = new ArrayList<>();
        for (Proposal proposal : forward.proposals()) {
            replies.add(new Reply(proposal.tag(), status, NOTHING));
        }
        node.transport()
                .send(
                        envelope.from().node(),
                        new Envelope(
                                envelope.group(), new ReplicaId(node.self(), logId), new Message.Replies(replies)));
    }

    /** Compares the clocks. Entries that arrive at an in-sync follower were proposed immediately before. */
    private static void compareClocks(Replica replica, NodeId leader, List<LogEntry> entries) {
        if (replica.standing().role() == Role.FOLLOWER) {
            replica.board()
                    .clock()
                    .arrived(
                            entries.get(entries.size() - 1).timestamp(),
                            replica.node().wallClockMillis(),
                            replica.environment().nanoTime(),
                            leader);
        }
    }

    /** Returns why there is no connection with that node, as the end of a message; empty if none was refused. */
    String refusalOf(@Nullable NodeId peer) {
        Set<String> reasons = peer == null ? null : rejections.get(peer);
        String newest = "";
        for (String reason : reasons == null ? Set.<String>of() : reasons) {
            newest = ", no connection with node " + peer + ": " + reason;
        }
        return newest;
    }
}
