package dev.handover.continuity;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.continuity.internal.action.ActionLedger;
import dev.handover.continuity.internal.action.ActionStore;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.ScopeFields;
import dev.handover.continuity.internal.drill.DrillChecks;
import dev.handover.continuity.internal.drill.DrillCompletion;
import dev.handover.continuity.internal.drill.DrillRun;
import dev.handover.continuity.internal.drill.DrillState;
import dev.handover.continuity.internal.drill.DrillStore;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.coordination.RecordStore;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs drills: failures that are caused on purpose, to find out whether the application survives them. One drill runs
 * at a time in a cluster. Each is recorded before it begins and after it has ended. {@code
 * docs/operations/prevention.md} lists when a drill is refused.
 *
 * <p>Methods may be called from any thread and do not block. Each call has its own daemon thread, on which its future
 * completes.
 *
 * <p>A deployment is assumed to be under way while nodes run different releases, a node drains, or the in-sync set has
 * changed within {@code DrillOptions.settle}. With voters, an isolated leader cannot see its successor, so
 * {@code ISOLATE} lasts six failure timeouts, or the target if that is longer. Otherwise it ends when another node has
 * led for a second.
 *
 * <p>The weekly drill takes the group whose last drill is the oldest. If it is refused, it is retried about every
 * minute. In the second half of the window, the next group that is ready takes its place.
 *
 * <p>Nodes of a release without {@code stop} ignore it. While the configuration store does not answer, a node keeps the
 * state that it read last.
 */
public final class Drills implements AutoCloseable {
    private static final Logger LOG = Loggers.of(Drills.class);
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_TEXT = 500;

    private final Environment environment;
    private final DrillStore store;
    private final EvidenceScope scope;
    private final DrillHost host;
    private final DrillOptions options;
    /** The threads of calls, some of which may have ended. Guarded by itself. */
    private final List<ManagedThread> threads = new ArrayList<>();

    private final DrillChecks checks;
    private final DrillCompletion end;
    private final ActionStore actions;
    private final Registration watch;
    private volatile DrillState known = DrillState.NONE;
    private volatile boolean closed;
    /** Ids of the drills that this process is running. Other recorded drills of this node were interrupted. */
    private final Set<String> own = ConcurrentHashMap.newKeySet();

    /**
     * Creates the drills of a node.
     *
     * @param host node on which drills act
     * @param held which error budget holds drills back
     */
    Drills(
            Environment environment,
            RecordStore records,
            EvidenceScope scope,
            DrillHost host,
            DrillOptions options,
            Supplier<Optional<String>> held) {
        this.environment = environment;
        this.scope = scope;
        this.host = host;
        this.options = options;
        store = new DrillStore(environment, records, scope.key());
        checks = new DrillChecks(environment, host, options, own, held);
        actions = new ActionStore(environment, host.node(), records, scope);
        end = new DrillCompletion(environment, host, store, scope);
        watch = store.watch(this::changed);
        if (options.window() != null) {
            new DrillSchedule(environment, this, store, host, options.window()).begin();
        }
    }

    /**
     * Handles a change of the shared state. If a drill of this node was interrupted by a restart, its end is recorded,
     * so that others may begin.
     */
    private void changed(DrillState state) {
        known = state;
        host.allowAutomaticActions(state.stop() == null);
        DrillState.Running running = state.running();
        if (running != null && checks.isInterrupted(running)) {
            inBackground("drill-end", "the end of an interrupted drill was not recorded", () -> {
                end.interrupted(running);
                return null;
            });
        }
    }

    /**
     * Runs a task on its own thread.
     *
     * @param failed log message if the task fails
     */
    void inBackground(String what, String failed, Callable<?> task) {
        start(what, task).whenComplete((result, failure) -> {
            if (failure != null && !closed) {
                LOG.warn("[{}] {}: {}", host.node(), failed, failure.toString());
            }
        });
    }

    /** Handles that this node has recorded a failover that was caused by a drill. */
    void recorded() {
        inBackground("drill-end", "the end of a drill was not recorded", () -> {
            end.exited();
            return null;
        });
    }

