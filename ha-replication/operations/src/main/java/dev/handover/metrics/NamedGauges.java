package dev.handover.metrics;

import dev.handover.logging.internal.Loggers;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Gauges with a tag whose values the application chooses, such as the names of locks. Both the number of series and the
 * rate at which new ones appear are bounded, because a monitoring system stores every series that it has ever seen.
 * The caller synchronizes; the registry may read the gauges on any thread.
 *
 * @param <T> what is known about a name
 */
final class NamedGauges<T> {
    static final int MAX_NAMES = 50;
    /** How long a name that is gone keeps its series. */
    static final Duration KEPT = Duration.ofMinutes(10);

    private static final int MAX_CHARACTERS = 100;

    private final MeterRegistry registry;
    private final Tags tags;
    private final String tag;
    private final Map<HandoverMeter, ToDoubleFunction<T>> values;
    private final Map<String, Series> byName = new HashMap<>();

    /** What the gauges read. Names that are not present have the value {@code otherwise}. */
    private record Sample<T>(Map<String, T> present, double otherwise) {}

    private volatile Sample<T> sample = new Sample<>(Map.of(), Double.NaN);

    private static final class Series {
        final String label;
        final List<Meter> meters = new ArrayList<>();
        long seenNanos;

        Series(String label, long seenNanos) {
            this.label = label;
            this.seenNanos = seenNanos;
        }
    }

    NamedGauges(MeterRegistry registry, Tags tags, String tag, Map<HandoverMeter, ToDoubleFunction<T>> values) {
        this.registry = registry;
        this.tags = tags;
        this.tag = tag;
        this.values = values;
    }

    /**
     * Sets the values, and adds and removes series.
     *
     * @param complete whether names that are not present are known to be gone; their value is then 0, otherwise NaN
     * @param wanted present names that should have series, the most important first
     */
    void update(Map<String, T> present, boolean complete, List<String> wanted, long nanos) {
        sample = new Sample<>(present, complete ? 0 : Double.NaN);
        for (Iterator<Map.Entry<String, Series>> all = byName.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<String, Series> next = all.next();
            Series series = next.getValue();
            if (present.containsKey(next.getKey())) {
                series.seenNanos = nanos;
            } else if (nanos - series.seenNanos >= KEPT.toNanos()) {
                series.meters.forEach(registry::remove);
                all.remove();
            }
        }
        for (String name : wanted) {
            if (byName.size() < MAX_NAMES && !byName.containsKey(name)) {
                add(name, nanos);
            }
        }
    }

    private void add(String name, long nanos) {
        Series series = new Series(label(name), nanos);
        if (byName.values().stream().anyMatch(other -> other.label.equals(series.label))) {
            return; // the registry would return the gauges of the other name
        }
        byName.put(name, series);
        values.forEach((meter, value) -> series.meters.add(Gauge.builder(meter.id(), this, it -> it.read(name, value))
                .baseUnit(meter.unit())
                .description(meter.help())
                .tags(tags.and(tag, series.label))
                .register(registry)));
    }

    private double read(String name, ToDoubleFunction<T> value) {
        Sample<T> now = sample;
        T known = now.present.get(name);
        return known == null ? now.otherwise : value.applyAsDouble(known);
    }

    /** Returns the name as one short line of valid Unicode that is not blank, with a checksum if that changes it. */
    static String label(String name) {
        String line = Loggers.escaped(name.substring(0, Math.min(name.length(), MAX_CHARACTERS)));
        String valid = new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        return valid.equals(name) && !name.isBlank()
                ? name
                : valid + "~" + HexFormat.of().toHexDigits(name.hashCode());
    }

    /** Removes all series. */
    void clear() {
        byName.values().forEach(series -> series.meters.forEach(registry::remove));
        byName.clear();
    }
}
