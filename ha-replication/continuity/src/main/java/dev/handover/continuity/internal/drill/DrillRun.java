package dev.handover.continuity.internal.drill;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillRefusedException;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.DrillRecords.Begun;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.ScopeFields;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.continuity.internal.support.DrillHost.Situation;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs one drill, from its intent to its end. Blocks its thread, which is used for nothing else. */
public final class DrillRun {
    /** Time limit for a leadership transfer. A node gives up a transfer much earlier. */
    private static final long MOVE_NANOS = TimeUnit.MINUTES.toNanos(2);
    /** Time limit until the failover is recorded. */
    private static final long RECORD_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long a node stays isolated after another one has become the leader. */
    private static final long LED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String STOPPED = "drills were stopped meanwhile";

    private final Environment environment;
    private final String id;
    private final DrillChecks checks;
    private final DrillHost host;
    private final DrillStore store;
    private final EvidenceScope scope;
    private final DrillKind kind;
    private final GroupId group;
    private final String askedBy;
    private final DrillCompletion end;
    private final @Nullable Duration target;
    /** How long callers' reads may fail. */
    private final Duration limit;

    private volatile boolean isStopped;

    /**
     * Creates a drill.
     *
     * @param id unique id of the drill
     */
    public DrillRun(
            String id,
            DrillChecks checks,
            DrillStore store,
            EvidenceScope scope,
            DrillKind kind,
            GroupId group,
            String askedBy) {
        environment = checks.environment();
        this.id = id;
        this.checks = checks;
        this.host = checks.host();
        this.store = store;
        this.scope = scope;
        this.kind = kind;
        this.group = group;
        this.askedBy = askedBy;
        end = new DrillCompletion(environment, host, store, scope);
        target = DrillCompletion.target(scope, kind);
        limit = target == null ? checks.options().abortAfter() : target;
    }

    /**
     * Runs the drill and returns its result.
     *
     * @param claimed a change of the shared state that is stored together with the claim
     * @throws DrillRefusedException if the drill has not begun
     */
    public DrillReport run(UnaryOperator<DrillState> claimed) throws IOException, InterruptedException {
        DrillState.Running before = store.state().running();
        if (before != null && checks.isInterrupted(before)) {
            end.interrupted(before);
        }
        refuse(checks.plan(kind, group, store.state()).refusals());
        DrillState.Running running =
                new DrillState.Running(id, kind, group, host.node(), environment.currentTimeMillis());
        store.change(state -> {
            refuse(checks.obstacles(state)); // another node may have been faster
            return claimed.apply(state).withRunning(running);
        });
        Begun begun = begin();
        Registration watch = store.watch(state -> {
            if (state.stop() != null) {
                isStopped = true;
            }
        });
        try {
            DrillProbe probe = new DrillProbe(environment, host, group);
            Long readMicrosBefore = probe.steady(
                    Math.max(limit.toNanos(), checks.options().abortAfter().toNanos()));
            probe.begin();
            DrillReport report = readMicrosBefore == null
                    ? ended(begun, probe, Outcome.ABORTED, "reads failed before anything was done: " + probe.failure())
                    : act(begun, probe);
            Map<String, @Nullable Object> fields = end.fields(report);
            fields.put(DrillRecords.ASKED_BY, askedBy);
            fields.put("readMicrosBefore", readMicrosBefore);
            fields.put("readMicrosAfter", report.outcome() == Outcome.ABORTED ? null : probe.steady(limit.toNanos()));
            end.store(id, report, fields);
            return report;
        } finally {
            watch.close();
        }
    }

    private Begun begin() throws IOException, InterruptedException {
        Situation before = host.situation(group).orElseThrow();
        Map<String, @Nullable Object> intent =
                DrillRecords.begun(kind, group, host.node(), before, askedBy, environment.currentTimeMillis());
        ScopeFields.add(scope, intent, group);
        try {
            AuditRecord begun = store.append(id, intent);
            end.logRecord(group, begun, kind.id() + ", asked for by " + askedBy + ", which begins,");
            return Objects.requireNonNull(DrillRecords.begun(begun, begun.fields()));
        } catch (IOException e) {
            end.release(id, null);
            throw new IOException("the drill has not begun, because it could not be recorded: " + e.getMessage(), e);
        }
    }

