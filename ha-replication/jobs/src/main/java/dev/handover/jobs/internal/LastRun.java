package dev.handover.jobs.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The figures of a job's latest runs. Each is null until it is known.
 *
 * @param success when the last run ended that neither failed nor was interrupted
 * @param duration of the last run that has ended
 */
public record LastRun(@Nullable Instant start, @Nullable Instant success, @Nullable Duration duration) {
    public static final LastRun NONE = new LastRun(null, null, null);

    /** Returns the figures as lines of a record. */
    String encode() {
        return (start == null ? "" : "start=" + start + "\n")
                + (success == null ? "" : "success=" + success + "\n")
                + (duration == null ? "" : "duration=" + duration + "\n");
    }

    static LastRun decode(Map<String, String> values) {

        String duration = values.get("duration");
        return new LastRun(
                RecordText.time(values, "start"),
                RecordText.time(values, "success"),
                duration == null ? null : Duration.parse(duration));
    }
}
