package dev.handover.continuity.internal.failover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Identity;
import dev.handover.continuity.internal.availability.AvailabilityProbe;
import dev.handover.continuity.internal.availability.ProbeResults;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.event.HaEvent.TakeOver;
import dev.handover.internal.ChangeKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about the latest leaders of one group. The group's log shows who led, and this node's own steps
 * show why the leader changed. Any thread.
 */
public final class LeaderHistory {

    /**
     * Delay before the new leader records a failover. It leaves the processor to the failover, and allows several
     * groups to be recorded at once.
     */
    public static final long OWN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Delay after which another node records the failover if the new leader has not done so. */
    private static final long OTHERS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);
    /**
     * The same delay for a process that has started after the failover, while the new leader runs. That one has
     * measured the failover, and may be waiting for this instance to take traffic.
     */
    private static final long NEWCOMERS_DELAY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int MAX_KEPT = 64;

    /** Of the orderly stops of disposable leaders, one is recorded in this time. It serves as the proof for all. */
    private static final Duration ROUTINE = Duration.ofDays(7);

    /**
     * The leader in a configuration.
     *
     * @param fresh whether this configuration made it the leader
     */
    private record LeaderSeen(NodeId node, boolean fresh) {}

    private final GroupId group;
    private final NodeId self;
    private final boolean disposable;
    private final Deque<EpochStart> waiting = new ArrayDeque<>();
    private final Deque<TakeOver> steps = new ArrayDeque<>();
    private final NavigableMap<Long, LeaderSeen> leaders = new TreeMap<>();
    /** The leadership before the waiting ones. */
    private @Nullable EpochStart before;

    /** When this process first learned of a configuration of the group. */
    private @Nullable Long joinedNanos;

    /** The last sign of life of the leader that this process has found at that time. */
    private Map<NodeId, Long> aliveNanos = Map.of();

    /** The epoch in which a tool has restored the group. Its leader has never run. */
    private @Nullable Long restoredEpoch;

    /** @param disposable whether the nodes of the group are disposable */
    public LeaderHistory(GroupId group, NodeId self, boolean disposable) {
        this.disposable = disposable;
        this.group = group;
        this.self = self;
    }

    /** Adds a leadership that has begun according to the log. */
    public synchronized void led(EpochStart led) {
        waiting.addLast(led);
        if (waiting.size() > MAX_KEPT) {
            before = waiting.removeFirst();
        }
    }

    /** Adds the leader according to a configuration. */
    public synchronized void leads(long epoch, NodeId leader, String reason) {
        leaders.put(epoch, new LeaderSeen(leader, ChangeKind.of(reason).changesLeader()));
        if (ChangeKind.of(reason) == ChangeKind.RESTORE) {
            restoredEpoch = epoch;
        }
        if (leaders.size() > MAX_KEPT) {
            leaders.pollFirstEntry();
        }
    }

    /** Notes that this process knows the group at this time. Returns whether it is the first time. */
    public synchronized boolean joined(long nanos) {
        if (joinedNanos != null) {
            return false;
        }
        joinedNanos = nanos;
        return true;
    }

    /** Adds the last sign of life of the first leader, which may be from before this process has started. */
    public synchronized void lastAlive(NodeId leader, long nanos) {
        aliveNanos = Map.of(leader, nanos);
    }

    /** Adds a step of this node towards the leadership. */
    public synchronized void stepped(TakeOver step) {
        steps.addLast(step);
        if (steps.size() > MAX_KEPT) {
            steps.removeFirst();
        }
    }

    /**
     * Collects what has to be recorded now, and discards what is already recorded. A failover that leaves the live
     * colour without an instance is not over, and is recorded when an instance takes traffic again.
     *
     * @return nanoseconds until the next call is necessary; {@code CoalescingTimer.NEVER} if nothing waits
     */
    public synchronized long collect(
            AuditTrail trail,
            PeerConnections peers,
            AvailabilityProbe reads,
            ColourOutages colours,
            long nowNanos,
            List<Failover> due) {
        List<Failover> found = new ArrayList<>();
        int ready = 0;
        long wait = CoalescingTimer.NEVER;
        boolean settled = true; // no earlier leadership has to be examined again
        EpochStart previous = before;
        List<EpochStart> all = List.copyOf(waiting);
        for (int i = 0; i < all.size(); i++) {
            EpochStart led = all.get(i);
            EpochStart next = i + 1 < all.size() ? all.get(i + 1) : null;
            FailoverTimeline seen = new FailoverTimeline(
                    led, List.copyOf(steps), previous == null ? null : previous.seenNanos(), this::keptLeader);
            NodeId to = seen.isOwn() ? self : leader(led, next);
            NodeId from = leaderBefore(led, previous);
            boolean open = to == null && next == null;
            NodeId after = to == null && next != null ? next.from() : to; // a restarted leader may lead again
            if (from != null
                    && !from.equals(after)
                    && !led.isSiteSwitch()
                    && !led.isReopening()
                    && trail.lacks(led.identity())
                    && !isRoutine(led, trail)) {
                settled = false;
                boolean hasWitness = !seen.isOwn() && !led.isHandOver() && isOnlyKnownTo(to, from, peers);
                long delay = seen.isOwn() ? OWN_DELAY_NANOS : hasWitness ? NEWCOMERS_DELAY_NANOS : OTHERS_DELAY_NANOS;
                Long waited = led.isHandOver() ? Long.valueOf(0) : colours.nanosAfter(group, led.seenNanos());
                long left = waited == null ? 0 : delay - (nowNanos - led.seenNanos() - waited);
                if (hasWitness && left > 0) {
                    wait = Math.min(wait, left);
                    break; // a later record would take this one along, without its measurement
                }
                if (!open && waited != null) {
                    found.add(failover(led, seen, from, to, peers, reads.found(group))
                            .prolonged(waited));
                    ready = left <= 0 ? found.size() : ready; // earlier ones are recorded with this one
                }
                wait = left > 0 ? Math.min(wait, left) : wait;
            } else if (settled && next != null) {
                before = led;
                waiting.removeFirst();
            }
            previous = led;
        }
        due.addAll(found.subList(0, ready));
        return wait;
    }

    /** Returns whether this process has never met the old leader, and the new one runs. */
    private static boolean isOnlyKnownTo(@Nullable NodeId to, NodeId from, PeerConnections peers) {
        return to != null && peers.isConnected(to) && !peers.hasMet(from);
    }

    private @Nullable NodeId leaderBefore(EpochStart led, @Nullable EpochStart previous) {
        Map.Entry<Long, LeaderSeen> replaced = leaders.lowerEntry(led.identity().epoch());
        if (led.isRestart() && replaced != null) {
            return replaced.getKey().equals(restoredEpoch)
                    ? null
                    : replaced.getValue().node();
        }
        return led.from() != null ? led.from() : previous == null ? null : leader(previous, led);
    }

    /** Returns when the outage before a restart began; null if this process has not waited for one. */
    private @Nullable Long awaitedSinceNanos(EpochStart led, NodeId from, PeerConnections peers) {
        if (!led.isRestart() || leaders.lowerKey(led.identity().epoch()) == null || peers.isConnected(from)) {
            return null;
        }
        return peers.hasMet(from) ? peers.lostNanos(from) : aliveNanos.getOrDefault(from, joinedNanos);
    }

    private boolean keptLeader(long fromEpoch, long toEpoch) {
        Map.Entry<Long, LeaderSeen> first = leaders.floorEntry(fromEpoch);
        Long seenEpoch = leaders.ceilingKey(toEpoch); // a replica does not see every configuration
        return first != null
                && seenEpoch != null
                && leaders.subMap(fromEpoch, false, seenEpoch, true).values().stream()
                        .allMatch(new LeaderSeen(first.getValue().node(), false)::equals);
    }

    /** Returns whether this is one of many replacements, which would push the failovers out of the trail. */
    private boolean isRoutine(EpochStart led, AuditTrail trail) {
        if (!disposable || !EpochStart.isOrderlyStop(led.reason())) {
            return false;
        }
        Instant since = Instant.ofEpochMilli(led.identity().atMillis()).minus(ROUTINE);
        return trail.failovers()
                .anyMatch(known ->
                        EpochStart.isOrderlyStop(known.detail()) && known.at().isAfter(since));
    }

    private Failover failover(
            EpochStart led,
            FailoverTimeline seen,
            NodeId from,
            @Nullable NodeId to,
            PeerConnections peers,
            @Nullable ProbeResults reads) {
        Identity identity = led.identity();
        Long since = awaitedSinceNanos(led, from, peers);
        if (since != null && led.seenNanos() - since > 0) {
            long micros = TimeUnit.NANOSECONDS.toMicros(led.seenNanos() - since);
            return new Failover(
                    Failure.KILLED,
                    false,
                    group,
                    from,
                    to,
                    identity.epoch(),
                    Instant.ofEpochMilli(identity.atMillis()),
                    new Failover.Measured(null, null, micros, led.knownIndex(), 0),
                    led.reason(),
                    self);
        }
        return new Failover(
                led.isSiteLost() ? Failure.SITE_LOST : seen.failure(),
                false,
                group,
                from,
                to,
                identity.epoch(),
                Instant.ofEpochMilli(identity.atMillis()),
                led.isSiteLost() ? null : seen.measured(from, peers, reads),
                led.isSiteLost() || led.isRestart() ? led.reason() : seen.detail(), // the reason says what may be lost
                self);
    }

    /**
     * Returns who led at that time, according to a configuration of that time or the leadership that followed
     * immediately.
     */
    private @Nullable NodeId leader(EpochStart led, @Nullable EpochStart next) {
        long epoch = led.identity().epoch();
        Map.Entry<Long, LeaderSeen> known = leaders.ceilingEntry(epoch);
        if (known != null
                && (next == null || known.getKey() < next.identity().epoch())
                && (known.getKey() == epoch || !known.getValue().fresh())) {
            return known.getValue().node();
        }
        boolean atOnce = next != null && next.identity().epoch() == epoch + 1;
        return next != null && atOnce ? next.from() : null;
    }
}
