package dev.handover.continuity.internal.drill;

import dev.handover.GroupId;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.DrillScenario;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.ScopeFields;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Records how a drill has ended, and allows others to begin. Blocks. */
public record DrillCompletion(Environment environment, DrillHost host, DrillStore store, EvidenceScope scope) {
    private static final Logger LOG = Loggers.of(DrillCompletion.class);
    private static final String END = "-end";

    /** Returns the recovery target for the failure that the drill tests; null if there is none. */
    static @Nullable Duration target(EvidenceScope scope, DrillKind kind) {
        return scope.targets().recovery().get(DrillScenario.of(kind).tested());
    }

    /** Returns the fields of the record with which a drill ends. */
    Map<String, @Nullable Object> fields(DrillReport report) {
        Map<String, @Nullable Object> end = DrillRecords.ended(report, host.node(), environment.currentTimeMillis());
        end.put("targetMicros", micros(target(scope, report.kind())));
        end.put("recoveryMicros", micros(report.recovery()));
        end.put("lostEntries", report.lostEntries());
        end.put("longestGapMicros", micros(report.longestGap()));
        end.put(
                "inSyncAfter",
                host.situation(report.group()).map(DrillRecords::names).orElse(null));
        ScopeFields.add(scope, end, report.group());
        return end;
    }

    private static @Nullable Long micros(@Nullable Duration time) {
        return time == null ? null : TimeUnit.NANOSECONDS.toMicros(time.toNanos());
    }

    /**
     * Stores the end of a drill once, even if several nodes try.
     *
     * @param id id of the drill
     */
    void store(String id, DrillReport report, Map<String, @Nullable Object> fields)
            throws IOException, InterruptedException {
        AuditRecord ended = store.append(id + END, fields);
        boolean isGood = report.outcome() == Outcome.PASSED || report.outcome() == Outcome.INTERRUPTED;
        release(id, isGood ? null : new DrillState.Missed(report.number(), report.group(), report.detail()));
        logRecord(
                report.group(),
                ended,
                report.kind().id() + " (" + report.number() + ") "
                        + report.outcome().id() + ": " + report.detail());
    }

    /** Allows other drills to begin, unless this one was missed. */
    void release(String id, DrillState.@Nullable Missed missed) throws IOException, InterruptedException {
        store.change(state -> {
            DrillState.Running running = state.running();
            boolean isOwn = running != null && running.id().equals(id);
            DrillState free = isOwn ? state.withRunning(null) : state;
            return missed == null || !isOwn ? free : free.withMissed(missed);
        });
    }

    /** Ends a drill whose node ended before it could record the result. */
    public void interrupted(DrillState.Running running) throws IOException, InterruptedException {
        AuditTrail trail = store.trail();
        DrillRecords.Begun begun = DrillRecords.find(trail, running.id());
        String result = begun == null ? null : DrillRecords.result(trail.chain(), begun.number());
        if (begun != null && result == null) {
            DrillReport report = begun.ended(
                    Outcome.INTERRUPTED, null, "node " + running.node() + " has ended before the drill did");
            store(running.id(), report, fields(report));
        } else if (begun == null
                || Outcome.PASSED.id().equals(result)
                || Outcome.INTERRUPTED.id().equals(result)) {
            release(running.id(), null);
        } else {
            String problem = "its result was " + result;
            release(running.id(), new DrillState.Missed(begun.number(), running.group(), problem));
        }
    }

    /** Ends a drill that has ended the process of its node. The node that recorded the failover calls it. */
    public void exited() throws IOException, InterruptedException {
        DrillState.Running running = store.state().running();
        if (running == null || running.kind() != DrillKind.EXIT) {
            return;
        }
        AuditTrail trail = store.trail();
        DrillRecords.Begun begun = DrillRecords.find(trail, running.id());
        Failover failover = begun == null ? null : DrillRecords.failover(trail, begun.number());
        if (begun != null && failover != null && DrillRecords.result(trail.chain(), begun.number()) == null) {
            DrillReport report = DrillRecords.judged(begun, failover, target(scope, running.kind()), null);
            store(running.id(), report, fields(report));
        }
    }

    void logRecord(GroupId group, AuditRecord record, String what) {
        LOG.info(
                "[{} {}] recorded drill {} as number {}; checkpoint {}",
                group,
                host.node(),
                what,
                record.number(),
                SignedCheckpoint.of(scope.cluster(), record.record().checkpoint(), scope.key()));
    }
}
