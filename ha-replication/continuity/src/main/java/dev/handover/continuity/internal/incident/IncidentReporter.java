package dev.handover.continuity.internal.incident;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.ErrorBudget;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.failover.PeerConnections;
import dev.handover.continuity.internal.incident.TroubleTracker.Reportable;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the other nodes what this one observes about incidents, switches and targets, in the shared record
 * {@link IncidentLog}. It writes when something has begun or ended. It also adds its observations to incidents that
 * other nodes have opened. Any thread may call it, and no call waits.
 */
public final class IncidentReporter implements AutoCloseable {
    /** Delay before events are processed. It leaves the processor to a failover. */
    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private static final int MAX_ARRIVED = 4096;

    private record Arrived(HaEvent event, long nanos) {}

    /** Events that are not processed yet; guarded by itself. */
    private final Environment environment;

    private final Deque<Arrived> arrived = new ArrayDeque<>();

    private final NodeId self;
    private final Targets targets;
    private final PeerConnections peers;
    private final TroubleTracker troubles;
    private final ClueCollector clues;
    private final AbsentReporters absent = new AbsentReporters();
    private volatile Predicate<NodeId> announced = node -> true;
    private final CoalescingTimer look;
    private final SharedRecord<IncidentLog> incidentLog;
    // Guarded by this:
    /** Nodes that can no longer report that something is over, and since when. */
    private final Map<NodeId, Instant> ended = new HashMap<>();
    /** The live version of each service that was switched. */
    private final Map<String, VersionSwitch> live = new HashMap<>();

    private final Map<String, VersionSwitch> switched = new HashMap<>();
    private boolean hasToldTargets;

    public IncidentReporter(Environment environment, NodeId self, Targets targets, PeerConnections peers) {
        this.environment = environment;
        this.self = self;
        this.targets = targets;
        this.peers = peers;
        look = new CoalescingTimer(environment, this::writeDueIncidents);
        troubles = new TroubleTracker(self);
        clues = new ClueCollector(self);
        incidentLog =
                new SharedRecord<>(environment, self, IncidentLog.RECORD, IncidentLog.STORED, () -> look.schedule(0));
    }

    /** Postpones the first report until the future is complete. Events are kept meanwhile. */
    public void notBefore(CompletableFuture<?> future) {
        look.notBefore(future);
    }

    /** Starts to report. */
    public void start(RecordStore store) {
        Instant now = environment.now();
        synchronized (this) {
            ended.put(self, now); // troubles of an earlier process are over
        }
        clues.add(Cause.DEPLOYMENT, now, self, self + " was started");
        incidentLog.start(store);
    }

    /** Notes that this node and the others of its groups never return after their end. */
    public void disposable() {
        troubles.disposable();
        absent.disposable();
    }

    /** Sets the test whether a node is registered in the configuration store. */
    public void announced(Predicate<NodeId> test) {
        announced = test;
    }

    public void off(String reason) {
        incidentLog.off(reason);
    }

    /** Returns the record with the reports of all nodes. */
    public SharedRecord<IncidentLog> incidentLog() {
        return incidentLog;
    }

    /** Stores the event for later. During a failover, the processor is needed for other work. */
    public void happened(HaEvent event, long nowNanos) {
        if (event instanceof HaEvent.Snapshot || event instanceof HaEvent.PartitionBalance) {
            return;
        }
        boolean isFull;
        synchronized (arrived) {
            arrived.addLast(new Arrived(event, nowNanos));
            isFull = arrived.size() >= MAX_ARRIVED;
        }
        if (isFull) {
            understand();
        }
        look.schedule(SOON_NANOS);
    }

    private void understand() {
        synchronized (arrived) {
            for (Arrived next = arrived.pollFirst(); next != null; next = arrived.pollFirst()) {
                understand(next.event(), next.nanos());
            }
        }
    }

    private void understand(HaEvent event, long nanos) {
        clues.happened(event, troubles.leader(event.group()));
        troubles.happened(event, nanos);
        if (event instanceof HaEvent.RedundancyChanged changed && self.equals(troubles.leader(event.group()))) {
            synchronized (this) {
                for (NodeId missing : changed.redundancy().missing()) {
                    if (!peers.isConnected(missing)) {
                        ended.put(missing, event.at());
                    }
                }
            }
        } else if (event instanceof HaEvent.ColourSwitch step) {
            switched(step);
        }
    }

