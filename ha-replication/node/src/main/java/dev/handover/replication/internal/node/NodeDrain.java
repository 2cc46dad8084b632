package dev.handover.replication.internal.node;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.TransferRefusedException;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.values.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait until a node leads no group. Any thread. They are answered on the applier thread, or on the thread
 * that closes the node.
 */
public final class NodeDrain {
    private static final class Waiter {
        final CompletableFuture<Void> future;
        volatile boolean announced;

        Waiter(CompletableFuture<Void> future) {
            this.future = future;
        }
    }

    /** Maximal number of groups that a message names. */
    private static final int NAMED = 5;

    private final NodeRuntime node;
    private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    NodeDrain(NodeRuntime node) {
        this.node = node;
    }

    public CompletableFuture<Void> begin(Duration timeout) {
        Waiter waiter = new Waiter(new CompletableFuture<>());
        waiters.add(waiter);
        CompletableFuture<Void> time = new CompletableFuture<>();
        waiter.future.whenComplete((done, failure) -> time.complete(null)); // ends the timer
        node.environment()
                .timers()
                .orTimeout(time, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((ended, over) -> {
                    if (over != null) {
                        completeIfDrained(); // an event may have been dropped
                        refuse(waiter, timeout);
                    }
                });
        node.membership().drain(true).whenComplete((visible, failure) -> {
            if (failure == null) {
                waiter.announced = true;
                completeIfDrained();
            } else {
                answer(waiter, failure);
            }
        });
        if (closed) { // closed meanwhile, possibly without this waiter
            close();
        }
        return waiter.future;
    }

    public CompletableFuture<Void> resume() {
        TransferRefusedException resumed = new TransferRefusedException(
                "[" + node.self() + "] the node was resumed before it had transferred everything");
        waiters.forEach(waiter -> answer(waiter, resumed));
        return node.membership().drain(false);
    }

    void happened(HaEvent event) {
        if (event instanceof HaEvent.RoleChanged || event instanceof HaEvent.ConfigurationChanged) {
            completeIfDrained();
        }
    }

    /**
     * Answers the callers if this node leads nothing. Before all nodes, including this one, see that it drains, it may
     * still get a group, so nothing is answered before that.
     */
    void completeIfDrained() {
        if (!waiters.isEmpty() && isSeen() && led().isEmpty()) {
            for (Waiter waiter : waiters) {
                if (waiter.announced) {
                    answer(waiter, null);
                }
            }
        }
    }

    private boolean isSeen() {
        for (Member member : node.members()) {
            if (member.node().equals(node.self())) {
                return Boolean.parseBoolean(member.attributes().get(MemberAttributes.DRAINING));
            }
        }
        return false;
    }

    /** Returns the groups that this node leads, or was the last known leader of, with their other in-sync nodes. */
    private Map<GroupId, List<NodeId>> led() {
        Map<GroupId, List<NodeId>> led = new TreeMap<>();
        for (Replica replica : node.replicas()) {
            Standing standing = replica.standing();
            Configuration configuration = standing.configuration();
            if (configuration != null
                    && standing.role() != Role.FAULTED
                    && configuration.leader().node().equals(node.self())) {
                led.put(
                        replica.group(),
                        configuration.inSync().stream()
                                .map(ReplicaId::node)
                                .filter(other -> !other.equals(node.self()))
                                .toList());
            }
        }
        return led;
    }

    private void refuse(Waiter waiter, Duration timeout) {
        Map<GroupId, List<NodeId>> led = led();
        answer(
                waiter,
                new TransferRefusedException("[" + node.self() + "] still leads " + led.size() + " of "
                        + node.replicas().size() + " groups after " + timeout + ": "
                        + (waiter.announced && isSeen()
                                ? why(led)
                                : "the configuration store has not told the other nodes yet that it is being drained")
                        + "; draining continues until it is resumed"));
    }

    private String why(Map<GroupId, List<NodeId>> led) {
        List<GroupId> alone = new ArrayList<>();
        List<GroupId> preferred = new ArrayList<>();
        List<GroupId> moving = new ArrayList<>();
        led.forEach((group, others) ->
                (others.isEmpty() ? alone : ranksHigher(group, others) ? moving : preferred).add(group));
        List<String> reasons = new ArrayList<>();
        if (!alone.isEmpty()) {
            reasons.add("no other node is in sync in " + named(alone) + ", bring another node in sync first");
        }
        if (!preferred.isEmpty()) {
            reasons.add("in " + named(preferred) + " no other in-sync node is preferred as the leader");
        }
        if (!moving.isEmpty()) {
            reasons.add(
                    node.options().transferToPreferred()
                            ? named(moving)
                                    + " are transferred, four at a time, when another node has been in sync for long"
                                    + " enough"
                            : "transferToPreferred is off, call transferTo for " + named(moving));
        }
        return String.join("; ", reasons);
    }

    private boolean ranksHigher(GroupId group, List<NodeId> others) {
        Replica replica = node.replica(group);
        Map<NodeId, Integer> ranks =
                replica == null ? Map.of() : replica.ranks().known();
        int own = ranks.getOrDefault(node.self(), 0);
        return others.stream().anyMatch(other -> ranks.getOrDefault(other, 0) > own);
    }

    private static String named(List<GroupId> groups) {
        return groups.size() <= NAMED
                ? groups.toString()
                : groups.subList(0, NAMED) + " and " + (groups.size() - NAMED) + " more";
    }

    private void answer(Waiter waiter, @Nullable Throwable failure) {
        if (waiters.remove(waiter)) {
            node.applier().answer(List.of(() -> EventLoopPort.complete(waiter.future, null, failure)));
        }
    }

    /** Fails all callers, because the node is closed or ends. */
    void close() {
        closed = true;
        HandoverException why =
                new ReplicaClosedException("[" + node.self() + "] the node was closed while it drained; start another");
        for (Waiter waiter : waiters) {
            if (waiters.remove(waiter)) {
                waiter.future.completeExceptionally(why);
            }
        }
    }
}
