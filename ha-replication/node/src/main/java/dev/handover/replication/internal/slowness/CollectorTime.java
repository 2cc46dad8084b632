package dev.handover.replication.internal.slowness;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Measures for how long garbage collections stop this process. One thread at a time may use it. */
final class CollectorTime {
    private static final Logger LOG = Loggers.of(CollectorTime.class);

    private final Environment environment;
    private volatile List<GarbageCollectorMXBean> collectors = List.of();
    private boolean asked;
    private long takenMillis = -1;

    CollectorTime(Environment environment) {
        this.environment = environment;
    }

    /**
     * Finds the collectors on another thread, because that takes tens of milliseconds. A process that never pauses does
     * not need them.
     */
    void begin() {
        if (!asked && environment == Environment.SYSTEM) { // a simulated process has no collectors
            asked = true;
            environment.timers().execute(this::find);
        }
    }

    private void find() {
        try {
            // ZGC and Shenandoah report the work that they do beside the application as "Cycles".
            collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> !collector.getName().endsWith("Cycles"))
                    .toList();
        } catch (LinkageError e) {
            LOG.debug("pauses are not attributed to garbage collection without the module java.management", e);
        }
    }

    /** Returns the time since the last call, in nanoseconds; 0 until the collectors are known. */
    long takeNanos() {
        List<GarbageCollectorMXBean> known = collectors;
        if (known.isEmpty()) {
            return 0;
        }
        long millis = 0;
        for (GarbageCollectorMXBean collector : known) {
            millis += Math.max(0, collector.getCollectionTime());
        }
        long since = takenMillis < 0 ? 0 : millis - takenMillis;
        takenMillis = millis;
        return TimeUnit.MILLISECONDS.toNanos(since);
    }
}
