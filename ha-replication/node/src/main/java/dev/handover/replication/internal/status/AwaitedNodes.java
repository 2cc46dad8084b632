package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.Member;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.context.RecoverAdvice;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.register.internal.PolledRegisters;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Explains why a group has no leader when this replica waits for other nodes: only they are certain to have all of the
 * group's data, and none of them can be reached. On the event loop, except where noted.
 */
public final class AwaitedNodes {
    private static final Logger LOG = Loggers.of(AwaitedNodes.class);

    private final ReplicaContext replica;
    private final long timeoutNanos;
    private long reachedNanos;
    private List<NodeId> warnedOf = List.of();

    AwaitedNodes(ReplicaContext replica) {
        this.replica = replica;
        reachedNanos = replica.environment().nanoTime();
        timeoutNanos = replica.node().options().timeouts().command().toNanos();
    }

    /** Logs a warning when the replica has waited for one command timeout. It is logged once for the same nodes. */
    void warnIfOverdue(long nowNanos) {
        List<NodeId> awaited = awaited(replica.standing());
        Configuration known = replica.standing().configuration();
        if (awaited.isEmpty() || known != null && replica.guarantees().isReplaceable(known)) { // the restart is logged
            reachedNanos = nowNanos;
            warnedOf = awaited;
        } else if (nowNanos - reachedNanos >= timeoutNanos && !awaited.equals(warnedOf)) {
            warnedOf = awaited;
            LOG.warn("{} {}", replica.label(), explained() + dialled());
        }
    }

    /**
     * Returns the nodes of which one must run before the group can have a leader; empty if the group does not depend on
     * others.
     */
    private List<NodeId> awaited(Standing now) {
        Configuration configuration = now.configuration();
        if (configuration == null
                || now.fault() != null
                || configuration.followsOtherSite()
                || configuration.isRemoved(replica.self().node())) {
            return List.of();
        }
        if (configuration.commitsWithoutOne()) {
            return now.role() == Role.LEADER || now.role() == Role.DRAINING ? List.of() : partners(configuration);
        }
        if (now.role().leads() || configuration.isInSync(replica.self())) {
            return List.of();
        }
        List<NodeId> connected = replica.node().connected();
        List<NodeId> copies = configuration.inSync().stream()
                .map(ReplicaId::node)
                .filter(node -> !node.equals(replica.self().node()))
                .toList();
        return copies.stream().anyMatch(connected::contains) ? List.of() : copies;
    }

    /** Returns the in-sync nodes that are missing, if fewer than two are here. A new leader needs two (R26). */
    private List<NodeId> partners(Configuration configuration) {
        List<NodeId> missing = configuration.inSync().stream()
                .filter(copy -> !isHere(copy))
                .map(ReplicaId::node)
                .toList();
        return configuration.inSync().size() - missing.size() > 1 ? List.of() : missing;
    }

    private boolean isHere(ReplicaId copy) {
        return copy.equals(replica.self())
                || replica.node().connected().contains(copy.node())
                        && replica.node().members().stream()
                                .anyMatch(member -> member.node().equals(copy.node())
                                        && copy.logId().equals(member.logs().get(replica.group())));
    }

    /** Returns which nodes must be started, and why; empty if the group does not wait for any. Any thread. */
    String explained() {
        Standing now = replica.standing();
        Configuration configuration = now.configuration();
        if (configuration != null && configuration.inSync().size() < configuration.minInSync()) {
            return tooFewInSync(configuration);
        }
        List<NodeId> awaited = awaited(now);
        if (configuration == null || awaited.isEmpty()) {
            return "";
        }
        if (replica.guarantees().isElection() && !replica.guarantees().isReplaceable(configuration)) {
            return "The last leader of election " + replica.group()
                    + " may be of an earlier release, which has no store lease, and this node cannot reach"
                    + " the in-sync replicas "
                    + awaited
                    + ". Start one of them with its data directory. If they are gone for good, stop all"
                    + " instances and run 'ha-admin group forget "
                    + replica.group() + " " + replica.node().toolOptions() + "'";
        } else if (replica.guarantees().isElection()) {
            return "This node cannot reach the in-sync replicas " + awaited + " of election " + replica.group()
                    + ". If they have ended, it continues here by itself after the store lease and a margin,"
                    + " by default about 35 s, or 10 s if there was only one";
        } else if (replica.node().options().isDisposable()) {
            return "This node cannot reach the in-sync replicas " + awaited + " of group " + replica.group()
                    + ". If they have ended, the group continues here by itself after the store lease and a margin,"
                    + " by default about 35 s, or a few seconds if there was only one";
        }
        return configuration.commitsWithoutOne() ? withoutPartner(configuration, awaited) : unreachable(awaited);
    }

