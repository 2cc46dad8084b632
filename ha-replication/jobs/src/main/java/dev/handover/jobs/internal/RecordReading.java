package dev.handover.jobs.internal;

import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One reading of a {@link ScheduleRecord}.
 *
 * @param key the part of the name under which it is, or is to be, stored
 * @param record null if there is none
 */
record RecordReading(RecordName name, String key, int version, @Nullable ScheduleRecord record) {
    private static final Logger LOG = Loggers.of(ScheduleStore.class);

    /**
     * Finds the record among these names. Fails if the store does not answer, or a record that may hold an unfinished
     * run cannot be understood.
     */
    static CompletableFuture<RecordReading> read(RecordStore records, List<RecordName> names) {
        return names.stream()
                .map(name -> read(records, name))
                .reduce((one, other) -> one.thenCombine(other, RecordReading::later))
                .orElseThrow();
    }

    /** Released versions have left a second record behind when a catch-up was added or removed. */
    private RecordReading later(RecordReading other) {
        if (record == null || other.record == null) {
            return other.record == null ? this : other;
        }
        return other.record.progress().position().isAfter(record.progress().position()) ? other : this;
    }

    private static CompletableFuture<RecordReading> read(RecordStore records, RecordName name) {
        if (!name.hasCatchUp()) {
            return read(records, name, name.own());
        }
        return read(records, name, name.shared()).thenCompose(shared -> {
            String owner = shared.record == null ? "" : shared.record.owner();
            return owner.equals(name.own())
                    ? CompletableFuture.completedFuture(shared)
                    : read(records, name, name.own())
                            .thenApply(own -> own.record == null && owner.isEmpty() ? shared : own);
        });
    }

    private static CompletableFuture<RecordReading> read(RecordStore records, RecordName name, String key) {
        return CompletableFuture.completedFuture(key) // a closed store throws instead of failing its future
                .thenCompose(records::read)
                .thenApply(stored -> stored.isEmpty()
                        ? new RecordReading(name, key, RecordStore.NOT_EXISTING, null)
                        : new RecordReading(
                                name, key, stored.get().version(), decode(key, name.hasCatchUp(), stored.get())));
    }

    private static @Nullable ScheduleRecord decode(String name, boolean hasCatchUp, VersionedRecord stored) {
        try {
            return ScheduleRecord.decode(hasCatchUp, stored.content());
        } catch (IllegalArgumentException e) {
            if (hasCatchUp) { // it may hold an unfinished run
                throw new IllegalArgumentException(
                        e.getMessage() + "; delete '" + name + "' unless a later release has written it", e);
            }
            LOG.warn("{}: {}. The schedule begins again, as at a first start", name, e.getMessage());
            return null;
        }
    }
}
