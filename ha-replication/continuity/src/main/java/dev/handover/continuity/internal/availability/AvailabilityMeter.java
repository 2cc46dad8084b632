package dev.handover.continuity.internal.availability;

import dev.handover.continuity.Availability;
import dev.handover.evidence.internal.FlatJson;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds up how long reads were answered: in total, and in the worst minute, hour and day. Its fields can be stored, so
 * that a restarted process can continue. Guarded by its owner.
 */
final class AvailabilityMeter {
    /** The current minute, hour or day, and the worst earlier one. */
    private static final class Window {
        final String name;
        final long length;
        long index = -1;
        double measured;
        double interrupted;
        boolean late;
        double worst = 1;
        long complete;
        long good;

        Window(String name, Duration length) {
            this.name = name;
            this.length = length.toMillis();
        }

        void write(Map<String, @Nullable Object> fields) {
            fields.put(name, index);
            fields.put(name + "Measured", (long) measured);
            fields.put(name + "Interrupted", (long) interrupted);
            fields.put(name + "Late", late);
            fields.put(name + "Worst", Double.toString(worst));
            fields.put(name + "Complete", complete);
            fields.put(name + "Good", good);
        }

        void read(Map<String, @Nullable Object> fields) {
            index = FlatJson.required(fields, name, Long.class);
            measured = FlatJson.required(fields, name + "Measured", Long.class);
            interrupted = FlatJson.required(fields, name + "Interrupted", Long.class);
            late = FlatJson.required(fields, name + "Late", Boolean.class);
            worst = Double.parseDouble(FlatJson.required(fields, name + "Worst", String.class));
            complete = FlatJson.required(fields, name + "Complete", Long.class);
            good = FlatJson.required(fields, name + "Good", Long.class);
        }

        void add(long fromMillis, long toMillis, boolean served, boolean isLate) {
            long from = fromMillis;
            while (from < toMillis) {
                long next = from / length;
                if (next != index) {
                    close();
                    index = next;
                }
                long end = Math.min(toMillis, (next + 1) * length);
                measured += end - from;
                interrupted += served ? 0 : end - from;
                late |= isLate;
                from = end;
            }
        }

        private void close() {
            worst = worstNow();
            complete = minutes();
            good = goodMinutes();
            measured = 0;
            interrupted = 0;
            late = false;
        }

        /**
         * Returns whether this window counts. A short measurement says nothing about the whole window, unless there was
         * an interruption.
         */
        private boolean counts() {
            return measured >= length / 2.0 || interrupted > 0;
        }

        /**
         * Returns the lowest share so far. The share is calculated from at least half of the window, so that one bad
         * moment does not make a bad day.
         */
        private double worstNow() {
            return counts() ? Math.min(worst, 1 - interrupted / Math.max(measured, length / 2.0)) : worst;
        }

        /** Returns the lowest share; NaN while no window counts. */
        double worstKnown() {
            return minutes() == 0 ? Double.NaN : worstNow();
        }

        long minutes() {
            return complete + (counts() ? 1 : 0);
        }

        long goodMinutes() {
            return good + (counts() && !late ? 1 : 0);
        }
    }

    private static final String SINCE = "sinceMillis";
    private static final String MEASURED = "measuredMillis";
    private static final String INTERRUPTED = "interruptedMillis";

    private final Window minute = new Window("minute", Duration.ofMinutes(1));
    private final Window hour = new Window("hour", Duration.ofHours(1));
    private final Window day = new Window("day", Duration.ofDays(1));
    private long sinceMillis = Long.MAX_VALUE;
    private long measuredMillis;
    private long interruptedMillis;

    /**
     * Adds a period in which reads were or were not answered.
     *
     * @param fromMillis milliseconds since 1970, as for {@code toMillis}
     * @param late whether callers had to wait longer than tolerated
     */
    void add(long fromMillis, long toMillis, boolean served, boolean late) {
        long length = Math.max(0, toMillis - fromMillis);
        sinceMillis = Math.min(sinceMillis, fromMillis);
        measuredMillis += length;
        interruptedMillis += served ? 0 : length;
        minute.add(fromMillis, toMillis, served, late);
        hour.add(fromMillis, toMillis, served, late);
        day.add(fromMillis, toMillis, served, late);
    }

    /** Returns the availability; empty while no minute counts. */
    Optional<Availability> now() {
        return minute.minutes() == 0
                ? Optional.empty()
                : Optional.of(new Availability(
                        Duration.ofMillis(measuredMillis),
                        Duration.ofMillis(interruptedMillis),
                        minute.minutes(),
                        minute.goodMinutes(),
                        minute.worstKnown(),
                        hour.worstKnown(),
                        day.worstKnown(),
                        Instant.ofEpochMilli(sinceMillis)));
    }

    /** Adds the measurement to the fields to be stored. */
    void write(Map<String, @Nullable Object> fields) {
        fields.put(SINCE, sinceMillis);
        fields.put(MEASURED, measuredMillis);
        fields.put(INTERRUPTED, interruptedMillis);
        minute.write(fields);
        hour.write(fields);
        day.write(fields);
    }

    /**
     * Continues a measurement from the fields that {@link #write} has added.
     *
     * @throws IllegalArgumentException if a field is missing or has another type
     */
    void read(Map<String, @Nullable Object> fields) {
        sinceMillis = FlatJson.required(fields, SINCE, Long.class);
        measuredMillis = FlatJson.required(fields, MEASURED, Long.class);
        interruptedMillis = FlatJson.required(fields, INTERRUPTED, Long.class);
        minute.read(fields);
        hour.read(fields);
        day.read(fields);
    }

    /** Returns the total time in which reads were not answered. */
    long interruptedMillis() {
        return interruptedMillis;
    }
}
