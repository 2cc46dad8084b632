package dev.handover.coordination;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Stores one {@link Configuration} per group, which is changed only by compare-and-set. This is the only place where
 * consensus is reached. All methods are asynchronous and may be called from any thread. Futures complete, and listeners
 * are called, on the store's own threads, and must not block them. Every future completes within the store's operation
 * time-out. A future that fails has changed nothing that a read could not find out.
 *
 * <p>A store must keep every component of a configuration. Without {@code spare}, a failover can lose writes.
 */
public interface ConfigurationStore extends AutoCloseable {
    /** A boot counter above all others, for an identity that was refused and stays refused; see {@link #recordBoot}. */
    long CONDEMNED = Long.MAX_VALUE;

    /** The expected version if there must be no configuration yet. */
    int NOT_EXISTING = -1;

    /**
     * Reads the newest configuration, linearizably: the result includes everything that was stored before the call.
     *
     * <p>A running node also calls this every two seconds to see whether the store answers.
     *
     * @return empty if the group has none. Fails with an {@link java.io.IOException} if the store cannot be reached,
     *     and with a {@link StoreRefusedException} if the content cannot be read; its message names the path and the
     *     content
     */
    CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group);

    /**
     * Stores {@code next} if the stored version is still {@code expectedVersion} ({@link #NOT_EXISTING}: if nothing is
     * stored). A missing answer is not a failure of the future, but the result {@link CasOutcome.InDoubt}. After it has
     * reported a conflict, the store must not repeat the write in a way that could still store the proposal.
     */
    CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next);

    /**
     * Calls the listener with the present configuration and after every change, one call at a time. Changes in quick
     * succession may be reported as one. The last one is always reported, also after a lost connection.
     */
    Registration watch(GroupId group, Consumer<VersionedConfiguration> listener);

    /**
     * Records that this replica has started with this boot counter, and returns the highest counter that was recorded
     * for the same identity before (0 if none). The same process gets the same answer again. An answer that is not
     * below {@code bootCounter} means that the volume was rolled back or copied (R12). The record is then {@link
     * #CONDEMNED}, because the refused start has raised the counter on the disk, and the next start would pass.
     */
    CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter);

    /**
     * Returns the nodes that have ever started with the group, as recorded by {@link #recordBoot}, sorted by name.
     * Fails with an {@link java.io.IOException} if the store cannot be reached.
     *
     * @throws UnsupportedOperationException if this store cannot tell
     */
    default CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        throw new UnsupportedOperationException(getClass().getName() + " does not list the nodes of group " + group);
    }

    /**
     * Returns the highest boot counter of each replica that has started with the group, as recorded by {@link
     * #recordBoot}. For operators' tools. Fails with an {@link java.io.IOException} if the store cannot be reached.
     *
     * @throws UnsupportedOperationException if this store cannot tell
     */
    default CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        throw new UnsupportedOperationException(getClass().getName() + " does not list the boots of group " + group);
    }

    /**
     * Removes everything that is stored about a group: its configuration, if its version is still {@code
     * expectedVersion} ({@link #NOT_EXISTING}: if there is none), and its boot records. Either all or nothing is
     * removed. This is for operators, when none of the group's nodes is running. Its remaining data cannot be used any
     * more.
     *
     * @return names of what was removed, as the store uses them; fails with an {@link java.io.IOException} if the group
     *     has changed or the store does not answer
     * @throws UnsupportedOperationException if this store does not support it
     */
    default CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot remove group " + group);
    }

    /**
     * Returns the groups of which the store has a configuration or boot records, sorted by name. Fails with an {@link
     * java.io.IOException} if the store cannot be reached.
     *
     * @throws UnsupportedOperationException if this store cannot tell
     */
    default CompletableFuture<List<GroupId>> groups() {
        throw new UnsupportedOperationException(getClass().getName() + " does not list groups");
    }

    /** Returns the state of the nodes that keep this store; empty if it is another service. */
    default Optional<VoterStatus> voterStatus() {
        return Optional.empty();
    }

    /** Returns how messages for operators name this store. */
    default StoreDescription description() {
        return StoreDescription.ZOOKEEPER;
    }

    /** Returns the options with which {@code ha-admin} connects to this store, with its real addresses if possible. */
    default String adminOptions() {
        return description().option();
    }

    /**
     * Returns the servers of which most must answer for this store to work: the name of each, with its host. The
     * result is empty if they are not known, which is the default.
     */
    default CompletableFuture<SortedMap<String, String>> servers() {
        return CompletableFuture.completedFuture(new TreeMap<>());
    }

    /** Returns the registry of nodes, over the same connection. It is closed with the store. */
    Membership membership();

    /**
     * Returns the store of small records other than configurations, over the same connection. Its watches end with this
     * store.
     *
     * @throws UnsupportedOperationException if this store has none
     */
    default RecordStore records() {
        throw new UnsupportedOperationException(getClass().getName() + " keeps no records");
    }

    /**
     * Calls the listener with whether the store answers, now and after every change, one call at a time. Of changes in
     * quick succession, the last one is always reported. This is for display only: neither a leader nor a follower acts
     * on it (R14). A store that cannot tell never calls the listener.
     */
    default Registration watchReachability(Consumer<Reachability> listener) {
        return () -> {};
    }

    /**
     * Returns this store for one node. {@code HaNode} calls this when it starts, and closes the result when it ends. If
     * nodes of one process can share a store, each gets its own view here, and the last one closes the connection. The
     * default is this store itself.
     *
     * @param cluster the name in {@code HaNode.Builder.cluster}; a store may refuse a group of another cluster
     * @throws IllegalStateException if the node cannot use the store, because it is closed or a node of this name uses
     *     it; the message says which
     */
    default ConfigurationStore forNode(NodeId node, String cluster) {
        return this;
    }

    /** Closes the connection and ends all watches. Futures in progress complete. Closing twice has no effect. */
    @Override
    void close();
}
