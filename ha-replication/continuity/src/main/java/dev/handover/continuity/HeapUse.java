package dev.handover.continuity;

import dev.handover.logging.Loggers;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import org.slf4j.Logger;

/** How much of the heap for long-lived objects was in use after its last garbage collection. */
record HeapUse(long bytes, long maxBytes) {
    private static final Logger LOG = Loggers.of(HeapUse.class);

    /** Returns the use; empty before the first such collection, and if the JVM does not report it. */
    static Optional<HeapUse> afterCollection() {
        try {
            for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
                // Pools for young objects have no threshold. Generational ZGC's has one, and is known by its name.
                boolean old = pool.getType() == MemoryType.HEAP
                        && pool.isUsageThresholdSupported()
                        && !pool.getName().contains("Young");
                MemoryUsage usage = old ? pool.getCollectionUsage() : null;
                if (usage != null && usage.getUsed() > 0) {
                    long max = usage.getMax() > 0
                            ? usage.getMax()
                            : Runtime.getRuntime().maxMemory();
                    return Optional.of(new HeapUse(usage.getUsed(), max));
                }
            }
        } catch (LinkageError e) {
            LOG.trace("the heap is not watched without the module java.management", e);
        }
        return Optional.empty();
    }
}
