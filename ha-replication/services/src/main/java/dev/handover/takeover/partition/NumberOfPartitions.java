package dev.handover.takeover.partition;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Makes sure that all instances divide the keys in the same way. Otherwise a key could be in two groups at once. The
 * first instance to start writes the division into the record {@code partitions:NAME}, and later ones compare it with
 * their own.
 */
final class NumberOfPartitions {
    private static final long SECONDS = 5;
    /** How long to wait for the first answer: at the first start of a cluster, all voters must run. */
    private static final long FIRST_SECONDS = 60;

    private static final long PAUSE_MILLIS = 100;

    private NumberOfPartitions() {}

    static void agree(Environment environment, RecordStore records, String name, int count) {
        String record = "partitions:" + name;
        String wanted = "crc32c " + count;
        Optional<VersionedRecord> stored = first(environment, name, records, record);
        if (stored.isEmpty()) {
            RecordOutcome outcome = answer(
                    environment,
                    name,
                    records.compareAndSet(record, RecordStore.NOT_EXISTING, wanted.getBytes(StandardCharsets.UTF_8)));
            if (outcome instanceof RecordOutcome.Applied) {
                return;
            }
            stored = answer(
                    environment, name, records.read(record)); // another instance was first, or the answer was lost
        }
        String found = stored.map(value -> new String(value.content(), StandardCharsets.UTF_8))
                .orElse("nothing");
        if (!found.equals(wanted)) {
            throw new IllegalStateException(
                    "partitions " + name + " are divided by '" + found + "', and this instance by '" + wanted
                            + "': start it with that number, or take another name for a new one");
        }
    }

    private static Optional<VersionedRecord> first(
            Environment environment, String name, RecordStore records, String record) {
        long end = environment.nanoTime() + TimeUnit.SECONDS.toNanos(FIRST_SECONDS);
        while (true) {
            try {
                return answer(environment, name, records.read(record));
            } catch (UncheckedIOException e) {
                if (Thread.currentThread().isInterrupted() || environment.nanoTime() - end >= 0) {
                    throw e;
                }
                environment.park(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            }
        }
    }

    private static <T> T answer(Environment environment, String name, CompletableFuture<T> asked) {
        try {
            return environment.get(asked, SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new UncheckedIOException(new IOException(
                    "partitions " + name
                            + ": the configuration store does not tell how many there are; start again when it answers",
                    e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(
                    new IOException("partitions " + name + ": interrupted while the configuration store was asked", e));
        }
    }
}
