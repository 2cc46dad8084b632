package dev.handover.jobs.internal;

import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.Loggers;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One reading of a {@link ScheduleRecord}.
 *
 * @param name the name under which it is, or is to be, stored
 * @param record null if there is none
 */
record RecordReading(String name, int version, @Nullable ScheduleRecord record) {
    private static final Logger LOG = Loggers.of(ScheduleStore.class);

    /** Fails if the store does not answer, or a job with a catch-up cannot understand its record. */
    static CompletableFuture<RecordReading> read(RecordStore records, RecordName name) {
        if (!name.hasCatchUp()) {
            return read(records, name.own(), false);
        }
        return read(records, name.shared(), true).thenCompose(shared -> {
            String owner = shared.record == null ? "" : shared.record.owner();
            return owner.equals(name.own())
                    ? CompletableFuture.completedFuture(shared)
                    : read(records, name.own(), true)
                            .thenApply(own -> own.record == null && owner.isEmpty() ? shared : own);
        });
    }

    private static CompletableFuture<RecordReading> read(RecordStore records, String name, boolean hasCatchUp) {
        return CompletableFuture.completedFuture(name) // a closed store throws instead of failing its future
                .thenCompose(records::read)
                .thenApply(stored -> stored.isEmpty()
                        ? new RecordReading(name, RecordStore.NOT_EXISTING, null)
                        : new RecordReading(name, stored.get().version(), decode(name, hasCatchUp, stored.get())));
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
