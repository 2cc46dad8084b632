package dev.handover.continuity.internal.audit;

import dev.handover.evidence.internal.HashedRecord;
import java.time.DateTimeException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One record of the chain.
 *
 * @param failover the failover that it describes; null if this release does not know its kind
 */
public record AuditRecord(HashedRecord record, @Nullable Failover failover) {
    static AuditRecord of(HashedRecord record) {
        try {
            return new AuditRecord(record, Failover.read(record.fields()));
        } catch (IllegalArgumentException | DateTimeException e) { // a later release may use these fields differently
            return new AuditRecord(record, null);
        }
    }

    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if it is not a record, or was changed after it was written
     */
    static AuditRecord read(String line) {
        return of(HashedRecord.read(line));
    }

    public String line() {
        return record.line();
    }

    public long number() {
        return record.number();
    }

    /** Returns all fields, as they are stored. */
    public Map<String, @Nullable Object> fields() {
        return record.fields();
    }
}
