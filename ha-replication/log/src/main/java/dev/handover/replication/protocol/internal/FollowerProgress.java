package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.ArrayDeque;
import java.util.Deque;

/** What a leader knows about another replica in the current epoch. */
final class FollowerProgress {
    private record InFlight(long lastIndex, long bytes, long sentNanos) {}

    final ReplicaId id;
    final SendWindow window = new SendWindow();
    private final Deque<InFlight> inFlight = new ArrayDeque<>();
    /**
     * Up to this index the replica's log is durable and equal to the leader's, as acknowledged in the current epoch.
     */
    long match;
    /** Index of the next entry to send. */
    long next;
    /** Only one message is sent at a time until it is known where the logs agree. */
    boolean probing;
    /** {@code prevIndex} of the last message. While probing, answers to other messages are ignored. */
    long probePrev;

    long inFlightBytes;
    /** Index of the first entry that was sent since the replica was last asked for its position; 0 if none was. */
    long sentFrom;
    /** Greatest read round acknowledged in the current epoch. */
    long ackedRound;

    /**
     * R16: the replica has granted a lease in the current epoch, in answer to a request sent at {@code grantedNanos}.
     */
    boolean granted;

    long grantedNanos;

    /** R30: like {@link #grantedNanos}, for grants that no {@code Goodbye} ends. */
    long firmNanos = Long.MIN_VALUE;
    /** R30: the replica gets a lease only if it has reached this index since it last asked; negative before that. */
    long leaseTarget = -1;

    /** R32: the length of the replica's last pledge; 0 if it has given none. It outlasts the epoch. */
    long pledgeNanos;

    long pledgeRequestedNanos = Long.MIN_VALUE;

    /** R21: neither side expects heartbeats from the other, and the replica's node vouches for it. */
    boolean resting;
    /** R21: the replica was asked to rest, and nothing was sent to it since. */
    boolean restAsked;
    /** R18: until then, the replica is no target of a transfer, because it rests on a node that is silent. */
    long silentUntilNanos = Long.MIN_VALUE;
    /** R21: the last time at which there was something to do. */
    long busyNanos;

    long lastHeardNanos;
    long lastSentNanos;
    long sentCommit;
    /** The replica's process has closed the connection and refuses a new one. */
    boolean refused;
    /** The replica has announced that it stops. */
    boolean goodbye;
    /** R8: commits already wait for this learner. */
    boolean counted;

    /** R20: the highest level that the replica has reported on its current connection; until then, the first level. */
    int featureLevel = FeatureLevels.FIRST;

    /** R28: the replica has reported on its current connection that commits may do without one member. */
    boolean wantsSpare;

    /** R22: the replica's own setting excludes it from the in-sync set. */
    boolean learner;

    /** R29: this learner should get a place in an in-sync set of limited size. */
    boolean selected;
    /** R29: a caller on this replica waits for the commit of this entry, so nothing is held back until then. */
    long awaitedIndex;
    /** R29: the end of the log when the last batch for this standby began. */
    long batchEnd;
    /** R29: time of the first {@code Goodbye} of the present stop. */
    long leavesSinceNanos = Long.MIN_VALUE / 2;

    private long goodbyeNanos = Long.MIN_VALUE / 2;

    long countedSinceNanos;
    /** Number of the pending {@link Effect.Fetch}; 0 if there is none. */
    long fetchId;
    /** Lowest index at which the snapshot that is being sent to the replica may end; 0 if none is being sent. */
    long snapshotIndex;
    /** No other snapshot is sent before this time. */
    long snapshotNotBeforeNanos;
    /** The last time at which the replica reached {@link #caughtUpTarget}. Its lag is counted from then. */
    long caughtUpNanos;

    /**
     * Index that the replica has to reach next: the end of the log when it reached the previous target. Negative before
     * its first acknowledgement.
     */
    private long caughtUpTarget = -1;

    private long roundSinceNanos;
    /** Time that the replica took to reach what was the end of the log when it began. */
    long lastRoundNanos = Long.MAX_VALUE;

    /** R15: the replica has reported that its disk has no room. */
    private boolean lacksRoom;
    /** Time during which the replica has sent other answers since, without repeating this report. */
    private long answeredNanos;

    /** The last time at which {@link #match} advanced or there was nothing left to acknowledge. */
    long movedNanos;

    FollowerProgress(ReplicaId id, long next, long now) {
        this.id = id;
        this.next = next;
        lastHeardNanos = now;
        caughtUpNanos = now;
        movedNanos = now;
        lastSentNanos = now;
        busyNanos = now;
    }

