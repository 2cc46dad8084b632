package dev.handover.election.zookeeper;

import dev.handover.Configuration;
import dev.handover.Expiring;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.coordination.internal.LeaseStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The store as one node uses it. Nodes may share a session. When a node closes this object, only its own watches and
 * announcements end.
 */
final class NodeStore implements ConfigurationStore, Membership, RecordStore, Expiring, LeaseStore {
    private static final String CLOSED = "the store is closed";

    private final ZooKeeperConfigurationStore store;
    private final NodeId node;
    private final String cluster;
    private final Set<Registration> registrations = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    NodeStore(ZooKeeperConfigurationStore store, NodeId node, String cluster) {
        this.store = store;
        this.node = node;
        this.cluster = cluster;
    }

    @Override
    public ConfigurationStore forNode(NodeId other, String itsCluster) {
        return store.forNode(other, itsCluster);
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        return unlessClosed(() -> store.readDirectly(group));
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        return closed
                ? CompletableFuture.completedFuture(new CasOutcome.InDoubt(CLOSED))
                : store.compareAndSetDirectly(group, expectedVersion, next);
    }

    /**
     * Records a boot, which is the first request of a replica. Therefore a group of another cluster, and a second
     * process with the same name, are refused here.
     */
    @Override
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        return unlessClosed(() -> {
            CompletableFuture<Long> answer = new CompletableFuture<>();
            store.claim(group, replica, cluster, false).whenComplete((claimed, refusal) -> {
                if (refusal != null) {
                    answer.completeExceptionally(refusal);
                    return;
                }
                store.recordBootDirectly(group, replica, bootCounter).whenComplete((before, failure) -> {
                    if (failure == null) {
                        answer.complete(before);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
            });
            return answer;
        });
    }

    @Override
    public CompletableFuture<?> admit(GroupId group, ReplicaId replica) {
        return unlessClosed(() -> store.claim(group, replica, cluster, true));
    }

    @Override
    public CompletableFuture<?> commit() {
        return unlessClosed(store::commit);
    }

    @Override
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return unlessClosed(() -> store.startedNodes(group));
    }

    @Override
    public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        return unlessClosed(() -> store.bootCounters(group));
    }

    @Override
    public CompletableFuture<SortedSet<String>> names() {
        return unlessClosed(() -> store.records().names());
    }

    @Override
    public CompletableFuture<List<GroupId>> groups() {
        return unlessClosed(store::groups);
    }

    @Override
    public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        return unlessClosed(() -> store.forget(group, expectedVersion));
    }

    @Override
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        return untilClosed(store.watch(group, listener));
    }

    @Override
    public Registration watchReachability(Consumer<Reachability> listener) {
        return untilClosed(store.watchReachability(listener));
    }

    @Override
    public String adminOptions() {
        return store.adminOptions();
    }

    @Override
    public CompletableFuture<SortedMap<String, String>> servers() {
        return unlessClosed(store::servers);
    }

    @Override
    public List<Expiry> expiries() {
        return store.expiries();
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public CompletableFuture<Void> announce(Member self) {
        return unlessClosed(() -> store.membership().announce(self));
    }

    @Override
    public CompletableFuture<Void> announce(Member self, DuplicateCheck check) {
        return unlessClosed(() -> store.membership().announce(self, check));
    }

    @Override
    public Registration watch(Consumer<List<Member>> listener) {
        return untilClosed(store.membership().watch(listener));
    }

    @Override
    public RecordStore records() {
        return this;
    }

    @Override
    public CompletableFuture<Optional<VersionedRecord>> read(String name) {
        return unlessClosed(() -> store.records().read(name));
    }

    @Override
    public CompletableFuture<RecordOutcome> compareAndSet(String name, int expectedVersion, byte[] content) {
        RecordStore.checkProposal(name, expectedVersion, content);
        return closed
                ? CompletableFuture.completedFuture(new RecordOutcome.InDoubt(CLOSED))
                : store.records().compareAndSet(name, expectedVersion, content);
    }

    @Override
    public CompletableFuture<RecordOutcome> delete(String name, int expectedVersion) {
        RecordStore.checkDeletion(name, expectedVersion);
        return closed
                ? CompletableFuture.completedFuture(new RecordOutcome.InDoubt(CLOSED))
                : store.records().delete(name, expectedVersion);
    }

    @Override
    public Registration watch(String name, Consumer<Optional<VersionedRecord>> listener) {
        return untilClosed(store.records().watch(name, listener));
    }

    @Override
    public void close() {
        closed = true;
        registrations.forEach(Registration::close);
        store.release(node, this);
    }

    private <T> CompletableFuture<T> unlessClosed(Supplier<CompletableFuture<T>> call) {
        return closed ? CompletableFuture.failedFuture(new IOException(CLOSED)) : call.get();
    }

    private Registration untilClosed(Registration registration) {
        Registration own = new Registration() {
            @Override
            public void close() {
                registrations.remove(this);
                registration.close();
            }
        };
        registrations.add(own);
        if (closed) {
            own.close();
        }
        return own;
    }
}