    private synchronized void switched(HaEvent.ColourSwitch step) {
        VersionSwitch now = live.get(step.service());
        if (step.step() == SwitchStep.SWITCH) {
            live.put(step.service(), new VersionSwitch(step.service(), step.generation(), step.at(), null));
        } else if (now != null && step.step() == SwitchStep.COMMITTED) {
            switched.put(step.service(), now);
        } else if (now != null && step.step() == SwitchStep.ROLLED_BACK) {
            Duration restored = Duration.between(now.at(), step.at());
            switched.put(
                    step.service(),
                    new VersionSwitch(
                            now.service(),
                            now.generation(),
                            now.at(),
                            restored.isNegative() ? Duration.ZERO : restored));
        }
    }

    /** Reports that the process was paused for the given time, until now. */
    public void paused(Duration time) {
        clues.paused(time, environment.now());
        look.schedule(SOON_NANOS);
    }

    /** Reports that the circuit breaker of a guard has opened or closed. */
    public void breaker(String guard, boolean open, String detail) {
        troubles.breaker(guard, open, environment.now(), environment.nanoTime(), detail);
        look.schedule(SOON_NANOS);
    }

    /** Reports that an error budget has begun or ceased to burn. */
    public void budget(ErrorBudget budget) {
        troubles.budget(
                budget.name(),
                budget.state() == ErrorBudget.State.BURNING,
                environment.now(),
                environment.nanoTime(),
                budget.toString());
        look.schedule(SOON_NANOS);
    }

    /**
     * Reports that the live colour of a service has lost its last instance.
     *
     * @param silence the time since the last sign of life of that instance; null if it has not failed
     */
    public void colourLost(String service, NodeId last, @Nullable Duration silence) {
        Instant since = environment.now().minus(silence == null ? Duration.ZERO : silence);
        troubles.colourLost(service, last, since, environment.nanoTime(), silence != null);
        look.schedule(SOON_NANOS);
    }

    public void colourServes(String service) {
        troubles.colourServes(service, environment.now());
        look.schedule(SOON_NANOS);
    }

    /** Reports a failover from a leader that was lost before this process started. */
    public void startedInOutage(Failover failover, Duration outage) {
        troubles.failedOver(failover, outage, environment.nanoTime());
        look.schedule(SOON_NANOS);
    }

    public void left(GroupId group) {
        understand();
        troubles.left(group, environment.now());
    }

    private void writeDueIncidents() {
        understand();
        incidentLog.known().ifPresent(this::endTroublesOfGoneNodes);
        incidentLog.offer(new Due());
        look.schedule(Math.min(troubles.nextNanos(environment.nanoTime()), absent.nextNanos()));
    }

    private void endTroublesOfGoneNodes(IncidentLog known) {
        Predicate<NodeId> runs = node -> node.equals(self) || peers.isConnected(node) || announced.test(node);
        Map<NodeId, Instant> gone = absent.gone(known.incidents(), runs, environment.now(), environment.nanoTime());
        synchronized (this) {
            gone.forEach(ended::putIfAbsent);
        }
    }

    /** Collects what this node has to report now. */
    private final class Due implements SharedRecord.Change<IncidentLog> {
        private List<Reportable> reportable = List.of();
        private Map<NodeId, Instant> gone = Map.of();
        private List<VersionSwitch> done = List.of();

        @Override
        public @Nullable IncidentLog next(IncidentLog now, boolean exists) {
            boolean tellTargets;
            synchronized (IncidentReporter.this) {
                gone = Map.copyOf(ended);
                done = List.copyOf(switched.values());
                tellTargets = !hasToldTargets;
            }
            reportable = troubles.reportable(environment.nanoTime());
            IncidentLog next = tellTargets ? now.withTargets(targets) : now;
            for (VersionSwitch each : done) {
                next = next.with(each);
            }
            List<Incident> known = IncidentMerge.without(this::isLedAgain, now.incidents(), environment.now());
            next = next.withIncidents(IncidentMerge.merge(known, reportable, clues, gone, environment.now()));
            if (next.equals(now)) {
                settled();
                return null;
            }
            return next;
        }

        /**
         * Returns whether this node knows that the group has a leader again. After a restore, the node that reported
         * the loss of the leader may never come back.
         */
        private boolean isLedAgain(Trouble trouble) {
            return trouble.kind() == Trouble.Kind.LEADER_LOST
                    && !trouble.node().equals(self)
                    && !peers.isConnected(trouble.node())
                    && self.equals(troubles.leader(GroupId.of(trouble.subject())));
        }

        @Override
        public void stored(IncidentLog content) {
            settled();
        }

        private void settled() {
            troubles.settled(reportable);
            synchronized (IncidentReporter.this) {
                hasToldTargets = true;
                gone.forEach(ended::remove);
                done.forEach(each -> switched.remove(each.service(), each));
            }
        }
    }

    @Override
    public void close() {
        look.close();
        incidentLog.close();
    }
}