    /** R21: ends the rest. The replica was last heard at {@code heardNanos}. */
    void wake(long heardNanos, long now) {
        restAsked = false;
        if (resting) {
            resting = false;
            busyNanos = now;
            restartTimers(now);
            lastHeardNanos = heardNanos;
        }
    }

    /**
     * Begins a new epoch of the same leadership. Earlier acknowledgements do not count (R4), but the replica's log
     * probably still ends at the same index.
     */
    void newEpoch() {
        match = 0;
        ackedRound = 0;
        granted = false;
        firmNanos = Long.MIN_VALUE;
        sentCommit = 0;
        probing = false;
        forgetInFlight();
    }

    /** Returns the earliest of the times at which the replica was last heard, made progress, and had caught up. */
    long oldestTimerNanos() {
        return Math.min(lastHeardNanos, Math.min(movedNanos, caughtUpNanos));
    }

    /** A message from the replica has arrived. */
    void onMessage(long now, ProtocolOptions options) {
        if (lacksRoom) { // R15: silence, for example during a pause of the leader, does not mean that there is room
            answeredNanos += Math.min(now - lastHeardNanos, options.heartbeatNanos());
            lacksRoom = answeredNanos < options.failureTimeoutNanos();
        }
        lastHeardNanos = now;
        silentUntilNanos = Long.MIN_VALUE;
        refused = false;
        goodbye = false; // the goodbye came late, from an earlier process of the node
    }

    /** The replica has sent {@code Goodbye}. */
    void leaves(long now, ProtocolOptions options) {
        if (!saidGoodbye(now, options)) {
            leavesSinceNanos = now;
        }
        goodbyeNanos = now;
        goodbye = true;
    }

    /** Returns whether the replica repeats its {@code Goodbye}. Its acknowledgements in between do not cancel this. */
    boolean saidGoodbye(long now, ProtocolOptions options) {
        return now - goodbyeNanos <= options.quietNanos();
    }

    /** R15: the replica reports that it has no room, or shows that it has. */
    void lacksRoom(boolean lacks) {
        lacksRoom = lacks;
        answeredNanos = 0;
    }

    boolean lacksRoom() {
        return lacksRoom;
    }

    /** The replica has granted the lease that was requested at {@code sentNanos}. */
    void granted(long sentNanos) {
        grantedNanos = granted ? Math.max(grantedNanos, sentNanos) : sentNanos;
        granted = true;
    }

    void forgetInFlight() {
        for (InFlight message : inFlight) {
            window.abandoned(message.bytes);
        }
        inFlight.clear();
        inFlightBytes = 0;
        sentFrom = 0;
    }

    void sent(long lastIndex, long bytes, long now) {
        inFlight.add(new InFlight(lastIndex, bytes, now));
        window.sent(bytes);
        inFlightBytes += bytes;
    }

    void acknowledged(long index, long lastIndex, long now) {
        if (index > match) {
            match = index;
            movedNanos = now;
        }
        next = Math.max(next, match + 1);
        while (!inFlight.isEmpty() && inFlight.getFirst().lastIndex <= match) {
            InFlight message = inFlight.removeFirst();
            inFlightBytes -= message.bytes;
            window.answered(message.bytes, message.sentNanos, now);
        }
        boolean first = caughtUpTarget < 0;
        if (!first && match >= caughtUpTarget || first && match >= lastIndex) {
            lastRoundNanos = first ? 0 : now - roundSinceNanos;
            first = true;
        }
        if (first) {
            caughtUpNanos = now;
            roundSinceNanos = now;
            caughtUpTarget = lastIndex;
        }
        if (match >= lastIndex) {
            movedNanos = now;
        }
    }

    /**
     * Disregards the time in which the leader itself stood still. A replica that was silent before remains silent: when
     * two followers fail together, the second does not get another timeout when the first is removed. The measurement
     * of how far the replica has come starts again with the epoch.
     */
    void discountOwnPause(long nanos, long now) {
        lastHeardNanos = Math.min(now, lastHeardNanos + nanos);
        restart(now);
    }

    /**
     * Restarts all timers after a pause of the leader or with a new connection. Earlier times say nothing about the
     * follower then.
     */
    void restartTimers(long now) {
        lastHeardNanos = now;
        restart(now);
    }

    private void restart(long now) {
        caughtUpNanos = now;
        roundSinceNanos = now;
        movedNanos = now;
    }
}
