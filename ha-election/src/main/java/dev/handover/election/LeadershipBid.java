package dev.handover.election;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Applies for a vacant leadership when it is this candidate's turn. The leadership is also vacant if the leader's
 * process is known to be gone although its session has not ended. Used only on the election's thread.
 */
final class LeadershipBid {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final CandidacyState state;
    private final ElectionClient client;
    private final OwnLeadership leadership;
    private final LeaseObserver leases;
    private final LivenessMonitor livenessWatch;
    private final EpochFloor epochFloor;
    private final Alarm turn;
    /** Version of the znode with the last change, when a leader was last seen. */
    private int ledChange = -1;

    private long seenEpoch;
    private boolean applying;
    private boolean vacant;
    private long vacantNanos;
    private Records.@Nullable LeaderNode goneLeader;

    LeadershipBid(CandidacyState state, ElectionClient client, OwnLeadership leadership) {
        this.state = state;
        this.client = client;
        this.leadership = leadership;
        CandidacySettings settings = state.settings;
        leases = new LeaseObserver(state.instance);
        livenessWatch = new LivenessMonitor(
                "handover-election-" + settings.name() + "-liveness",
                settings.livenessTls(),
                gone -> state.loop.execute(() -> leaderGone(gone)));
        epochFloor = new EpochFloor(
                settings.epochFloor(), state.loop, state.callbacks, state.problems, settings.operationTimeout());
        turn = new Alarm(state.loop, this::takeTurn);
    }

    /** Receives the state that was read, and remembers what a later bid needs. */
    void observe(View seen) {
        if (seen.leader() != null) {
            ledChange = seen.changeVersion();
        }
        seenEpoch = Math.max(seenEpoch, seen.epoch());
        leases.observe(seen, seen.entered(state.candidateName(seen.session())), System.nanoTime());
    }

    /** Returns whether there is no leader, and applies for the leadership in this case. */
    boolean considerIfVacant(View seen) {
        if (!isVacant(seen)) {
            vacant = false;
            return false;
        }
        if (!state.releasing) {
            considerVacancy(seen);
        }
        return true;
    }

    /** Watches the process of this leader; null for none. */
    void watch(Records.@Nullable LeaderNode leader) {
        livenessWatch.watch(leader);
    }

    void close() {
        livenessWatch.close();
    }

    /** Returns whether there is no leader, or only one whose process is known to be gone. */
    private boolean isVacant(View seen) {
        return seen.leader() == null || seen.leader().equals(goneLeader);
    }

    private void considerVacancy(View seen) {
        if (!vacant) {
            vacant = true;
            vacantNanos = System.nanoTime();
        }
        consider(seen);
    }

    private boolean mayApply(View seen) {
        return !applying
                && !state.releasing
                && !state.closed
                && state.eligible
                && seen.hasEntered(state.candidateName(seen.session())) // else it applies after it has entered
                && state.abstainsUntilNanos - System.nanoTime() <= 0
                && !isPaused(seen);
    }

    /** Applies for the vacant leadership when it is this candidate's turn. */
    private void consider(View seen) {
        if (!mayApply(seen)) {
            return;
        }
        long now = System.nanoTime();
        boolean isGone = goneLeader != null
                && seen.lease() != null
                && seen.lease().lease().instance().equals(goneLeader.instance());
        long free = isGone ? vacantNanos : leases.freeNanos(seen, vacantNanos);
        long left = free
                + CandidateOrder.turnNanos(
                        seen, state.settings.name(), state.instance, goneLeader, state.settings.turn())
                - now;
        if (left > 0) {
            state.step = free - now > 0
                    ? "its lease has not ended, which the other candidates wait for"
                    : "it is the turn of another candidate before '" + state.settings.name() + "'";
            turn.ringIn(left);
            return;
        }
        state.step = "'" + state.settings.name() + "' applies"
                + (state.settings.epochFloor() == null ? "" : " when the application has told its highest epoch");
        epochFloor.ask(floor -> {
            View latest = state.view;
            if (latest != null && isVacant(latest) && mayApply(latest)) {
                apply(latest, floor);
            }
        });
    }

    /**
     * Applies without another read if only a dead leader is in the way, because a read costs time. The versions of the
     * znodes show whether the last read is out of date.
     */
    private void takeTurn() {
        View seen = state.view;
        if (seen != null && seen.leader() != null && isVacant(seen)) {
            stillGone();
        } else {
            client.readNow();
        }
    }

    private void apply(View seen, long floor) {
        ZooKeeper zooKeeper = state.connection.handle();
        if (zooKeeper == null || zooKeeper.getSessionId() != seen.session()) {
            client.readNow();
            return;
        }
        long highest = Math.max(Math.max(seen.epoch(), seenEpoch), Math.max(floor, seen.created()));
        // Only a candidate that has seen the last leader knows that ZooKeeper has not lost later epochs.
        boolean isHighest = ledChange >= 0 && seen.epoch() >= seenEpoch;
        long epoch = 1 + (isHighest ? highest : Math.max(highest, System.currentTimeMillis()));
        LivenessPort liveness = state.settings.liveness();
        int timeoutMillis = state.connection.timeoutMillis();
        Takeover takeover = Takeover.of(
                state.path,
                seen,
                seen.leader() == null && seen.changeVersion() == ledChange,
                epoch,
                state.settings.name(),
                state.instance,
                state.settings.zone(),
                liveness == null ? "" : liveness.address(),
                timeoutMillis,
                state.asSeen(zooKeeper),
                state.newZnodes.acl());
        applying = true;
        long session = seen.session();
        long sentMillis = System.currentTimeMillis();
        long sentNanos = System.nanoTime();
        client.write(zooKeeper, takeover.ops(), code -> {
            applying = false;
            if (code == Code.OK) {
                seenEpoch = Math.max(seenEpoch, epoch);
                vacant = false;
                state.know(seen.after(takeover.change(), takeover.leader()));
                Tenure begun = new Tenure(epoch, session);
                begun.confirm(sentNanos, sentMillis, timeoutMillis);
                leadership.won(begun, sentNanos);
            }
            client.retry(code);
        });
    }

    private void leaderGone(Records.LeaderNode gone) {
        goneLeader = gone;
        LeaderChanges changes = state.settings.changes();
        if (changes != null) {
            changes.processGone(gone.instance(), System.nanoTime());
        }
        stillGone();
    }

    /**
     * Relies on the last read, because another one costs time. The versions of the znodes show whether it is out of
     * date.
     */
    private void stillGone() {
        View seen = state.view;
        if (seen != null && seen.leader() != null && isVacant(seen)) {
            considerVacancy(seen);
        }
    }

    private boolean isPaused(View seen) {
        Instant now = Instant.now();
        List<Pause> active = seen.pausesAt(now);
        active.stream()
                .map(Pause::expiry)
                .min(Comparator.naturalOrder())
                .ifPresent(expiry -> client.scheduleRead(
                        Math.max(TimeUnit.NANOSECONDS.convert(Duration.between(now, expiry)), MILLISECOND_NANOS)));
        return !active.isEmpty();
    }
}
