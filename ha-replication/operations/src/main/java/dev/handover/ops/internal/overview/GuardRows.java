package dev.handover.ops.internal.overview;

import dev.handover.Registration;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.GuardStatus;
import dev.handover.guard.internal.BreakerState;
import dev.handover.guard.internal.BreakerSwitch;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table {@code guards}, with the calls of about the last minute. Thread-safe. */
public final class GuardRows {
    public static final String TABLE = "guards";
    /** The number of instances that obey a switch. */
    public static final String OBEYING = "obeying";

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int SAMPLES = 7;
    private static final int MAX_GUARDS = 500;
    private static final List<String> SUMS = List.of(
            "instances",
            "open",
            "probing",
            "succeeded",
            "failed",
            "refused",
            "inUse",
            "limit",
            "givenUp",
            "fallbacks",
            OBEYING);

    private final List<GuardRegistry> registries = new CopyOnWriteArrayList<>();
    private final Deque<Map<String, GuardStatus>> samples = new ArrayDeque<>();
    private long sampledNanos;

    public Registration add(GuardRegistry registry) {
        registries.add(registry);
        return () -> registries.remove(registry);
    }

    /** Takes a sample if one is due. */
    public synchronized void tick(long nowNanos) {
        if (samples.isEmpty() || nowNanos - sampledNanos >= SAMPLE_NANOS) {
            sampledNanos = nowNanos;
            samples.addLast(statuses());
            if (samples.size() > SAMPLES) {
                samples.removeFirst();
            }
        }
    }

    private Map<String, GuardStatus> statuses() {
        Map<String, GuardStatus> all = new TreeMap<>();
        for (GuardRegistry registry : registries) {
            registry.guards().stream().limit(MAX_GUARDS).forEach(guard -> all.put(guard.name(), guard.status()));
        }
        return all;
    }

    /** Returns the guards of this instance. Other names that can be switched get a row without instances and calls. */
    public synchronized List<Row> own(Set<String> names, Collection<BreakerSwitch> switches) {
        Map<String, GuardStatus> oldest = samples.size() < SAMPLES ? Map.of() : samples.getFirst();
        Map<String, Row> rows = new TreeMap<>();
        statuses().forEach((name, now) -> rows.put(name, row(now, oldest.get(name))));
        names.forEach(name -> named(rows, name).with(OBEYING, 0));
        switches.forEach(one -> named(rows, one.name())
                .with(OBEYING, 1)
                .with("switch", one.state())
                .with("switchedBy", one.user())
                .with("switchedUntil", one.until()));
        return List.copyOf(rows.values());
    }

    private static Row named(Map<String, Row> rows, String name) {
        return rows.computeIfAbsent(name, any -> new Row(TABLE).with("name", name));
    }

    private static Row row(GuardStatus now, @Nullable GuardStatus before) {
        return new Row(TABLE)
                .with("name", now.name())
                .with("instances", 1)
                .with("open", BreakerState.of(now.breaker()).isOpen() ? 1 : 0)
                .with("probing", BreakerState.of(now.breaker()) == BreakerState.HALF_OPEN ? 1 : 0)
                .with("succeeded", increase(now, before, GuardStatus::succeeded))
                .with("failed", increase(now, before, GuardStatus::failed))
                .with("refused", increase(now, before, status -> status.refusedOpen() + status.refusedFull()))
                .with("fallbacks", increase(now, before, GuardStatus::fallbacks))
                .with("inUse", now.inUse())
                .with("limit", now.limit())
                .with("givenUp", now.givenUp());
    }

    private static long increase(GuardStatus now, @Nullable GuardStatus before, Function<GuardStatus, Long> count) {
        return Math.max(0, count.apply(now) - (before == null ? 0 : count.apply(before)));
    }

    /** Adds up the guards of several instances. Those with an open or switched breaker come first. */
    public static List<Row> sum(List<Row> rows) {
        Map<String, Row> sums = new TreeMap<>();
        for (Row row : Row.select(rows, TABLE)) {
            Row sum = named(sums, row.text("name"));
            if (row.has("switch") && !sum.has("switch")) {
                Stream.of("switch", "switchedBy", "switchedUntil")
                        .forEach(field -> sum.with(field, row.fields().get(field)));
            }
            SUMS.forEach(field -> sum.with(field, sum.number(field) + row.number(field)));
        }
        return sums.values().stream()
                .sorted(Comparator.comparing(
                        row -> row.number("open") + row.number("probing") + row.number(OBEYING) == 0))
                .toList();
    }
}
