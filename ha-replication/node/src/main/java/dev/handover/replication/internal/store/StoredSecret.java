package dev.handover.replication.internal.store;

import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Deletes the secret that previews up to 12 have stored, if their store was a database or they were disposable. No
 * process of this release reads it. Needed for preview-12/stored-database.zip.
 */
final class StoredSecret {
    /** Name of its register in a database, and of its record in other stores. */
    private static final String NAME = "secret";

    private static final long ATTEMPT_SECONDS = 2;

    private final ConfigurationStore store;
    private final boolean mayExist;
    private volatile Registration timer = () -> {};
    /** Used by the timer. */
    private CompletableFuture<Boolean> attempt = CompletableFuture.completedFuture(false);

    StoredSecret(ConfigurationStore store, boolean isDisposable) {
        this.store = store;
        mayExist = isDisposable || store instanceof PolledRegisters.Holder;
    }

    /** Tries until the secret is gone. The node itself reports a store that fails. */
    void deleteInBackground(Environment environment) {
        if (mayExist) {
            timer = environment.timers().every(ATTEMPT_SECONDS, TimeUnit.SECONDS, this::tryAgain);
        }
    }

    private void tryAgain() {
        if (attempt.getNow(false)) {
            close();
        } else if (attempt.isDone()) {
            attempt = delete().exceptionally(failure -> false);
        }
    }

    void close() {
        timer.close();
    }

    /** Completes with whether the secret is gone. */
    private CompletableFuture<Boolean> delete() {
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
