package dev.handover.ops.internal.verdict;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.recovery.internal.MovedGroup;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether one group serves, and which of its replicas are there. */
final class GroupState {

    /** What the group does, with the words for one group and for several. */
    enum Service {
        SERVES("serves", "serve"),
        FOLLOWS("follows the other site", "follow the other site"),
        UNSURE("may serve", "may serve"),
        UNUSED("is joined by no node", "are joined by no node"),
        MOVED("was moved to another configuration store", "were moved to another configuration store"),
        NOT_BEGUN("has not begun", "have not begun"),
        NO_LEADER("has no leader", "have no leader"),
        STALLED("can commit nothing", "can commit nothing"),
        READS_ONLY("answers only reads", "answer only reads"),
        REFUSES("refuses writes", "refuse writes");

        final String one;
        final String several;

        Service(String one, String several) {
            this.one = one;
            this.several = several;
        }

        boolean isDown() {
            return compareTo(NOT_BEGUN) >= 0;
        }
    }

    /** The problem of which it is an effect that the group is down. */
    enum Cause {
        NONE,
        FAULT,
        MISSING_NODES,
        STORE,
        OWN
    }

    final GroupId id;
    final @Nullable Configuration configuration;

    /** The nodes that are up and have joined the group, without removed ones. */
    final SortedSet<NodeId> joined = new TreeSet<>();

    /** The in-sync replicas that work. */
    final SortedSet<NodeId> copies = new TreeSet<>();

    final SortedSet<NodeId> faulted = new TreeSet<>();

    /** The nodes that have or had a replica, and are not up. */
    final SortedSet<NodeId> absent = new TreeSet<>();

    /** The nodes that should be in sync, whether they are up or not. */
    final SortedSet<NodeId> awaited = new TreeSet<>();

    final Service service;

    private final Observation seen;
    private final List<Finding> findings;

    /** @param findings those of this group */
    GroupState(Observation seen, GroupId id, List<Finding> findings) {
        this.seen = seen;
        this.id = id;
        configuration = seen.facts().configurations().get(id);
        long epoch = configuration == null ? 0 : configuration.epoch();
        this.findings = findings.stream()
                .filter(finding -> finding.epoch() == 0 || finding.epoch() >= epoch)
                .toList();
        findings(Kind.FAULT).forEach(finding -> faulted.add(finding.node()));
        findReplicas();
        service = service();
    }

    private void findReplicas() {
        SortedSet<NodeId> known = new TreeSet<>();
        for (Member member : seen.facts().members().values()) {
            if (member.logs().containsKey(id)) {
                known.add(member.node());
            }
        }
        known.stream().filter(seen::isUp).forEach(joined::add);
        seen.facts().profiles().values().stream()
                .filter(profile -> !profile.running() && profile.groups().contains(id))
                .forEach(profile -> known.add(profile.node()));
        findings(Kind.MISSING).forEach(finding -> Words.node(finding.text()).ifPresent(awaited::add));
        for (ReplicaId replica : inSync()) {
            awaited.add(replica.node());
            if (works(replica)) {
                copies.add(replica.node());
            }
        }
        awaited.removeAll(copies);
        known.addAll(awaited);
        known.stream()
                .filter(node -> !seen.isUp(node) && (!seen.isDisposable() || awaited.contains(node)))
                .forEach(absent::add);
        if (configuration != null) {
            List.of(joined, absent, awaited).forEach(nodes -> nodes.removeAll(configuration.removed()));
        }
    }

    private List<ReplicaId> inSync() {
        return configuration == null || configuration.followsOtherSite() || MovedGroup.isMark(configuration)
                ? List.of()
                : configuration.inSync();
    }

    private boolean works(ReplicaId replica) {
        Member member = seen.facts().members().get(replica.node());
        return seen.isUp(replica.node())
                && !faulted.contains(replica.node())
                && (member == null
                        ? seen.reached().contains(replica.node()) || seen.lacksStore()
                        : replica.logId().equals(member.logs().get(id)));
    }

