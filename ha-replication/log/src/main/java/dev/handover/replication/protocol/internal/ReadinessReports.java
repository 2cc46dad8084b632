package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.Message.ReadinessState;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which replicas could lead at once, as they report it themselves (R18, R23). One that has much to apply would
 * answer no request for a while, and one that is being stopped would soon be gone. A replica that reports nothing is
 * ready. Only the choice of members and of a transfer's target depends on
 * this.
 */
final class ReadinessReports {
    private record Said(ReadinessState state, long untilNanos, long epoch) {}

    private final ReplicaState state;
    private final Map<ReplicaId, Said> said = new TreeMap<>();
    private boolean stopping;
    private boolean hasAnnouncedStop;

    /** The leader to which this replica has last reported, what it reported, and when. */
    private @Nullable NodeId told;

    private ReadinessState toldState = ReadinessState.READY;
    private long toldNanos;

    ReadinessReports(ReplicaState state) {
        this.state = state;
    }

    // ---- oneself

    /** This replica is about to be stopped. */
    void stops() {
        stopping = true;
    }

    /** Informs all connected replicas of a stop, because each of them may lead next. */
    void announceStop() {
        hasAnnouncedStop = true;
        for (NodeId peer : state.connected) {
            state.send(peer, new Message.Readiness(ReadinessState.STOPPING, state.applier.appliedIndex()));
        }
    }

    boolean isStopping() {
        return stopping;
    }

    boolean hasAnnouncedStop() {
        return hasAnnouncedStop;
    }

    private ReadinessState own() {
        if (hasAnnouncedStop) {
            return ReadinessState.STOPPING;
        } else if (state.tableIsAway && WriteThroughIds.always(state.self)) {
            return ReadinessState.WITHOUT_TABLE; // L7: without its barrier in the table, it would answer no read
        }
        return state.applier.isBehind() ? ReadinessState.APPLYING : ReadinessState.READY;
    }

    /** L7: asks the other members to take over, with each heartbeat, while this leader cannot store. */
    void reportToMembers(Set<ReplicaId> members) {
        if (state.cannotStore && state.now - toldNanos >= state.options.heartbeatNanos()) {
            toldNanos = state.now;
            for (ReplicaId member : members) {
                state.send(
                        member.node(),
                        new Message.Readiness(ReadinessState.WITHOUT_TABLE, state.applier.appliedIndex()));
            }
        }
    }

    /**
     * Reports the readiness to the leader, before an acknowledgement: repeatedly while this follower is not ready, and
     * once when it is ready again.
     */
    void reportToLeader(NodeId leader) {
        ReadinessState now = own();
        boolean same = now == toldState && leader.equals(told);
        boolean due = state.now - toldNanos >= state.options.heartbeatNanos();
        if (now == ReadinessState.READY ? toldState != now : !same || due) {
            told = leader;
            toldState = now;
            toldNanos = state.now;
            state.send(leader, new Message.Readiness(now, state.applier.appliedIndex()));
        }
    }

    // ---- others

    void onReport(ReplicaId from, Message.Readiness message) {
        if (message.state() == ReadinessState.READY) {
            said.remove(from);
        } else {
            long untilNanos = state.now + state.options.failureTimeoutNanos();
            said.put(from, new Said(message.state(), untilNanos, state.highestEpoch));
        }
    }

    void disconnected(NodeId peer) {
        said.keySet().removeIf(id -> id.node().equals(peer));
        if (peer.equals(told)) {
            told = null;
        }
    }

    boolean isReady(ReplicaId id) {
        return said(id) == ReadinessState.READY;
    }

    boolean isStopping(ReplicaId id) {
        return said(id) == ReadinessState.STOPPING;
    }

    /**
     * Unlike {@link #isStopping(ReplicaId)}, this lasts for the epoch, because only the leader gets a report
     * repeatedly. In a later epoch, the replica may have joined again without a new connection.
     */
    boolean hasAnnouncedStop(ReplicaId id) {
        Said last = said.get(id);
        return last != null && last.state == ReadinessState.STOPPING && last.epoch == state.highestEpoch;
    }

    /** Returns whether the last report of a replica on this node was that of a stop. */
    boolean isStopping(NodeId node) {
        return said.entrySet().stream()
                .anyMatch(
                        last -> last.getKey().node().equals(node) && last.getValue().state == ReadinessState.STOPPING);
    }

    private ReadinessState said(ReplicaId id) {
        Said last = said.get(id);
        return last == null || state.now >= last.untilNanos ? ReadinessState.READY : last.state;
    }
}
