package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The record of a schedule as an instance that does not lead has last read it. Nothing blocks. Any thread. */
final class RecordView {
    private static final Logger LOG = Loggers.of(RecordView.class);
    static final Duration LONGEST_AGE = Duration.ofMinutes(1);

    /** @param time of the reading, by this instance's clock */
    record Seen(RecordName name, String key, ScheduleRecord record, Instant time) {}

    private final RecordStore records;
    private final List<RecordName> names;
    private final Environment environment;
    private final Consumer<RunHistory> onHistory;
    private volatile @Nullable Seen seen;
    // Guarded by this:
    private long askedNanos;
    private long news;
    private @Nullable Registration watch;

    RecordView(RecordStore records, List<RecordName> names, Environment environment, Consumer<RunHistory> onHistory) {
        this.records = records;
        this.names = names;
        this.environment = environment;
        this.onHistory = onHistory;
    }

    @Nullable
    Seen seen() {
        return seen;
    }

    synchronized void forget() {
        seen = null;
        askedNanos = 0;
        unwatch();
    }

    /**
     * Watches the record until a reading shows this tick. After a restore, the store's client writes back what it has
     * seen, so the tick's claim survives even if its leader does not. A lasting watch would burden a database's polls.
     */
    synchronized void witness(Instant tick) {
        Seen last = seen;
        if (last == null || !last.record.progress().position().isBefore(tick)) {
            unwatch();
        } else if (watch == null) {
            watch = records.watch(last.key, stored -> {});
        }
    }

    synchronized void unwatch() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /**
     * Reads the record if the last reading is old, or the leader has announced news since.
     *
     * @param hasSameLeader whether the instance that wrote it is known to lead still
     */
    void update(long announced, boolean hasSameLeader) {
        Seen last = seen;
        boolean isQuiet = hasSameLeader && last != null && isQuiet(last.record);
        Duration age = isQuiet ? RecordWriter.QUIET_PERIOD : LONGEST_AGE;
        synchronized (this) {
            if (askedNanos != 0 && announced == news && environment.nanoTime() - askedNanos < age.toNanos()) {
                return;
            }
        }
        read(announced, hasSameLeader && last != null ? List.of(last.name) : names)
                .exceptionally(failure -> {
                    LOG.debug("{} is read again later", names.get(0).own(), failure);
                    return null;
                });
    }

    /** Returns whether the schedule gives its leader no cause to write. */
    private boolean isQuiet(ScheduleRecord record) {
        return record.state() == ScheduleRecord.State.UNRECORDED
                ? record.history().failures() == 0 && !record.showsRun()
                : record.state() == ScheduleRecord.State.IDLE
                        && record.next() != null
                        && record.next().isAfter(environment.now());
    }

    CompletableFuture<Void> read(long announced) {
        return read(announced, names);
    }

    private CompletableFuture<Void> read(long announced, List<RecordName> candidates) {
        synchronized (this) {
            news = announced;
            askedNanos = environment.nanoTime();
        }
        return RecordReading.read(records, candidates).thenAccept(reading -> {
            ScheduleRecord record = reading.record();
            seen = record == null ? null : new Seen(reading.name(), reading.key(), record, environment.now());
            if (record != null) {
                onHistory.accept(record.history());
            }
        });
    }
}
