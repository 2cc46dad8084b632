package dev.handover.ops;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Profiles;
import dev.handover.continuity.internal.profile.ProfileSource;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.coordination.Member;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.FindingsPart;
import dev.handover.ops.internal.verdict.HostNames;
import dev.handover.ops.internal.verdict.Observation;
import dev.handover.ops.internal.verdict.Problems;
import dev.handover.ops.internal.verdict.Verdicts;
import dev.handover.ops.internal.verdict.Words;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.StoreStatus;
import dev.handover.replication.internal.status.Reserves;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Forms the verdict as one node sees the cluster, and publishes the lasting findings of that node in its profile, for
 * the verdicts of the others. Any thread.
 */
final class NodeVerdict implements AutoCloseable {
    /** A finding is published when two looks have seen it, so that a failover or a short fault causes no write. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** For this time after a verdict, the node keeps reading the profiles, so that the next one need not wait. */
    private static final long WANTED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** It also reads them at first, so that it knows the hosts of the others if the store is gone when it is asked. */
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** As long as the alert lasts. */
    private static final long DIFFERENCE_NANOS = TimeUnit.HOURS.toNanos(1);

    private record Difference(Finding finding, long nanos) {}

    private final Map<GroupId, Difference> differences = new ConcurrentSkipListMap<>();

    /** The groups whose last snapshot has failed, with the cause from the second failure in a row. */
    private final Map<GroupId, String> failedSnapshots = new ConcurrentSkipListMap<>();

    private final HaNode node;
    private final Environment environment;
    private final PeerReports peers;
    private final Profiles profiles;
    private final ProfileSource source;
    private final Registration part;
    private volatile String published = FindingsPart.encode(List.of());
    private volatile Map<List<Object>, Finding> lastSeen = Map.of();
    private volatile long wantedUntilNanos;

    /** Used only by the model's thread. */
    private long lookNanos;

    NodeVerdict(HaNode node, Environment environment, PeerReports peers) {
        this.peers = peers;
        this.node = node;
        this.environment = environment;
        profiles = node.continuity().profiles();
        source = profiles.internals();
        lookNanos = environment.nanoTime();
        wantedUntilNanos = lookNanos + FIRST_NANOS;
        part = profiles.part(FindingsPart.NAME, () -> published);
    }

    /** Publishes the findings if that is due. Called every second, on the model's thread. */
    void tick(Supplier<List<Finding>> findings) {
        long now = environment.nanoTime();
        if (now - wantedUntilNanos < 0) {
            source.knownFacts(); // begins the next read
        }
        if (now - lookNanos < 0) {
            return;
        }
        lookNanos = now + CHECK_NANOS;
        Map<List<Object>, Finding> before = lastSeen;
        Map<List<Object>, Finding> seen = steady(findings.get());
        lastSeen = seen;
        String text = FindingsPart.encode(seen.keySet().stream()
                .filter(before::containsKey)
                .map(seen::get)
                .filter(finding -> !finding.kind().isLive())
                .toList());
        if (!text.equals(published)) {
            published = text;
            profiles.changed();
        }
    }

    /** Notes that replicas differ or snapshots fail, which only events report. */
    void accept(HaEvent event) {
        if (event instanceof HaEvent.ReplicasDiffer differ) {
            String title = "Replicas of group " + differ.group() + " have differed within the last hour";
            Finding finding = new Finding(Kind.CRITICAL, node.id(), title, "", differ.explained());
            differences.put(differ.group(), new Difference(finding, environment.nanoTime()));
        } else if (event instanceof HaEvent.Snapshot snapshot) {
            if (snapshot.step() == HaEvent.SnapshotStep.TAKEN) {
                failedSnapshots.remove(snapshot.group());
            } else if (snapshot.step() == HaEvent.SnapshotStep.TAKING_FAILED) {
                failedSnapshots.merge(snapshot.group(), "", (earlier, none) -> snapshot.detail());
            }
        }
    }

