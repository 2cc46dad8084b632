package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The work of a replica that does not lead: it copies and acknowledges the leader's log, asks the leader for read
 * indexes, and monitors whether the leader is alive.
 */
final class FollowerRole {
    private static final UUID NO_LINEAGE = new UUID(0, 0);
    /**
     * The last of overlapping writes is acknowledged at once if it has at most this many entries. More entries mean
     * many callers: their next entries follow soon, and one acknowledgement for both keeps the batches large.
     */
    private static final int FEW_ENTRIES = 8;

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final DirectCommit direct;
    /** The replica that has sent messages as leader of the adopted epoch; null before the first. */
    private @Nullable ReplicaId leader;
    /** R26: the replica that has asked for a promise as leader of the adopted epoch; null if none has. */
    private @Nullable ReplicaId asker;
    /** Up to this index, the log is equal to that leader's. Says nothing about other epochs. */
    private long matched;
    /** Greatest read round received in the adopted epoch. */
    private long round;
    /** Something was received that is not acknowledged yet. */
    private boolean acknowledgementDue;
    /** A message without entries was not answered. The next acknowledgement answers it, or else the next tick. */
    private boolean answerOwed;

    /** The durable index in the last acknowledgement of the adopted epoch. */
    private long acknowledged;
    /**
     * Index of a leader's entry that this log lacks. The leader could not be informed because the epoch was not durable
     * yet. 0 if there is none.
     */
    private long missingIndex;

    private long missingEpoch;

    private long lastHeardNanos;
    private long lastJoinNanos = Long.MIN_VALUE / 2;
    private boolean suspected;
    private boolean suspicionDated;
    private long suspectedNanos;
    /** The leader is not only silent: there is proof that it no longer leads. */
    private boolean gone;
    /** R21: the leader's node vouches for the leader, and no message is expected from it. */
    private boolean resting;
    /** Reads that wait for the leader's answer: the request's number, and the caller's. */
    private final TreeMap<Long, Long> reads = new TreeMap<>();

    private long nextRequestId;
    private int groupLevel = FeatureLevels.FIRST;
    /** The greatest commit index that a leader has sent, also if this log does not reach it. */
    private long leadersCommit;
    /** R29: the last time at which this log had everything that the leader had committed. */
    private long upToDateNanos = Long.MIN_VALUE / 2;

    FollowerRole(ReplicaState state, ConfigurationAgent agent) {
        this.state = state;
        this.agent = agent;
        direct = new DirectCommit(state);
        nextRequestId = state.ids.get().getMostSignificantBits()
                >>> 1; // answers to an earlier process of this node match no request
        lastHeardNanos = state.now;
    }

    @Nullable
    ReplicaId leader() {
        return leader;
    }

    /** Returns the leader of the adopted epoch if it was heard, also if it still completes its log (R26). */
    @Nullable
    ReplicaId leaderOrAsker() {
        return leader != null ? leader : asker;
    }

    void askedBy(ReplicaId from) {
        asker = from;
    }

    boolean suspects() {
        return suspected;
    }

    /** A higher epoch was adopted. What was known about the leader's log is no longer valid. */
    void newEpoch() {
        leader = null;
        asker = null;
        matched = 0;
        round = 0;
        acknowledgementDue = false;
        acknowledged = 0;
        answerOwed = false;
        missingIndex = 0;
        resetLeaderTimeout();
        failReads();
    }

    /** Entries from the archive are about to be merged into the log, and may replace those of a deposed leader. */
    void matchesOnlyCommitted() {
        matched = Math.min(matched, state.commitIndex);
    }

    /** Starts to wait for the leader from the beginning. */
    void resetLeaderTimeout() {
        upToDateNanos = resting ? state.now : upToDateNanos;
        lastHeardNanos = state.now;
        resting = false;
        suspected = false;
        gone = false;
    }

    /** Returns whether there is proof that the suspected leader no longer leads. */
    boolean leaderIsGone() {
        return gone;
    }

