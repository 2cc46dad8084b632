package dev.handover.continuity.internal.action;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.ActionReport;
import dev.handover.continuity.ActionReport.Outcome;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.TroubleAction;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the application's actions for the incidents of the cluster. A run is stored in the {@link ActionLedger} before
 * it begins, so no other node repeats it, even if this one dies. The first action starts a thread, which looks at what
 * the node already knows twice a second, and asks the store only when there is something to do.
 */
public final class ActionRunner implements AutoCloseable {
    private static final Logger LOG = Loggers.of(ActionRunner.class);
    private static final int MAX_ACTIONS = 50;
    private static final int MAX_NAME = 100;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Time in which only the node that has seen a trouble acts. */
    private static final Duration OBSERVER_FIRST = Duration.ofSeconds(5);
    /** A run that another node has not ended within this time is given up. */
    private static final Duration LOST = ActionCall.LIMIT.multipliedBy(2);

    /**
     * What the actions need to know. None of it blocks.
     *
     * @param incidents oldest first; empty while they are not known
     * @param isStopped whether a person has stopped automatic actions, as far as this node knows
     */
    public record Sources(
            Supplier<Optional<List<Incident>>> incidents,
            BooleanSupplier isStopped,
            LongSupplier millis,
            LongSupplier nanos) {}

    /**
     * An action of this node.
     *
     * @param tells whether it is only a notification, so that no effect on the trouble is expected
     */
    private record Registered(Trouble.Kind kind, String name, boolean tells, TroubleAction action, Instant since) {}

    private record Due(Registered registered, Trouble trouble, ActionRun run) {
        String key() {
            return run.report().incident() + " " + run.title();
        }
    }

    private final Environment environment;
    private final NodeId self;
    private final RecordStore records;
    private final ActionStore store;
    private final Sources sources;
    private final SharedRecord<ActionLedger> ledger;
    private final List<Registered> registered = new CopyOnWriteArrayList<>();
    // Guarded by this:
    private @Nullable ManagedThread thread;
    private boolean closed;
    // Used only by the thread:
    /** Since when a run is due, or another node's run has not ended, by the monotonic clock. */
    private Map<String, Long> seenNanos = Map.of();
    /** A run that the store may have accepted, although it has not answered. */
    private @Nullable Due doubtful;
    /** A run of this process whose end is not stored yet. */
    private @Nullable ActionRun unrecorded;

    private final Map<Registered, ActionCall> lastCalls = new HashMap<>();
    private List<String> blocked = List.of();
    private String problem = "";
    private long nextLookNanos;

    public ActionRunner(
            Environment environment, NodeId self, RecordStore records, EvidenceScope scope, Sources sources) {
        this.environment = environment;
        this.self = self;
        this.records = records;
        this.sources = sources;
        store = new ActionStore(environment, self, records, scope);
        ledger = new SharedRecord<>(environment, self, ActionLedger.RECORD, ActionLedger.STORED, () -> {});
    }

    /** Adds an action, and starts the thread if it is the first one. */
    public synchronized Registration add(Trouble.Kind kind, String name, boolean tells, TroubleAction action) {
        Registration registration = addWithoutThread(kind, name, tells, action);
        if (thread == null) {
            nextLookNanos = environment.nanoTime() + CHECK_NANOS;
            thread = environment.newLoop("handover-" + self + "-actions", this::turn);
            thread.start();
        }
        return registration;
    }

    /** Adds an action, which runs when {@link #runNextAction} is called. */
    synchronized Registration addWithoutThread(Trouble.Kind kind, String name, boolean tells, TroubleAction action) {
        Objects.requireNonNull(action, "action");
        if (name.isBlank() || name.length() > MAX_NAME) {
            throw new IllegalArgumentException("an action cannot be named '" + RecordText.shortened(name)
                    + "'; use 1 to " + MAX_NAME + " characters");
        } else if (registered.stream().anyMatch(other -> other.kind == kind && other.name.equals(name))) {
            throw new IllegalArgumentException(
                    "there is an action '" + name + "' for " + kind.title() + "; give each one its own name");
        } else if (closed || registered.size() >= MAX_ACTIONS) {
            throw new IllegalStateException("[" + self + "] cannot add the action '" + name + "': "
                    + (closed ? "the node is closed" : "a node has at most " + MAX_ACTIONS + "; combine some"));
        }
        if (!ledger.isStarted()) {
            ledger.start(records);
        }
        Registered added = new Registered(kind, name, tells, action, now());
        registered.add(added);
        return () -> registered.remove(added);
    }

