package dev.handover.replication.register.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.register.internal.DisposableGroup.Claim;
import dev.handover.replication.register.internal.DisposableGroup.Notice;
import dev.handover.replication.register.internal.DisposableGroup.Prefix;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a disposable group's register, by the rules D2 to D5 of {@code docs/internals/protocol.md}. Each one
 * checks its conditions on the value that it replaces, so it may be repeated or arrive late. Its result says whether it
 * was stored.
 */
public final class RestartRules {
    /** Added to the epoch after a rollback, for the configurations that no running node has seen. */
    private static final long LOST_EPOCHS = 1_000;

    private RestartRules() {}

    /**
     * D4: returns the epoch of a new beginning.
     *
     * @param floor from the clock. It keeps tokens growing if the store was restored while no instance ran
     */
    public static long firstEpoch(DisposableGroup group, long highestKnown, long floor) {
        Notice notice = group.notice();
        long highest = notice != null && notice.isRollback()
                ? Math.max(notice.lostEpoch(), highestKnown) + LOST_EPOCHS
                : highestKnown;
        return Math.max(highest + 1, floor); // D4: a higher epoch
    }

    /**
     * The content of a disposable group's register.
     *
     * @param stored null while the group has no configuration
     */
    public record State(DisposableGroup group, @Nullable VersionedConfiguration stored) {
        /** Returns the content; null if the register is empty or holds another kind of group. */
        public static @Nullable State of(Register register) {
            DisposableGroup group = DisposableGroup.of(register);
            return group == null ? null : new State(group, GroupRecord.configuration(register));
        }

        /** Returns the configuration; null if there is none. */
        public @Nullable Configuration configuration() {
            return stored == null ? null : stored.configuration();
        }

        /** Returns whether the replica is in the stored in-sync set. */
        public boolean isMember(ReplicaId replica) {
            return stored != null && stored.configuration().isInSync(replica);
        }

        /** D4: returns whether both are one register, with the same notice or closed state, lease and version. */
        public boolean isSameWait(State other) {
            return group.number() == other.group.number()
                    && group.createdMillis() == other.group.createdMillis()
                    && (group.notice() == null) == (other.group.notice() == null)
                    && group.closedIndex() == other.group.closedIndex()
                    && group.leaseNanos() == other.group.leaseNanos()
                    && Objects.equals(stored, other.stored);
        }

        private int version() {
            return stored == null ? ConfigurationStore.NOT_EXISTING : stored.version();
        }
    }

    /** Returns whether the store has lost a configuration that was known before it was read. */
    public static boolean isBehind(@Nullable Configuration stored, Configuration known) {
        return stored == null
                || stored.epoch() < known.epoch()
                || stored.epoch() == known.epoch() && !stored.nonce().equals(known.nonce());
    }

    /**
     * Returns the first change of a disposable node. It marks a new group as disposable, and raises the lease of an
     * existing one to the node's. It throws an {@link OtherKindException} if the group has nodes with disks.
     */
    public static RegisterChange<Boolean> join(long leaseNanos, long nowMillis) {
        return present -> {
            DisposableGroup group = DisposableGroup.of(present);
            if (group == null && present.content() != null) {
                throw OtherKindException.groupHasDisks();
            } else if (group == null) {
                return store(DisposableGroup.created(leaseNanos, nowMillis));
            }
            return store(group.leaseNanos() < leaseNanos ? group.withLease(leaseNanos) : null);
        };
    }

    /**
     * D2: returns the change that stores a notice, unless the register differs from what the node has seen.
     *
     * @param number a random number, because a stored age (D12) may outlast a rollback of the register
     */
    public static RegisterChange<Boolean> notice(State seen, long number) {
        return change((now, group) -> now.isSameWait(seen) && group.notice() == null && !group.isClosed()
                ? group.withNotice(number, new Notice(0, null)) // D2: a new number
                : null);
    }

    /** D3: returns the change with which a member removes a notice. */
    public static RegisterChange<Boolean> object(ReplicaId self) {
        return change((now, group) -> group.notice() != null && !group.isFrozen() && now.isMember(self)
                ? group.withNotice(group.number(), null)
                : null);
    }

    /**
     * Returns the change that freezes a group whose register was rolled back, or deleted.
     *
     * @param known a configuration that the store had before
     * @param number a random number, because the lost notices may have had any of the next ones
     */
    public static RegisterChange<Boolean> freeze(Configuration known, long number, long leaseNanos, long nowMillis) {
        return freeze(known.epoch(), stored -> isBehind(stored, known), number, leaseNanos, nowMillis);
    }

    /** D7: returns the change that freezes a group which may have lost what has followed this configuration. */
    public static RegisterChange<Boolean> freezeAt(Configuration known, long number, long leaseNanos, long nowMillis) {
        return freeze(
                known.epoch(),
                stored -> stored != null && stored.nonce().equals(known.nonce()),
                number,
                leaseNanos,
                nowMillis);
    }

    /** D7: returns the change that freezes a group whose register is behind an epoch that its archive has shown. */
    public static RegisterChange<Boolean> freezeBelow(long epoch, long number, long leaseNanos, long nowMillis) {
        return freeze(epoch, stored -> stored != null && stored.epoch() < epoch, number, leaseNanos, nowMillis);
    }

