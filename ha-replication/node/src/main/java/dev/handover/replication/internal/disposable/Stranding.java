package dev.handover.replication.internal.disposable;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica from continuing a group that it could never join (D14). Such a replica is <i>stranded</i>: it has
 * waited beside live members without reaching any, as a laptop does that uses the database of staging. It would be the
 * first to see them end, and would then lock their successors out. So it gives way to replicas that start later. It
 * continues the group if none comes, because it may also be a new instance behind a partition. Not thread-safe.
 */
final class Stranding {
    /** A replica that has just learned of the members may still be connecting. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The time for a platform to start the next instance. */
    private static final long MIN_HOLD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Newcomers that never continue the group prolong the hold by at most this factor. */
    private static final int MAX_HOLDS = 10;

    /** Set by Cloud Run and Heroku, where no instance reaches its predecessor, and must continue at once. */
    private static final List<String> ISOLATING_PLATFORMS = List.of("K_SERVICE", "CLOUD_RUN_WORKER_POOL", "DYNO");

    private final Replica replica;
    private final UnreachedNodes unreached;

    /** Whether this replica never gives way, because it has reached a member or has been one. */
    private boolean isExempt;

    private boolean isStranded;
    /** Since when this replica has known the members, or those that they have taken over from. */
    private long knownNanos;

    private long readNanos;
    private long newcomerNanos;

    Stranding(Replica replica, UnreachedNodes unreached) {
        this.replica = replica;
        this.unreached = unreached;
        isExempt = ISOLATING_PLATFORMS.stream()
                .anyMatch(name -> replica.environment().variable(name) != null);
        newcomerNanos = replica.environment().nanoTime();
    }

    /** Takes the results of two consecutive reads of the register. */
    void read(@Nullable State before, @Nullable State now, long nanos) {
        if (isExempt || now == null) {
            return;
        }
        List<NodeId> members = membersOf(now);
        if (now.isMember(replica.self())
                || !Collections.disjoint(members, replica.node().connected())) {
            isExempt = true;
            unreached.reached(replica.group());
            return;
        }
        if (before == null || Collections.disjoint(members, membersOf(before))) {
            knownNanos = nanos;
        } else if (readNanos - knownNanos >= CONNECT_NANOS && haveMembersActed(before, now)) {
            unreached.areAlive(replica.group(), members);
        }
        isStranded |= unreached.wasAnyAlive(members);
        readNanos = nanos;
    }

    private static List<NodeId> membersOf(State state) {
        return Stream.ofNullable(state.configuration())
                .flatMap(stored -> stored.inSync().stream())
                .map(ReplicaId::node)
                .toList();
    }

    /** A tool or a restored store can look the same, which only lengthens a wait. */
    private static boolean haveMembersActed(State before, State now) {
        return before.group().notice() != null && now.group().notice() == null
                || !before.group().isClosed() && now.group().isClosed()
                || !Objects.equals(before.stored(), now.stored());
    }

    /**
     * Returns for how long this replica still leaves the group to others; not above zero if it may continue it.
     *
     * @param leftNanos when this replica learned of the present notice or closed state
     */
    long holdNanos(State now, long leftNanos, long nanos) {
        if (isExempt || !isStranded) {
            return 0;
        }
        if (unreached.hasNewcomer(replica.group())) {
            newcomerNanos = nanos;
        }
        long hold = Math.max(MIN_HOLD_NANOS, 2 * now.group().leaseNanos()); // longer than the wait of any other replica
        long waited = nanos - leftNanos;
        return Math.min(hold - Math.min(waited, nanos - newcomerNanos), MAX_HOLDS * hold - waited);
    }
}
