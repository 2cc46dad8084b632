package dev.handover.continuity;

import dev.handover.continuity.internal.audit.FailureKinds;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the application promises: how long each failure may interrupt it at most (the recovery time objective), and how
 * old a proof may be. No target is needed for lost commands, because no acknowledged command may be lost. Immutable.
 *
 * @param recovery longest interruption by failure; a failure that is not in it has no target
 * @param maxAge age after which a proof no longer counts; default 90 days
 * @param availability percentage of minutes in which no caller may wait longer than the shortest target, or a second
 *     without one; null for none. Each node has an {@link ErrorBudget} named {@code good-minutes} for it
 */
public record Targets(Map<Failure, Duration> recovery, Duration maxAge, @Nullable Double availability) {
    // declared before NONE, whose values are checked with it
    private static final Duration LONGEST = Duration.ofDays(3650);

    /** No targets. Proofs count for 90 days. */
    public static final Targets NONE = new Targets(Map.of(), Duration.ofDays(90));

    /** Checks and copies the values. */
    public Targets {
        recovery.forEach((failure, target) -> positive("the target for " + failure.id(), target));
        positive("maxAge", maxAge);
        Map<Failure, Duration> copy = new EnumMap<>(Failure.class);
        copy.putAll(recovery);
        recovery = Collections.unmodifiableMap(copy);
        if (availability != null) {
            ErrorBudget.allowed("availability", availability);
        }
    }

    /** Creates targets without an availability. */
    public Targets(Map<Failure, Duration> recovery, Duration maxAge) {
        this(recovery, maxAge, null);
    }

    /** Returns these targets with another one. */
    public Targets with(Failure failure, Duration target) {
        Map<Failure, Duration> more = new EnumMap<>(Failure.class);
        more.putAll(recovery);
        more.put(failure, target);
        return new Targets(more, maxAge, availability);
    }

    /** Returns these targets with another age after which proofs no longer count. */
    public Targets withMaxAge(Duration value) {
        return new Targets(recovery, value, availability);
    }

    /**
     * Returns these targets with a percentage of good minutes, such as 99.9.
     *
     * @throws IllegalArgumentException if it is not at least 50 and below 100
     */
    public Targets withAvailability(double percent) {
        return new Targets(recovery, maxAge, percent);
    }

    /** Returns whether the nodes have to read as callers do, to measure a target. */
    boolean needReads() {
        return !recovery.isEmpty() || availability != null;
    }

    /** Returns the shortest target for an interruption of callers; one second if there is none. */
    Duration shortest() {
        Duration least = null;
        for (Map.Entry<Failure, Duration> target : recovery.entrySet()) {
            boolean interrupts = FailureKinds.changesLeader(target.getKey()) || target.getKey() == Failure.STORE_AWAY;
            if (interrupts && (least == null || target.getValue().compareTo(least) < 0)) {
                least = target.getValue();
            }
        }
        return least == null ? Duration.ofSeconds(1) : least;
    }

    private static void positive(String name, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(name + " is " + value + "; use a time above 0, at most 3650 days");
        }
    }
}