    private void refuse(List<String> refusals) {
        if (!refusals.isEmpty()) {
            throw new DrillRefusedException("[" + group + " " + host.node() + "] no drill of kind " + kind.id()
                    + " has begun: " + String.join("; ", refusals));
        }
    }

    private static DrillReport ended(Begun begun, DrillProbe probe, Outcome outcome, String detail) {
        return begun.ended(outcome, Duration.ofNanos(probe.longestGapNanos()), detail);
    }

    private DrillReport act(Begun begun, DrillProbe probe) throws IOException, InterruptedException {
        String problem;
        try {
            problem = switch (kind) {
                case HAND_OVER -> handOver(probe);
                case ISOLATE -> isolate();
                case EXIT -> {
                    host.exit();
                    yield "the process has not ended";
                }
            };
        } catch (AbortedException e) {
            return ended(begun, probe, Outcome.ABORTED, String.valueOf(e.getMessage()));
        }
        if (!problem.isEmpty()) {
            return ended(begun, probe, Outcome.MISSED, problem);
        }
        Duration gap = Duration.ofNanos(probe.longestGapNanos());
        Failover failover = null;
        for (long since = environment.nanoTime(); failover == null && environment.nanoTime() - since < RECORD_NANOS; ) {
            environment.sleep(CHECK_NANOS);
            failover = DrillRecords.failover(store.trail(), begun.number());
        }
        return DrillRecords.judged(begun, failover, target, kind == DrillKind.ISOLATE ? null : gap);
    }

    /** Thrown if the drill was aborted. Its effect was undone where that is possible. */
    private static final class AbortedException extends Exception {
        private static final long serialVersionUID = 1;

        AbortedException(String reason) {
            super(reason);
        }
    }

    /** Returns what went wrong; empty if nothing did. */
    private String handOver(DrillProbe probe) throws InterruptedException, AbortedException {
        CompletableFuture<String> move = host.handOver(group);
        long begin = environment.nanoTime();
        boolean isRead = false;
        while (!isRead) {
            boolean isMoved = move.isDone();
            int reads = probe.successes();
            probe.step();
            isRead = isMoved && probe.successes() > reads;
            if (isStopped) {
                throw new AbortedException(STOPPED);
            } else if (environment.nanoTime() - begin > MOVE_NANOS) {
                throw new AbortedException("the transfer has no result");
            } else if (probe.failingNanos() > limit.toNanos()) {
                throw new AbortedException(
                        "callers' reads have failed for more than " + limit.toMillis() + " ms: " + probe.failure());
            }
        }
        try {
            environment.get(move);
            return "";
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return "the leadership was not transferred: " + cause.getMessage();
        }
    }

    /**
     * Returns what went wrong; empty if nothing did. Callers on the other nodes can read when there is another leader,
     * which this node learns from the configuration store. If that consists of the other nodes, this node is isolated
     * for a fixed time and learns it afterwards.
     */
    private String isolate() throws InterruptedException, AbortedException {
        Duration blind = host.voters().isEmpty() ? null : longer(host.failoverTime(), target);
        host.isolate(true);
        try {
            if (blind == null) {
                awaitOtherLeader(limit, LED_NANOS);
            } else {
                environment.sleep(blind.toNanos());
            }
        } finally {
            host.isolate(false);
        }
        if (blind != null) {
            awaitOtherLeader(blind, 0);
        }
        return "";
    }

    private static Duration longer(Duration one, @Nullable Duration other) {
        return other == null || other.compareTo(one) < 0 ? one : other;
    }

    /** Waits until another node leads, and then for this time. */
    private void awaitOtherLeader(Duration timeout, long ledNanos) throws InterruptedException, AbortedException {
        long begin = environment.nanoTime();
        long ledSince = 0;
        while (ledSince == 0 || environment.nanoTime() - ledSince < ledNanos) {
            Situation now = host.situation(group).orElse(null);
            boolean isLed = now != null && now.leader() != null && !host.node().equals(now.leader());
            ledSince = ledSince == 0 && isLed ? environment.nanoTime() : ledSince;
            if (isStopped) {
                throw new AbortedException(STOPPED);
            } else if (ledSince == 0 && environment.nanoTime() - begin > timeout.toNanos()) {
                throw new AbortedException("there was no other leader within " + timeout.toMillis() + " ms");
            }
            environment.sleep(CHECK_NANOS / 10);
        }
    }
}
