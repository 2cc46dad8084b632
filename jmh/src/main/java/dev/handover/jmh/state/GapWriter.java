package dev.handover.jmh.state;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Puts on one thread, and finds the longest time between two successful puts. A put that fails is repeated. */
final class GapWriter {
    private final Store store;
    private final FutureTask<Long> longestNanos = new FutureTask<>(this::write);
    private volatile boolean ending;

    private GapWriter(Store store) {
        this.store = store;
    }

    static GapWriter start(Store store) {
        GapWriter writer = new GapWriter(store);
        new Thread(writer.longestNanos, "gap writer").start();
        return writer;
    }

    /** Puts until it succeeds, and logs the first failure. The parent process limits the time. */
    static void putUntilDone(Store store, String key) throws InterruptedException {
        for (boolean first = true; ; first = false) {
            try {
                store.put(key, Workload.anyValue());
                return;
            } catch (RuntimeException e) {
                if (first) {
                    e.printStackTrace();
                }
                Thread.sleep(1);
            }
        }
    }

    /** Waits for a put that begins after this call, and returns the longest gap in nanoseconds. */
    long end() throws InterruptedException, ExecutionException {
        ending = true;
        return longestNanos.get();
    }

    private long write() throws InterruptedException {
        long longest = 0;
        long before = System.nanoTime();
        boolean last;
        do {
            last = ending;
            putUntilDone(store, Workload.anyKey());
            long now = System.nanoTime();
            longest = Math.max(longest, now - before);
            before = now;
        } while (!last);
        return longest;
    }
}
