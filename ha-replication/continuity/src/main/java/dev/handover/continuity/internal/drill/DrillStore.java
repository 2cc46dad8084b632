package dev.handover.continuity.internal.drill;

import dev.handover.Registration;
import dev.handover.continuity.EvidenceKey;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Changes the records of drills by compare-and-set, which is repeated until it succeeds. Blocks, so it must not be
 * called on threads of the store or of a node.
 */
public final class DrillStore {
    private static final Logger LOG = Loggers.of(DrillStore.class);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final String ID = "id";

    private final Environment environment;
    private final RecordStore records;
    private final @Nullable EvidenceKey key;

    public DrillStore(Environment environment, RecordStore records, @Nullable EvidenceKey key) {
        this.environment = environment;
        this.records = records;
        this.key = key;
    }

    /** Returns the current state of drills. */
    public DrillState state() throws IOException, InterruptedException {
        Optional<VersionedRecord> found =
                answer(records.read(DrillState.RECORD), environment.nanoTime() + TIMEOUT_NANOS);
        return found.isEmpty() ? DrillState.NONE : decode(found.get());
    }

    /** Calls the listener with the current state and after every change, on a thread of the store. */
    public Registration watch(Consumer<DrillState> listener) {
        return records.watch(DrillState.RECORD, found -> {
            try {
                listener.accept(found.isEmpty() ? DrillState.NONE : decode(found.get()));
            } catch (IOException e) {
                LOG.warn("{}", e.getMessage());
            }
        });
    }

    private static DrillState decode(VersionedRecord found) throws IOException {
        try {
            return DrillState.decode(found.content());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the record '" + DrillState.RECORD + "' of the configuration store cannot be read, so no drill may"
                            + " begin: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Changes the state.
     *
     * @param change may throw to leave the state as it is. It is called again if another node was faster
     * @throws IOException if the store does not answer; the state may have been changed
     */
    public DrillState change(UnaryOperator<DrillState> change) throws IOException, InterruptedException {
        String nonce = environment.randomUuid().toString();
        long deadline = environment.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            Optional<VersionedRecord> found = answer(records.read(DrillState.RECORD), deadline);
            if (found.isPresent() && DrillState.nonce(found.get().content()).equals(nonce)) {
                return decode(found.get()); // the change succeeded, but its answer was lost
            }
            DrillState next = change.apply(found.isEmpty() ? DrillState.NONE : decode(found.get()));
            int version = found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            RecordOutcome outcome =
                    answer(records.compareAndSet(DrillState.RECORD, version, next.encode(nonce)), deadline);
            if (outcome instanceof RecordOutcome.Applied) {
                return next;
            }
            environment.sleep(AGAIN_NANOS);
        }
    }

    /**
     * Changes another record, and returns its content.
     *
     * @param change must have no effect when it is applied to its own result, because an answer may be lost
     * @throws IOException if the store does not answer; the record may have been changed
     */
    public <T> T change(String name, SharedRecord.Format<T> format, UnaryOperator<T> change)
            throws IOException, InterruptedException {
        long deadline = environment.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            Optional<VersionedRecord> found = answer(records.read(name), deadline);
            T now;
            try {
                now = found.isEmpty()
                        ? format.begin()
                        : format.decode(found.get().content());
            } catch (IllegalArgumentException e) {
                throw new IOException(
                        "the record '" + name + "' of the configuration store cannot be read: " + e.getMessage(), e);
            }
            T next = change.apply(now);
            int version = found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            if (next.equals(now)
                    || answer(records.compareAndSet(name, version, format.encode(next)), deadline)
                            instanceof RecordOutcome.Applied) {
                return next;
            }
            environment.sleep(AGAIN_NANOS);
        }
    }

    /** Returns the records of failovers and drills. */
    public AuditTrail trail() throws IOException, InterruptedException {
        return trail(answer(records.read(AuditTrail.RECORD), environment.nanoTime() + TIMEOUT_NANOS));
    }

    private AuditTrail trail(Optional<VersionedRecord> found) throws IOException {
        try {
            return found.isEmpty()
                    ? AuditTrail.begin(environment.currentTimeMillis())
                    : AuditTrail.decode(found.get().content());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the record '" + AuditTrail.RECORD + "' of the configuration store cannot be" + " read: "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * Adds a record to the chain once, even if an answer is lost.
     *
     * @param id unique id of the record
     * @throws IOException if the store does not answer; the record may have been added
     */
    public AuditRecord append(String id, Map<String, @Nullable Object> content)
            throws IOException, InterruptedException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(content);
        fields.put(ID, id);
        long deadline = environment.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            Optional<VersionedRecord> found = answer(records.read(AuditTrail.RECORD), deadline);
            AuditTrail now = trail(found);
            for (AuditRecord link : now.chain()) {
                if (link.failover() == null && id.equals(link.fields().get(ID))) {
                    return link; // the record was added, but the answer was lost
                }
            }
            AuditTrail next = now.with(fields, key);
            int version = found.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            RecordOutcome outcome = answer(records.compareAndSet(AuditTrail.RECORD, version, next.encode()), deadline);
            if (outcome instanceof RecordOutcome.Applied) {
                return next.chain().get(next.chain().size() - 1);
            }
            environment.sleep(AGAIN_NANOS);
        }
    }

    private <T> T answer(CompletableFuture<T> future, long deadlineNanos) throws IOException, InterruptedException {
        try {
            return environment.get(future, Math.max(0, deadlineNanos - environment.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the configuration store did not answer: " + IoErrors.reason(e), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the configuration store did not answer within " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS)
                            + " s",
                    e);
        }
    }
}
