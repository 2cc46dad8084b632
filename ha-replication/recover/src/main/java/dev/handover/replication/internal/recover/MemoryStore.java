package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.Membership;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RegisterRecords;
import dev.handover.replication.register.internal.Registers;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VoterRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The registers of stopped voters, as a configuration store without nodes. All answers are immediate. One thread. */
final class MemoryStore implements ConfigurationStore, Environment.Holder {
    private final Environment environment;
    private final String option;
    private final UUID process;
    private final SortedMap<String, Register> values = new TreeMap<>();
    private final RegisterGroups groups;
    private final RegisterRecords records;

    private final class Values implements Registers {
        @Override
        public Environment environment() {
            return environment;
        }

        @Override
        public CompletableFuture<Register> read(String name) {
            return CompletableFuture.completedFuture(values.getOrDefault(name, Register.NONE));
        }

        @Override
        public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
            return read(name).thenApply(present -> {
                RegisterChange.Decision<T> decision = change.apply(present);
                if (decision.store()) {
                    put(name, present.version() + 1, decision.content());
                }
                return decision.result();
            });
        }

        @Override
        public CompletableFuture<SortedSet<String>> names(String prefix) {
            SortedSet<String> names = new TreeSet<>(values.keySet());
            names.removeIf(name -> !name.startsWith(prefix));
            return CompletableFuture.completedFuture(names);
        }

        @Override
        public Registration watch(String name, Consumer<Register> listener) {
            throw new UnsupportedOperationException("the registers of stopped voters cannot be watched");
        }
    }

    /** Creates an empty store that no message names. */
    MemoryStore(Environment environment) {
        this(environment, "");
    }

    /** Creates an empty store. {@code option} is how {@code ha-admin} finds these voters. */
    MemoryStore(Environment environment, String option) {
        this.environment = environment;
        this.option = option;
        process = environment.randomUuid();
        Values registers = new Values();
        groups = new RegisterGroups(registers, process);
        records = new RegisterRecords(
                registers, () -> CompletableFuture.completedFuture(environment.currentTimeMillis()));
    }

    /** Sets a register, in the first ballot of a new store. */
    void put(String name, int version, byte @Nullable [] content) {
        if (content == null) {
            values.remove(name);
        } else {
            values.put(name, new Register(new Ballot(1, 1, process), process, 0, version, content));
        }
    }

    /** Returns the content of a voter's file that has these registers, and votes in this first list of a store. */
    List<VoterRecord> asFile(VoterList list) {
        List<VoterRecord> all = new ArrayList<>(List.of(new VoterRecord.Limit(1), new VoterRecord.Joined(list)));
        values.forEach((name, register) -> all.add(new VoterRecord.Saved(name, register)));
        return all;
    }

    @Override
    public Environment environment() {
        return environment;
    }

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
        return new StoreDescription("the voters", true, option);
    }

    @Override
    public RecordStore records() {
        return records;
    }

    @Override
    public Membership membership() {
        return new Membership() {
            @Override
            public CompletableFuture<Void> announce(Member self) {
                throw new UnsupportedOperationException("no node can run with stopped voters");
            }

            @Override
            public Registration watch(Consumer<List<Member>> listener) {
                listener.accept(List.of());
                return () -> {};
            }
        };
    }

    @Override
    public void close() {}
}
