package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Measures the age of each notice, because a group may restart only when its notice is older than the lease of the old
 * leader (D4). A platform may kill an instance that is not ready before that wait ends, and then do the same to each
 * replacement. So the ages are stored, and the next process continues the waits (D12). Any thread.
 */
final class NoticeWaits {
    private static final Logger LOG = Loggers.of(NoticeWaits.class);

    /** A notice that members remove within a poll is not worth a write. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long STORE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Two polls, in which a leader that can use the store notices that it was rolled back. */
    private static final long MIN_OWN_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** With twice the lease, this covers the usual wait. Greater ages are not stored, so that the writes end. */
    private static final long MARGIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** One state of a group's register, and since when it has lasted. */
    static final class Wait {
        /** Null if the register is empty. */
        private final @Nullable State state;
        /** When this process learned of the state. */
        final long learnedNanos;
        /** Whether the state is older than this process's knowledge of the group. */
        private final boolean inherits;
        /** The age that the notice had at least at {@link #learnedNanos}. */
        private volatile long inheritedNanos;
        /** The age that the record is known to have; negative if this process has not written to it. */
        private long storedNanos = -1;

        private Wait(@Nullable State state, long learnedNanos, boolean inherits) {
            this.state = state;
            this.learnedNanos = learnedNanos;
            this.inherits = inherits;
        }

        /** Returns how much of a wait of this length is left; negative by the time since its end. */
        long leftNanos(long waitNanos, long nanos) {
            return Math.max(waitNanos - inheritedNanos, Math.min(waitNanos, MIN_OWN_NANOS)) - (nanos - learnedNanos);
        }

        boolean hasNotice() {
            return state != null && state.group().notice() != null;
        }

        /** D12: an age counts only for the same notice and configuration. */
        private UUID id() {
            Configuration stored = state == null ? null : state.configuration();
            long number = state == null ? 0 : state.group().number();
            return new UUID(stored == null ? 0 : stored.nonce().getLeastSignificantBits(), number);
        }

        private long ageNanos(long nanos) {
            long maxNanos = state == null ? 0 : 2 * state.group().leaseNanos() + MARGIN_NANOS;
            return Math.min(maxNanos, inheritedNanos + nanos - learnedNanos);
        }

        private boolean isDue(long nanos) {
            return hasNotice() && (inherits || nanos - learnedNanos >= LASTING_NANOS) && ageNanos(nanos) > storedNanos;
        }
    }

    private final Environment environment;
    private final PolledRegisters records;

    // Guarded by this.
    private final Map<GroupId, Wait> waits = new TreeMap<>();
    /** The notices that have ended, and that the record may still have. */
    private final Set<UUID> ended = new HashSet<>();

    private boolean wasRolledBack;
    private boolean isStoring;
    private long nextNanos;

    NoticeWaits(Environment environment, PolledRegisters records) {
        this.environment = environment;
        this.records = records;
        nextNanos = environment.nanoTime();
    }

    /** Takes the result of a read, which is null if the register is empty. Returns the wait that it belongs to. */
    synchronized Wait read(GroupId group, @Nullable State now) {
        Wait before = waits.get(group);
        if (before != null && before.state != null && now != null && now.isSameWait(before.state)) {
            return before;
        }
        // D4: counted from the answer. D12: a notice that appears later is either new, or was restored
        Wait next = new Wait(now, environment.nanoTime(), before == null && !wasRolledBack);
        if (before != null && before.storedNanos >= 0) {
            ended.add(before.id());
        }
        waits.put(group, next);
        return next;
    }

    /** Forgets a group, unless it has a notice. That wait continues, in case the application joins it again. */
    synchronized void left(GroupId group) {
        waits.computeIfPresent(group, (any, wait) -> wait.hasNotice() ? wait : null);
    }

    /** D7: begins all waits again, because a restored notice may have been removed in the changes that are lost. */
    synchronized void rolledBack() {
        wasRolledBack = true;
        waits.clear();
    }

    /** Exchanges the ages with the record, if that is due. Call it regularly. */
    synchronized void advance() {
        long nanos = environment.nanoTime();
        List<Wait> due =
                waits.values().stream().filter(wait -> wait.isDue(nanos)).toList();
        if (isStoring || nanos - nextNanos < 0 || due.isEmpty() && ended.isEmpty()) {
            return;
        }
        isStoring = true;
        nextNanos = nanos + STORE_NANOS;
        Map<UUID, Long> ages = new TreeMap<>();
        due.forEach(wait -> ages.put(wait.id(), wait.ageNanos(nanos)));
        Set<UUID> removed = Set.copyOf(ended);
        records.change(WaitRecord.REGISTER, WaitRecord.update(ages, removed))
                .whenCompleteAsync((found, failure) -> stored(due, removed, found, failure), environment.timers());
    }

    private synchronized void stored(
            List<Wait> due, Set<UUID> removed, @Nullable Map<UUID, Long> found, @Nullable Throwable failure) {
        isStoring = false;
        if (found == null) {
            LOG.debug("the ages of notices are not stored; this is tried again", failure);
            return;
        }
        ended.removeAll(removed);
        long nanos = environment.nanoTime(); // D12: a stored age counts from the answer
        for (Wait wait : due) {
            wait.storedNanos = found.getOrDefault(wait.id(), 0L);
            if (wait.inherits) {
                wait.inheritedNanos = Math.max(wait.inheritedNanos, wait.storedNanos - (nanos - wait.learnedNanos));
            }
        }
    }
}
