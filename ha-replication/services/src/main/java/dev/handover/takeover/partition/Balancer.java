package dev.handover.takeover.partition;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.event.HaEvent.BalanceStep;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.Move;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.takeover.partition.PartitionHost.Presence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out this instance's part of the plan. It reads what every instance can see, draws the {@link PartitionPlan},
 * and transfers the partitions that this instance leads and another one should lead. A move begins when it was planned
 * twice in a row, so that intermediate states during a change move nothing. Runs on one thread.
 */
final class Balancer {
    /** How long a partition stays after a refused move. */
    private static final long REFUSED_NANOS = 1_000_000_000L;
    /** How long a move waits for an instance that has joined slowly. */
    private static final long LONGEST_WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final HaNode node;
    private final List<ReplicatedLog> logs;
    private final Settings settings;
    private final Executor thread;
    private final BalanceEvents events;
    private final Presences presences;
    private final WarmUps warmUps;
    private final MoveBackoff backoff = new MoveBackoff();
    private final TreeMap<Integer, PartitionPlan.Move> underWay = new TreeMap<>();
    private final Map<Integer, Long> refusedNanos = new HashMap<>();
    private final Set<GroupId> stopped = new HashSet<>();
    private Set<PartitionPlan.Move> drawn = Set.of();
    private boolean hasSeenSlowNode;
    private long moved;
    private long refused;

    /** The settings, which do not change. */
    record Settings(
            int atMost,
            long delayNanos,
            long intervalNanos,
            IntUnaryOperator weights,
            IntFunction<Optional<String>> zones,
            LongSupplier nanoTime) {}

    Balancer(HaNode node, List<ReplicatedLog> logs, Settings settings, BalanceEvents events, Executor thread) {
        this.node = node;
        this.logs = logs;
        this.settings = settings;
        this.events = events;
        this.thread = thread;
        presences = new Presences(settings.delayNanos(), node.isDisposable());
        warmUps = new WarmUps(Math.min(LONGEST_WARM_UP_NANOS, settings.delayNanos()));
    }

    /** Reads the current state, and begins the moves that are due. */
    BalanceStatus tick() {
        long now = settings.nanoTime().getAsLong();
        List<@Nullable Configuration> seen = new ArrayList<>();
        List<Set<NodeId>> serving = new ArrayList<>();
        List<Member> members = node.members();
        Map<NodeId, Integer> inSync = new HashMap<>(); // standbys count, because a transfer admits them
        int led = 0;
        for (ReplicatedLog log : logs) {
            GroupStatus status = log.status();
            Configuration configuration = status.configuration();
            led += status.role().leads() ? 1 : 0;
            if (status.role() == Role.FAULTED && stopped.add(log.group())) {
                // Other instances would take the replica for a standby.
                node.internals().declineStopped(log.group());
            }
            seen.add(configuration);
            Set<NodeId> nodes = ReplicaLimits.serving(members, log, status);
            serving.add(nodes);
            nodes.forEach(one -> inSync.merge(one, 1, Integer::sum));
        }
        List<PartitionHost> hosts = hosts(now, inSync);
        List<Partition> partitions = partitions(seen, serving, hosts, rank -> rank);
        PartitionPlan plan = PartitionPlan.draw(partitions, hosts, Integer.MAX_VALUE);
        Set<PartitionPlan.Move> own = new HashSet<>();
        for (PartitionPlan.Move move : plan.moves()) {
            if (move.from().equals(node.id())) {
                own.add(move);
                if (drawn.contains(move)
                        && underWay.size() < settings.atMost()
                        && mayBegin(move, now)
                        && !waits(partitions.get(move.partition()), move.to(), now)) {
                    begin(move);
                }
            }
        }
        drawn = own;
        TreeSet<NodeId> awaited = plan.moves().isEmpty() ? slowBelowTheirShare(seen, serving, hosts) : new TreeSet<>();
        for (PartitionHost host : hosts) {
            if (host.presence() == Presence.AWAY) {
                awaited.add(host.node());
            }
        }
        TreeSet<NodeId> draining = draining();
        BalanceStatus status = new BalanceStatus(
                List.copyOf(underWay.values()),
                plan.moves().size(),
                awaited,
                draining,
                led,
                Placement.imbalance(partitions, hosts, draining),
                moved,
                refused);
        events.publishIfChanged(status);
        return status;
    }