    /** R23: returns whether this log is known to lack committed entries, which a spare member may. */
    boolean lacksCommitted() {
        return state.log.lastIndex() < leadersCommit;
    }

    void leaderGone() {
        gone = true;
    }

    /**
     * Returns for how long the leader has been suspected, counted from the first tick after the suspicion. A resting
     * group (R21) has no ticks, so the time of the suspicion itself may be unknown.
     */
    long suspectedForNanos() {
        return suspected && suspicionDated ? state.now - suspectedNanos : 0;
    }

    void tick() {
        if (answerOwed || holdsAllUnacknowledged()) {
            acknowledge();
        }
        if (suspected && !suspicionDated) {
            suspicionDated = true;
            suspectedNanos = state.now;
        }
    }

    /** R29: returns whether this log was up to date a moment ago. A failover does not take that long. */
    boolean isUpToDate() {
        return resting || state.now - upToDateNanos < 4 * state.options.failureTimeoutNanos();
    }

    void suspect() {
        upToDateNanos = resting ? state.now : upToDateNanos;
        if (!suspected) {
            suspicionDated = false;
        }
        suspected = true;
        resting = false;
        failReads();
    }

    /** Returns when the leader was last heard, as precisely as the ticks allow. */
    long lastHeardNanos() {
        return lastHeardNanos;
    }

    boolean silentFor(long nanos) {
        return !resting && state.now - lastHeardNanos > nanos;
    }

    /** Returns whether a message is due. A leader sends continuously until its entries are committed. */
    boolean awaitsLeader() {
        return silentFor(state.options.quietNanos()) || !resting && state.log.lastIndex() > state.commitIndex;
    }

    /** Part of a message from the leader's node has arrived. */
    void receiving() {
        if (!suspected) {
            lastHeardNanos = state.now;
        }
    }

    /** Handles an append of the adopted epoch. */
    void append(ReplicaId from, Message.Append append) {
        if (leader == null) {
            leader = from;
        } else if (!leader.equals(from)) {
            throw new InvariantViolation("two leaders in epoch " + append.epoch() + ": " + leader + " and " + from);
        }
        lastHeardNanos = state.now;
        suspected = false;
        gone = false;
        upToDateNanos = resting ? state.now : upToDateNanos;
        resting = false;
        leadersCommit = Math.max(state.isElection ? 0 : leadersCommit, append.commitIndex()); // E3: it can fall
        boolean newRound = append.round() > round;
        round = Math.max(round, append.round());
        long known = state.log.firstIndex() - 1;
        // R3: everything up to there is committed, so this leader's log holds the same
        if (append.prevIndex() < known) {
            matched = Math.max(matched, known);
        } else if (state.log.epochAt(append.prevIndex()) != append.prevEpoch()) {
            // R3: logs agree up to an equal index and epoch
            mismatch(from.node(), append.prevIndex(), append.prevEpoch());
            return;
        }
        missingIndex = 0;
        boolean appended = LogMatching.take(state, append.epoch(), append.prevIndex(), append.entries());
        matched = Math.max(matched, append.prevIndex() + append.entries().size());
        long committedBefore = state.commitIndex;
        state.advanceCommit(Math.min(append.commitIndex(), matched));
        if (matched >= append.commitIndex()) {
            upToDateNanos = state.now;
        }
        if (append.entries().isEmpty()) {
            reportFeatureLevel(from.node(), append.epoch());
            reportLackOfRoom(from.node(), append.epoch());
        }
        if (appended && !newRound) {
            acknowledgementDue = true; // sent when the entries are durable; until then there is nothing new to report
        } else if (append.entries().isEmpty() && !newRound && acknowledged > 0 && state.commitIndex > committedBefore) {
            answerOwed = true; // the leader reports a commit and waits for nothing
        } else {
            acknowledge();
        }
    }

    /** R21: agrees to rest if this replica has nothing to do, either. */
    void rest(ReplicaId from, Message.Rest question, Quiescence quiescence) {
        boolean idle = !suspected
                && !acknowledgementDue
                && reads.isEmpty()
                && !state.leases.areInDemand()
                && !state.disk.lacksRoom()
                && state.applier.isIdle();
        if (idle && quiescence.mayFollow(question, from, leader, matched)) {
            lastHeardNanos = state.now;
            resting = true;
            state.send(from.node(), new Message.Resting(question.epoch(), question.lastIndex()));
        }
    }

