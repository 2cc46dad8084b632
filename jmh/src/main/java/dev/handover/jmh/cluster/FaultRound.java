package dev.handover.jmh.cluster;

import dev.handover.jmh.cluster.Writes.Window;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One round of {@link FaultBenchmark} on new processes, under writers that never rest. The slow leader comes first,
 * while no node remembers an earlier fault. The kill comes last, so that no starting JVM disturbs a measurement. The
 * order of the other windows changes from round to round.
 */
final class FaultRound {
    /** Time without measuring before each window, in which a follower that has just returned catches up. */
    private static final int SETTLE_MILLIS = 150;

    private static final int NORMAL_MILLIS = 1000;

    /**
     * One line of the table.
     *
     * @param fault null for a window without a fault
     */
    record Case(@Nullable Fault fault, int windowMillis) {}

    /** The windows before and while the leader's disk is slow, and whether another replica led afterwards. */
    record SlowLeader(Window before, Window fault, boolean moved) {}

    /** What a round has measured. */
    record Result(
            Writes writes,
            Map<Case, Window> windows,
            @Nullable SlowLeader slowLeader,
            long acknowledged,
            FaultCluster.Audit audit) {}

    private final FaultOptions options;
    private final int number;
    private final FaultCluster cluster;
    private final Writers writers;

    private FaultRound(FaultOptions options, int number, FaultCluster cluster, Writers writers) {
        this.options = options;
        this.number = number;
        this.cluster = cluster;
        this.writers = writers;
    }

    static Result run(FaultOptions options, int number, Layout layout) throws Exception {
        try (FaultCluster cluster = new FaultCluster(layout, options);
                FrontClient client = new FrontClient(layout)) {
            return new FaultRound(options, number, cluster, new Writers(client, options.writers())).run();
        }
    }

    /** Returns the faults of followers, each length of window led by the case without a fault. */
    static List<Case> cases(FaultOptions options) {
        Map<Integer, List<Case>> byWindow = new LinkedHashMap<>();
        for (Fault fault : options.faults()) {
            if (fault != Fault.SLOW_LEADER) {
                int window = fault.windowMillis(options.faultMillis());
                byWindow.computeIfAbsent(window, millis -> new ArrayList<>(List.of(new Case(null, millis))))
                        .add(new Case(fault, window));
            }
        }
        return byWindow.values().stream().flatMap(List::stream).toList();
    }

    private Result run() throws IOException, InterruptedException {
        cluster.awaitWhole();
        writers.start();
        writers.awaitProgress();
        Thread.sleep(TimeUnit.SECONDS.toMillis(options.warmSeconds()));
        SlowLeader slowLeader = options.faults().contains(Fault.SLOW_LEADER) ? slowLeader() : null;
        List<Case> cases = new ArrayList<>(cases(options));
        Collections.rotate(cases, number);
        cases.sort((one, other) -> Boolean.compare(one.fault() == Fault.KILLED, other.fault() == Fault.KILLED));
        Map<Case, Window> windows = new LinkedHashMap<>();
        for (Case one : cases) {
            windows.put(one, measure(one));
        }
        Writes writes = writers.stop();
        return new Result(
                writes,
                windows,
                slowLeader,
                writers.acknowledged().cardinality(),
                cluster.audit(writers.acknowledged()));
    }

    private SlowLeader slowLeader() throws IOException, InterruptedException {
        int leader = cluster.awaitWhole();
        FaultCluster.Prepared fault = cluster.prepare(Fault.SLOW_LEADER, leader);
        long from = System.nanoTime();
        fault.begin().run();
        Window slow = new Window(from, from + TimeUnit.SECONDS.toNanos(options.watchSeconds()));
        sleepUntil(slow.to());
        fault.end().run();
        return new SlowLeader(new Window(from - nanos(NORMAL_MILLIS), from), slow, cluster.awaitWhole() != leader);
    }

    private Window measure(Case one) throws IOException, InterruptedException {
        int leader = cluster.awaitWhole();
        int follower = (leader + 1 + number % 2) % FaultCluster.REPLICAS;
        Fault kind = one.fault();
        FaultCluster.Prepared fault = kind == null ? null : cluster.prepare(kind, follower);
        Thread.sleep(SETTLE_MILLIS);
        writers.awaitProgress();
        long from = System.nanoTime();
        if (kind != null && fault != null) {
            fault.begin().run();
            Thread.sleep(kind.millis(options.faultMillis()));
            fault.end().run();
        }
        Window window = new Window(from, from + nanos(one.windowMillis()));
        sleepUntil(window.to());
        return window;
    }

    private static long nanos(int millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            TimeUnit.NANOSECONDS.sleep(left);
        }
    }
}