    private Service service() {
        if (configuration == null) {
            if (findings.isEmpty() || !findings(Kind.STORE_BEHIND).isEmpty()) {
                return Service.UNSURE;
            }
            // A store that is away or has lost the group does not show that the group is new.
            return seen.lacksStore() || !faulted.isEmpty() ? Service.NO_LEADER : Service.NOT_BEGUN;
        } else if (MovedGroup.isMark(configuration)) {
            return Service.MOVED;
        } else if (joined.isEmpty() && copies.isEmpty() && (absent.isEmpty() || seen.isDisposable())) {
            return Service.UNUSED;
        } else if (configuration.followsOtherSite()) {
            return Service.FOLLOWS;
        }
        NodeId leader = configuration.leader().node();
        boolean isCutOff = isFoundBy(Kind.LEADERLESS, seen.observer());
        if (!copies.contains(leader) && mayHaveFailedOver()) {
            return Service.UNSURE;
        } else if (!copies.contains(leader) || isFoundBy(Kind.LEADERLESS, leader) || (isCutOff && seen.lacksStore())) {
            return Service.NO_LEADER;
        } else if ((isFoundBy(Kind.STALLED, leader) && !isFoundBy(Kind.NO_WRITES, leader))
                || millisLeft() <= 0
                || (seen.lacksStore() && copies.size() < configuration.commitQuorum())) {
            return Service.STALLED;
        } else if (configuration.inSync().size() < configuration.minInSync()) {
            return Service.REFUSES;
        }
        // Without the store, only the leader knows whether it can commit, and for how long.
        boolean isReported = seen.isDisposable()
                ? isFoundBy(Kind.LEASE_ENDS, leader)
                : seen.reporting().contains(leader);
        boolean isHidden = seen.silent().containsKey(leader) || (seen.lacksStore() && !isReported);
        if (isCutOff || isHidden || seen.isSplit()) {
            return Service.UNSURE;
        }
        return isFoundBy(Kind.NO_WRITES, leader) ? Service.READS_ONLY : Service.SERVES;
    }

    /** Returns the number of working copies on this site. */
    int copyCount() {
        return (service == Service.FOLLOWS ? joined : copies).size();
    }

    boolean hasJobs() {
        return seen.elections().contains(id)
                || seen.jobs().stream().anyMatch(job -> job.leadership().equals(id.value()));
    }

    boolean holdsJobsBack() {
        return !findings(Kind.JOBS_WAIT).isEmpty() && hasJobs();
    }

    /** Returns the rest of a store lease that the leader cannot renew; otherwise {@link Long#MAX_VALUE}. */
    long millisLeft() {
        return findings(Kind.LEASE_ENDS).stream()
                .mapToLong(end -> end.untilMillis() - seen.facts().now().toEpochMilli())
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** A node without a working replica of the group knows its configuration only from the last read. */
    private boolean mayHaveFailedOver() {
        NodeId observer = seen.observer();
        return observer != null
                && (!joined.contains(observer) || faulted.contains(observer))
                && !copies.isEmpty()
                && findings(Kind.LEADERLESS).isEmpty();
    }

    private boolean isFoundBy(Kind kind, @Nullable NodeId node) {
        return findings(kind).stream().anyMatch(finding -> finding.node().equals(node));
    }

    List<Finding> findings(Kind kind) {
        return findings.stream().filter(finding -> finding.kind() == kind).toList();
    }

    /** Returns whether this working copy leads. */
    boolean isLedBy(NodeId node) {
        return configuration != null
                && service != Service.NO_LEADER
                && configuration.leader().node().equals(node);
    }

    Cause cause() {
        if (!service.isDown()) {
            return Cause.NONE;
        } else if (faulted.stream().anyMatch(node -> awaited.contains(node) || configuration == null)) {
            return Cause.FAULT;
        } else if (absent.stream().anyMatch(this::isNeeded)) {
            return Cause.MISSING_NODES;
        }
        return seen.lacksStore() || millisLeft() < Long.MAX_VALUE ? Cause.STORE : Cause.OWN;
    }

    private boolean isNeeded(NodeId node) {
        return configuration != null
                && (copies.size() < configuration.minInSync()
                        || inSync().stream().anyMatch(one -> one.node().equals(node)));
    }

    /** Returns the nodes that are up and should be in sync, but are not. */
    SortedSet<NodeId> behind() {
        SortedSet<NodeId> behind = new TreeSet<>(awaited);
        behind.removeAll(absent);
        behind.removeAll(faulted);
        return behind;
    }

    /** Returns whether a node of a following site has a current copy. */
    boolean isCurrent(NodeId node) {
        return !isFoundBy(Kind.SITE_BEHIND, node)
                && !isFoundBy(Kind.SITE_SILENT, node)
                && !isFoundBy(Kind.SITE_BLOCKED, node);
    }

    /** Returns whether the in-sync set is limited, and has as many working replicas as one of them wants. */
    boolean isFull() {
        return copies.stream()
                .flatMap(node -> Stream.ofNullable(seen.facts().members().get(node)))
                .anyMatch(member -> ReplicaLimits.of(member.attributes()) <= copies.size());
    }
}