    private static RegisterChange<Boolean> freeze(
            long lostEpoch,
            Predicate<@Nullable Configuration> isAffected,
            long number,
            long leaseNanos,
            long nowMillis) {
        return present -> {
            DisposableGroup group = present.content() == null
                    ? DisposableGroup.created(leaseNanos, nowMillis)
                    : DisposableGroup.of(present);
            if (group == null
                    || !isAffected.test(new State(group, GroupRecord.configuration(present)).configuration())) {
                return store(null);
            }
            Notice before = group.isFrozen() ? group.notice() : null;
            if (before == null) {
                return store(group.withLease(Math.max(leaseNanos, group.leaseNanos()))
                        .withNotice(number, new Notice(lostEpoch, null)));
            }
            return store(
                    before.lostEpoch() < lostEpoch
                            ? group.withNotice(group.number(), new Notice(lostEpoch, before.claim()))
                            : null);
        };
    }

    /** Returns whether the claim should replace that of the notice, which counts only while its node is announced. */
    public static boolean replaces(Claim own, Notice notice, Set<NodeId> announced) {
        Claim best = notice.claim();
        return best == null
                || own.isMoreRecentThan(best)
                || !best.replica().equals(own.replica())
                        && !announced.contains(best.replica().node());
    }

    /** Returns the change that offers a copy. The notice keeps its number. */
    public static RegisterChange<Boolean> claim(Claim own, Set<NodeId> announced) {
        return change((now, group) -> {
            Notice notice = group.notice();
            return notice != null && replaces(own, notice, announced)
                    ? group.withNotice(group.number(), new Notice(notice.lostEpoch(), own))
                    : null;
        });
    }

    /**
     * D5: returns the change with which a leader closes the group after it has stopped.
     *
     * @param last the configuration in which it has led last. The next one counts, too, if it has the same leader,
     *     because that was its own proposal
     */
    public static RegisterChange<Boolean> close(Configuration last, long index) {
        return change((now, group) -> {
            Configuration stored = now.configuration();
            boolean isLast = stored != null
                    && stored.lineage().equals(last.lineage())
                    && stored.leader().equals(last.leader())
                    && (stored.nonce().equals(last.nonce()) || stored.epoch() == last.epoch() + 1);
            // D5: only the last leader closes the group
            return isLast && !group.isFrozen() ? group.closedAt(index) : null;
        });
    }

    /**
     * D4, D5: returns the change that gives the group to one replica, if the register still has the notice or the
     * closed state that was seen.
     *
     * @param leaseNanos the lease from now on
     */
    public static RegisterChange<Boolean> begin(
            State seen, Configuration next, long leaseNanos, @Nullable Prefix origin, @Nullable Prefix archived) {
        return change((now, group) -> {
            Notice notice = group.notice();
            if (!now.isSameWait(seen)) { // D4: the wait counts only for the same notice and version
                return null;
            } else if (notice != null && notice.lostEpoch() >= next.epoch()) {
                return null;
            }
            byte[] changed = recordWith(now, next);
            return changed == null
                    ? null
                    : new DisposableGroup(
                            changed, leaseNanos, group.createdMillis(), group.number(), null, 0, origin, archived);
        });
    }

    /**
     * D10: returns the change that gives the group a history which a tool has archived, if the register is still as it
     * was seen. The next replica continues from it by D5 if it is closed, and otherwise by D4.
     *
     * @param seen null for an empty register, whose lease the first node then raises to its own
     * @param next has a leader that does not exist
     */
    public static RegisterChange<Boolean> restore(
            @Nullable State seen, Configuration next, long index, boolean isClosed, long nowMillis) {
        return present -> {
            State found = State.of(present);
            if (found != null && next.equals(found.configuration())) {
                return Decision.keep(true); // proposed again after a lost answer
            } else if (seen == null ? present.content() != null : found == null || !found.isSameWait(seen)) {
                return store(null);
            }
            State now = found != null ? found : new State(DisposableGroup.created(1, nowMillis), null);
            DisposableGroup group = now.group();
            return store(new DisposableGroup(
                    Objects.requireNonNull(recordWith(now, next), "record"),
                    group.leaseNanos(),
                    group.createdMillis(),
                    group.number(),
                    null,
                    isClosed ? index : 0,
                    null,
                    new Prefix(next.lineage(), index)));
        };
    }

    private static byte @Nullable [] recordWith(State now, Configuration next) {
        byte[] plain = now.group().plain();
        Register inner = plain.length == 0 ? Register.NONE : Register.of(0, plain);
        return GroupRecord.compareAndSet(now.version(), next).apply(inner).content();
    }

    private static RegisterChange<Boolean> change(BiFunction<State, DisposableGroup, @Nullable DisposableGroup> rule) {
        return present -> {
            State now = State.of(present);
            return store(now == null ? null : rule.apply(now, now.group()));
        };
    }

    private static Decision<Boolean> store(@Nullable DisposableGroup next) {
        return next == null ? Decision.keep(false) : Decision.store(next.toBytes(), true);
    }
}
