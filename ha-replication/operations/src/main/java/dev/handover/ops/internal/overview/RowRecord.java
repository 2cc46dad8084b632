package dev.handover.ops.internal.overview;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The newest rows of a table, in one record of the configuration store, where they outlast all instances. */
public record RowRecord(RecordStore records, String name, int kept) {
    private static final Logger LOG = Loggers.of(RowRecord.class);
    private static final int ATTEMPTS = 8;

    /** Returns the rows, the newest first. */
    public CompletableFuture<List<Row>> read() {
        return records.read(name).thenApply(this::decode);
    }

    /** Stores the rows, each only once. Fails with an {@link IOException} if that is not confirmed. */
    public CompletableFuture<List<Row>> add(List<Row> rows) {
        return add(rows, ATTEMPTS);
    }

    private CompletableFuture<List<Row>> add(List<Row> rows, int attempts) {
        return records.read(name)
                .thenCompose(stored -> {
                    List<Row> next = Stream.concat(rows.stream(), decode(stored).stream())
                            .distinct()
                            .limit(kept)
                            .toList();
                    return records.compareAndSet(
                            name,
                            stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING),
                            Row.encode(next).getBytes(StandardCharsets.UTF_8));
                })
                .thenCompose(outcome -> {
                    if (outcome instanceof RecordOutcome.Applied) {
                        return CompletableFuture.completedFuture(rows);
                    }
                    return attempts > 1 && outcome instanceof RecordOutcome.Conflict
                            ? add(rows, attempts - 1)
                            : CompletableFuture.failedFuture(
                                    new IOException("the store has not confirmed the record " + name));
                });
    }

    private List<Row> decode(Optional<VersionedRecord> stored) {
        try {
            return stored.map(one -> Row.decode(new String(one.content(), StandardCharsets.UTF_8)))
                    .orElse(List.of());
        } catch (IllegalArgumentException e) {
            LOG.warn("the record {} is damaged, and the next write replaces it: {}", name, e.getMessage());
            return List.of();
        }
    }
}
