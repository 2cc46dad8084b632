package dev.handover.shared;

import dev.handover.Configuration;
import dev.handover.ReplicaFaultedException;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.shared.internal.adapters.SessionKeys;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops the replica of a newcomer whose heap is too small for the present state, before it announces its room. The
 * announcement would make all instances refuse writes, or evict sessions. A leader is always admitted, so that a group
 * can start again with less memory. Any thread.
 */
final class HeapAdmission {
    /** Announcements of equal heaps can differ by this part of the budget. */
    private static final int TOLERATED_PART = 32;
    /** The state must be able to grow by this part. */
    private static final int GROWTH_PART = 4;
    /** A copy that is behind may show a past size. So it is refused only at this many budgets: half of the heap. */
    private static final int MAX_BUDGETS = 2;

    private final ReplicatedLog log;
    private final Supplier<@Nullable Host> hosts;
    private final HeapBudget budget;
    private final HeapBudget.User user;
    private final AtomicReference<@Nullable String> refusal = new AtomicReference<>();
    private volatile boolean isAdmitted;

    HeapAdmission(ReplicatedLog log, Supplier<@Nullable Host> hosts, HeapBudget budget, HeapBudget.User user) {
        this.log = log;
        this.hosts = hosts;
        this.budget = budget;
        this.user = user;
    }

    /** Returns whether this room for entries would lower the limit too far. */
    static boolean isTooSmall(long room, long budgetBytes, SharedContent now) {
        return now.bytes() > 0 && room < needed(now) && room < now.limit() - budgetBytes / TOLERATED_PART;
    }

    /** HTTP sessions may have only half of the room. Caches shrink. */
    private static long needed(SharedContent now) {
        long sessions = now.bytesOf(SessionKeys.SESSIONS) + now.bytesOf(SessionKeys.PRINCIPALS);
        long bytes = Math.max(now.bytes(), 2 * sessions);
        return Math.min(now.limit(), bytes + bytes / GROWTH_PART);
    }

    boolean isAdmitted() {
        return isAdmitted;
    }

    /** Decides when the copy is up to date. Throws a {@link ReplicaFaultedException} if the instance is refused. */
    void admit(SharedContent now) {
        if (!isAdmitted) {
            refuseIfTooSmall(now);
        }
        String reason = refusal.get();
        if (reason != null) {
            throw new ReplicaFaultedException(reason);
        }
        isAdmitted = true;
    }

    /** Checks a copy that is not admitted yet, after each command. */
    void changed(SharedContent now) {
        long bytes = now.bytes() + now.otherBytes() + now.caches().bytes();
        Host host = hosts.get();
        if (bytes > MAX_BUDGETS * budget.bytes() && follows()) {
            refuse(now.limit() == Long.MAX_VALUE ? bytes : Math.max(bytes, now.limit()));
        } else if (host != null && followsOtherSite()) { // whose leader announces the room if it suffices
            if (now.room().get(log.status().self().node().value()) != null) {
                isAdmitted = true;
            } else if (host.isSiteCurrent()) {
                refuseIfTooSmall(now);
            }
        }
    }

    void checkRoomFor(long snapshotBytes) {
        if (!isAdmitted && snapshotBytes > MAX_BUDGETS * budget.bytes()) {
            throw new ReplicaFaultedException(reason(snapshotBytes + snapshotBytes / GROWTH_PART));
        }
    }

    private void refuseIfTooSmall(SharedContent now) {
        if (isTooSmall(budget.capacity(user) - now.otherBytes(), budget.bytes(), now) && follows()) {
            refuse(needed(now) + now.otherBytes());
        }
    }

    private boolean follows() {
        GroupStatus status = log.status();
        return followsOtherSite() || status.leader() != null && !status.role().leads();
    }

    private boolean followsOtherSite() {
        Configuration configuration = log.status().configuration();
        return configuration != null && configuration.followsOtherSite();
    }

    private void refuse(long bytes) {
        String reason = reason(bytes);
        Host host = hosts.get();
        if (refusal.compareAndSet(null, reason) && host != null) {
            host.stop(reason);
        }
    }

    private String reason(long bytes) {
        long heap = HeapBudget.HEAP_PART * (bytes + budget.bytes() - budget.capacity(user));
        long option = heap + heap / 8; // a collector keeps up to a ninth of -Xmx for itself
        return "this instance is refused, because its heap of " + (HeapBudget.HEAP_PART * budget.bytes() >> 20)
                + " MiB is too small for the state of group " + log.group() + ". Give it at least -Xmx"
                + ((option >> 20) + 1) + "m, or better the heap of the other instances";
    }
}
