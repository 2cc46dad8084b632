package dev.handover.replication.register.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Named registers, on which {@link RegisterGroups} and {@link RegisterRecords} build a configuration store. Any thread.
 * Futures complete, and listeners are called, on a thread of the store.
 */
public interface Registers extends Environment.Holder {
    /** Reads a register linearizably. Fails with an {@link java.io.IOException} if there is no answer in time. */
    CompletableFuture<Register> read(String name);

    /** Changes a register atomically. Fails with an {@link InDoubtException} if the outcome is unknown. */
    <T> CompletableFuture<T> change(String name, RegisterChange<T> change);

    /** Lists the names that begin with the prefix, of the registers that have content. */
    CompletableFuture<SortedSet<String>> names(String prefix);

    /** Calls the listener with the present value, and after changes. The last value is always reported. */
    Registration watch(String name, Consumer<Register> listener);
}