    /** Returns whether drills begin automatically on this node. */
    public boolean isScheduled() {
        return options.window() != null;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Returns what a drill would do now, and why it would be refused. Changes nothing.
     *
     * @return fails with an {@link java.io.IOException} if the configuration store does not answer
     */
    public CompletableFuture<DrillPlan> plan(DrillKind kind, GroupId group) {
        return start("plan", () -> checks.plan(kind, group, store.state()));
    }

    /** Returns the same as {@link #plan} without asking the store, from the state that this node read last. */
    public DrillPlan knownPlan(DrillKind kind, GroupId group) {
        return checks.plan(kind, group, known);
    }

    /**
     * Runs a drill with a group that this node leads.
     *
     * @param askedBy who asks for it, for the records
     * @return the result, also if the drill was missed. Fails with a {@link DrillRefusedException} if the drill did not
     *     begin, and with an {@link java.io.IOException} if the configuration store does not answer; a drill whose end
     *     is not recorded counts as interrupted
     */
    public CompletableFuture<DrillReport> run(DrillKind kind, GroupId group, String askedBy) {
        String by = text("askedBy", askedBy);
        return start("drill", () -> run(kind, group, by, UnaryOperator.identity()));
    }

    DrillReport run(DrillKind kind, GroupId group, String askedBy, UnaryOperator<DrillState> claimed) throws Exception {
        String id = environment.randomUuid().toString();
        own.add(id);
        try {
            return new DrillRun(id, checks, store, scope, kind, group, askedBy).run(claimed);
        } finally {
            own.remove(id);
        }
    }

    /**
     * Acknowledges the last drill that was missed or aborted, and the {@linkplain Continuity#blockedActions actions
     * that had no effect twice}. After that, they may run again.
     *
     * @param by who has investigated it
     * @param note what was found, and who will do what about it until when
     * @return fails with a {@link DrillRefusedException} if nothing has to be acknowledged
     */
    public CompletableFuture<Void> acknowledge(String by, String note) {
        String person = text("by", by);
        String text = text("note", note);
        return start("acknowledge", () -> {
            DrillState.Missed missed = store.state().missed();
            boolean wasBlocked = acknowledgeActions(person, text);
            if (missed == null && wasBlocked) {
                return null;
            } else if (missed == null) {
                throw new DrillRefusedException("no drill waits to be acknowledged, and no action");
            }
            Map<String, @Nullable Object> fields = event("drill acknowledged", missed.group());
            fields.put(DrillRecords.NUMBER, missed.number());
            record(fields, person, text, "acknowledged " + missed.number());
            store.change(state -> missed.equals(state.missed()) ? state.withMissed(null) : state);
            return null;
        });
    }

    private boolean acknowledgeActions(String by, String note) throws Exception {
        if (actions.blocked().isEmpty()) {
            return false;
        }
        Map<String, @Nullable Object> fields = event("actions acknowledged", null);
        fields.put("kind", "action");
        record(fields, by, note, environment.randomUuid().toString());
        actions.change(ActionLedger::acknowledge);
        return true;
    }

    /** Returns who has stopped all automatic actions, when and why, from the state that this node read last. */
    Optional<String> knownStop() {
        return Optional.ofNullable(known.stop()).map(DrillState.Stop::describe);
    }

    /**
     * Stops all drills of the cluster, including a running one, and all other automatic actions
     * ({@link Continuity#automaticActionsStopped}), until {@link #allow}.
     *
     * @param by who stops them
     */
    public CompletableFuture<Void> stop(String by, String reason) {
        String person = text("by", by);
        String text = text("reason", reason);
        return start("stop", () -> {
            long now = environment.currentTimeMillis();
            // before the record, because it is more urgent
            store.change(state -> state.withStop(new DrillState.Stop(person, text, now)));
            record(event("drills stopped", null), person, text, "stopped " + now);
            return null;
        });
    }

    /** Allows drills and automatic actions again after {@link #stop}. */
    public CompletableFuture<Void> allow(String by) {
        String person = text("by", by);
        return start("allow", () -> {
            DrillState.Stop stop = store.state().stop();
            if (stop != null) {
                record(event("drills allowed", null), person, "", "allowed " + stop.atMillis());
                store.change(state -> state.withStop(null));
            }
            return null;
        });
    }

    /**
     * Returns the state of drills in the cluster.
     *
     * @return fails with an {@link java.io.IOException} if the configuration store does not answer
     */
    public CompletableFuture<DrillStatus> status() {
        return start("status", () -> checks.status(store.state()));
    }

    /** Returns the same as {@link #status} without asking the store, from the state that this node read last. */
    public DrillStatus knownStatus() {
        return checks.status(known);
    }

    private Map<String, @Nullable Object> event(String event, @Nullable GroupId group) {
        return DrillRecords.event(event, group, host.node(), environment.currentTimeMillis());
    }

    private void record(Map<String, @Nullable Object> fields, String by, String note, String id) throws Exception {
        fields.put(DrillRecords.ASKED_BY, by);
        fields.put("detail", note);
        fields.put(ScopeFields.CLUSTER, scope.cluster());
        AuditRecord link = store.append(id, fields);
        LOG.info(
                "recorded '{}' by {}: {}; checkpoint {}",
                fields.get("event"),
                by,
                note,
                SignedCheckpoint.of(scope.cluster(), link.record().checkpoint(), scope.key()));
    }

    private static String text(String name, String value) {
        if (value.isBlank() || value.length() > MAX_TEXT) {
            throw new IllegalArgumentException(name + " has " + value.strip().length() + " characters; use 1 to "
                    + MAX_TEXT + ", because it is recorded");
        }
        return value.strip();
    }

    private <T> CompletableFuture<T> start(String what, Callable<T> task) {
        CompletableFuture<T> result = environment.newFuture();
        synchronized (threads) {
            if (closed) {
                result.completeExceptionally(closed());
                return result;
            }
            ManagedThread thread =
                    environment.newThread("handover-" + host.node() + "-" + what, () -> complete(result, task));
            thread.start();
            threads.removeIf(earlier -> !earlier.isAlive());
            threads.add(thread);
        }
        return result;
    }

    private <T> void complete(CompletableFuture<T> result, Callable<T> task) {
        try {
            result.complete(task.call());
        } catch (InterruptedException e) {
            result.completeExceptionally(closed());
        } catch (Exception e) {
            result.completeExceptionally(e);
        }
    }

    private ReplicaClosedException closed() {
        return new ReplicaClosedException(
                "node " + host.node() + " was closed; a drill that was under way is interrupted");
    }

    /** Interrupts all running calls. */
    @Override
    public void close() {
        closed = true;
        watch.close();
        List<ManagedThread> running;
        synchronized (threads) {
            running = List.copyOf(threads);
        }
        running.forEach(ManagedThread::interrupt);
        try {
            for (ManagedThread thread : running) {
                if (!thread.isCurrent()) {
                    thread.join(CLOSE_NANOS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
