package dev.handover.replication.internal.slowness;

import dev.handover.NodeId;
import dev.handover.replication.NodeScore;
import dev.handover.replication.internal.disk.SyncTimes;
import dev.handover.replication.internal.slowness.Slowness.Comparison;
import dev.handover.replication.internal.slowness.Slowness.Part;
import dev.handover.replication.internal.threads.NodeLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node is slow. It only ever compares the node with the others, so a load or a machine that slows
 * all of them makes none slow. It has no clock and no thread, and is not thread-safe.
 *
 * <p>A node compares itself five times a second. Being clearly slower than more than half of the reporting nodes adds
 * one point, and any other result takes eight away. 24 points are the proof. A disk that is eight times slower adds
 * four points, unless the period had only one or two short syncs. So the shortest proof takes 1.2 s.
 *
 * <ul>
 *   <li>The disk is judged by the median sync, one period late, when the others' reports have arrived. Larger writes
 *       are excused: 128 KiB count as another sync, and n files in parallel as the square root of n.
 *   <li>The process is judged by ticks that are more than 25 ms late, averaged over 5 s. One pause counts for at most
 *       500 ms. The others must be calm, because a leader suffers most on a busy machine.
 *   <li>The network is judged by round trips beyond the shortest of the connection, so a distant node is not slow.
 *       Neither is a connection that was slow from its start. It is not judged above 1 MB/s of entries, where any
 *       leader's messages may queue.
 * </ul>
 *
 * <p>Disk and network are not judged while a snapshot is written, sent or received.
 */
final class SlownessJudge {
    /**
     * What this node has measured of itself since the last time.
     *
     * @param pausedNanos time by which the event loop was late
     * @param collectedNanos time for which garbage collections have stopped the process
     * @param snapshots whether a snapshot was written, sent or received, which loads disk and network for a while
     */
    record Measured(SyncTimes.Period syncs, long pausedNanos, long collectedNanos, boolean snapshots) {}

    /**
     * A slowness that lasts at this moment.
     *
     * @param faster the nodes that are clearly faster
     */
    record Finding(Part part, String reason, Set<NodeId> faster) {}

    /** Interval at which {@link #judge} is to be called. */
    static final long INTERVAL_NANOS = NodeLoop.OBSERVE_NANOS;

    /** A slow node must be well for this long, unless it has given away a leadership. */
    private static final long RECOVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Shorter syncs on other nodes count as this long, so that a sync of less than a millisecond is never slow. */
    private static final double MIN_SYNC_MICROS = 250;

    private static final double DRASTICALLY = 8;
    /** Syncs of a period are more than a chance sample if there are this many, or they fill a quarter of it. */
    private static final int SUBSTANTIAL_SYNCS = 3;

    /** Other nodes are calm below these values, and this node is clearly slower from four times as much. */
    private static final double CALM_PAUSES_PERMILLE = 62.5;

    private static final double CALM_DELAY_MICROS = 6_250;

    /** Time over which pauses are averaged. */
    private static final double PAUSE_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A longer pause counts as this long, so that a single one proves nothing. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** With more bytes of entries in a period (1 MB/s), the messages of any leader may wait behind its own entries. */
    private static final long LIGHT_LOAD_BYTES = 200_000;

    private final PeerTimings peers;
    private final Slowness disk = new Slowness(Part.DISK);
    private final Slowness process = new Slowness(Part.PROCESS);
    private final Slowness network = new Slowness(Part.NETWORK);
    private final List<Slowness> parts = List.of(disk, process, network);

    /** The syncs of the previous period. The reports of the other nodes for that time have arrived by now. */
    private SyncTimes.Period previous = SyncTimes.Period.NONE;

    private long judgedNanos;
    private double paused;
    private double collected;

    private boolean slow;
    private String reason = "";
    private long provenNanos;
    private long recoveryNanos = RECOVERY_NANOS;

    SlownessJudge(PeerTimings peers, long nowNanos) {
        this.peers = peers;
        judgedNanos = nowNanos;
    }

