package dev.handover.continuity.internal.audit;

import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Targets;
import dev.handover.continuity.internal.audit.Failover.Measured;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the table of proofs from records. */
public final class ProofTable {
    /** Failures of several groups within this time have the same cause. */
    private static final Duration TOGETHER = Duration.ofMinutes(1);

    private ProofTable() {}

    /**
     * Returns which of two records of one failure proves more. That is the latest measurement, or the worst one if
     * several groups had the failure together. The second record was written later.
     */
    static AuditRecord last(AuditRecord one, AuditRecord other) {
        Failover earlier = one.failover();
        Failover later = other.failover();
        return earlier != null && (later == null || last(earlier, later) == earlier) ? one : other;
    }

    private static Failover last(Failover earlier, Failover later) {
        Measured before = earlier.measured();
        Measured after = later.measured();
        if (before == null || after == null) {
            return after == null && before != null ? earlier : later;
        }
        boolean elsewhere = earlier.failure() == Failure.STORE_AWAY // each node observes this failure separately
                || !earlier.group().equals(later.group());
        boolean together = elsewhere && earlier.at().plus(TOGETHER).isAfter(later.at());
        if (together && earlier.mayHaveLostWrites() != later.mayHaveLostWrites()) {
            return earlier.mayHaveLostWrites() ? earlier : later;
        }
        boolean worse = before.lostEntries() != after.lostEntries()
                ? before.lostEntries() > after.lostEntries()
                : before.recoveryMicros() > after.recoveryMicros();
        return together && worse ? earlier : later;
    }

    /** Returns one line for each failure. Some are included only if they have happened. */
    public static List<Proof> table(AuditTrail trail, Targets targets, Instant now) {
        Map<Failure, Failover> last = new EnumMap<>(Failure.class);
        Map<Failure, Failover> lastReal = new EnumMap<>(Failure.class);
        trail.proven().forEach(failover -> {
            last.merge(failover.failure(), failover, ProofTable::last);
            if (!failover.drill()) {
                lastReal.merge(failover.failure(), failover, ProofTable::last);
            }
        });
        List<Proof> table = new ArrayList<>();
        for (Failure failure : Failure.values()) {
            Failover failover = last.get(failure);
            Failover real = lastReal.get(failure);
            if (failover != null && failover.drill() && real != null) {
                Proof proof = proof(failure, real, targets, now);
                boolean isRecent = !real.at().plus(targets.maxAge()).isBefore(now);
                if (proof.state() == Proof.State.MISSED && isRecent) { // a drill does not make up for it
                    table.add(proof);
                    continue;
                }
            }
            if (failover != null || FailureKinds.isExpected(failure)) {
                table.add(proof(failure, failover, targets, now));
            }
        }
        return List.copyOf(table);
    }

    private static Proof proof(Failure failure, @Nullable Failover last, Targets targets, Instant now) {
        Duration target = targets.recovery().get(failure);
        if (last == null) {
            Proof.State state = failure == Failure.RESTORED ? Proof.State.OPEN : Proof.State.UNPROVEN;
            return new Proof(failure, target, null, null, null, null, false, state);
        }
        Measured measured = last.measured();
        Duration recovery = measured == null ? null : Duration.of(measured.recoveryMicros(), ChronoUnit.MICROS);
        return new Proof(
                failure,
                target,
                last.at(),
                last.group(),
                recovery,
                measured == null || last.mayHaveLostWrites() ? null : measured.lostEntries(),
                last.drill(),
                state(last, measured, recovery, target, targets, now));
    }

    private static Proof.State state(
            Failover last,
            @Nullable Measured measured,
            @Nullable Duration recovery,
            @Nullable Duration target,
            Targets targets,
            Instant now) {
        if (measured == null || recovery == null) {
            return Proof.State.UNPROVEN;
        } else if (measured.lostEntries() > 0
                        && last.failure() != Failure.RESTORED // an archive is always slightly behind
                || last.mayHaveLostWrites()
                || target != null && recovery.compareTo(target) > 0) {
            return Proof.State.MISSED;
        } else if (last.at().plus(targets.maxAge()).isBefore(now)) {
            return Proof.State.TOO_OLD;
        }
        return target == null ? Proof.State.MEASURED : Proof.State.PROVEN;
    }
}
