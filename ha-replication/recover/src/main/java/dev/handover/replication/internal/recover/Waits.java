package dev.handover.replication.internal.recover;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for answers and for time, and turns what goes wrong into an {@link IOException}. */
final class Waits {
    private Waits() {}

    /** Returns the answer of a store. */
    static <T> T answer(ConfigurationStore store, CompletableFuture<T> future) throws IOException {
        String name = store.description().name();
        String remedy = ". If its data is lost, start it empty at the same address. Then repeat the command";
        try {
            return Environment.ofHolder(store).get(future, RecoverySettings.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(name + " did not answer: " + IoErrors.reason(e) + remedy, e);
        } catch (TimeoutException e) {
            throw new IOException(
                    name + " did not answer within " + RecoverySettings.TIMEOUT.toSeconds() + " s" + remedy, e);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Stores a record, whatever it had before. */
    static void put(ConfigurationStore store, String name, byte[] content) throws IOException {
        int version = answer(store, store.records().read(name))
                .map(VersionedRecord::version)
                .orElse(RecordStore.NOT_EXISTING);
        if (!(answer(store, store.records().compareAndSet(name, version, content)) instanceof RecordOutcome.Applied)) {
            throw new IOException(store.description().name() + " has not confirmed the record '" + name
                    + "'. Check that the command runs only once on each host, and repeat it");
        }
    }

    static void sleep(Environment environment, Duration time) throws IOException {
        try {
            environment.sleep(time.toNanos());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted; repeat the command");
    }
}
