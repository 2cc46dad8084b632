package dev.handover.replication.voters.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Membership;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.recovery.internal.RecoverLine;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterCodec;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RegisterRecords;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.storage.internal.StoppedVoter;
import dev.handover.replication.storage.internal.StoredGroups;
import dev.handover.replication.storage.internal.VoterFile;
import dev.handover.replication.voters.internal.ClusterGate.Start;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A configuration store that a few nodes of the cluster keep themselves, the <em>voters</em>. A change is stored when
 * most voters have it on their disks. Its messages use the connections that the nodes have anyway.
 */
public final class VoterStore implements ConfigurationStore, Environment.Holder {
    /**
     * Size that a message may have: a voter that catches up gets registers until there are 256 KiB, and the last one
     * can be a record of {@link RecordStore#MAX_BYTES}.
     */
    public static final int MAX_MESSAGE_BYTES = 2 * RecordStore.MAX_BYTES + 4096;

    private static final Logger LOG = Loggers.of(VoterStore.class);
    private static final long CLOSE_MILLIS = 2000;
    private static final long LEAVE_MILLIS = 200;

    private final Environment environment;
    private final NodeId self;
    private final Voters setting;
    private final RegisterClient client;
    private final VoterMembers members;
    private final RegisterGroups groups;
    private final RegisterRecords records;
    private final VoterMonitor watch;
    private final Switchboard board;
    private final ClusterGate gate;
    private final @Nullable VoterThread voter;
    private final AtomicBoolean started = new AtomicBoolean();

    /**
     * Opens the store for one node. It votes if it is a voter by its setting, or if it has been one: until the other
     * voters have stored a list without it, they may need it (V10).
     *
     * @param directory of the voter's file
     * @param fresh whether the node has no data of groups yet. Only then new voters are founded with it
     * @throws IOException if the voter's file cannot be opened
     */
    public VoterStore(NodeId self, Voters setting, Path directory, boolean fresh) throws IOException {
        this(Environment.of(directory), self, setting, fresh ? Start.EMPTY : Start.WITH_DATA, directory);
        start();
    }

    private VoterStore(Environment environment, NodeId self, Voters setting, Start start, @Nullable Path directory)
            throws IOException {
        this.environment = environment;
        this.self = self;
        this.setting = setting;
        UUID process = environment.randomUuid();
        List<NodeId> voters = setting.nodes(self);
        board = new Switchboard(environment, self, setting, start);
        gate = board.gate();
        client = new RegisterClient(environment, self, board::send);
        members = new VoterMembers(environment, self, voters, board::send, client::run);
        Path data = directory == null ? null : directory.toAbsolutePath().getParent();
        watch = new VoterMonitor(environment, self, voters, client::run, reason -> withArguments(reason, data));
        if (data != null && StoppedVoter.hasTracesOfRecovery(data)) {
            watch.foundTracesOfRecovery();
        }
        VoterClocks clocks = new VoterClocks(environment, watch::status, board::send, client::run);
        groups = new RegisterGroups(client, process);
        records = new RegisterRecords(client, clocks::now);
        client.afterTurns(watch::checkVoters);
        boolean fresh = start != Start.WITH_DATA;
        voter = directory != null && (voters.contains(self) || VoterFile.exists(directory))
                ? new VoterThread(self, voters, fresh, directory, board::send, this::propose, this::confirm)
                : null;
        board.attach(new Switchboard.Parts(client, members, watch, clocks, voter));
        client.start();
        client.run(() -> members.connected(self));
        if (voter == null) {
            gate.open(null);
        }
    }

    /**
     * Opens the voter's file and begins to vote, if this node is a voter. Further calls have no effect.
     *
     * @throws IOException if the voter's file cannot be opened; the store is then closed
     */
    public void start() throws IOException {
        if (voter != null && started.compareAndSet(false, true)) {
            try {
                gate.open(voter.open());
            } catch (IOException | RuntimeException e) {
                close();
                throw e;
            }
        }
    }

    /**
     * Opens the store for a node with this data directory. New voters are founded only if it has no data of groups:
     * with such data, the groups were kept elsewhere before, and a new store knows nothing of them (V9).
     *
     * @param foundsAnyway whether new voters may be founded nevertheless. Only for a node that joins no group, so that
     *     no group can begin again without its data before an operator has restored its configuration
     * @throws IOException if the voter's file cannot be opened
     */
    public static VoterStore open(NodeId self, Voters setting, Path dataDirectory, boolean foundsAnyway)
            throws IOException {
        VoterStore store = prepare(self, setting, dataDirectory, foundsAnyway);
        store.start();
        return store;
    }

