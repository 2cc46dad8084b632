package dev.handover.replication.internal.slowness;

import dev.handover.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The evidence that one part of this node is slower than that of most other nodes. A comparison in which it is clearly
 * slower adds points, and any other takes points away, so that only a lasting difference reaches the proof. It has no
 * clock and is not thread-safe.
 */
final class Slowness {
    /** The parts of a node that are compared. */
    enum Part {
        DISK,
        PROCESS,
        NETWORK
    }

    /**
     * A measurement of this node beside that of another one, in the same unit.
     *
     * @param factor how many times slower this node is, as far as the difference matters
     * @param drastic whether the difference is so great that little evidence is needed
     */
    record Comparison(NodeId peer, double own, double theirs, double factor, boolean drastic) {}

    /** The factor from which a node is clearly slower. */
    static final double CLEARLY = 4;

    /** Points that prove slowness: 24 comparisons (4.8 s), or six drastic ones. */
    private static final int PROOF = 24;

    private static final int DRASTIC_POINTS = 4;
    private static final int RELIEF_POINTS = 8;
    /** Time without a comparison after which the evidence is dropped. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Weight of the newest comparison in the factor that people see. */
    private static final double SMOOTHING = 0.3;

    private static final Pattern TRANSFER =
            Pattern.compile("transfer from [^:]+: the own (disk|process|network) is slow: .*");

    private final Part part;
    private int points;
    private double factor = 1;
    private long comparedNanos;
    private double own;
    private double theirs;
    private Set<NodeId> faster = Set.of();

    Slowness(Part part) {
        this.part = part;
    }

    /** Returns whether a configuration with this reason was made by a leader that had found itself slow. */
    static boolean caused(String reasonOfConfiguration) {
        return TRANSFER.matcher(reasonOfConfiguration).matches();
    }

    /**
     * Adds the comparisons of one moment, one for each other node. The factor that more than half of them reach counts,
     * so that one exceptionally fast node does not make all others slow.
     *
     * @param substantial whether this node's measurement is more than a chance sample
     * @return whether they show a slowness that is proven
     */
    boolean add(List<Comparison> comparisons, boolean substantial, long nowNanos) {
        List<Comparison> sorted = new ArrayList<>(comparisons);
        sorted.sort(Comparator.comparingDouble(Comparison::factor));
        Comparison decisive = sorted.get((sorted.size() - 1) / 2);
        comparedNanos = nowNanos;
        factor += SMOOTHING * (Math.max(1, decisive.factor) - factor);
        if (decisive.factor < CLEARLY) {
            points = Math.max(0, points - RELIEF_POINTS);
            return false;
        }
        points = Math.min(PROOF, points + (decisive.drastic && substantial ? DRASTIC_POINTS : 1));
        own = decisive.own;
        theirs = decisive.theirs;
        faster = new TreeSet<>();
        for (Comparison comparison : sorted) {
            if (comparison.factor >= CLEARLY) {
                faster.add(comparison.peer);
            }
        }
        return isProven();
    }

    /** Drops evidence that is outdated. */
    void age(long nowNanos) {
        if (nowNanos - comparedNanos > VALID_NANOS) {
            points = 0;
            factor = 1;
        }
    }

    Part part() {
        return part;
    }

    boolean isProven() {
        return points >= PROOF;
    }

    /** Returns how many times slower this part was of late; at least 1. */
    double factor() {
        return factor;
    }

    /** Returns the nodes that were clearly faster when this part was last found slower. */
    Set<NodeId> faster() {
        return faster;
    }

    /** Returns the figures with which this part was last found slower, in words. */
    String explained() {
        return switch (part) {
            case DISK ->
                String.format(
                        Locale.ROOT,
                        "disk is slow: a sync takes %.1f ms, and %.1f ms on other nodes",
                        own / 1000,
                        theirs / 1000);
            case PROCESS ->
                String.format(
                        Locale.ROOT,
                        "process is slow: it pauses for %.0f %% of the time, and %.0f %% on other nodes",
                        own / 10,
                        theirs / 10);
            case NETWORK ->
                String.format(
                        Locale.ROOT,
                        "network is slow: its answers are %.0f ms late, and those of other nodes %.0f ms",
                        own / 1000,
                        theirs / 1000);
        };
    }
}
