package dev.handover.continuity.internal.risk;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.support.ProfileHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The disk, heap and lag of a node in ordinary life, minute by minute: load that follows the day and changes in steps,
 * a log that is compacted, application logs that are deleted at night, a cache that warms up, and deployments.
 */
final class SimulatedNode {
    static final long MIB = 1 << 20;
    static final long GIB = 1 << 30;
    static final int HOUR = 60;
    static final int DAY = 24 * HOUR;

    private static final NodeId NODE = NodeId.of("a");
    private static final long RESERVE = 64 * MIB;
    private static final long HEAP = 2 * GIB;

    /** Faults, per minute. */
    double diskLeak;

    double heapLeak;
    double lagLeak;
    boolean deploys = true;
    long capacity;

    private final Random random;
    private final double logPerMinute;
    private final double warmMinutes;
    private DiskTrend disk = new DiskTrend(NODE, "/data", RESERVE);
    private HeapTrend heap = new HeapTrend(NODE, 1, HEAP);
    private LagTrends lags = new LagTrends("--voters LIST");
    private long minute;
    private long startedMinute;
    private double level = 1;
    private double log;
    private double applicationLogs;
    private double images;
    private double lostDisk;
    private double lostHeap;
    private double lostLag;
    private double backlog;
    private int burst;
    private long collected;

    SimulatedNode(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        minute = 29_500_000 + random.nextInt(DAY);
        startedMinute = minute;
        capacity = (12 + random.nextInt(40)) * GIB;
        logPerMinute = (0.2 + 12 * random.nextDouble() * random.nextDouble()) * MIB;
        warmMinutes = 5 + random.nextInt(3 * HOUR);
    }

    long free() {
        double segments = Math.ceil(log / (64 * MIB)) * 64 * MIB;
        return (long) (capacity - 2 * GIB - segments - applicationLogs - images - lostDisk);
    }

    /** Lets a minute pass, and returns the risks. */
    List<Risk> next() {
        minute++;
        if (random.nextInt(5 * HOUR) == 0) {
            level = 0.3 + 1.7 * random.nextDouble();
        }
        double load = level * (1 + 0.6 * Math.sin(2 * Math.PI * minute / DAY)) * (0.8 + 0.4 * random.nextDouble());
        if (deploys && random.nextInt(8 * HOUR) == 0) {
            deploy();
        }
        long millis = minute * 60_000;
        List<Risk> risks = new ArrayList<>(lags.sample(millis, lag(load)));
        disk.sample(millis, disk(load)).ifPresent(risks::add);
        heap.sample(millis, new HeapUse(heap(load), HEAP, true)).ifPresent(risks::add);
        return risks;
    }

    private void deploy() {
        String history = disk.stored();
        disk = new DiskTrend(NODE, "/data", RESERVE);
        disk.restore(history);
        heap = new HeapTrend(NODE, 1, HEAP);
        lags = new LagTrends("--voters LIST");
        images = images >= 600 * MIB ? 300 * MIB : images + 300 * MIB; // old ones are pruned
        startedMinute = minute;
        lostHeap = 0;
        collected = 0;
        backlog = 50_000;
    }

    private long disk(double load) {
        log += logPerMinute * load;
        if (log > 768 * MIB) {
            log = 512 * MIB;
        }
        applicationLogs = minute % DAY == 0 ? 0 : applicationLogs + load * MIB / 2;
        lostDisk += diskLeak;
        long snapshotBeingWritten = minute % HOUR < 2 ? 400 * MIB : 0;
        return free() - snapshotBeingWritten - random.nextInt(5 << 20);
    }

    private long heap(double load) {
        lostHeap += heapLeak;
        if (collected == 0 || random.nextInt(4) == 0) {
            double cache = 700 * MIB * (1 - Math.exp((startedMinute - minute) / warmMinutes));
            collected = (long) (200 * MIB + cache + 150 * MIB * load + random.nextInt(40 << 20) + lostHeap);
        }
        return collected;
    }

    private List<ProfileHost.Lag> lag(double load) {
        if (burst == 0 && backlog == 0 && random.nextInt(2 * HOUR) == 0) {
            burst = 1 + random.nextInt(10);
        }
        backlog = burst > 0 ? backlog + 5000 * load : Math.max(0, backlog - 8000);
        burst = Math.max(0, burst - 1);
        lostLag = lagLeak == 0 ? 0 : lostLag + lagLeak;
        long entries = (long) (backlog + lostLag + random.nextInt(300) * load);
        return entries == 0 ? List.of() : List.of(new ProfileHost.Lag(GroupId.of("g"), NODE, false, entries));
    }
}