    /**
     * Returns further sentences for a node that has found others in a database and reaches none of them; otherwise an
     * empty text. Nothing else connects such nodes, so they may not be meant to form a cluster. Any thread.
     */
    String dialled() {
        NodeContext node = replica.node();
        List<NodeId> awaited = awaited(replica.standing());
        if (awaited.isEmpty() || !(node.configurationStore() instanceof PolledRegisters.Holder)) {
            return "";
        }
        String dialled = awaited.stream()
                .map(peer -> {
                    InetSocketAddress address = node.addressOf(peer);
                    return address == null ? "" : peer + " at " + text(address);
                })
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(", "));
        if (dialled.isEmpty()) { // they have ended, so neither the network nor the name is the problem
            return "";
        }
        String refusal = awaited.stream()
                .map(node::refusalOf)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
        return ". This instance dials " + dialled
                + refusal + ". It advertises " + text(node.address()) + ". If the others run, allow connections"
                + " between these addresses, or correct handover.transport.advertised-host. If they are another"
                + " developer's or environment's, set handover.cluster to a name other than '"
                + node.options().cluster() + "' (without Spring: the name in HaNode.Builder.database)";
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    private String withoutPartner(Configuration configuration, List<NodeId> missing) {
        boolean none = missing.size() == configuration.inSync().size();
        return "Group " + replica.group() + " needs two of its in-sync replicas for a new leader, because writes do not"
                + " wait for the slowest one, and this node cannot reach those of nodes " + missing
                + ": check the network, or start "
                + (none ? "two of them with their data directories" : "one of them with its data directory")
                + ". Only if their data is lost for good, " + RecoverAdvice.of(replica)
                + ". Name the lost nodes in --lost. The last writes may then be lost" + changingNames();
    }

    private String tooFewInSync(Configuration configuration) {
        Redundancy redundancy = replica.status().redundancy();
        List<NodeId> missing = redundancy == null ? List.of() : redundancy.missing();
        return "minInSync is " + configuration.minInSync() + ", and in sync are only "
                + configuration.inSync().stream().map(ReplicaId::node).toList() + ": start "
                + (missing.isEmpty() ? "another node of the group" : "one of the missing nodes " + missing)
                + ", or lower minInSync";
    }

    private String unreachable(List<NodeId> awaited) {
        NodeId first = awaited.get(0);
        boolean one = awaited.size() == 1;
        boolean registered = replica.node().members().stream()
                .filter(member -> member.logs().containsKey(replica.group())) // not a witness in its place
                .map(Member::node)
                .anyMatch(awaited::contains);
        boolean empty = replica.status().lastIndex() == 0;
        String who = one ? "node " + first : "nodes " + awaited;
        return "Only " + who + (one ? " has" : " have") + " all data of group " + replica.group() + ", and this node "
                + (registered
                        ? "cannot reach " + (one ? "it" : "them") + ": check the network, or start "
                        : "waits for " + (one ? "it" : "one of them") + ": start ")
                + (one ? who : "one of them") + " with its data directory"
                + (empty
                        ? ". If this process was to continue its work, give it the node id " + first
                                + " and that directory"
                        : "")
                + ". Only if " + (one ? "that node's" : "their")
                + " data is lost for good, " + RecoverAdvice.of(replica) + ". Name the lost nodes in --lost"
                + (empty ? ". Without any copy or archive, --begin-empty lets the group continue without data" : "")
                + changingNames();
    }

    /** Returns the remedy for a node that has nothing, because it may have replaced the others under a new name. */
    private String changingNames() {
        return replica.status().lastIndex() != 0
                ? ""
                : ". If instances get new names or empty disks, as in a Kubernetes Deployment, use"
                        + " handover.store=database without a node id and a data directory (HaNode.builder().database)";
    }
}