    /** Adds the recent differences, and keeps the first text of the findings whose figures change all the time. */
    private Map<List<Object>, Finding> steady(List<Finding> present) {
        differences.values().removeIf(one -> environment.nanoTime() - one.nanos() > DIFFERENCE_NANOS);
        List<Finding> findings = new ArrayList<>(present);
        differences.values().forEach(one -> findings.add(one.finding()));
        failedSnapshots.forEach((group, cause) -> {
            if (!cause.isEmpty() && node.log(group).isPresent()) {
                String title = "Snapshots of group " + group + " keep failing";
                String remedy =
                        "Correct the state machine or the disk. Until then, the log grows and starts take longer.";
                findings.add(new Finding(Kind.WARNING, node.id(), title, cause, remedy));
            }
        });
        Map<List<Object>, Finding> before = lastSeen;
        Map<List<Object>, Finding> steady = new LinkedHashMap<>();
        for (Finding one : findings) {
            List<Object> key = List.of(one.kind(), one.subject(), one.kind() == Kind.MISSING ? one.text() : "");
            boolean hasFigures = one.kind() == Kind.CRITICAL || one.kind() == Kind.WARNING;
            steady.putIfAbsent(key, hasFigures ? before.getOrDefault(key, one) : one);
        }
        return steady;
    }

