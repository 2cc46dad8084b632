package dev.handover.harness;

import dev.handover.Await;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/**
 * Collects the garbage of the whole heap, for tests that measure memory. Java 17 ignores {@link System#gc} while
 * another thread is in a critical section of native code, for example to read a class from a jar.
 */
public final class FullCollection {
    private FullCollection() {}

    /** Returns when the JVM has counted another collection of the old objects. */
    public static void run() {
        long before = count();
        Await.until("a full collection", () -> {
            System.gc();
            return count() > before;
        });
    }

    private static long count() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().matches(".*(MarkSweep|Old|Cycles).*"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
