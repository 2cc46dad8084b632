package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.FullCollection;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.VotingNodes;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures many keys of a rate limit, on a node with a disk and the quota of a heap of 1 GiB. */
@Timeout(600)
@Tag(Repetitions.TAG)
@Tag(Tier.EXTENDED)
class ManyKeysIT {
    private static final int KEYS = Repetitions.of(100_000, 1_000_000);
    private static final long MIB = 1 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private VotingNodes nodes;
    private SharedState state;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nodes = new VotingNodes(directory);
        HaNode node = nodes.start("a", builder -> builder.voters("self"));
        SharedMachine machine = SharedState.stateMachine(new HeapBudget(Environment.SYSTEM, 256 * MIB));
        state = SharedState.of(node.join(GroupId.of("shared"), machine), machine);
        state.counter("started").add(1);
        state.counter("started").remove();
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
    }

    /** The serial collector may leave dead objects in place, except in each fourth full collection. */
    private static long heap() {
        long used = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            FullCollection.run();
            long now = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            used = Math.min(used, now);
        }
        return used;
    }

    /** Returns the processor time of one call in nanoseconds. */
    private long useAllKeys(SharedLimit limit) throws Exception {
        long start = THREADS.getCurrentThreadCpuTime();
        int granted = 0;
        for (int i = 0; i < KEYS; i++) {
            granted += limit.forKey("user-" + i).tryAcquire() ? 1 : 0;
        }
        long nanos = (THREADS.getCurrentThreadCpuTime() - start) / KEYS;
        assertThat(granted).isEqualTo(KEYS);
        Await.until("all are reported", () -> state.bursts().bytes() == 0);
        return nanos;
    }

    @Test
    void shouldTakeAboutTheMemoryThatTheQuotaCounts() throws Exception {
        SharedLimit limit = state.limit("api", 1, Duration.ofDays(1));
        long before = heap();
        long start = System.nanoTime();
        long nanos = useAllKeys(limit);
        long millis = (System.nanoTime() - start) / 1_000_000;
        long bytes = heap() - before;
        System.out.println("keys: " + KEYS + " reported in " + millis + " ms, " + nanos + " ns a call, " + bytes / MIB
                + " MiB of heap, " + state.status().bytes() / MIB + " MiB counted");

        assertThat(state.status().limits().get(0).keys()).isEqualTo(KEYS);
        // The log has the recent commands in memory.
        assertThat(bytes).isLessThan(state.status().bytes() + (long) KEYS * BurstReport.CHARGE_BYTES + 8 * MIB);
        assertThat(limit.forKey("user-7").tryAcquire()).isFalse();
    }

    @Test
    void shouldRemoveAllWhenTheyAreIdle() throws Exception {
        useAllKeys(state.limit("api", 10, Duration.ofSeconds(1)));
        Await.until("all are removed", () -> state.status().bytes() == 0);
    }

    /** Only the replica's status, which is read 20 times a second, takes memory. */
    @Test
    void shouldAllocateNothingForACallWithoutAKey() {
        SharedLimit limit = state.limit("api", 1, Duration.ofDays(1));
        assertThat(limit.tryAcquire()).isTrue();
        int calls = 1_000_000;
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < calls; i++) {
            limit.tryAcquire();
        }
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(calls);
    }

    @Test
    void shouldGiveExactlyTheBurstToConcurrentThreads() {
        SharedLimit limit = state.limit("api", 1000, Duration.ofDays(1));
        assertThat(limit.forKey("first").tryAcquire()).isTrue();
        AtomicLong granted = new AtomicLong();
        IntStream.range(0, 200_000).parallel().forEach(i -> {
            if (limit.forKey("user-" + i % 100).tryAcquire()) {
                granted.incrementAndGet();
            }
        });
        assertThat(granted).hasValue(100 * 1000);
    }
}
