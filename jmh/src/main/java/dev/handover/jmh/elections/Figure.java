package dev.handover.jmh.elections;

import java.util.List;
import java.util.Locale;

/** A time that the manual states. {@code FigureTest} checks that the pages have the same values. */
enum Figure {
    JOB_STOP("job on PostgreSQL, graceful shutdown", 91),
    JOB_KILL("job on PostgreSQL, kill", 65),
    JOB_SILENCE("job on PostgreSQL, silent host", 10_000),
    ZOOKEEPER_STOP("job on ZooKeeper, graceful shutdown", 49),
    ZOOKEEPER_KILL("job on ZooKeeper, kill", 44),
    ZOOKEEPER_SILENCE("job on ZooKeeper, silent host", 9_500),
    ELECTION_KILL("LeaderElection with fast failover, kill", 41),
    WRITE_GAP("gap between writes, leader killed", 225),
    WAY_BACK("previous version live, after the order to go back", 56),
    LONE_RESTART("next instance serves, the only one killed", 4_800),
    LOST_WRITES("writes lost, all instances killed", 0);

    static final String HEADER =
            "| in ms | median | maximum | manual | limit | LeaderLatch | |\n" + "|---|---:|---:|---:|---:|---:|---|";

    private static final int FACTOR = 3;

    /** A cold JVM on a shared machine loses this much at random, however short the figure is. */
    private static final int NOISE_MILLIS = 100;
    /** Timers decide the figures of several seconds, and a slow machine does not multiply them. */
    private static final int TIMER_MARGIN_MILLIS = 1500;

    private final String title;
    final long manualMillis;

    Figure(String title, long manualMillis) {
        this.title = title;
        this.manualMillis = manualMillis;
    }

    private long limitMillis() {
        return manualMillis == 0
                ? 0
                : Math.min(FACTOR * manualMillis + NOISE_MILLIS, manualMillis + TIMER_MARGIN_MILLIS);
    }

    boolean isMissedBy(List<Long> millis) {
        return median(millis) > limitMillis();
    }

    /** @param latchMillis empty if {@code LeaderLatch} has no such figure */
    String row(List<Long> millis, List<Long> latchMillis) {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %d | %d | %s | %s |",
                title,
                median(millis),
                millis.stream().max(Long::compare).orElseThrow(),
                manualMillis,
                limitMillis(),
                latchMillis.isEmpty() ? "" : median(latchMillis),
                isMissedBy(millis) ? "WORSE" : "ok");
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
