package dev.handover.replication.internal.releases;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.releases.CheckMessage.Verdict;
import dev.handover.replication.internal.releases.CheckMessage.Veto;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replicas of one group that run another build, and the rules for whose answer a command needs. A replica's own
 * report counts before its node's announcement, which may be outdated. On the event loop.
 */
final class OtherBuilds {
    /** A replica on another node. */
    static final class Peer {
        final NodeId node;

        /** The fingerprint that it has reported, or else all that its node has announced. */
        private String fingerprints = "";

        private boolean hasReported;
        private Veto veto = Veto.HELD;

        /** For how long commands have waited for it since its last answer. */
        long silentNanos;

        /** The last question that it was sent, and when. */
        long askedId;

        long askedNanos;

        private Peer(NodeId node) {
            this.node = node;
        }

        boolean hasBuildOf(Peer other) {
            return fingerprints.equals(other.fingerprints);
        }

        boolean hasOneOf(List<Build> builds) {
            return builds.stream().anyMatch(build -> build.isAmong(fingerprints));
        }
    }

    private final ReplicaContext replica;
    private final CheckHost host;
    private final Build own;
    private final long maxSilenceNanos;
    private final Map<NodeId, Peer> peers = new TreeMap<>();
    private final List<Peer> differing = new ArrayList<>();

    OtherBuilds(ReplicaContext replica, CheckHost host, Build own) {
        this.replica = replica;
        this.host = host;
        this.own = own;
        maxSilenceNanos = 2 * replica.node().options().timeouts().failure().toNanos();
    }

    /** Returns the replicas of other builds, with or without a veto. */
    List<Peer> all() {
        return differing;
    }

    /** Reads the announcements again, and forgets the nodes that are gone. */
    void refresh() {
        for (Member member : replica.node().members()) {
            if (member.logs().containsKey(replica.group())
                    && !member.node().equals(replica.self().node())) {
                peers.computeIfAbsent(member.node(), Peer::new);
            }
        }
        differing.clear();
        for (Iterator<Peer> all = peers.values().iterator(); all.hasNext(); ) {
            Peer peer = all.next();
            Member member = replica.node().memberOf(peer.node);
            if (!peer.hasReported) {
                peer.fingerprints = Build.announcedBy(member, replica.group());
            }
            if (member == null && !replica.node().connected().contains(peer.node)) {
                all.remove();
            } else if (!peer.fingerprints.isEmpty() && !own.isAmong(peer.fingerprints)) {
                differing.add(peer);
            }
        }
    }

    /** Forgets what a node has reported, because another process may have its id now. */
    void connected(NodeId node, boolean commandsWait) {
        Peer peer = peers.get(node);
        if (peer != null) {
            peer.hasReported = false;
            peer.veto = Veto.HELD;
            peer.askedId = 0;
            if (!commandsWait || isGivenUp(peer)) { // a flapping connection must not prolong a wait
                peer.silentNanos = 0;
            }
            refresh();
        }
    }

    Peer reported(NodeId node, Verdict verdict) {
        Peer peer = peers.computeIfAbsent(node, Peer::new);
        peer.veto = verdict.veto();
        if (verdict.id() != CheckMessage.NOTICE && verdict.id() != CheckMessage.GREETING) {
            peer.silentNanos = 0;
        }
        String fingerprint = verdict.build().fingerprint();
        if (!fingerprint.isEmpty() && !(peer.hasReported && fingerprint.equals(peer.fingerprints))) {
            peer.hasReported = true;
            peer.fingerprints = fingerprint;
            refresh();
        }
        return peer;
    }

    /** Returns whether every other in-sync replica has reported or was announced. */
    boolean knowsInSyncSet() {
        Configuration configuration = replica.standing().configuration();
        if (configuration == null) {
            return false;
        }
        for (ReplicaId member : configuration.inSync()) {
            if (!member.node().equals(replica.self().node()) && !peers.containsKey(member.node())) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a refusal of this replica counts. A waiver does not count if its stop would stop the group. */
    boolean hasVeto(Peer peer) {
        Configuration configuration = replica.standing().configuration();
        if (peer.veto == Veto.NONE || configuration != null && configuration.isRemoved(peer.node)) {
            return false;
        }
        return peer.veto == Veto.HELD || configuration == null || leads(peer) || lacksReplicas(configuration);
    }

    private boolean lacksReplicas(Configuration configuration) {
        int remaining = 1;
        for (Peer peer : peers.values()) {
            boolean readsAll = peer.veto == Veto.HELD || peer.veto == Veto.WAIVED && own.isAmong(peer.fingerprints);
            if (readsAll && !host.hasEnded(peer.node) && !configuration.isRemoved(peer.node)) {
                remaining++;
            }
        }
        return remaining < configuration.minInSync();
    }

    /**
     * Returns the replicas for which a command must still wait, the most responsive first. A silent one is left out,
     * unless the group cannot commit without it. The protocol then removes it, if it is silent for the others, too.
     *
     * @param answered the builds that have checked the command
     */
    List<Peer> awaited(List<Build> answered) {
        List<Peer> awaited = new ArrayList<>();
        int inSync = 0;
        for (Peer peer : differing) {
            if (hasVeto(peer) && !peer.hasOneOf(answered)) {
                awaited.add(peer);
                inSync += isInSync(peer) ? 1 : 0;
            }
        }
        Configuration configuration = replica.standing().configuration();
        boolean lacksQuorum =
                configuration != null && configuration.inSync().size() - inSync < configuration.commitQuorum();
        awaited.removeIf(peer ->
                (isGivenUp(peer) || host.hasEnded(peer.node)) && !leads(peer) && !(lacksQuorum && isInSync(peer)));
        awaited.sort(Comparator.comparingLong((Peer peer) -> peer.silentNanos).thenComparing(peer -> !isInSync(peer)));
        return awaited;
    }

    /** A replica that stays in sync gets twice the time, because the leader still hears it. */
    boolean isGivenUp(Peer peer) {
        return peer.silentNanos >= (isInSync(peer) ? 2 * maxSilenceNanos : maxSilenceNanos);
    }

    private boolean leads(Peer peer) {
        return peer.node.equals(replica.standing().leader());
    }

    private boolean isInSync(Peer peer) {
        Configuration configuration = replica.standing().configuration();
        return configuration != null
                && configuration.inSync().stream()
                        .anyMatch(member -> member.node().equals(peer.node));
    }
}
