package dev.handover.archive.rehearsal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A configuration store in memory, for a single node. It keeps no records. Everything runs on one thread, which ends
 * with the store.
 */
final class PrivateStore implements ConfigurationStore, Membership, Environment.Holder {
    private final Environment environment;
    private final ExecutorService executor;
    private final Map<GroupId, VersionedConfiguration> configurations = new HashMap<>();
    private final Map<ReplicaId, Long> boots = new HashMap<>();
    private final Map<Object, Watch> watches = new LinkedHashMap<>();

    private final Runnable whenClosed;

    PrivateStore(Environment environment) {
        this(environment, () -> {});
    }

    /**
     * Creates a store.
     *
     * @param whenClosed called once, when the node that uses this store has ended
     */
    PrivateStore(Environment environment, Runnable whenClosed) {
        this.environment = environment;
        this.whenClosed = whenClosed;
        executor = environment.newPool("handover-rehearsal-store", 1, Duration.ofMinutes(1));
    }

    @Override
    public Environment environment() {
        return environment;
    }

    private record Watch(GroupId group, Consumer<VersionedConfiguration> listener) {}

    private <T> CompletableFuture<T> later(Supplier<T> task) {
        try {
            return environment.<T>newFuture().completeAsync(task, executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IOException("the store is closed", e));
        }
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        return later(() -> Optional.ofNullable(configurations.get(group)));
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        return later(() -> {
            VersionedConfiguration now = configurations.get(group);
            if ((now == null ? NOT_EXISTING : now.version()) != expectedVersion) {
                return new CasOutcome.Conflict(now);
            }
            VersionedConfiguration stored = new VersionedConfiguration(rehearsed(next), expectedVersion + 1);
            configurations.put(group, stored);
            List.copyOf(watches.values()).stream()
                    .filter(watch -> watch.group.equals(group))
                    .forEach(watch -> watch.listener.accept(stored));
            return new CasOutcome.Applied(stored);
        });
    }

    /**
     * Replaces the reason of a forced recovery. The node logs the reason several times, and the original one says that
     * data was lost.
     */
    private static Configuration rehearsed(Configuration next) {
        return !next.isForcedRecovery()
                ? next
                : new Configuration(
                        next.lineage(),
                        next.epoch(),
                        next.leader(),
                        next.inSync(),
                        next.minInSync(),
                        next.featureLevel(),
                        next.nonce(),
                        Configuration.FORCED_RECOVERY + ": rehearsal of a restore",
                        next.leaseNanos(),
                        next.removed(),
                        next.spare());
    }

    @Override
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        Object key = new Object();
        later(() -> {
            watches.put(key, new Watch(group, listener));
            VersionedConfiguration now = configurations.get(group);
            if (now != null) {
                listener.accept(now);
            }
            return key;
        });
        return () -> later(() -> Optional.ofNullable(watches.remove(key)));
    }

    @Override
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        return later(() -> Optional.ofNullable(boots.put(replica, bootCounter)).orElse(0L));
    }

    /** Returns only the node of the rehearsal. Therefore, it does not warn that there is no second copy. */
    @Override
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return later(() -> boots.keySet().stream().map(ReplicaId::node).collect(Collectors.toCollection(TreeSet::new)));
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public CompletableFuture<Void> announce(Member self) {
        return CompletableFuture.completedFuture(null);
    }

    /** Reports an empty list, because there are no other nodes. */
    @Override
    public Registration watch(Consumer<List<Member>> listener) {
        later(() -> {
            listener.accept(List.of());
            return listener;
        });
        return () -> {};
    }

    @Override
    public void close() {
        if (!executor.isShutdown()) {
            executor.shutdown();
            whenClosed.run();
        }
    }
}