    /** Returns the findings for other nodes. They keep them for seconds, so a moment without a leader is left out. */
    List<Finding> reported(List<Finding> own) {
        return steady(own).entrySet().stream()
                .filter(one -> one.getValue().kind() != Kind.LEADERLESS || lastSeen.containsKey(one.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Begins to read the profiles if they are old, and returns whether waiting would bring nothing newer. */
    boolean demand() {
        boolean isRead = source.knownFacts().isPresent() && source.isCurrent();
        return isRead || !source.isOn();
    }

    /**
     * Returns what the verdict follows from, without waiting.
     *
     * @param own the present findings of this node
     * @param live the present findings of the nodes that answer; they replace those in their profiles
     * @param paused whether this process was suspended until a moment ago
     */
    Observation observe(
            List<Finding> own,
            Map<NodeId, List<Finding>> live,
            List<JobStatus> jobs,
            Map<NodeId, String> formerHosts,
            boolean hasElections,
            boolean paused) {
        wantedUntilNanos = environment.nanoTime() + WANTED_NANOS;
        boolean isCurrent = source.isCurrent();
        ClusterFacts read = source.knownFacts().orElse(null);
        Set<NodeId> reached = new TreeSet<>(List.of(node.id()));
        ClusterFacts facts = present(read, reached);
        List<Finding> findings = new ArrayList<>(steady(own).values());
        live.values().forEach(findings::addAll);
        Set<NodeId> reporting = new TreeSet<>(live.keySet());
        reporting.add(node.id());
        Problems blindSpots = new Problems();
        if (paused) {
            blindSpots.quote(
                    State.UNKNOWN, "This process was suspended until a moment ago", "What it knows may be old.");
        }
        if (facts.configurations().isEmpty() && node.groups().isEmpty() && !hasElections) {
            Verdicts.withoutGroups(blindSpots);
        }
        List<GroupId> starting = node.groups().stream()
                .filter(group -> !facts.configurations().containsKey(group))
                .filter(group -> facts.members().values().stream()
                        .noneMatch(member -> member.logs().containsKey(group)))
                .toList();
        if (!starting.isEmpty()) {
            blindSpots.quote(State.UNKNOWN, Words.subject("group", starting, "is", "are") + " starting", "");
        }
        if (read != null && !isCurrent || read == null && source.isOn()) {
            blindSpots.quote(State.UNKNOWN, "The reports of the nodes are being read", "This usually takes a moment.");
        } else if (facts.storeProblem().isEmpty()) {
            addReports(facts, reporting, findings, blindSpots);
        } else { // The reports are old. A fault lasts until a restart, which needs the store.
            facts.profiles().values().stream()
                    .filter(profile -> profile.running() && !reporting.contains(profile.node()))
                    .flatMap(profile -> FindingsPart.decode(profile).stream())
                    .filter(finding -> finding.kind() == Kind.FAULT)
                    .forEach(findings::add);
        }
        findings.sort(Comparator.comparing(Finding::node));
        return new Observation(
                node.id(),
                facts,
                node.continuity(),
                findings,
                reached,
                Set.of(),
                silent(facts),
                blindSpots,
                reporting,
                jobs,
                node.groups().stream()
                        .filter(group -> node.internals()
                                .reserves(group)
                                .filter(Reserves::hasState)
                                .isEmpty())
                        .collect(Collectors.toSet()),
                HostNames.of(facts.profiles().values(), Map.of(), formerHosts),
                node.internals().store(),
                false);
    }

    private SortedMap<NodeId, String> silent(ClusterFacts facts) {
        SortedMap<NodeId, String> silent = new TreeMap<>();
        peers.silent().forEach(peer -> silent.put(peer, "its process may be paused, or its host may be gone"));
        silent.keySet().retainAll(facts.members().keySet());
        return silent;
    }

    /** Returns what was read, with what this node knows now, and adds the nodes that its replicas are connected to. */
    private ClusterFacts present(@Nullable ClusterFacts read, Set<NodeId> reached) {
        ClusterFacts.Stored stored = read == null ? ClusterFacts.Stored.NONE : read.stored();
        Map<GroupId, Configuration> configurations = new TreeMap<>(stored.configurations());
        JobBoard.of(node).removedGroups().forEach(group -> configurations.remove(GroupId.of(group)));
        List<NodeId> connected = node.internals().connected(); // the followers can be a heartbeat behind
        for (GroupId group : node.groups()) {
            GroupStatus status = node.status(group).orElse(null);
            Configuration known = status == null ? null : status.configuration();
            if (status == null || known == null) {
                continue;
            }
            configurations.merge(group, known, (old, own) -> status.fault() == null ? own : old);
            status.followers().stream()
                    .filter(follower -> follower.reachable()
                            && connected.contains(follower.id().node()))
                    .forEach(follower -> reached.add(follower.id().node()));
            if (status.leader() != null && !known.followsOtherSite() && node.isConnectedWithLeader(group)) {
                reached.add(status.leader());
            }
        }
        return ClusterFacts.of(
                environment.now(),
                peers.members(),
                new ClusterFacts.Stored(stored.profiles(), configurations, stored.servers(), stored.clocks()),
                node.voterStatus().orElse(null),
                read == null ? "" : read.adminOptions(),
                storeProblem(read));
    }

    private String storeProblem(@Nullable ClusterFacts read) {
        StoreStatus store = node.storeStatus();
        if (!store.reachable()) {
            return store.detail().isEmpty() ? "there is no answer" : store.detail();
        } else if (!store.refused().isEmpty()) {
            return new TreeMap<>(store.refused()).firstEntry().getValue();
        }
        return read == null ? "" : read.storeProblem();
    }

    private void addReports(ClusterFacts facts, Set<NodeId> reporting, List<Finding> findings, Problems blindSpots) {
        SortedSet<NodeId> mute = new TreeSet<>();
        for (Member member : facts.members().values()) {
            Profile profile = facts.profiles().get(member.node());
            if (reporting.contains(member.node())) {
                continue;
            } else if (profile != null && profile.part(FindingsPart.NAME).isPresent()) {
                findings.addAll(FindingsPart.decode(profile));
            } else if (!member.logs().isEmpty()) {
                mute.add(member.node());
            }
        }
        if (!mute.isEmpty()) {
            String title = Words.subject("node", mute, "does not report its", "do not report their");
            String detail = "A node does so some seconds after its start, unless it has no operations page, or records"
                    + " no failovers.";
            blindSpots
                    .quote(State.UNKNOWN, title + " state to this page", detail)
                    .command("Ask all nodes:", facts.admin("status"));
        }
    }

    @Override
    public void close() {
        part.close();
    }
}