    private List<PartitionHost> hosts(long now, Map<NodeId, Integer> inSync) {
        SortedMap<NodeId, Presences.Traits> announced = announced();
        warmUps.update(now, announced.keySet(), inSync, logs.size());
        return presences.hosts(now, announced, inSync, logs.size());
    }

    /** Returns the nodes that would get partitions if they were not slow, as a new one with a cold JVM can be. */
    private TreeSet<NodeId> slowBelowTheirShare(
            List<@Nullable Configuration> seen, List<Set<NodeId>> serving, List<PartitionHost> hosts) {
        TreeSet<NodeId> slow = new TreeSet<>();
        if (hasSeenSlowNode) {
            List<Partition> later = partitions(seen, serving, hosts, LeaderRanks::withoutSlowness);
            PartitionPlan.draw(later, hosts, Integer.MAX_VALUE).moves().forEach(move -> slow.add(move.to()));
            hasSeenSlowNode = false;
        }
        return slow;
    }

    /**
     * Returns the nodes that are being drained. They are ranked after all others (R23), and therefore get no
     * partitions.
     */
    private TreeSet<NodeId> draining() {
        TreeSet<NodeId> draining = new TreeSet<>();
        for (Member member : node.members()) {
            if (Boolean.parseBoolean(member.attributes().get(MemberAttributes.DRAINING))) {
                draining.add(member.node());
            }
        }
        return draining;
    }

    /**
     * Returns the nodes that announce at least one of the partitions. This node is always included, whatever the store
     * returns. The store lists a killed node for some seconds, so a disposable one counts only while it is connected.
     */
    private SortedMap<NodeId, Presences.Traits> announced() {
        SortedMap<NodeId, Presences.Traits> announced = new TreeMap<>();
        announced.put(node.id(), new Presences.Traits("", 1));
        for (Member member : node.members()) {
            for (ReplicatedLog log : logs) {
                if (member.logs().containsKey(log.group())) {
                    announced.put(
                            member.node(),
                            new Presences.Traits(
                                    member.attributes().getOrDefault(MemberAttributes.ZONE, ""),
                                    weight(member.attributes().getOrDefault(MemberAttributes.WEIGHT, "1"))));
                    break;
                }
            }
        }
        if (node.isDisposable()) {
            List<NodeId> connected = node.internals().connected();
            announced.keySet().removeIf(other -> !other.equals(node.id()) && !connected.contains(other));
        }
        return announced;
    }

    /**
     * Parses the weight that a node has announced. Another release may have announced an unknown value, which counts as
     * 1.
     */
    private static int weight(String text) {
        try {
            return Math.max(1, Math.min(Placement.MAX_WEIGHT, Integer.parseInt(text)));
        } catch (NumberFormatException e) {
            return 1;
        }
    }

    private List<Partition> partitions(
            List<@Nullable Configuration> seen,
            List<Set<NodeId>> serving,
            List<PartitionHost> hosts,
            IntUnaryOperator ranking) {
        Set<NodeId> ready = new HashSet<>();
        for (PartitionHost host : hosts) {
            if (host.presence() == Presence.READY) {
                ready.add(host.node());
            }
        }
        List<Partition> partitions = new ArrayList<>();
        for (int id = 0; id < logs.size(); id++) {
            Configuration configuration = seen.get(id);
            PartitionPlan.Move move = underWay.get(id);
            partitions.add(new Partition(
                    id,
                    settings.weights().applyAsInt(id),
                    settings.zones().apply(id),
                    configuration == null
                            ? Optional.empty()
                            : Optional.of(move == null ? configuration.leader().node() : move.to()),
                    candidates(logs.get(id), serving.get(id), ready, ranking)));
        }
        return partitions;
    }

