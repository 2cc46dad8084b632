package dev.handover.spring.internal.testing;

import dev.handover.Configuration;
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
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.coordination.VoterStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the configuration store that a test can cut. While it is cut, nothing can be read or changed.
 * Watchers are notified when it is restored.
 */
public final class CuttableStore implements ConfigurationStore {
    private static final String CUT = "cut off from the configuration store by the test";

    private final ConfigurationStore real;
    private final Connection connection;

    public CuttableStore(ConfigurationStore real) {
        this(real, new Connection());
    }

    private CuttableStore(ConfigurationStore real, Connection connection) {
        this.real = real;
        this.connection = connection;
    }

    public void cut(boolean value) {
        connection.cut = value;
        if (!value) {
            connection.watches.forEach(Held::release);
        }
    }

    /** State shared by a store and the stores that {@link #forNode} returns. */
    private static final class Connection {
        private final List<Held<?>> watches = new CopyOnWriteArrayList<>();
        private volatile boolean cut;
    }

    /**
     * Forwards values to a listener. While the connection is cut, it keeps the newest value until the connection is
     * restored.
     */
    private static final class Held<T> implements Consumer<T> {
        private final Connection connection;
        private final Consumer<T> listener;
        private @Nullable T newest;

        Held(Connection connection, Consumer<T> listener) {
            this.connection = connection;
            this.listener = listener;
        }

        @Override
        public synchronized void accept(T value) {
            if (connection.cut) {
                newest = value;
            } else {
                newest = null;
                listener.accept(value);
            }
        }

        synchronized void release() {
            T value = newest;
            if (value != null) {
                accept(value);
            }
        }
    }

    private <T> Registration watched(Held<T> held, Registration registration) {
        connection.watches.add(held);
        return () -> {
            connection.watches.remove(held);
            registration.close();
        };
    }

    private <T> CompletableFuture<T> unlessCut(Supplier<CompletableFuture<T>> call) {
        return connection.cut ? CompletableFuture.failedFuture(new IOException(CUT)) : call.get();
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        return unlessCut(() -> real.read(group));
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        return connection.cut
                ? CompletableFuture.completedFuture(new CasOutcome.InDoubt(CUT))
                : real.compareAndSet(group, expectedVersion, next);
    }

    @Override
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        Held<VersionedConfiguration> held = new Held<>(connection, listener);
        return watched(held, real.watch(group, held));
    }

    @Override
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        return unlessCut(() -> real.recordBoot(group, replica, bootCounter));
    }

    @Override
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return unlessCut(() -> real.startedNodes(group));
    }

    @Override
    public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        return unlessCut(() -> real.bootCounters(group));
    }

    @Override
    public CompletableFuture<List<GroupId>> groups() {
        return unlessCut(real::groups);
    }

    @Override
    public Optional<VoterStatus> voterStatus() {
        return real.voterStatus();
    }

    @Override
    public StoreDescription description() {
        return real.description();
    }

    @Override
    public String adminOptions() {
        return real.adminOptions();
    }

    @Override
    public CompletableFuture<SortedMap<String, String>> servers() {
        return real.servers();
    }

    @Override
    public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        return unlessCut(() -> real.forget(group, expectedVersion));
    }

    @Override
    public ConfigurationStore forNode(NodeId node, String cluster) {
        return new CuttableStore(real.forNode(node, cluster), connection);
    }

    @Override
    public Membership membership() {
        Membership members = real.membership();
        return new Membership() {
            @Override
            public CompletableFuture<Void> announce(Member self) {
                return members.announce(self);
            }

            @Override
            public CompletableFuture<Void> announce(Member self, DuplicateCheck check) {
                return members.announce(self, check);
            }

            @Override
            public Registration watch(Consumer<List<Member>> listener) {
                Held<List<Member>> held = new Held<>(connection, listener);
                return watched(held, members.watch(held));
            }
        };
    }

    @Override
    public RecordStore records() {
        RecordStore records = real.records();
        return new RecordStore() {
            @Override
            public CompletableFuture<Optional<VersionedRecord>> read(String name) {
                return unlessCut(() -> records.read(name));
            }

            @Override
            public CompletableFuture<RecordOutcome> compareAndSet(String name, int expectedVersion, byte[] content) {
                return connection.cut
                        ? CompletableFuture.completedFuture(new RecordOutcome.InDoubt(CUT))
                        : records.compareAndSet(name, expectedVersion, content);
            }

            @Override
            public CompletableFuture<RecordOutcome> delete(String name, int expectedVersion) {
                return connection.cut
                        ? CompletableFuture.completedFuture(new RecordOutcome.InDoubt(CUT))
                        : records.delete(name, expectedVersion);
            }

            @Override
            public CompletableFuture<SortedSet<String>> names() {
                return unlessCut(records::names);
            }

            @Override
            public CompletableFuture<Long> clockMillis() {
                return unlessCut(records::clockMillis);
            }

            @Override
            public Registration watch(String name, Consumer<Optional<VersionedRecord>> listener) {
                Held<Optional<VersionedRecord>> held = new Held<>(connection, listener);
                return watched(held, records.watch(name, held));
            }
        };
    }

    @Override
    public Registration watchReachability(Consumer<Reachability> listener) {
        return real.watchReachability(listener);
    }

    @Override
    public void close() {
        real.close();
    }
}
