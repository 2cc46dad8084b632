package dev.handover.testkit.internal.memory;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A configuration store for tests in one JVM. Each node gets its own connection ({@link #connect}). Closing a
 * connection ends its watches and its membership. The store can be made unreachable. Everything runs on one thread.
 */
public final class InMemoryConfigurationStore implements AutoCloseable {
    private static final Duration IDLE = Duration.ofMinutes(1);

    private final Environment environment;
    private final ExecutorService executor;
    private final Map<GroupId, VersionedConfiguration> configurations = new HashMap<>();
    private final Map<String, Long> boots = new HashMap<>();
    private final Map<Connection, Member> members = new LinkedHashMap<>();
    private final InMemoryRecords records;
    private final List<Watch> watches = new ArrayList<>();
    private final List<MemberWatch> memberWatches = new ArrayList<>();
    private volatile boolean reachable = true;
    private volatile @Nullable String refusal;
    private final AtomicLong reads = new AtomicLong();

    private record Watch(Connection owner, GroupId group, Consumer<VersionedConfiguration> listener) {}

    private record MemberWatch(Connection owner, Consumer<List<Member>> listener) {}

    /** Creates an empty store. */
    public InMemoryConfigurationStore() {
        this(Environment.SYSTEM);
    }

    /** Creates an empty store that runs on a thread of this environment. */
    public InMemoryConfigurationStore(Environment environment) {
        this.environment = environment;
        executor = environment.newPool("in-memory-configuration-store", 1, IDLE);
        records = new InMemoryRecords(executor, environment);
    }

    /** Returns a new connection, for one node. */
    public ConfigurationStore connect() {
        return new Connection();
    }

    /**
     * Sets whether the store is reachable. While it is not, reads fail, compare-and-sets have no effect and an unknown
     * outcome, and watches are not notified.
     */
    public void reachable(boolean value) {
        reachable = value;
        if (value) {
            run(this::notifyConfigurationWatches);
            records.refresh();
        }
    }

    /** Sets whether the store is reachable over one connection of {@link #connect}. */
    public void reachable(ConfigurationStore connection, boolean value) {
        Connection one = (Connection) connection;
        one.cut = !value;
        if (value) {
            run(this::notifyConfigurationWatches);
            records.refresh();
        }
    }

    /** Lets the store answer, but refuse all reads and changes for this reason; null to accept them again. */
    public void refusal(@Nullable String reason) {
        refusal = reason;
    }

    private void notifyConfigurationWatches() {
        for (Watch watch : List.copyOf(watches)) {
            VersionedConfiguration now = configurations.get(watch.group);
            if (now != null && watch.owner.usable.getAsBoolean()) {
                watch.listener.accept(now);
            }
        }
        notifyMemberWatches();
    }

    /** Returns the stored configuration. */
    public Optional<Configuration> configuration(GroupId group) {
        return environment.join(
                later(() -> Optional.ofNullable(configurations.get(group)).map(VersionedConfiguration::configuration)));
    }

    /** Returns how often a configuration was read. */
    public long reads() {
        return reads.get();
    }

    /** Returns the configuration with its version, for {@link #restore}; empty if the group has none. */
    public Optional<VersionedConfiguration> backup(GroupId group) {
        return environment.join(later(() -> Optional.ofNullable(configurations.get(group))));
    }

    /** Restores a backup, as an operator does. Watches are not notified. */
    public void restore(GroupId group, Optional<VersionedConfiguration> backup) {
        environment.join(later(
                () -> backup.map(old -> configurations.put(group, old)).orElseGet(() -> configurations.remove(group))));
    }

    /** Removes the group's configuration, as if the group had never existed. */
    public void forget(GroupId group) {
        environment.join(later(() -> configurations.remove(group)));
    }

    /** Ends the thread. */
    @Override
    public void close() {
        executor.shutdownNow();
    }

    private void run(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            if (!executor.isShutdown()) {
                throw e;
            }
        }
    }

    private <T> CompletableFuture<T> later(Supplier<T> task) {
        CompletableFuture<T> future = environment.newFuture();
        try {
            executor.execute(() -> future.complete(task.get()));
        } catch (RejectedExecutionException e) {
            future.completeExceptionally(new IOException("the store is closed", e));
        }
        return future;
    }

    private <T> CompletableFuture<T> ifReachable(Connection connection, Supplier<T> task) {
        CompletableFuture<T> future = environment.newFuture();
        run(() -> {
            if (refusal != null) {
                future.completeExceptionally(new StoreRefusedException(refusal));
            } else if (connection.usable.getAsBoolean()) {
                future.complete(task.get());
            } else {
                future.completeExceptionally(new IOException("the store cannot be reached"));
            }
        });
        if (executor.isShutdown()) {
            future.completeExceptionally(new IOException("the store is closed"));
        }
        return future;
    }

    private void notifyMemberWatches() {
        Map<NodeId, Member> sorted = new TreeMap<>();
        members.values().forEach(member -> sorted.put(member.node(), member));
        List<Member> list = List.copyOf(sorted.values());
        for (MemberWatch watch : List.copyOf(memberWatches)) {
            if (watch.owner.usable.getAsBoolean()) {
                watch.listener.accept(list);
            }
        }
    }

    private final class Connection implements ConfigurationStore, Membership, Environment.Holder {
        private volatile boolean closed;
        private volatile boolean cut;
        private final BooleanSupplier usable = () -> reachable && !closed && !cut;

        @Override
        public Environment environment() {
            return environment;
        }

        @Override
        public RecordStore records() {
            return records.connect(usable);
        }

        @Override
        public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
            reads.incrementAndGet();
            return ifReachable(this, () -> Optional.ofNullable(configurations.get(group)));
        }

        @Override
        public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
            return ifReachable(this, () -> swap(group, expectedVersion, next))
                    .exceptionally(failure -> new CasOutcome.InDoubt(String.valueOf(failure.getMessage())));
        }

        private CasOutcome swap(GroupId group, int expectedVersion, Configuration next) {
            VersionedConfiguration now = configurations.get(group);
            int version = now == null ? NOT_EXISTING : now.version();
            if (version != expectedVersion) {
                return new CasOutcome.Conflict(now);
            }
            VersionedConfiguration stored = new VersionedConfiguration(next, version + 1);
            configurations.put(group, stored);
            for (Watch watch : List.copyOf(watches)) {
                if (watch.group.equals(group)) {
                    run(() -> {
                        if (!watch.owner.cut) {
                            watch.listener.accept(stored);
                        }
                    });
                }
            }
            return new CasOutcome.Applied(stored);
        }

        @Override
        public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
            Watch watch = new Watch(this, group, listener);
            run(() -> {
                watches.add(watch);
                VersionedConfiguration now = configurations.get(group);
                if (now != null && usable.getAsBoolean()) {
                    listener.accept(now);
                }
            });
            return () -> run(() -> watches.remove(watch));
        }

        @Override
        public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
            return ifReachable(this, () -> {
                String key = group + " " + replica.node() + " " + replica.logId();
                long before = boots.getOrDefault(key, 0L);
                boots.put(key, before < bootCounter ? bootCounter : CONDEMNED);
                return before;
            });
        }

        @Override
        public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
            return ifReachable(this, () -> {
                boots.keySet().removeIf(key -> key.startsWith(group + " "));
                return configurations.remove(group) == null ? List.of() : List.of(group.value());
            });
        }

        @Override
        public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
            return ifReachable(this, () -> boots.keySet().stream()
                    .map(key -> key.split(" "))
                    .filter(key -> key[0].equals(group.value()))
                    .map(key -> NodeId.of(key[1]))
                    .collect(Collectors.toCollection(TreeSet::new)));
        }

        @Override
        public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
            return ifReachable(this, () -> {
                Map<ReplicaId, Long> counters = new HashMap<>();
                boots.forEach((key, counter) -> {
                    String[] words = key.split(" ");
                    if (words[0].equals(group.value())) {
                        counters.put(new ReplicaId(NodeId.of(words[1]), UUID.fromString(words[2])), counter);
                    }
                });
                return counters;
            });
        }

        @Override
        public CompletableFuture<List<GroupId>> groups() {
            return ifReachable(
                    this, () -> configurations.keySet().stream().sorted().toList());
        }

        @Override
        public Membership membership() {
            return this;
        }

        @Override
        public CompletableFuture<Void> announce(Member self) {
            return later(() -> {
                if (!closed) {
                    members.put(this, self);
                    notifyMemberWatches();
                }
                return null;
            });
        }

        @Override
        public Registration watch(Consumer<List<Member>> listener) {
            MemberWatch watch = new MemberWatch(this, listener);
            run(() -> {
                memberWatches.add(watch);
                notifyMemberWatches();
            });
            return () -> run(() -> memberWatches.remove(watch));
        }

        @Override
        public void close() {
            closed = true;
            run(() -> {
                watches.removeIf(watch -> watch.owner == this);
                memberWatches.removeIf(watch -> watch.owner == this);
                records.forget(usable);
                if (members.remove(this) != null) {
                    notifyMemberWatches();
                }
            });
        }
    }
}