    /**
     * Returns the store that {@link #open} would, but changes nothing on disk and does not vote before {@link #start}.
     * A node starts it when no other check can refuse the node's start.
     *
     * @throws IOException if the voter's file is in use, or was written by another node or a later release
     */
    public static VoterStore prepare(NodeId self, Voters setting, Path dataDirectory, boolean foundsAnyway)
            throws IOException {
        Start start = foundsAnyway
                ? Start.NEW_STORE
                : StoredGroups.haveHistory(dataDirectory) ? Start.WITH_DATA : Start.EMPTY;
        return new VoterStore(
                Environment.of(dataDirectory), self, setting, start, VoterFile.directoryIn(dataDirectory));
    }

    /** Opens the store for a tool, which never votes. The setting must have addresses. */
    public static VoterStore of(NodeId self, Voters setting, Environment environment) {
        if (setting.addresses().isEmpty()) {
            throw new IllegalArgumentException("voters '" + Voters.SELF
                    + "' has no address; write node=host:port with the name and the address of the voter");
        }
        try {
            return new VoterStore(environment, self, setting, Start.EMPTY, null);
        } catch (IOException e) {
            throw new UncheckedIOException("defect: " + self + " has no file", e);
        }
    }

    /**
     * Returns the environment of the process.
     */
    @Override
    public Environment environment() {
        return environment;
    }

    /** Returns the addresses to which a node always connects; without its own. */
    public SortedMap<NodeId, InetSocketAddress> addresses() {
        return setting.addresses();
    }

    /** Begins to send over these connections. */
    public void link(RegisterLink connections) {
        board.link(connections);
    }

    // ---- messages

    /** A connection to another node is there. */
    public void connected(NodeId peer) {
        connected(peer, false);
    }

    /**
     * A connection to another node is there.
     *
     * @param hasHistory whether its greeting names the history of a group
     */
    public void connected(NodeId peer, boolean hasHistory) {
        gate.connected(peer, hasHistory);
    }

    /** The connection to another node is gone. */
    public void disconnected(NodeId peer) {
        gate.disconnected(peer);
    }

    /** Notes that no process listens at the address of another node. */
    public void refused(NodeId peer) {
        gate.refused(peer);
    }

    /** Notes that the process at the address of a voter has another history of one of this node's groups. */
    public void hasOtherHistory(NodeId peer) {
        gate.hasOtherHistory(peer);
    }

    /** Returns whether a connected node belongs to this cluster. Messages of other nodes must be ignored. */
    public boolean admits(NodeId peer) {
        return gate.admits(peer);
    }

    /** A message of this store has come from another node. */
    public void received(NodeId from, byte[] message) {
        try {
            gate.received(from, RegisterCodec.decode(message));
        } catch (IllegalArgumentException e) {
            LOG.warn("[{}] a message of node {} about the voters cannot be read: {}", self, from, e.getMessage());
        }
    }

    private String withArguments(String reason, @Nullable Path data) {
        return data == null || !reason.contains(RecoverLine.ADVICE)
                ? reason
                : RecoverLine.complete(reason, self, data, adminOptions());
    }

    private void propose(VoterList next) {
        client.change(RegisterChange.LIST, RegisterChange.list(next)).whenComplete((result, failure) -> {
            if (result != null && voter != null) {
                LOG.info("[{}] voters: {}", self, result);
                voter.chosen(result);
            }
        });
    }

    private void confirm(String name) {
        client.change(name, RegisterChange.confirm());
    }

    // ---- configurations

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        return groups.read(group);
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        return groups.compareAndSet(group, expectedVersion, next);
    }

    @Override
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        return groups.watch(group, listener);
    }

    @Override
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        return groups.recordBoot(group, replica, bootCounter);
    }

    @Override
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return groups.startedNodes(group);
    }

    @Override
    public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        return groups.bootCounters(group);
    }

    @Override
    public CompletableFuture<List<GroupId>> groups() {
        return groups.groups();
    }

    @Override
    public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        return groups.forget(group, expectedVersion);
    }

    @Override
    public StoreDescription description() {
        return new StoreDescription("the voters", true, setting.option(self, members.address()));
    }

    @Override
    public CompletableFuture<SortedMap<String, String>> servers() {
        SortedMap<String, String> hosts = new TreeMap<>();
        setting.addresses().forEach((voter, address) -> hosts.put(voter.value(), address.getHostString()));
        return CompletableFuture.completedFuture(hosts);
    }

    @Override
    public Membership membership() {
        return members;
    }

    @Override
    public RecordStore records() {
        return records;
    }

    @Override
    public Optional<VoterStatus> voterStatus() {
        return Optional.of(watch.status());
    }

    @Override
    public Registration watchReachability(Consumer<Reachability> listener) {
        return watch.listen(listener);
    }

    /**
     * Has the voters forget this node, which would otherwise stay announced for ten seconds. Call it before the
     * connections are closed. Waits until it was sent.
     */
    public void leave() {
        environment.join(
                environment.timers().completeOnTimeout(members.leave(), null, LEAVE_MILLIS, TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        if (client.isClosed()) {
            return;
        }
        leave();
        client.close(CLOSE_MILLIS);
        if (voter != null) {
            voter.close(CLOSE_MILLIS);
        }
        board.close();
    }
}
