package dev.handover.metrics;

import dev.handover.GroupId;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedStatus;
import dev.handover.shared.SharedStatus.LockStatus;
import dev.handover.shared.SharedStatus.MapStatus;
import dev.handover.shared.internal.adapters.RoomRefusals;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one shared state. A timer takes a sample once a second, because new names need new meters and a
 * registry does not announce that it is about to read them.
 */
final class SharedMeters {
    private static final long SAMPLE_MILLIS = 1000;
    /** Locks that are held for a shorter time get no series, so that they leave room for those that last. */
    private static final double LASTING_SECONDS = 1;

    private static final Map<HandoverMeter, ToDoubleFunction<SharedStatus>> TOTALS = Map.of(
            HandoverMeter.SHARED_SIZE, SharedStatus::bytes,
            HandoverMeter.SHARED_CAPACITY,
                    status -> status.room() == Long.MAX_VALUE ? Double.NaN : (double) status.room(),
            HandoverMeter.SHARED_MAPS, SharedStatus::totalMaps,
            HandoverMeter.SHARED_COUNTERS, SharedStatus::totalCounters,
            HandoverMeter.SHARED_LOCKS, SharedStatus::totalLocks,
            HandoverMeter.SHARED_LIMITS, SharedStatus::totalLimits);

    /** A lock that this node owns. */
    private record Owned(String name, double seconds, int waiting) {}

    private final HaNode node;
    private final Environment environment;
    private final MeterRegistry registry;
    private final GroupId group;
    private final List<Meter> totals = new ArrayList<>();
    private final NamedGauges<MapStatus> maps;
    private final NamedGauges<Owned> locks;
    private volatile SharedStatus status;
    private boolean closed;

    private SharedMeters(HaNode node, MeterRegistry registry, Tags tags, SharedStatus first) {
        this.node = node;
        environment = node.internals().environment();
        this.registry = registry;
        group = first.group();
        status = first;
        maps = new NamedGauges<>(
                registry,
                tags,
                "map",
                Map.of(HandoverMeter.MAP_ENTRIES, MapStatus::entries, HandoverMeter.MAP_SIZE, MapStatus::bytes));
        locks = new NamedGauges<>(
                registry,
                tags,
                "lock",
                Map.of(HandoverMeter.LOCK_HELD, Owned::seconds, HandoverMeter.LOCK_WAITING, Owned::waiting));
    }

    /** Registers the meters, which last until the node leaves the group. Returns null if it has no shared state. */
    static @Nullable SharedMeters start(HaNode node, MeterRegistry registry, GroupId group, Tags tags) {
        SharedStatus first = SharedState.sample(node, group).orElse(null);
        if (first == null) {
            return null;
        }
        SharedMeters meters = new SharedMeters(node, registry, tags, first);
        meters.begin(tags);
        return meters;
    }

    private synchronized void begin(Tags tags) {
        TOTALS.forEach(
                (meter, value) -> totals.add(Gauge.builder(meter.id(), this, it -> value.applyAsDouble(it.status))
                        .baseUnit(meter.unit())
                        .description(meter.help())
                        .tags(tags)
                        .register(registry)));
        if (node.stateMachine(group).map(StateMachine::unwrap).orElse(null) instanceof RoomRefusals.Holder holder) {
            HandoverMeter evicted = HandoverMeter.SESSIONS_EVICTED;
            totals.add(FunctionCounter.builder(evicted.id(), holder.refusals(), RoomRefusals::evictedSessions)
                    .description(evicted.help())
                    .tags(tags)
                    .register(registry));
        }
        show(status);
    }

    private synchronized void sample() {
        if (!closed) {
            SharedState.sample(node, group).ifPresentOrElse(this::show, this::close);
        }
    }

    private void show(SharedStatus now) {
        environment.timers().after(SAMPLE_MILLIS, TimeUnit.MILLISECONDS, this::sample); // first: the registry may throw
        long nanos = environment.nanoTime();
        maps.update(
                now.maps().stream().collect(Collectors.toMap(MapStatus::name, map -> map)),
                now.maps().size() == now.totalMaps(),
                now.maps().stream()
                        .sorted(Comparator.comparingLong(MapStatus::bytes).reversed())
                        .map(MapStatus::name)
                        .toList(),
                nanos);
        Map<String, Owned> owned = owned(now);
        locks.update(
                owned,
                now.locks().size() == now.totalLocks(),
                owned.values().stream()
                        .filter(lock -> lock.seconds >= LASTING_SECONDS)
                        .sorted(Comparator.comparingDouble(Owned::seconds).reversed())
                        .map(Owned::name)
                        .toList(),
                nanos);
        status = now;
    }

    private Map<String, Owned> owned(SharedStatus now) {
        long millis = node.log(group).map(ReplicatedLog::timeMillis).orElseGet(environment::currentTimeMillis);
        Map<String, Owned> owned = new HashMap<>();
        for (LockStatus lock : now.locks()) {
            if (lock.owner().equals(node.id())) {
                long held = Math.max(1, millis - lock.since().toEpochMilli()); // 0 stands for another owner
                owned.put(lock.name(), new Owned(lock.name(), held / 1000.0, lock.waiting()));
            }
        }
        return owned;
    }

    /** Removes the meters and ends the sampling. Closing twice has no effect. */
    synchronized void close() {
        closed = true;
        totals.forEach(registry::remove);
        totals.clear();
        maps.clear();
        locks.clear();
    }
}
