package dev.handover.continuity.internal.drill;

import dev.handover.GroupId;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.internal.Environment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads continuously as a caller would, one read at a time, and measures what that caller sees. One thread. */
final class DrillProbe {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int READS = 20;

    private final Environment environment;
    private final DrillHost host;
    private final GroupId group;
    private final List<Long> latencies = new ArrayList<>();
    private @Nullable CompletableFuture<?> pending;
    private long askedNanos;
    private long succeededNanos;
    private long longestGapNanos;
    private int successes;
    private String failure = "no answer";

    DrillProbe(Environment environment, DrillHost host, GroupId group) {
        this.environment = environment;
        this.host = host;
        this.group = group;
        succeededNanos = environment.nanoTime();
    }

    /** Waits a moment for an answer. After an answer, the next step sends another read. */
    void step() throws InterruptedException {
        CompletableFuture<?> read = pending;
        if (read == null) {
            askedNanos = environment.nanoTime();
            read = host.read(group);
            pending = read;
        }
        try {
            environment.get(read, PAUSE_NANOS, TimeUnit.NANOSECONDS);
            long now = environment.nanoTime();
            longestGapNanos = Math.max(longestGapNanos, now - succeededNanos);
            succeededNanos = now;
            successes++;
            latencies.add(TimeUnit.NANOSECONDS.toMicros(now - askedNanos));
            pending = null;
            environment.sleep(PAUSE_NANOS);
        } catch (TimeoutException e) {
            // the next step continues to wait for this read
        } catch (ExecutionException e) {
            failure = String.valueOf(e.getCause());
            pending = null;
            environment.sleep(PAUSE_NANOS);
        }
    }

    /**
     * Measures the median latency of the next reads, in microseconds.
     *
     * @return null if they do not succeed in time
     */
    @Nullable
    Long steady(long timeoutNanos) throws InterruptedException {
        latencies.clear();
        long begin = environment.nanoTime();
        while (latencies.size() < READS && environment.nanoTime() - begin < timeoutNanos) {
            step();
        }
        if (latencies.size() < READS) {
            return null;
        }
        Collections.sort(latencies);
        return latencies.get(READS / 2);
    }

    /** Starts to measure gaps, and discards earlier ones. */
    void begin() {
        longestGapNanos = 0;
        succeededNanos = environment.nanoTime();
    }

    /** Returns the number of reads that have succeeded. */
    int successes() {
        return successes;
    }

    /** Returns the time since the last successful read. */
    long failingNanos() {
        return environment.nanoTime() - succeededNanos;
    }

    /** Returns the longest time between two successful reads. */
    long longestGapNanos() {
        return longestGapNanos;
    }

    /** Returns the reason of the last failed read. */
    String failure() {
        return failure;
    }
}