    /**
     * Returns the in-sync nodes that are preferred as leaders (R23). With any other leader, the leadership would go
     * back.
     */
    private Set<NodeId> candidates(
            ReplicatedLog log, Set<NodeId> serving, Collection<NodeId> ready, IntUnaryOperator ranking) {
        SortedMap<NodeId, Integer> ranks = node.leaderRanks(log.group());
        Set<NodeId> best = new HashSet<>();
        int highest = Integer.MIN_VALUE;
        for (NodeId candidate : serving) {
            int rank = ranking.applyAsInt(ranks.getOrDefault(candidate, 0));
            hasSeenSlowNode |= rank != LeaderRanks.withoutSlowness(rank);
            if (ready.contains(candidate) && rank >= highest) {
                if (rank > highest) {
                    best.clear();
                }
                highest = rank;
                best.add(candidate);
            }
        }
        return best;
    }

    private boolean mayBegin(PartitionPlan.Move move, long now) {
        Long last = refusedNanos.get(move.partition());
        GroupStatus status = logs.get(move.partition()).status();
        return !underWay.containsKey(move.partition())
                && (last == null || now - last >= REFUSED_NANOS)
                && (node.isDraining() || mayBalance() && backoff.allows(move.partition(), now))
                && status.role() == Role.LEADER
                && ReplicaLimits.heirs(status).contains(move.to()); // a standby may still be catching up
    }

    /** Returns whether a move waits for runs. One that only balances the load first lets its target warm up. */
    private boolean waits(Partition partition, NodeId target, long now) {
        GroupId group = logs.get(partition.id()).group();
        ElectionRuns runs = node.internals().runs().of(group);
        SortedMap<NodeId, Integer> ranks = node.leaderRanks(group);
        int own = ranks.getOrDefault(node.id(), 0);
        if (node.isDraining() || partition.inSync().stream().anyMatch(other -> ranks.getOrDefault(other, 0) > own)) {
            return runs.delays(Move.PREFERENCE, settings.intervalNanos());
        }
        return warmUps.isWarmingUp(target, now) || runs.delays(Move.BALANCE, settings.intervalNanos());
    }

    /** Returns whether the load may be balanced. A person can stop automatic actions that can wait. */
    private boolean mayBalance() {
        return node.continuity().automaticActionsStopped().isEmpty();
    }

    private void begin(PartitionPlan.Move move) {
        underWay.put(move.partition(), move);
        logs.get(move.partition())
                .transferTo(move.to())
                .whenComplete((result, failure) -> thread.execute(() -> ended(move, result, failure)));
    }

    private void ended(PartitionPlan.Move move, @Nullable TransferResult result, @Nullable Throwable failure) {
        underWay.remove(move.partition());
        ReplicatedLog log = logs.get(move.partition());
        if (result != null && result.transferred()) {
            moved++;
            refusedNanos.remove(move.partition());
            events.publishForPartition(log.group(), BalanceStep.MOVED, "given to " + move.to());
            int times = backoff.given(move.partition(), settings.nanoTime().getAsLong());
            if (times >= MoveBackoff.SUSPICIOUS) {
                events.publishForPartition(
                        log.group(),
                        BalanceStep.TO_AND_FRO,
                        "given away " + times
                                + " times, and it came back each time; should it come again, it stays for "
                                + TimeUnit.NANOSECONDS.toSeconds(backoff.waitNanos(move.partition()))
                                + " s at least. Give all instances the same weights and zones of partitions");
            }
        } else {
            refused++;
            refusedNanos.put(move.partition(), settings.nanoTime().getAsLong());
            events.publishForPartition(
                    log.group(),
                    BalanceStep.NOT_MOVED,
                    "not given to " + move.to() + ", tried again later: "
                            + (failure == null ? String.valueOf(result) : failure.getMessage()));
        }
    }
}