    /** Returns the leader under which this replica rests, or null if it does not rest. */
    @Nullable
    ReplicaId restsUnder() {
        return resting ? leader : null;
    }

    /** R21: ends the rest. The leader's node was last heard at {@code heardNanos}. */
    void wake(long heardNanos) {
        if (resting) {
            resting = false;
            lastHeardNanos = heardNanos;
            upToDateNanos = heardNanos;
            joinAgain();
        }
    }

    /**
     * R20: reports the supported level while the group's level is lower. A replica that supports no higher level than
     * the group's reports nothing, which keeps the group at that level.
     */
    private void reportFeatureLevel(NodeId to, long epoch) {
        int automatic = Math.min(state.options.featureLevel(), FeatureLevels.NEWEST); // a higher one is a request
        if (groupLevel < automatic && state.epochIsDurable()) { // R2: no message before its epoch is durable
            state.send(to, new Message.Supports(epoch, automatic));
        }
    }

    /** R20: requests {@link FeatureLevels#SHARED_STATE} from the leader, or answers its question for that level. */
    void requestLevel() {
        int own = state.options.featureLevel();
        ReplicaId to = leader;
        // R2: no message before its epoch is durable
        if (to != null && own >= FeatureLevels.SHARED_STATE && state.reachable(to) && state.epochIsDurable()) {
            state.send(to.node(), new Message.Supports(state.highestEpoch, own));
        }
    }

    /** R15: repeats the report with every answer, so that answers without it show that there is room. */
    private void reportLackOfRoom(NodeId to, long epoch) {
        if (state.disk.lacksRoom() && state.epochIsDurable()) { // R2: no message before its epoch is durable
            state.send(to, new Message.LacksRoom(epoch));
        }
    }

    /** Sets the group's feature level, as far as it is known. */
    void groupLevel(int featureLevel) {
        groupLevel = featureLevel;
    }

    private void mismatch(NodeId to, long prevIndex, long prevEpoch) {
        if (!state.epochIsDurable()) { // R2: no message before its epoch is durable
            missingIndex = prevIndex;
            missingEpoch = prevEpoch;
            return;
        }
        missingIndex = 0;
        long hint = state.log.lastNotAbove(prevIndex - 1, prevEpoch);
        if (hint < state.log.firstIndex() - 1) {
            throw new InvariantViolation(
                    "the leader of epoch " + state.highestEpoch + " has another entry than this replica at or below "
                            + (state.log.firstIndex() - 1) + ", up to where everything is committed and in a snapshot");
        }
        state.send(to, new Message.Mismatch(state.highestEpoch, prevIndex, hint, state.log.epochAt(hint), round));
    }

    /**
     * A snapshot was installed. Its position is committed, so the leader's log is the same up to there. Acknowledged
     * when it is durable here.
     */
    void installed(long index) {
        missingIndex = 0;
        matched = Math.max(matched, index);
        if (state.log.durableIndex() >= index) {
            acknowledge();
        } else {
            acknowledgementDue = true;
        }
    }

    /**
     * Acknowledges only what is durable and known to be equal to the leader's log (R4), and only after the epoch is
     * durable (R2).
     */
    void acknowledge() {
        if (leader == null) {
            return;
        }
        if (!state.epochIsDurable()) {
            acknowledgementDue = true;
            return;
        }
        long durableIndex = Math.min(state.log.durableIndex(), matched); // R4: only durable entries that match
        acknowledgementDue = durableIndex < matched; // acknowledge again when more is durable
        acknowledged = durableIndex;
        answerOwed = false;
        state.readiness.reportToLeader(leader.node()); // before the acknowledgement that may make it a member
        state.send(leader.node(), new Message.Ack(state.highestEpoch, durableIndex, round));
    }

