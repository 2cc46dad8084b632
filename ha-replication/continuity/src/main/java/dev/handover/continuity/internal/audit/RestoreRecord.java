package dev.handover.continuity.internal.audit;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Records a restore once, from a process that is not a node of the cluster. */
public final class RestoreRecord {
    private static final NodeId NODE = NodeId.of("rehearsal");
    /** Maximum number of attempts. Conflicts are rare, because nodes write at the same time only after a failover. */
    private static final int ATTEMPTS = 10;

    private RestoreRecord() {}

    public static Failover of(GroupId group, boolean rehearsal, Instant now, Duration recovery, long lostEntries) {
        return new Failover(
                Failure.RESTORED,
                rehearsal,
                group,
                NODE,
                NODE,
                0,
                now.truncatedTo(ChronoUnit.MILLIS),
                new Measured(null, null, TimeUnit.NANOSECONDS.toMicros(recovery.toNanos()), 0, lostEntries),
                "the newest state of the archive was restored, and served",
                NODE);
    }

    public static CompletableFuture<Void> store(RecordStore records, Failover restored) {
        return store(records, restored, ATTEMPTS);
    }

    private static CompletableFuture<Void> store(RecordStore records, Failover restored, int attempts) {
        if (attempts == 0) {
            return CompletableFuture.failedFuture(
                    new IOException("the configuration store did not take the record of a restore in " + ATTEMPTS
                            + " attempts; repeat the rehearsal"));
        }
        return records.read(AuditTrail.RECORD).thenCompose(found -> {
            SharedRecord.Format<AuditTrail> format =
                    AuditTrail.format(restored.at().toEpochMilli());
            AuditTrail trail =
                    found.map(VersionedRecord::content).map(format::decode).orElseGet(format::begin);
            if (trail.failovers().anyMatch(known -> known.covers(restored))) {
                // stored by an earlier attempt whose answer was lost
                return CompletableFuture.<Void>completedFuture(null);
            }
            int version = found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            return records.compareAndSet(AuditTrail.RECORD, version, format.encode(trail.with(restored)))
                    .thenCompose(outcome -> outcome instanceof RecordOutcome.Applied
                            ? CompletableFuture.<Void>completedFuture(null)
                            : store(records, restored, attempts - 1));
        });
    }
}
