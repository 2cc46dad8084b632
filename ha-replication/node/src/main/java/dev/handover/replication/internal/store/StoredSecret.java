package dev.handover.replication.internal.store;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.VersionedRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The secret that nodes of preview 12 store and prove, if their store is a database or they are disposable. */
final class StoredSecret {
    /** Name of its register in a database, and of its record in other stores. */
    private static final String NAME = "secret";

    private static final int BYTES = 32;

    private StoredSecret() {}

    /** Reads it. The list is empty if there is none. */
    static CompletableFuture<List<byte[]>> read(ConfigurationStore store) {
        CompletableFuture<Optional<byte[]>> content = store instanceof PolledRegisters.Holder database
                ? database.registers().read(NAME).thenApply(register -> Optional.ofNullable(register.content()))
                : store.records().read(NAME).thenApply(found -> found.map(VersionedRecord::content));
        return content.thenApply(
                found -> found.filter(bytes -> bytes.length >= BYTES).stream().toList());
    }

    /** Deletes it. Completes with whether it is gone. */
    static CompletableFuture<Boolean> delete(ConfigurationStore store) {
        if (store instanceof PolledRegisters.Holder database) {
            return database.registers()
                    .change(
                            NAME,
                            present -> present.content() == null ? Decision.keep(true) : Decision.store(null, true));
        }
        return store.records()
                .read(NAME)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : store.records()
                                .delete(NAME, found.get().version())
                                .thenApply(RecordOutcome.Applied.class::isInstance));
    }
}