    /** Compares the measurements of a period with the reports of the other nodes. */
    void judge(Measured measured, long nowNanos) {
        double kept = Math.exp((judgedNanos - nowNanos) / PAUSE_MEMORY_NANOS);
        judgedNanos = nowNanos;
        paused = paused * kept + Math.min(measured.pausedNanos, LONGEST_PAUSE_NANOS) / PAUSE_MEMORY_NANOS;
        collected = collected * kept + Math.min(measured.collectedNanos, LONGEST_PAUSE_NANOS) / PAUSE_MEMORY_NANOS;
        parts.forEach(part -> part.age(nowNanos));

        Map<NodeId, TimingReport> reports = peers.fresh(nowNanos);
        boolean proven = compareSyncs(previous, nowNanos);
        proven |= comparePauses(reports, nowNanos);
        if (!measured.snapshots && measured.syncs.bytes() <= LIGHT_LOAD_BYTES) {
            proven |= compareDelays(reports, nowNanos);
        }
        previous = measured.snapshots ? SyncTimes.Period.NONE : measured.syncs;

        Finding finding = proven ? finding() : null;
        if (finding != null) {
            slow = true;
            reason = finding.reason;
            provenNanos = nowNanos;
        } else if (slow && nowNanos - provenNanos >= recoveryNanos) {
            slow = false;
            recoveryNanos = RECOVERY_NANOS;
        }
    }

    private boolean compareSyncs(SyncTimes.Period own, long nowNanos) {
        if (own.count() == 0) {
            return false;
        }
        List<Comparison> comparisons = new ArrayList<>();
        peers.freshSyncs(nowNanos).forEach((peer, report) -> {
            // More work excuses this node. It does not speak for the other one, whose time may hardly depend on it.
            double excuse = Math.max(1, own.loadPercent() / Math.max(100.0, report.loadPercent()));
            double micros = own.medianMicros() / excuse;
            comparisons.add(new Comparison(
                    peer,
                    own.medianMicros(),
                    report.syncMicros(),
                    micros / Math.max(MIN_SYNC_MICROS, report.syncMicros()),
                    micros >= DRASTICALLY * report.syncMicros()));
        });
        boolean substantial = own.count() >= SUBSTANTIAL_SYNCS
                || TimeUnit.MICROSECONDS.toNanos(own.medianMicros()) * own.count() >= INTERVAL_NANOS / 4;
        return !comparisons.isEmpty() && disk.add(comparisons, substantial, nowNanos);
    }

    private boolean comparePauses(Map<NodeId, TimingReport> reports, long nowNanos) {
        List<Comparison> comparisons = new ArrayList<>();
        reports.forEach((peer, report) ->
                comparisons.add(besideCalm(peer, pausedPermille(), report.pausedPermille(), CALM_PAUSES_PERMILLE)));
        return comparisons.size() > 1 && process.add(comparisons, true, nowNanos);
    }

    /** Needs two other nodes, because a delay between two nodes may be caused by either. */
    private boolean compareDelays(Map<NodeId, TimingReport> reports, long nowNanos) {
        List<Comparison> comparisons = new ArrayList<>();
        reports.forEach((peer, report) -> {
            TimingReport.Echo seen = report.echo();
            if (seen.yourDelayMicros() >= 0 && seen.otherDelayMicros() >= 0) {
                comparisons.add(besideCalm(peer, seen.yourDelayMicros(), seen.otherDelayMicros(), CALM_DELAY_MICROS));
            }
        });
        return comparisons.size() > 1 && network.add(comparisons, true, nowNanos);
    }

    /** Counts a difference only if the other node is calm. On a busy machine, a leader suffers more than a follower. */
    private static Comparison besideCalm(NodeId peer, double own, double theirs, double calm) {
        return new Comparison(peer, own, theirs, theirs < calm ? own / calm : 1, false);
    }

    /** Returns the part of the last seconds in which the event loop was late. */
    int pausedPermille() {
        return (int) Math.min(1000, 1000 * paused);
    }

    /** Returns the slowness that lasts at this moment, that of the disk before others; null if there is none. */
    @Nullable
    Finding finding() {
        for (Slowness part : parts) {
            if (part.isProven()) {
                boolean garbage = part == process && collected >= paused / 2;
                String cause = garbage ? "; the cause is garbage collection" : "";
                return new Finding(part.part(), part.explained() + cause, part.faster());
            }
        }
        return null;
    }

    /**
     * Notes that this node has given away a leadership. It then stays slow until it has been well for as long as the
     * group may not be transferred again, so that it never gets back what it could not give away.
     */
    void handedOver() {
        recoveryNanos = SlowTransfers.APART_NANOS;
    }

    NodeScore score() {
        double worst = Math.max(disk.factor(), Math.max(process.factor(), network.factor()));
        double slowness = Math.round(10 * worst) / 10.0;
        if (!slow) {
            return new NodeScore(slowness, false, "");
        }
        if (finding() != null) {
            return new NodeScore(slowness, true, "the " + reason);
        }
        long ago = TimeUnit.NANOSECONDS.toSeconds(judgedNanos - provenNanos);
        return new NodeScore(
                slowness,
                true,
                "well for " + ago + " of " + TimeUnit.NANOSECONDS.toSeconds(recoveryNanos) + " s; before that: the "
                        + reason);
    }
}
