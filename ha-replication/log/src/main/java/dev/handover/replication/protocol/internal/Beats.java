package dev.handover.replication.protocol.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats of a node for all its groups that rest (R21). The node sends one message to each other node, whatever
 * the number of groups. A message vouches for each group by name and epoch, but lists the groups only when the list has
 * changed.
 *
 * <p>A group that rests here, and for which the other node does not vouch, is woken after four heartbeats. If nothing
 * arrives from a node for almost half of the failure timeout, all groups that rest with it are woken. A woken group
 * monitors its replicas itself, as if it had not rested. So a follower still has time to find out that it is the one
 * that is cut off (R23).
 *
 * <p>This class does no I/O: time and messages are passed to it. Not thread-safe.
 */
public final class Beats {
    /**
     * The lists are repeated after this number of beats even if they have not changed, because a message may be lost.
     */
    private static final int LIST_EVERY = 16;

    private static final int TIMEOUT_BEATS = 4;

    /**
     * A beat to be sent.
     *
     * @param group a group that rests with that node, or did so recently
     */
    public record Send(NodeId to, GroupId group, Message.Beat beat) {}

    /** A group to which {@link Event.Unvouched} must be sent. */
    public record Wake(GroupId group, NodeId peer, long heardNanos) {}

    private record Resting(long epoch, List<NodeId> with, @Nullable NodeId under) {}

    /** Another node with which groups rest, or have rested recently. */
    private static final class Peer {
        final Map<Long, GroupId> led = new TreeMap<>();
        final Map<Long, GroupId> followed = new TreeMap<>();
        /** Group in whose name the last beats are sent after no group rests any more. */
        GroupId lastGroup;

        long number;
        boolean changed = true;
        /** One of the lists has changed since they were last compared. */
        boolean uncompared = true;

        int sinceListed;
        long sentNanos;
        long emptySinceNanos;

        long heardNanos;
        /** When the connection last changed while groups rested; null if it has not. */
        @Nullable
        Long lostNanos;
        /** The last beat before that. */
        long lastBeatNanos;

        long theirNumber = -1;
        Set<Long> theirLed = Set.of();
        Set<Long> theirFollowed = Set.of();
        final Map<Long, Long> doubtfulSince = new TreeMap<>();

        Peer(GroupId group, long now, long heartbeat) {
            lastGroup = group;
            heardNanos = now;
            sentNanos = now - heartbeat;
        }

        GroupId anyGroup() {
            for (GroupId group : led.values()) {
                return group;
            }
            for (GroupId group : followed.values()) {
                return group;
            }
            return lastGroup;
        }

        boolean isEmpty() {
            return led.isEmpty() && followed.isEmpty();
        }
    }

    private final long heartbeatNanos;
    private final long failureTimeoutNanos;
    private final long silenceNanos;
    private final FailureDetector detector;
    private final Map<GroupId, Resting> resting = new TreeMap<>();
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    /** Creates an instance that lets groups rest through the silence that the node's detector explains (R34). */
    public Beats(long heartbeatNanos, long failureTimeoutNanos, FailureDetector detector) {
        this.detector = detector;
        this.heartbeatNanos = heartbeatNanos;
        this.failureTimeoutNanos = failureTimeoutNanos;
        long leastNanos = Math.min(failureTimeoutNanos, TIMEOUT_BEATS * heartbeatNanos);
        silenceNanos = Math.max(leastNanos, failureTimeoutNanos / 2 - heartbeatNanos);
    }

    /**
     * Returns a hash that identifies a group in its epoch. If two of them collide by chance, the failure of a leader
     * may be noticed late.
     */
    public static long term(GroupId group, long epoch) {
        long hash = 0xcbf29ce484222325L; // FNV-1a
        for (int i = 0; i < group.value().length(); i++) {
            hash = (hash ^ group.value().charAt(i)) * 0x100000001b3L;
        }
        hash ^= epoch * 0x9e3779b97f4a7c15L;
        hash = (hash ^ (hash >>> 32)) * 0xd6e8feb86659fd93L;
        return hash ^ (hash >>> 32);
    }

    /**
     * Records how a group rests now, and replaces its previous record.
     *
     * @param with nodes of the followers that rest under this node's replica
     * @param under node of the leader under which this node's replica rests
     */
    public void rests(GroupId group, long epoch, List<NodeId> with, @Nullable NodeId under, long now) {
        Resting next = new Resting(epoch, List.copyOf(with), under);
        Resting before = with.isEmpty() && under == null ? resting.remove(group) : resting.put(group, next);
        if (next.equals(before)) {
            return;
        }
        if (before != null) {
            long term = term(group, before.epoch);
            for (NodeId node : before.with) {
                removed(node, term, peers.get(node), true, now);
            }
            if (before.under != null) {
                removed(before.under, term, peers.get(before.under), false, now);
            }
        }
        long term = term(group, epoch);
        for (NodeId node : with) {
            added(node, group, now).led.put(term, group);
        }
        if (under != null) {
            added(under, group, now).followed.put(term, group);
        }
    }

    private Peer added(NodeId node, GroupId group, long now) {
        Peer peer = peers.computeIfAbsent(node, id -> new Peer(group, now, heartbeatNanos));
        if (peer.isEmpty()) {
            peer.heardNanos = now;
        }
        peer.lastGroup = group;
        peer.changed = true;
        peer.uncompared = true;
        return peer;
    }

    private static void removed(NodeId node, long term, @Nullable Peer peer, boolean led, long now) {
        if (peer == null) {
            throw new IllegalStateException("nothing rested with " + node);
        }
        (led ? peer.led : peer.followed).remove(term);
        peer.doubtfulSince.remove(term);
        peer.changed = true;
        peer.emptySinceNanos = now;
    }

