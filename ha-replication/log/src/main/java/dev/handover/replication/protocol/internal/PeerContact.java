package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Determines which other members a follower reaches while it does not hear its leader. A connection may seem intact for
 * seconds after the network behind it has failed, so the members are asked: every replica answers a
 * {@link Message.ReadIndexRequest}, whether it leads or not. Nothing is sent while the leader is heard.
 *
 * <p>Only waiting times and the choice of members that take part in a failover depend on this (R9, R23).
 */
final class PeerContact {
    /** Request number of these questions. {@link FollowerRole} uses no negative numbers. */
    private static final long QUESTION = -1;

    private final ReplicaState state;
    private final Map<NodeId, Long> answeredNanos = new TreeMap<>();
    private boolean asks;
    private long sinceNanos;
    private long nextNanos;

    PeerContact(ReplicaState state) {
        this.state = state;
    }

    /** The leader has been silent for long enough to ask the other members. */
    void ask(Configuration configuration) {
        if (!asks) {
            asks = true;
            sinceNanos = state.now;
            nextNanos = state.now;
            answeredNanos.clear();
        }
        if (state.now < nextNanos) {
            return;
        }
        nextNanos = state.now + state.intervalNanos(configuration.leader().node());
        for (ReplicaId member : configuration.inSync()) {
            if (!member.equals(state.self)
                    && !member.equals(configuration.leader())
                    && state.connected.contains(member.node())) {
                state.send(member.node(), new Message.ReadIndexRequest(QUESTION));
            }
        }
    }

    /** The leader is heard, or this replica leads. Nothing is asked. */
    void rest() {
        asks = false;
    }

    /** A message from that node has arrived. */
    void onMessage(NodeId node) {
        if (asks) {
            answeredNanos.put(node, state.now);
        }
    }

    /** Returns whether this replica can be reached, as far as is known. */
    boolean reaches(ReplicaId member) {
        return state.reachable(member) && !isLost(member.node());
    }

    /** Returns whether the node was asked and does not answer any more. */
    private boolean isLost(NodeId node) {
        return asks
                && state.now - Math.max(sinceNanos, answeredNanos.getOrDefault(node, sinceNanos))
                        > state.options.quietNanos() + state.graceNanos(node) / 4;
    }

    /**
     * Returns the members that answer. If they are fewer than {@code minInSync}, returns all members, because commits
     * could not continue without the others anyway.
     */
    List<ReplicaId> answering(List<ReplicaId> members, int minInSync) {
        List<ReplicaId> answering = new ArrayList<>(members);
        answering.removeIf(member -> !member.equals(state.self) && isLost(member.node()));
        return answering.size() < minInSync ? members : List.copyOf(answering);
    }

    /**
     * Returns whether this replica reaches fewer than half of three or more members, itself included. The others can
     * then probably reach each other, and should continue without it.
     */
    boolean isInMinority(Configuration configuration) {
        int members = configuration.inSync().size();
        int reached = 0;
        for (ReplicaId member : configuration.inSync()) {
            reached += member.equals(state.self) || !member.equals(configuration.leader()) && reaches(member) ? 1 : 0;
        }
        return asks && members > 2 && 2 * reached < members;
    }
}