    void persisted() {
        if (missingIndex > 0 && leader != null) {
            mismatch(leader.node(), missingIndex, missingEpoch);
        } else if (acknowledgementDue || holdsAllUnacknowledged() && matched - acknowledged <= FEW_ENTRIES) {
            acknowledge();
            // the rest is acknowledged after the next message or tick, or once it is durable if it has few entries
            acknowledgementDue = !state.epochIsDurable();
        }
        commitDirectly();
    }

    private boolean holdsAllUnacknowledged() {
        return acknowledged < matched && state.log.durableIndex() >= matched;
    }

    /** R33: the leader or another follower has acknowledged entries to this one. */
    void acknowledgedBy(ReplicaId from, Message.Ack ack) {
        Configuration known = agent.configuration();
        if (known != null) {
            direct.received(known, from, ack);
            commitDirectly();
        }
    }

    private void commitDirectly() {
        Configuration known = agent.configuration();
        if (known != null) {
            direct.advance(known, Math.min(matched, state.log.durableIndex()));
        }
    }

    /** Announces this replica to the presumed leader until the leader sends messages. */
    void join(@Nullable ReplicaId to, boolean inSync) {
        long interval = to == null ? state.options.heartbeatNanos() : state.intervalNanos(to.node());
        boolean quiet = leader == null
                || silentFor(4 * interval)
                || state.options.learner() && inSync; // R22: until the leader has removed it
        if (to != null
                && !to.equals(state.self)
                && quiet
                && state.connected.contains(to.node())
                && state.now - lastJoinNanos >= interval) {
            lastJoinNanos = state.now;
            UUID lineage = state.lineage;
            state.send(
                    to.node(),
                    new Message.Join(
                            state.highestEpoch,
                            lineage == null ? NO_LINEAGE : lineage,
                            state.log.lastIndex(),
                            state.log.lastEpoch(),
                            FeatureLevels.readable(state.options.featureLevel()),
                            state.options.learner()));
        }
    }

    /** Lets the next {@link #join} send its message at once. */
    void joinAgain() {
        lastJoinNanos = Long.MIN_VALUE / 2;
    }

    void read(List<Long> readIds, @Nullable NodeId to) {
        for (long readId : readIds) {
            if (to == null || !state.connected.contains(to)) {
                state.effects.add(new Effect.ReadFailed(readId, Effect.Rejection.NOT_LEADER));
            } else {
                long number = nextRequestId++;
                // R16: a follower's request also confirms its leader
                Message.ReadIndexRequest request = leader != null && !to.equals(NodeId.OTHER_SITE)
                        ? Message.ReadIndexRequest.confirming(number)
                        : new Message.ReadIndexRequest(number);
                reads.put(request.requestId(), readId);
                state.send(to, request);
            }
        }
    }

    void readIndex(ReplicaId from, Message.ReadIndexReply reply) {
        Long readId = reads.remove(reply.requestId());
        if (readId != null) {
            // R16: another log on the leader's node may lead an epoch that this replica has left
            boolean stranger = new Message.ReadIndexRequest(reply.requestId()).confirms() && !from.equals(leader);
            state.effects.add(
                    reply.readIndex() < 0 || stranger
                            ? new Effect.ReadFailed(readId, Effect.Rejection.NOT_LEADER)
                            : new Effect.ReadReady(readId, reply.readIndex()));
        }
    }

    void failReads() {
        for (long readId : reads.values()) {
            state.effects.add(new Effect.ReadFailed(readId, Effect.Rejection.NOT_LEADER));
        }
        reads.clear();
    }

    /**
     * Returns this replica and the other members of the in-sync set that can be reached, without the old leader. They
     * take part in a failover (R9).
     */
    List<ReplicaId> reachableWithout(ReplicaId oldLeader, List<ReplicaId> inSync) {
        TreeSet<ReplicaId> members = new TreeSet<>();
        for (ReplicaId member : inSync) {
            if (member.equals(state.self) || (!member.equals(oldLeader) && state.reachable(member))) {
                members.add(member);
            }
        }
        return List.copyOf(members);
    }
}
