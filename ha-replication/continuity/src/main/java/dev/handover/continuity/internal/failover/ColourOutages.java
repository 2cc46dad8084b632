package dev.handover.continuity.internal.failover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Failure;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.internal.ChangeKind;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the periods in which the live colour of a blue-green service has no instance. A load balancer then serves no
 * caller, although the groups have leaders. Any thread.
 */
public final class ColourOutages {
    /** A service notices the loss of an instance within this time after the failover. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(1).toNanos();

    /** Is called with the lock of this class, and must not block. */
    public interface Listener {
        /**
         * Reports the beginning of an outage.
         *
         * @param last the instance that has served last
         * @param silence the time since its last sign of life; null if it was not suspected, and may only be unready
         */
        void began(String service, NodeId last, @Nullable Duration silence);

        void ended(String service);
    }

    private record Suspicion(NodeId leader, long epoch, long lastSignNanos) {}

    /** @param end completes with the time at which an instance serves again */
    private record Outage(long sinceNanos, CompletableFuture<Long> end) {}

    private record Service(Predicate<GroupId> covers, Set<NodeId> instances, @Nullable Outage last) {}

    private final Environment environment;
    private final Listener listener;
    private final Map<String, Service> services = new TreeMap<>();
    private final Map<GroupId, NodeId> leaders = new HashMap<>();
    private final Map<GroupId, Suspicion> suspicions = new HashMap<>();

    /** The last signs of life of replaced leaders. A service lists a silent one until its own group replaces it. */
    private final Map<NodeId, Long> replaced = new HashMap<>();

    public ColourOutages(Environment environment, Listener listener) {
        this.environment = environment;
        this.listener = listener;
    }

    /**
     * Sets the instances of the live colour that accept traffic.
     *
     * @param covers tells the groups of the service
     */
    public synchronized void liveInstances(String service, Predicate<GroupId> covers, Set<NodeId> instances) {
        Service before = services.getOrDefault(service, new Service(covers, Set.of(), null));
        update(service, new Service(covers, Set.copyOf(instances), before.last), before.instances);
        replaced.keySet().removeIf(node -> !isListed(node));
    }

    /** Forgets a service that this node no longer has, or that another site serves. */
    public synchronized void closed(String service) {
        Service known = services.remove(service);
        if (known != null) {
            end(service, known.last);
        }
    }

    /** Follows the leaders of the groups. This runs during a failover, so it uses no lambdas. */
    public synchronized void accept(HaEvent event) {
        NodeId before = leaders.get(event.group());
        if (event instanceof HaEvent.TakeOver step && step.step() == TakeOverStep.SUSPECTED) {
            Failure failure = FailoverTimeline.failure(step.detail());
            suspicions.remove(event.group());
            if (before != null && (failure == Failure.KILLED || failure == Failure.SILENT)) {
                suspicions.put(
                        event.group(),
                        new Suspicion(
                                before,
                                step.epoch(),
                                step.nanos() - step.silence().toNanos()));
            }
        } else if (event instanceof HaEvent.TakeOver step && step.step() == TakeOverStep.LOST) {
            Suspicion suspicion = suspicions.get(event.group());
            if (suspicion != null && suspicion.epoch == step.epoch()) { // a false alarm, because no epoch has followed
                suspicions.remove(event.group());
            }
        } else if (event instanceof HaEvent.ConfigurationChanged changed) {
            NodeId leader = changed.configuration().leader().node();
            Suspicion suspicion = suspicions.remove(event.group());
            leaders.put(event.group(), leader);
            boolean isFailover = ChangeKind.of(changed.configuration().reason()) == ChangeKind.FAILOVER;
            if (suspicion != null && isFailover && isListed(suspicion.leader)) {
                replaced.put(suspicion.leader, suspicion.lastSignNanos);
            }
            replaced.remove(leader);
            for (Map.Entry<String, Service> service : services.entrySet()) {
                update(service.getKey(), service.getValue(), service.getValue().instances);
            }
        }
    }

    public synchronized void left(GroupId group) {
        leaders.remove(group);
        suspicions.remove(group);
    }

    private boolean isListed(NodeId node) {
        for (Service service : services.values()) {
            if (service.instances.contains(node)) {
                return true;
            }
        }
        return false;
    }

    /** @param before the instances until now. A service that has never had one is starting, which is no outage */
    private void update(String name, Service now, Set<NodeId> before) {
        Outage last = now.last;
        if (!replaced.keySet().containsAll(now.instances)) {
            end(name, last);
        } else if (!before.isEmpty() && (last == null || last.end.isDone())) {
            last = begin(name, before);
        }
        services.put(name, new Service(now.covers, now.instances, last));
    }

    private Outage begin(String service, Set<NodeId> lost) {
        long now = environment.nanoTime();
        NodeId last = Collections.min(lost);
        Long lastSign = null;
        for (NodeId node : lost) {
            Long sign = lastSignNanos(node);
            if (sign == null || lastSign == null || sign - lastSign > 0) {
                last = node;
                lastSign = sign;
            }
            if (sign == null) {
                break; // it has served until now
            }
        }
        listener.began(service, last, lastSign == null ? null : Duration.ofNanos(now - lastSign));
        return new Outage(lastSign == null ? now : lastSign, new CompletableFuture<>());
    }

    /** The service can notice a failover before its event arrives here. */
    private @Nullable Long lastSignNanos(NodeId node) {
        for (Suspicion suspicion : suspicions.values()) {
            if (suspicion.leader.equals(node)) {
                return suspicion.lastSignNanos;
            }
        }
        return replaced.get(node);
    }

    private void end(String service, @Nullable Outage outage) {
        if (outage != null && outage.end.complete(environment.nanoTime())) {
            listener.ended(service);
        }
    }

    private @Nullable Outage lastOf(GroupId group) {
        for (Service service : services.values()) {
            if (service.covers.test(group)) {
                return service.last;
            }
        }
        return null;
    }

    /** Returns for how long callers have waited after a new leader has begun at that time; null if they still wait. */
    synchronized @Nullable Long nanosAfter(GroupId group, long ledNanos) {
        Outage outage = lastOf(group);
        if (outage == null || outage.sinceNanos - ledNanos > NOTICED_NANOS) {
            return 0L;
        }
        return outage.end.isDone() ? Long.valueOf(Math.max(0, outage.end.getNow(ledNanos) - ledNanos)) : null;
    }

    /** Returns whether the live colour of a service has no instance now. */
    public synchronized boolean isAnyOpen() {
        return services.values().stream().anyMatch(service -> service.last != null && !service.last.end.isDone());
    }

    /** Completes when callers can reach the group. */
    public synchronized CompletableFuture<Long> whenReachable(GroupId group) {
        Outage outage = lastOf(group);
        return outage == null ? CompletableFuture.completedFuture(0L) : outage.end;
    }
}