    /** Handles a beat that has arrived. */
    public void received(NodeId from, Message.Beat beat, long now) {
        detector.heard(from, now);
        Peer peer = peers.get(from);
        if (peer == null) {
            return; // no group rests with that node here; it notices this because it receives no beats
        }
        peer.heardNanos = now;
        if (beat.listed() && peer.theirNumber != beat.number()) {
            peer.uncompared = true;
            peer.theirNumber = beat.number();
            peer.theirLed = new TreeSet<>(beat.led());
            peer.theirFollowed = new TreeSet<>(beat.followed());
        } else if (peer.theirNumber != beat.number()) {
            forget(peer); // the beat with the lists was lost
        }
        if (peer.uncompared) {
            peer.uncompared = false;
            doubt(peer, peer.led, peer.theirFollowed, now);
            doubt(peer, peer.followed, peer.theirLed, now);
        }
    }

    private static void doubt(Peer peer, Map<Long, GroupId> ours, Set<Long> theirs, long now) {
        for (Long term : ours.keySet()) {
            if (theirs.contains(term)) {
                peer.doubtfulSince.remove(term);
            } else {
                peer.doubtfulSince.putIfAbsent(term, now);
            }
        }
    }

    private static void forget(Peer peer) {
        peer.theirNumber = -1;
        peer.theirLed = Set.of();
        peer.theirFollowed = Set.of();
        peer.uncompared = true;
    }

    /** Part of a long message has arrived, which delays the beats behind it. */
    public void receiving(NodeId from, long now) {
        detector.carriesLongMessage(from, Integer.MAX_VALUE, now); // its size is not known
        Peer peer = peers.get(from);
        if (peer != null) {
            peer.heardNanos = now;
        }
    }

    /** The connection was lost or replaced. What was received over it no longer counts. */
    public void disconnected(NodeId node, long now) {
        detector.disconnected(node);
        Peer peer = peers.get(node);
        if (peer != null) {
            forget(peer);
            peer.changed = true;
            if (!peer.isEmpty()) {
                peer.lostNanos = now;
                peer.lastBeatNanos = peer.heardNanos;
            }
            peer.heardNanos = now;
        }
    }

    /**
     * Returns the last sign of life of a group's leader. A resting group takes the loss of the connection for one, but
     * a killed process can have stopped serving long before the system closes its sockets.
     *
     * @param heardNanos that time according to the group
     */
    public long lastSignNanos(NodeId leader, long heardNanos) {
        Peer peer = peers.get(leader);
        return peer != null && peer.lostNanos != null && Math.abs(heardNanos - peer.lostNanos) < heartbeatNanos
                ? Math.min(heardNanos, peer.lastBeatNanos)
                : heardNanos;
    }

    /** This process has stood still. Silence during that time says nothing about the other nodes. */
    public void paused(long now) {
        for (Peer peer : peers.values()) {
            peer.heardNanos = now;
            peer.doubtfulSince.replaceAll((term, since) -> now);
        }
    }

    /** Returns the beats that are due. */
    public List<Send> due(long now) {
        List<Send> sends = new ArrayList<>();
        peers.values().removeIf(peer -> peer.isEmpty() && now - peer.emptySinceNanos > 2 * failureTimeoutNanos);
        for (Map.Entry<NodeId, Peer> one : peers.entrySet()) {
            Peer peer = one.getValue();
            if (now - peer.sentNanos >= heartbeatNanos) {
                peer.sentNanos = now;
                sends.add(new Send(one.getKey(), peer.anyGroup(), next(peer)));
            }
        }
        return sends;
    }

    private static Message.Beat next(Peer peer) {
        if (peer.changed) {
            peer.changed = false;
            peer.number++;
            peer.sinceListed = 0;
        }
        boolean listed = peer.sinceListed++ % LIST_EVERY == 0;
        return new Message.Beat(
                peer.number,
                listed,
                listed ? List.copyOf(peer.led.keySet()) : List.of(),
                listed ? List.copyOf(peer.followed.keySet()) : List.of());
    }

    /** The transport did not accept a beat. The next one contains the lists again. */
    public void unsent(NodeId node) {
        Peer peer = peers.get(node);
        if (peer != null) {
            peer.changed = true;
        }
    }

    /** Returns the groups for which another node no longer vouches. */
    public List<Wake> wakes(long now) {
        List<Wake> wakes = new ArrayList<>();
        for (Map.Entry<NodeId, Peer> one : peers.entrySet()) {
            NodeId node = one.getKey();
            Peer peer = one.getValue();
            if (now - peer.heardNanos > silenceNanos && !peer.isEmpty()) {
                detector.missed(node, peer.heardNanos);
            }
            long graceNanos = detector.graceNanos(node, now);
            if (now - peer.heardNanos > silenceNanos + graceNanos / 4) { // no lambdas, because a failover follows
                for (GroupId group : peer.led.values()) {
                    wakes.add(new Wake(group, node, peer.heardNanos));
                }
                for (GroupId group : peer.followed.values()) {
                    wakes.add(new Wake(group, node, peer.heardNanos));
                }
            } else {
                for (Map.Entry<Long, Long> doubt : peer.doubtfulSince.entrySet()) {
                    Long term = doubt.getKey();
                    GroupId group = peer.led.containsKey(term) ? peer.led.get(term) : peer.followed.get(term);
                    if (group != null && now - doubt.getValue() > TIMEOUT_BEATS * heartbeatNanos + graceNanos / 4) {
                        wakes.add(new Wake(group, node, now));
                    }
                }
            }
        }
        return wakes;
    }

    /** Returns whether there is no node to send beats to or to monitor. */
    public boolean isIdle() {
        return peers.isEmpty();
    }
}
