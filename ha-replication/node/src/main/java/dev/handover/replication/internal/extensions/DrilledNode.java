package dev.handover.replication.internal.extensions;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TransferRefusedException;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.coordination.VoterStatus;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.Probe;
import dev.handover.replication.internal.node.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives drills access to a node: its state, and the failures that they cause. Any thread. */
final class DrilledNode implements DrillHost, Consumer<HaEvent> {
    /** Exit status of a process that was ended by SIGKILL, as shells report it. */
    private static final int KILLED = 137;

    /** Longest wait for the transport before the process ends. */
    private static final long DISCONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_LAG = 1000;
    /** A failover takes the failure time-out and some milliseconds. The rest is for slow disks and busy machines. */
    private static final int FAILOVER_TIMEOUTS = 6;

    private final HaNode node;
    private final NodeRuntime runtime;
    private final Environment environment;
    private final Duration settle;
    private final Runnable exit;
    private final Map<GroupId, InSync> groups = new ConcurrentHashMap<>();
    private final Map<String, HaEvent.SwitchStep> switches = new ConcurrentHashMap<>();

    /** The in-sync nodes of a group, and when the set last changed. */
    private record InSync(Set<NodeId> nodes, long sinceNanos) {}

    /** @param exit replaces the end of the process */
    DrilledNode(HaNode node, NodeRuntime runtime, Duration settle, @Nullable Runnable exit) {
        this.node = node;
        this.runtime = runtime;
        this.settle = settle;
        environment = runtime.environment();
        this.exit = exit == null ? this::kill : exit;
    }

    /** Ends the process. Simulated processes share a JVM, so only the node ends there. */
    private void kill() {
        if (environment == Environment.SYSTEM) {
            Runtime.getRuntime().halt(KILLED);
        } else {
            environment
                    .newThread("handover-drill-crash", runtime.shutdown()::crash)
                    .start();
        }
    }

    @Override
    public void accept(HaEvent event) {
        if (event instanceof HaEvent.ConfigurationChanged changed) {
            Set<NodeId> nodes = new TreeSet<>();
            changed.configuration().inSync().forEach(replica -> nodes.add(replica.node()));
            groups.compute(
                    event.group(),
                    (group, known) -> known != null && known.nodes.equals(nodes)
                            ? known
                            : new InSync(nodes, environment.nanoTime()));
        } else if (event instanceof HaEvent.ColourSwitch change) {
            switches.put(change.service(), change.step());
        }
    }

    @Override
    public NodeId node() {
        return node.id();
    }

    @Override
    public Collection<GroupId> groups() {
        return node.groups();
    }

    @Override
    public Optional<Situation> situation(GroupId group) {
        return node.status(group).map(status -> {
            List<NodeId> inSync = status.redundancy() == null
                    ? List.of()
                    : status.redundancy().inSync();
            Set<NodeId> missing = new TreeSet<>(
                    status.redundancy() == null
                            ? List.of()
                            : status.redundancy().missing());
            List<Member> members = members(group);
            members.stream()
                    .map(Member::node)
                    .filter(member ->
                            !inSync.contains(member) && !isRemoved(status, member) && isBehind(status, member))
                    .forEach(missing::add);
            return new Situation(
                    status.leader(), status.epoch(), inSync, List.copyOf(missing), changes(group, members));
        });
    }

    private static boolean isRemoved(GroupStatus status, NodeId member) {
        return status.configuration() != null && status.configuration().isRemoved(member);
    }

    /** Returns whether the member lacks recent entries. A learner is never in sync, but normally is not behind. */
    private static boolean isBehind(GroupStatus status, NodeId member) {
        return status.followers().stream()
                .noneMatch(follower -> follower.id().node().equals(member)
                        && follower.reachable()
                        && status.commitIndex() - follower.durableIndex() < MAX_LAG);
    }

    private List<Member> members(GroupId group) {
        return node.members().stream()
                .filter(member -> member.logs().containsKey(group))
                .toList();
    }

    private List<String> changes(GroupId group, List<Member> members) {
        List<String> changes = new ArrayList<>();
        InSync known = groups.get(group);
        long restNanos = known == null ? 0 : environment.nanoTime() - known.sinceNanos;
        if (restNanos < settle.toNanos()) {
            changes.add("its in-sync nodes have changed " + TimeUnit.NANOSECONDS.toSeconds(restNanos)
                    + " s ago; wait until they have been the same for " + settle.toSeconds() + " s");
        }
        String clocks = node.continuity().clocks().problem();
        if (clocks != null) { // the time windows and the order of records depend on the clocks
            changes.add(clocks);
        }
        for (Member member : members) {
            if (member.attributes().containsKey(MemberAttributes.DRAINING)) {
                changes.add("node " + member.node() + " drains");
            }
        }
        Set<String> releases = members.stream()
                .map(member -> member.attributes().getOrDefault(MemberAttributes.VERSION, "unknown")
                        + " (feature level " + member.featureLevel() + ")")
                .collect(Collectors.toCollection(TreeSet::new));
        if (releases.size() > 1) {
            changes.add("its nodes run different releases: " + releases + "; finish the deployment");
        }
        switches.forEach((service, step) -> {
            if (!step.isLast()) {
                changes.add("a blue-green switch of " + service + " is in step " + step);
            }
        });
        return changes;
    }

    @Override
    public CompletableFuture<String> handOver(GroupId group) {
        return log(group).handOver().thenApply(result -> {
            if (!result.transferred()) {
                throw new TransferRefusedException(result.detail());
            }
            return result.detail();
        });
    }

    @Override
    public CompletableFuture<?> read(GroupId group) {
        return log(group).read(Consistency.LINEARIZABLE, Probe.SERVED);
    }

    private ReplicatedLog log(GroupId group) {
        return node.log(group)
                .orElseThrow(() -> new IllegalStateException("node " + node.id() + " has left group " + group));
    }

    @Override
    public void isolate(boolean cut) {
        runtime.peers().isolate(cut);
    }

    @Override
    public Optional<VoterStatus> voters() {
        return node.voterStatus();
    }

    @Override
    public Duration failoverTime() {
        return runtime.options().timeouts().failure().multipliedBy(FAILOVER_TIMEOUTS);
    }

    @Override
    public void allowAutomaticActions(boolean allowed) {
        runtime.peers().allowPreferredTransfers(allowed);
    }

    @Override
    public void holdBack(boolean held) {
        runtime.peers().holdPreferredTransfers(held);
    }

    @Override
    public void exit() {
        try {
            disconnect();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            exit.run();
        }
    }

    /**
     * Closes the connections and the port, as the kernel does for a killed process. A JVM that halts keeps them open
     * for 300 ms while it waits for threads in native code, and the other nodes would see a silent leader.
     */
    private void disconnect() throws InterruptedException {
        ManagedThread closing = environment.newThread("handover-drill-exit", runtime.transport()::close);
        closing.start();
        closing.join(DISCONNECT_NANOS);
    }
}
