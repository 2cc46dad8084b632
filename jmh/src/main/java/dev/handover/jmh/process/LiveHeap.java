package dev.handover.jmh.process;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures this JVM's heap without its garbage. Java 17 ignores {@link System#gc} while another thread is in a critical
 * section of native code, for example to read a class from a jar. So the call is repeated until the JVM has counted it.
 */
public final class LiveHeap {
    private static final int ATTEMPTS = 200;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private LiveHeap() {}

    /**
     * Returns the used bytes after a full collection.
     *
     * @throws IllegalStateException if the JVM ignores each request for one
     */
    public static long bytes() {
        long before = fullCollections();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            System.gc();
            if (fullCollections() > before) {
                return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new IllegalStateException("cannot measure the heap, because " + ATTEMPTS + " calls of System.gc() caused"
                + " no full collection. Run without -XX:+DisableExplicitGC and -XX:+ExplicitGCInvokesConcurrent");
    }

    private static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().matches(".*(MarkSweep|Old|Cycles).*"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
