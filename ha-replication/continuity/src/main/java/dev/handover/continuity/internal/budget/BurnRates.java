package dev.handover.continuity.internal.budget;

import dev.handover.continuity.internal.budget.EventCounts.Sum;
import dev.handover.evidence.internal.FlatJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Computes how quickly an error budget of 30 days is used. Has no clock. Guarded by its owner. */
public final class BurnRates {
    /** Fewer bad events in the long window are no alarm, whatever their share. */
    static final int MIN_BAD = 3;

    /** Share of bad events that exceeds every rate. With a low target, even a total failure has a low burn rate. */
    private static final double NEARLY_ALL = 0.9;

    private static final int HOUR = 60;
    private static final int DAY = 24 * HOUR;
    private static final int MINUTES = 3 * DAY;
    private static final int HOURS = 30 * 24;

    /**
     * An alarm. The long window shows that the loss matters, and the short one that it continues.
     *
     * @param rate 1 uses the whole budget in 30 days
     * @param quick whether it holds back automatic actions
     */
    private record Window(double rate, int longMinutes, int shortMinutes, boolean quick) {}

    private static final List<Window> WINDOWS = List.of(
            new Window(14.4, HOUR, 5, true),
            new Window(6, 6 * HOUR, 30, true),
            new Window(3, DAY, 2 * HOUR, false),
            new Window(1, 3 * DAY, 6 * HOUR, false));

    /** A window whose rate is exceeded, and the rate in words. */
    public record Alarm(boolean quick, String detail) {}

    /** Share of the events that may be bad. */
    private final double allowed;

    private final EventCounts minutes;
    private final EventCounts hours;

    /** The highest counts of all instances. They are kept apart, so that no event is counted twice. */
    private @Nullable EventCounts sharedHours;

    public BurnRates(double allowed, long minute) {
        this(allowed, new EventCounts(MINUTES, minute), new EventCounts(HOURS, minute / HOUR));
    }

    private BurnRates(double allowed, EventCounts minutes, EventCounts hours) {
        this.allowed = allowed;
        this.minutes = minutes;
        this.hours = hours;
    }

    /** Adds events to the current minute. */
    public void add(long events, long bad) {
        minutes.add(events, bad);
        hours.add(events, bad);
    }

    /** Moves to a minute since 1970. */
    public void moveTo(long minute) {
        minutes.moveTo(minute);
        hours.moveTo(minute / HOUR);
    }

    /** Returns the most urgent alarm; null if there is none. */
    public @Nullable Alarm alarm() {
        for (Window window : WINDOWS) {
            Sum sum = minutes.complete(window.longMinutes);
            double rate = rate(window.longMinutes);
            if (sum.bad() >= MIN_BAD && exceeds(rate, window) && exceeds(rate(window.shortMinutes), window)) {
                return new Alarm(
                        window.quick,
                        String.format(
                                Locale.ROOT,
                                "%d of %d were bad in the last %d h, %.1f times what the target allows%s",
                                sum.bad(),
                                sum.all(),
                                window.longMinutes / HOUR,
                                rate,
                                sum.measured() < window.longMinutes
                                        ? " (" + sum.measured() + " min were measured; the others count as good)"
                                        : ""));
            }
        }
        return null;
    }

    private boolean exceeds(double rate, Window window) {
        return rate > Math.min(window.rate, NEARLY_ALL / allowed) * (1 + 1e-9); // equal rates differ by rounding
    }

    /**
     * Returns the burn rate of the last minutes; NaN without an event. Minutes that were not measured count as good, so
     * that the first errors after the first start are not taken for those of a whole window.
     */
    private double rate(int length) {
        Sum sum = minutes.complete(length);
        return (double) sum.bad() / sum.all() / allowed * sum.measured() / length;
    }

    /** Returns the burn rate of the last hour; NaN without an event. */
    public double lastHour() {
        return rate(HOUR);
    }

    /** Returns the share of the budget that is left, negative if it is overdrawn; NaN without an event. */
    public double left() {
        EventCounts counted = sharedHours == null ? hours : sharedHours;
        counted.merge(hours);
        Sum sum = counted.total();
        return 1 - (double) sum.bad() / sum.all() / allowed * Math.min(HOURS, sum.measured()) / HOURS;
    }

    /**
     * Lets the hours of other instances count for {@link #left}.
     *
     * @param shared an earlier result of any instance; empty if there is none
     * @return the merged hours; null if they add nothing of importance
     * @throws IllegalArgumentException if the text is damaged
     */
    public @Nullable String mergeHours(String shared) {
        EventCounts merged =
                shared.isEmpty() ? new EventCounts(HOURS, 0) : EventCounts.read(HOURS, "hour", FlatJson.read(shared));
        sharedHours = merged;
        if (!merged.merge(hours)) {
            return null;
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        merged.write("hour", fields);
        return FlatJson.write(fields);
    }

    public void write(Map<String, @Nullable Object> fields) {
        minutes.write("minute", fields);
        hours.write("hour", fields);
    }

    /**
     * Continues from the fields that {@link #write} has added. The target may have changed.
     *
     * @throws IllegalArgumentException if the fields are missing or damaged
     */
    public static BurnRates read(double allowed, Map<String, @Nullable Object> fields) {
        return new BurnRates(
                allowed, EventCounts.read(MINUTES, "minute", fields), EventCounts.read(HOURS, "hour", fields));
    }
}
