package dev.handover.continuity.internal.incident;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.ErrorBudget;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.failover.Peers;
import dev.handover.continuity.internal.incident.Troubles.Told;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.continuity.internal.support.Soon;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the other nodes what this one observes about incidents, switches and targets, in the shared record
 * {@link Notes}. It writes when something has begun or ended. It also adds its observations to incidents that other
 * nodes have opened. Any thread may call it, and no call waits.
 */
public final class Incidents implements AutoCloseable {
    /** Delay before events are processed. It leaves the processor to a failover. */
    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private static final int MAX_ARRIVED = 4096;

    private record Arrived(HaEvent event, long nanos) {}

    /** Events that are not processed yet; guarded by itself. */
    private final Environment environment;

    private final Deque<Arrived> arrived = new ArrayDeque<>();

    private final NodeId self;
    private final Targets targets;
    private final Peers peers;
    private final Troubles troubles;
    private final Clues clues;
    private final Soon look;
    private final SharedRecord<Notes> notes;
    // Guarded by this:
    /** Nodes that can no longer report that something is over, and since when. */
    private final Map<NodeId, Instant> ended = new HashMap<>();
    /** The live version of each service that was switched. */
    private final Map<String, Switched> live = new HashMap<>();

    private final Map<String, Switched> switched = new HashMap<>();
    private boolean hasToldTargets;

    public Incidents(Environment environment, NodeId self, Targets targets, Peers peers) {
        this.environment = environment;
        this.self = self;
        this.targets = targets;
        this.peers = peers;
        look = new Soon(environment, this::look);
        troubles = new Troubles(self);
        clues = new Clues(self);
        notes = new SharedRecord<>(environment, self, Notes.RECORD, Notes.STORED, () -> look.in(0));
    }

    /** Starts to report. */
    public void start(RecordStore store) {
        Instant now = environment.now();
        synchronized (this) {
            ended.put(self, now); // troubles of an earlier process are over
        }
        clues.add(Cause.DEPLOYMENT, now, self, self + " was started");
        notes.start(store);
    }

    public void off(String reason) {
        notes.off(reason);
    }

    /** Returns the record with the reports of all nodes. */
    public SharedRecord<Notes> notes() {
        return notes;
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
        look.in(SOON_NANOS);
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
        Switched now = live.get(step.service());
        if (step.step() == SwitchStep.SWITCH) {
            live.put(step.service(), new Switched(step.service(), step.generation(), step.at(), null));
        } else if (now != null && step.step() == SwitchStep.COMMITTED) {
            switched.put(step.service(), now);
        } else if (now != null && step.step() == SwitchStep.ROLLED_BACK) {
            Duration restored = Duration.between(now.at(), step.at());
            switched.put(
                    step.service(),
                    new Switched(
                            now.service(),
                            now.generation(),
                            now.at(),
                            restored.isNegative() ? Duration.ZERO : restored));
        }
    }

    /** Reports that the process was paused for the given time, until now. */
    public void paused(Duration time) {
        clues.paused(time, environment.now());
        look.in(SOON_NANOS);
    }

    /** Reports that the circuit breaker of a guard has opened or closed. */
    public void breaker(String guard, boolean open, String detail) {
        troubles.breaker(guard, open, environment.now(), environment.nanoTime(), detail);
        look.in(SOON_NANOS);
    }

    /** Reports that an error budget has begun or ceased to burn. */
    public void budget(ErrorBudget budget) {
        troubles.budget(
                budget.name(),
                budget.state() == ErrorBudget.State.BURNING,
                environment.now(),
                environment.nanoTime(),
                budget.toString());
        look.in(SOON_NANOS);
    }

    public void left(GroupId group) {
        understand();
        troubles.left(group, environment.now());
    }

    private void look() {
        understand();
        notes.offer(new Due());
        look.in(troubles.nextNanos(environment.nanoTime()));
    }

    /** Collects what this node has to report now. */
    private final class Due implements SharedRecord.Change<Notes> {
        private List<Told> told = List.of();
        private Map<NodeId, Instant> gone = Map.of();
        private List<Switched> done = List.of();

        @Override
        public @Nullable Notes next(Notes now, boolean exists) {
            boolean tellTargets;
            synchronized (Incidents.this) {
                gone = Map.copyOf(ended);
                done = List.copyOf(switched.values());
                tellTargets = !hasToldTargets;
            }
            told = troubles.told(environment.nanoTime());
            Notes next = tellTargets ? now.withTargets(targets) : now;
            for (Switched each : done) {
                next = next.with(each);
            }
            List<Incident> known = IncidentMerge.without(this::isLedAgain, now.incidents(), environment.now());
            next = next.withIncidents(IncidentMerge.merge(known, told, clues, gone, environment.now()));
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
        public void stored(Notes content) {
            settled();
        }

        private void settled() {
            troubles.settled(told);
            synchronized (Incidents.this) {
                hasToldTargets = true;
                gone.forEach(ended::remove);
                done.forEach(each -> switched.remove(each.service(), each));
            }
        }
    }

    @Override
    public void close() {
        look.close();
        notes.close();
    }
}
