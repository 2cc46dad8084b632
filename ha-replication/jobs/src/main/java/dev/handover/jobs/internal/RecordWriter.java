package dev.handover.jobs.internal;

import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides when a leader writes the record of a schedule. {@link ScheduledRuns} calls it under its lock. */
final class RecordWriter {
    /** Time between two writes of a frequent job that succeeds. */
    static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

    static final long CLOCK_TOLERANCE_MILLIS = 20;

    /** Shortest time between two reports of failures, so that a flapping job costs no write for each tick. */
    private static final Duration NEWS_PERIOD = Duration.ofSeconds(10);
    /** Further failures in a row change nothing for operators, who see them a minute later. */
    private static final int MAX_ANNOUNCED = 5;

    private final ScheduleStore store;
    private final JobControls controls;
    private final Environment environment;
    private @Nullable ScheduleRecord written;
    private long writtenNanos;
    private int announcedFailures;
    private long announcedNanos;
    /** Other instances read again within a minute after they have seen a long run, so the next one is no news. */
    private long announcedRunNanos;

    private boolean hasStored;

    /** Whether a run that an operator has asked for has begun, and the store lacks its result. */
    private boolean owesResult;

    RecordWriter(ScheduleStore store, JobControls controls, Environment environment, int failures) {
        this.store = store;
        this.controls = controls;
        this.environment = environment;
        announcedFailures = Math.min(failures, MAX_ANNOUNCED);
    }

    /** Returns whether the store is known to have a record of this term. */
    boolean hasStored() {
        return hasStored;
    }

    void offer(ScheduleRecord record) {
        ScheduleRecord last = written;
        if (store.reading() == null) {
            return;
        }
        hasStored = hasStored || (last != null && store.written().getNow(false));
        int failures = Math.min(record.history().failures(), MAX_ANNOUNCED);
        boolean becomesLong =
                record.leader().hasLongRun() && last != null && !last.leader().hasLongRun();
        boolean announcesRun = becomesLong && hasPassed(announcedRunNanos, RecordView.LONGEST_AGE);
        boolean isNews = (failures != announcedFailures && hasPassed(announcedNanos, NEWS_PERIOD)) || announcesRun;
        if (announcesRun || (isNews && !record.leader().hasLongRun())) { // a quiet record is read again only rarely
            announcedRunNanos = announcesRun ? environment.nanoTime() : 0;
        }
        boolean isFirstRun = last != null
                && last.history().runs().isEmpty()
                && !record.history().runs().isEmpty();
        boolean isResult = owesResult
                && last != null
                && !last.history().runs().equals(record.history().runs());
        if (last == null || isNews || isFirstRun || isResult || differs(record, last)) {
            owesResult = (owesResult && !isResult)
                    || (last != null
                            && !last.progress()
                                    .request()
                                    .equals(record.progress().request()));
            written = record;
            writtenNanos = environment.nanoTime();
            store.write(record);
        }
        if (isNews) {
            announcedFailures = failures;
            announcedNanos = environment.nanoTime();
        }
        if (isNews || isFirstRun || isResult) {
            store.written().thenRun(controls::announce);
        }
    }

    private boolean differs(ScheduleRecord record, ScheduleRecord last) {
        if (record.state() != last.state()
                || record.leader().lingers() != last.leader().lingers()
                || record.showsRun() != last.showsRun()
                || (record.leader().hasLongRun()
                        && !Objects.equals(
                                record.leader().since(), last.leader().since()))
                || !Objects.equals(record.cancelled(), last.cancelled())
                || !record.progress().request().equals(last.progress().request())) {
            return true;
        }
        if (record.state() != ScheduleRecord.State.UNRECORDED) {
            return !record.progress().equals(last.progress())
                    || !Objects.equals(record.waiting(), last.waiting())
                    || !record.history().equals(last.history())
                    || (record.next() == null) != (last.next() == null);
        }
        return Math.abs(record.leader().aheadMillis() - last.leader().aheadMillis()) > CLOCK_TOLERANCE_MILLIS
                || (record.history().serial() != last.history().serial()
                        && hasPassed(writtenNanos, record.history().failures() > 0 ? NEWS_PERIOD : QUIET_PERIOD));
    }

    private boolean hasPassed(long sinceNanos, Duration time) {
        return sinceNanos == 0 || environment.nanoTime() - sinceNanos >= time.toNanos();
    }
}
