package dev.handover.continuity.internal.budget;

import dev.handover.evidence.internal.FlatJson;
import java.util.Arrays;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Counts all events and bad events in each of the last minutes, or hours. Has no clock. Guarded by its owner. */
final class EventCounts {
    /** Marks a period in which the process did not run. */
    private static final long NOT_MEASURED = -1;

    /**
     * The events of several periods.
     *
     * @param measured number of periods in which events were counted, even if there were none
     */
    record Sum(long all, long bad, int measured) {}

    private final long[] all;
    private final long[] bad;
    /** Position of the current period in the arrays. */
    private int at;
    /** Number of the current period since 1970. */
    private long period;

    /** Creates counts of the current period and of that many complete ones. */
    EventCounts(int periods, long now) {
        all = new long[periods + 1];
        bad = new long[periods + 1];
        Arrays.fill(all, NOT_MEASURED);
        period = now;
    }

    /** Moves to a period. If the clock was set back, the current period continues under the new number. */
    void moveTo(long now) {
        for (long steps = Math.min(all.length, now - period); steps > 0; steps--) {
            at = (at + 1) % all.length;
            all[at] = NOT_MEASURED;
            bad[at] = 0;
        }
        period = now;
    }

    /** Adds events to the current period, which counts as measured from now on. */
    void add(long events, long badEvents) {
        all[at] = Math.max(0, all[at]) + events;
        bad[at] += badEvents;
    }

    /** Returns the events of the last complete periods. */
    Sum complete(int periods) {
        return sum(1, periods);
    }

    /** Returns the events of all periods, including the current one. */
    Sum total() {
        return sum(0, all.length - 1);
    }

    private Sum sum(int youngest, int oldest) {
        long events = 0;
        long badEvents = 0;
        int measured = 0;
        for (int age = youngest; age <= oldest; age++) {
            int i = index(age);
            if (all[i] != NOT_MEASURED) {
                events += all[i];
                badEvents += bad[i];
                measured++;
            }
        }
        return new Sum(events, badEvents, measured);
    }

    /** Takes the higher counts of each period. Returns whether that has added a period or a bad event. */
    boolean merge(EventCounts other) {
        moveTo(Math.max(period, other.period));
        boolean hasMore = false;
        for (int age = 0; age < all.length; age++) {
            int own = index(age);
            long otherAge = age + other.period - period;
            boolean isKnown = otherAge >= 0 && otherAge < other.all.length;
            long otherAll = isKnown ? other.all[other.index((int) otherAge)] : NOT_MEASURED;
            long otherBad = isKnown ? other.bad[other.index((int) otherAge)] : 0;
            hasMore |= otherBad > bad[own] || all[own] == NOT_MEASURED && otherAll != NOT_MEASURED;
            all[own] = Math.max(all[own], otherAll);
            bad[own] = Math.max(bad[own], otherBad);
        }
        return hasMore;
    }

    private int index(int age) {
        return Math.floorMod(at - age, all.length);
    }

    /** Adds two fields: the number of the current period, and {@code age:all:bad} for each measured period. */
    void write(String name, Map<String, @Nullable Object> fields) {
        StringJoiner counts = new StringJoiner(" ");
        for (int age = 0; age < all.length; age++) {
            if (all[index(age)] != NOT_MEASURED) {
                counts.add(age + ":" + all[index(age)] + ":" + bad[index(age)]);
            }
        }
        fields.put(name, period);
        fields.put(name + "Counts", counts.toString());
    }

    /**
     * Returns the counts that {@link #write} has added.
     *
     * @throws IllegalArgumentException if the fields are missing or damaged
     */
    static EventCounts read(int periods, String name, Map<String, @Nullable Object> fields) {
        long period = FlatJson.required(fields, name, Long.class);
        EventCounts counts = new EventCounts(periods, Math.max(0, period));
        String text = FlatJson.required(fields, name + "Counts", String.class);
        for (String each : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
            if (!each.matches("[0-9]{1,5}:[0-9]{1,14}:[0-9]{1,14}")) {
                throw new IllegalArgumentException("'" + each + "' is not AGE:ALL:BAD");
            }
            String[] numbers = each.split(":", -1);
            int age = Integer.parseInt(numbers[0]);
            long events = Long.parseLong(numbers[1]);
            long badEvents = Long.parseLong(numbers[2]);
            if (age > periods || badEvents > events) {
                throw new IllegalArgumentException("'" + each + "' is too old, or has more bad events than events");
            }
            counts.all[counts.index(age)] = events;
            counts.bad[counts.index(age)] = badEvents;
        }
        return counts;
    }
}