    /** Returns a line for each action, for the profile: {@code on} or {@code tell}, the trouble's id, and the name. */
    public String describe() {
        return registered.stream()
                .map(each -> (each.tells ? "tell " : "on ") + each.kind.id() + " " + Loggers.escaped(each.name))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the ledger as this node has seen it last; an empty one if it never had an action. */
    public ActionLedger known() {
        return ledger.known().orElse(ActionLedger.NONE);
    }

    private Instant now() {
        return Instant.ofEpochMilli(sources.millis.getAsLong());
    }

    private long turn() {
        if (!isClosed() && environment.nanoTime() - nextLookNanos >= 0) {
            runNextActionOrWarn();
            nextLookNanos = environment.nanoTime() + CHECK_NANOS;
        }
        if (!isClosed()) {
            return Math.max(0, nextLookNanos - environment.nanoTime());
        }
        Thread.interrupted(); // the interrupt of close() must not abort the last write
        recordLastEnd();
        return ManagedThread.END;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void runNextActionOrWarn() {
        try {
            runNextAction();
            problem = "";
        } catch (IOException | RuntimeException e) {
            if (!e.toString().equals(problem)) {
                LOG.warn("[{}] the application's actions wait: {}", self, e.toString());
            }
            problem = e.toString();
        } catch (InterruptedException e) {
            LOG.debug("[{}] runs no more actions, because it is closed", self);
        }
    }

    /** Spares the other nodes the wait for a run that is lost. */
    private void recordLastEnd() {
        try {
            recordEnd();
        } catch (IOException | InterruptedException | RuntimeException e) {
            LOG.info("[{}] leaves the end of its last action to another node: {}", self, e.toString());
        }
    }

    /** Records what is known about earlier runs, and runs at most one action. Blocks. */
    void runNextAction() throws IOException, InterruptedException {
        recordEnd();
        ActionLedger known = ledger.known().orElse(null);
        List<Incident> incidents =
                sources.incidents.get().map(BudgetIncidents::joined).orElse(null);
        if (known == null || incidents == null) {
            return;
        }
        if (doubtful != null) {
            run(doubtful, incidents);
            return;
        }
        long nowMillis = sources.millis.getAsLong();
        if (!known.judge(incidents, nowMillis).equals(known)) {
            known = store.change(stored -> stored.judge(incidents, nowMillis));
        }
        List<String> before = blocked;
        blocked = known.blocked();
        blocked.stream().filter(each -> !before.contains(each)).forEach(each -> LOG.error("[{}] {}", self, each));

        Map<String, Long> seen = new HashMap<>();
        Optional<ActionRun> running = known.running();
        if (running.isPresent() && waited(running.get().id(), seen).compareTo(LOST) > 0) {
            store.end(running.get().ended(Outcome.FAILED, "its node has not reported an end", nowMillis));
        }
        List<Due> due = running.isPresent() || sources.isStopped.getAsBoolean() ? List.of() : due(known, incidents);
        List<Due> own = due.stream()
                .filter(each -> waited(each.key(), seen).compareTo(OBSERVER_FIRST) > 0
                        || each.trouble.node().equals(self))
                .toList();
        seenNanos = seen;
        if (!own.isEmpty()) {
            Due first = own.get(0);
            ActionRun run =
                    new ActionRun(environment.randomUuid().toString(), first.run.report(), 0, first.run.counts());
            run(new Due(first.registered, first.trouble, run), incidents);
        }
    }

    /** Returns for how long something has been so, and adds it to what is still so. */
    private Duration waited(String key, Map<String, Long> seen) {
        long now = sources.nanos.getAsLong();
        seen.put(key, seenNanos.getOrDefault(key, now));
        return Duration.ofNanos(now - seenNanos.getOrDefault(key, now));
    }

    /** Returns the runs that the rules allow: notifications first, then those for troubles of this node. */
    private List<Due> due(ActionLedger known, List<Incident> incidents) {
        lastCalls.values().removeIf(call -> !call.isAlive());
        List<Due> due = new ArrayList<>();
        for (Registered action : registered) {
            for (Incident incident : lastCalls.containsKey(action) ? List.<Incident>of() : incidents) {
                incident.troubles().stream()
                        .filter(trouble -> trouble.kind() == action.kind && isRecent(trouble, action))
                        .map(trouble -> new Due(action, trouble, planned(action, incident, trouble)))
                        .filter(each -> known.allows(each.run))
                        .forEach(due::add);
            }
        }
        due.sort(Comparator.comparing((Due each) -> !each.registered.tells)
                .thenComparing(each -> !each.trouble.node().equals(self)));
        return due;
    }

    /** A failover is over before its incident is known, so troubles that have just ended also count. */
    private boolean isRecent(Trouble trouble, Registered action) {
        Instant to = trouble.to();
        return to == null
                || !to.isBefore(action.since) && to.plus(ActionLedger.EFFECT).isAfter(now());
    }

    private ActionRun planned(Registered action, Incident incident, Trouble trouble) {
        ActionReport report = new ActionReport(
                action.name, action.kind, ActionRun.subject(trouble), incident.id(), self, now(), Outcome.RUNNING, "");
        return new ActionRun("", report, 0, !action.tells);
    }

    private void run(Due due, List<Incident> incidents) throws IOException, InterruptedException {
        if (store.isStopped()) {
            doubtful = null;
            return;
        }
        ActionRun run = due.run;
        doubtful = due;
        ActionLedger stored = store.change(now -> now.begin(run, due.trouble, incidents));
        doubtful = null;
        if (stored.running().filter(each -> each.id().equals(run.id())).isPresent()) {
            LOG.info("[{}] runs the action {}", self, run.title());
            ActionCall call = new ActionCall(environment, run, due.registered.action, due.trouble);
            lastCalls.put(due.registered, call);
            try {
                unrecorded = call.await(sources.isStopped, sources.millis, sources.nanos);
            } catch (InterruptedException e) {
                unrecorded = run.ended(Outcome.STOPPED, "its node was closed", sources.millis.getAsLong());
                throw e;
            }
            recordEnd();
        }
    }

    private void recordEnd() throws IOException, InterruptedException {
        if (unrecorded != null) {
            store.end(unrecorded);
            unrecorded = null;
        }
    }

    /** Interrupts a running action, and waits up to a second until that is recorded. */
    @Override
    public void close() {
        ManagedThread running;
        synchronized (this) {
            running = thread;
            if (running != null && !closed) {
                running.interrupt();
                running.wake();
            }
            closed = true;
        }
        ledger.close();
        if (running != null) {
            try {
                running.join(CLOSE_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
