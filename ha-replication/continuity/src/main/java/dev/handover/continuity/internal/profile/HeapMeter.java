package dev.handover.continuity.internal.profile;

import dev.handover.continuity.internal.risk.HeapUse;
import dev.handover.logging.internal.Loggers;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Measures the heap for long-lived objects, and never causes a collection. One thread at a time.
 *
 * <p>The JVM reports the use after a collection. G1 of Java 17 does not report a collection that finds nothing to
 * free, which is the case with a leak. So this class also drops a long-lived object of its own, and notices when that
 * is collected.
 */
final class HeapMeter {
    private static final Logger LOG = Loggers.of(HeapMeter.class);

    /** An object that has survived this many collections is in the old generation. */
    private static final int TENURE = 16;

    /** An object that is kept until it is old. The reference must be old, too, or it keeps the object alive. */
    private record Marker(Object kept, WeakReference<Object> reference, long collections) {}

    private final Deque<Marker> aging = new ArrayDeque<>();
    private @Nullable WeakReference<Object> dropped;
    private long reportedBytes;

    /** Returns the use; empty if the JVM does not report it. */
    Optional<HeapUse> measure() {
        try {
            // Pools for young objects have no threshold. Generational Shenandoah's has one, and is known by its name.
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP
                            && pool.isUsageThresholdSupported()
                            && !pool.getName().contains("Young"))
                    .findFirst()
                    .map(this::measure);
        } catch (LinkageError e) {
            LOG.trace("the heap is not watched without the module java.management", e);
            return Optional.empty();
        }
    }

    private HeapUse measure(MemoryPoolMXBean pool) {
        boolean marked = isMarkerCollected();
        MemoryUsage present = pool.getUsage();
        MemoryUsage reported = pool.getCollectionUsage();
        long max =
                present.getMax() > 0 ? present.getMax() : Runtime.getRuntime().maxMemory();
        if (reported != null && reported.getUsed() != reportedBytes) {
            reportedBytes = reported.getUsed();
            return new HeapUse(Math.min(reportedBytes, present.getUsed()), max, true);
        }
        return new HeapUse(present.getUsed(), max, marked);
    }

    /** Returns whether the marker that was dropped last has been collected since the last call, and drops the next. */
    private boolean isMarkerCollected() {
        long collections = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(collector -> Math.max(0, collector.getCollectionCount()))
                .sum();
        if (aging.isEmpty() || aging.size() <= TENURE && aging.getLast().collections() < collections) {
            Object kept = new Object();
            aging.addLast(new Marker(kept, new WeakReference<>(kept), collections));
        }
        boolean collected = dropped != null && dropped.refersTo(null);
        if (dropped == null || collected) {
            dropped = collections - aging.getFirst().collections() >= TENURE
                    ? aging.removeFirst().reference()
                    : null;
        }
        return collected;
    }
}
