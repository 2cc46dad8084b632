package dev.handover.replication.register.internal;

import dev.handover.Registration;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Small records, each in a register of its own. A record that was deleted and created again continues its versions. */
public final class RegisterRecords implements RecordStore, Environment.Holder {
    /** The beginning of the names of the records' registers. */
    public static final String PREFIX = "r/";

    private final Registers registers;
    private final Supplier<CompletableFuture<Long>> clock;

    /** Creates the records of a store, whose {@link #clockMillis} is {@code clock}. */
    public RegisterRecords(Registers registers, Supplier<CompletableFuture<Long>> clock) {
        this.registers = registers;
        this.clock = clock;
    }

    @Override
    public Environment environment() {
        return registers.environment();
    }

    private static @Nullable VersionedRecord recordOf(Register register) {
        byte[] content = register.content();
        return content == null ? null : new VersionedRecord(content.clone(), register.version());
    }

    @Override
    public CompletableFuture<Optional<VersionedRecord>> read(String name) {
        return registers
                .read(PREFIX + RecordStore.checkName(name))
                .thenApply(found -> Optional.ofNullable(recordOf(found)));
    }

    @Override
    public CompletableFuture<RecordOutcome> compareAndSet(String name, int expectedVersion, byte[] content) {
        RecordStore.checkProposal(name, expectedVersion, content);
        byte[] copy = content.clone();
        return change(name, present -> {
            VersionedRecord now = recordOf(present);
            int version = now == null ? NOT_EXISTING : now.version();
            if (version == expectedVersion) {
                return Decision.store(copy, new RecordOutcome.Applied(present.version() + 1));
            }
            boolean own = now != null // proposed again after a lost answer
                    && Arrays.equals(now.content(), copy)
                    && (version == expectedVersion + 1 || expectedVersion == NOT_EXISTING);
            return Decision.keep(own ? new RecordOutcome.Applied(version) : new RecordOutcome.Conflict(now));
        });
    }

    @Override
    public CompletableFuture<RecordOutcome> delete(String name, int expectedVersion) {
        RecordStore.checkDeletion(name, expectedVersion);
        return change(name, present -> {
            VersionedRecord now = recordOf(present);
            if (now == null) {
                return Decision.keep(new RecordOutcome.Applied(NOT_EXISTING));
            }
            return now.version() == expectedVersion
                    ? Decision.store(null, new RecordOutcome.Applied(NOT_EXISTING))
                    : Decision.keep(new RecordOutcome.Conflict(now));
        });
    }

    @Override
    public CompletableFuture<SortedSet<String>> names() {
        return registers.names(PREFIX).thenApply(names -> {
            SortedSet<String> own = new TreeSet<>();
            names.forEach(name -> own.add(name.substring(PREFIX.length())));
            return own;
        });
    }

    private CompletableFuture<RecordOutcome> change(String name, RegisterChange<RecordOutcome> change) {
        return registers
                .change(PREFIX + name, change)
                .exceptionally(failure -> new RecordOutcome.InDoubt(RegisterGroups.reason(failure)));
    }

    @Override
    public CompletableFuture<Long> clockMillis() {
        return clock.get();
    }

    @Override
    public Registration watch(String name, Consumer<Optional<VersionedRecord>> listener) {
        return registers.watch(
                PREFIX + RecordStore.checkName(name),
                register -> listener.accept(Optional.ofNullable(recordOf(register))));
    }
}
