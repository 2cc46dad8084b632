package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The speed at which segments are made while nothing waits for them. All logs of a process share one pace, because they
 * share the device: what many logs make at the same time would delay all syncs for seconds. Any thread.
 */
final class SegmentPace {
    private final long nanosPerByte;
    private final AtomicInteger making = new AtomicInteger();

    SegmentPace(long nanosPerByte) {
        this.nanosPerByte = nanosPerByte;
    }

    /** Returns the pace of all logs of a process: 40 MB/s together. */
    static SegmentPace of(Environment environment) {
        return environment.shared(SegmentPace.class, any -> new SegmentPace(24));
    }

    /** Another segment is being made. */
    void begin() {
        making.incrementAndGet();
    }

    /** A segment is no longer being made. */
    void end() {
        making.decrementAndGet();
    }

    /** Returns how long to wait after writing this number of bytes of a segment. */
    long pauseNanos(int bytes) {
        return bytes * nanosPerByte * making.get();
    }
}
