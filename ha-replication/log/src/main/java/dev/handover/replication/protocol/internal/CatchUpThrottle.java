package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import java.util.Collection;

/**
 * Slows down commands while the leader is the only replica in sync and a learner catches up (R24): for each entry that
 * the learner gains, the leader appends half an entry. Without this, the leader is faster than any follower and would
 * remain the only copy for as long as the load lasts. Once in sync, the learner would limit the pace anyway.
 *
 * <p>A learner that is far slower than the leader, stuck, silent, or has to wait (R7, R8) does not slow down the
 * leader.
 *
 * <p>With a spare member, commits keep the pace of the faster followers, and a slightly slower one would drop out
 * under full load. So commands wait in the same way for a member that the leader cannot send the committed entries to
 * any more, if it is at least half as fast as the leader.
 *
 * <p>This class only asks callers to wait; no other rule depends on it.
 */
final class CatchUpThrottle {
    /**
     * The leader waits for a learner that gains at least an eighth of what the leader appends without waiting. Once it
     * waits for one, half of that is enough.
     */
    private static final int WORTH = 8;

    /** The same for a spare member. There are other copies, so the group gives up less for it. */
    private static final int WORTH_AS_SPARE = 2;

    private final ReplicaState state;
    private final InSyncPolicy policy;
    private final MemberSelection selection;
    /** Acknowledged index of the learner that is nearest to the end of the log; 0 if there is none. */
    private long nearest;

    private boolean isWorthIt;
    /** Credit in half entries: each entry that the learner gains adds one, and each appended entry costs two. */
    private long room;

    private long appendedNanos;
    /** {@link Effect.Paced} was reported since the last change of the in-sync set. */
    private boolean told;

    /** Counts of the current period, which lasts one failure timeout. */
    private long sinceNanos;

    private long appended;
    private long gained;
    private boolean waited;
    /** Number of entries appended in the last period in which no command had to wait. */
    private long freely;

    CatchUpThrottle(ReplicaState state, InSyncPolicy policy, MemberSelection selection) {
        this.state = state;
        this.policy = policy;
        this.selection = selection;
    }

    /** Updates the credit. Called after each acknowledgement and with each tick. */
    void follow(Configuration configuration, Collection<FollowerProgress> followers) {
        long now = 0;
        if (configuration.inSync().size() == 1) {
            for (FollowerProgress follower : followers) {
                if (policy.comesNearer(follower) && !selection.isFull()) { // R29: a standby never slows the leader
                    now = Math.max(now, follower.match);
                }
            }
        } else if (configuration.commitsWithoutOne()) {
            for (FollowerProgress follower : followers) {
                if (follower.next <= state.commitIndex // R24: as much as is allowed is in transit
                        && configuration.isInSync(follower.id)
                        && state.now - follower.movedNanos <= state.options.heartbeatNanos()) {
                    now = Math.max(now, follower.match);
                }
            }
        }
        long more = nearest == 0 ? 0 : Math.max(0, now - nearest);
        nearest = now;
        gained += more;
        if (now == 0) {
            isWorthIt = false;
            count();
        } else if (state.now - sinceNanos >= state.options.failureTimeoutNanos()) {
            freely = waited ? freely : appended;
            int worth = configuration.commitsWithoutOne() ? WORTH_AS_SPARE : WORTH;
            isWorthIt = freely > 0 && gained * (isWorthIt ? 2 * worth : worth) >= freely;
            count();
        }
        room = isWorthIt ? Math.min(room + more, 2 * state.options.joinLagEntries()) : 0;
        waited |= room < 0;
        if (room < 0 && !told) {
            told = true;
            state.effects.add(new Effect.Paced(state.log.lastIndex() - nearest));
        }
    }

    private void count() {
        sinceNanos = state.now;
        appended = 0;
        gained = 0;
        waited = false;
    }

    void appended(int entries) {
        appended += entries;
        appendedNanos = state.now;
        if (isWorthIt) {
            room -= 2L * entries;
        }
    }

    /** Returns whether new commands should wait. They never wait longer than one failure timeout. */
    boolean asksToWait() {
        return room < 0 && state.now - appendedNanos < state.options.failureTimeoutNanos();
    }

    /** The in-sync set has changed. */
    void changed() {
        told = false;
    }
}
