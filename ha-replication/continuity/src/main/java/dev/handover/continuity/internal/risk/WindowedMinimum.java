package dev.handover.continuity.internal.risk;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The lowest value of a series in each period of time. Whatever rises and falls again within a period, such as a log
 * between two compactions, leaves its floor unchanged. Pure, and for one thread at a time.
 */
final class WindowedMinimum {
    private final long periodMillis;
    private final int kept;
    /** Floors by the number of their period. The last period is not over. */
    private final TreeMap<Long, Long> floors = new TreeMap<>();

    /** @param kept number of past periods that are remembered */
    WindowedMinimum(Duration period, int kept) {
        periodMillis = period.toMillis();
        this.kept = kept;
    }

    /** Adds a sample. If the clock was set back, what it had recorded for later periods is forgotten. */
    void add(long millis, long value) {
        long period = Math.floorDiv(millis, periodMillis);
        floors.tailMap(period, false).clear();
        floors.merge(period, value, Math::min);
        floors.headMap(period - kept, false).clear();
    }

    /**
     * Returns by how much the floor rose per hour, from each stretch of time to the next, oldest first. The last
     * stretch ends with the last period that is over. A stretch without samples is bridged.
     *
     * @param periods length of a stretch. One that has samples in less than half of its periods is left out
     * @param stretches how many stretches to look back
     */
    double[] rises(int periods, int stretches) {
        List<Double> rises = new ArrayList<>();
        long end = floors.isEmpty() ? 0 : floors.lastKey();
        long before = 0;
        int beforeAgo = 0;
        for (int ago = stretches; ago > 0; ago--) {
            Collection<Long> values = floors.subMap(end - (long) ago * periods, end - (ago - 1L) * periods)
                    .values();
            if (2 * values.size() >= periods) {
                long floor = Collections.min(values);
                if (beforeAgo > 0) {
                    double hours = (double) (beforeAgo - ago) * periods * periodMillis / TimeUnit.HOURS.toMillis(1);
                    rises.add((floor - before) / hours);
                }
                before = floor;
                beforeAgo = ago;
            }
        }
        return rises.stream().mapToDouble(Double::doubleValue).toArray();
    }

    /** Returns the floor of a period, of which 1 is the last one that is over; empty if it has no samples. */
    OptionalLong ago(int periods) {
        Long floor = floors.isEmpty() ? null : floors.get(floors.lastKey() - periods);
        return floor == null ? OptionalLong.empty() : OptionalLong.of(floor);
    }

    /** Returns the floors of the periods that are over, as text. */
    String stored() {
        return floors.isEmpty()
                ? ""
                : floors.headMap(floors.lastKey()).entrySet().stream()
                        .map(floor -> floor.getKey() + "=" + floor.getValue())
                        .collect(Collectors.joining(" "));
    }

    /** Adds what {@link #stored} has returned. Ignores what has another form. */
    void restore(String text) {
        Matcher floor = Pattern.compile("\\b([0-9]{1,15})=(-?[0-9]{1,18})\\b").matcher(text);
        while (floor.find()) {
            floors.merge(Long.parseLong(floor.group(1)), Long.parseLong(floor.group(2)), Math::min);
        }
    }
}
