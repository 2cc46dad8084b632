package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reads, watches and changes the {@link JobCatalog}. Nothing blocks. Any thread. */
final class CatalogStore {
    private static final Logger LOG = Loggers.of(CatalogStore.class);
    private static final int MAX_CONFLICTS = 20;
    private static final Duration MEMORY = Duration.ofHours(1);

    private final RecordStore records;
    private final Environment environment;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable JobCatalog known;

    // Guarded by this:
    private int version;
    /** When each instance was last known to be in the catalog. */
    private final Map<String, Long> listedNanos = new HashMap<>();

    CatalogStore(RecordStore records, Environment environment) {
        this.records = records;
        this.environment = environment;
    }

    RecordStore records() {
        return records;
    }

    Registration watch() {
        return records.watch(JobCatalog.NAME, stored -> take(decode(stored), version(stored), true));
    }

    /** Calls the listener after each change. It must not block. */
    Registration onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    boolean isKnown() {
        return known != null;
    }

    JobCatalog catalog() {
        return Objects.requireNonNullElse(known, JobCatalog.EMPTY);
    }

    /** Returns whether that instance is in the catalog, or has recently left it. */
    synchronized boolean wasListed(String instance) {
        return listedNanos.containsKey(instance);
    }

    /** @param isLatest true for the watch, which also reports the lower version of a restored store */
    private void take(JobCatalog catalog, int itsVersion, boolean isLatest) {
        synchronized (this) {
            if (!isLatest && known != null && itsVersion <= version) {
                return;
            }
            long now = environment.nanoTime();
            listedNanos.values().removeIf(nanos -> now - nanos > MEMORY.toNanos());
            Stream.of(catalog(), catalog)
                    .flatMap(one -> one.entries().values().stream())
                    .flatMap(entry -> entry.holders().keySet().stream())
                    .forEach(instance -> listedNanos.put(instance, now));
            known = catalog;
            version = itsVersion;
        }
        listeners.forEach(Runnable::run);
    }

    private static int version(Optional<VersionedRecord> stored) {
        return stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
    }

    private static JobCatalog decode(Optional<VersionedRecord> stored) {
        try {
            return stored.isEmpty()
                    ? JobCatalog.EMPTY
                    : JobCatalog.decode(stored.get().content());
        } catch (IllegalArgumentException e) {
            LOG.error("{}: {}. The list of jobs begins again; repeat any pause", JobCatalog.NAME, e.getMessage());
            return JobCatalog.EMPTY;
        }
    }

    /** Applies a change to the stored catalog. Fails with what the change throws, or with an {@link IOException}. */
    CompletableFuture<Void> change(UnaryOperator<JobCatalog> change) {
        return change(change, MAX_CONFLICTS);
    }

    private CompletableFuture<Void> change(UnaryOperator<JobCatalog> change, int attempts) {
        return CompletableFuture.completedFuture(JobCatalog.NAME)
                .thenCompose(records::read)
                .thenCompose(stored -> {
                    JobCatalog before = decode(stored);
                    take(before, version(stored), false);
                    JobCatalog after = change.apply(before);
                    if (after.equals(before)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    byte[] content = after.encode(environment.randomUuid().toString());
                    return records.compareAndSet(JobCatalog.NAME, version(stored), content)
                            .thenCompose(outcome -> {
                                if (outcome instanceof RecordOutcome.Applied applied) {
                                    take(after, applied.version(), false);
                                    return CompletableFuture.completedFuture(null);
                                } else if (outcome instanceof RecordOutcome.InDoubt doubt) {
                                    return CompletableFuture.failedFuture(
                                            new IOException("the configuration store has not confirmed the change ("
                                                    + doubt.cause() + "); check the job before you repeat it"));
                                }
                                return attempts > 1
                                        ? change(change, attempts - 1)
                                        : CompletableFuture.failedFuture(new IOException(
                                                "other instances keep changing the list of jobs; try again"));
                            });
                });
    }
}
