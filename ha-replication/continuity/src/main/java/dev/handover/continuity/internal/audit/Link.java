package dev.handover.continuity.internal.audit;

import dev.handover.evidence.HashedRecord;
import java.time.DateTimeException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One record of the chain.
 *
 * @param failover the failover that it describes; null if this release does not know its kind
 */
public record Link(HashedRecord record, @Nullable Failover failover) {
    static Link of(HashedRecord record) {
        try {
            return new Link(record, Failover.read(record.fields()));
        } catch (IllegalArgumentException | DateTimeException e) { // a later release may use these fields differently
            return new Link(record, null);
        }
    }

    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if it is not a record, or was changed after it was written
     */
    static Link read(String line) {
        return of(HashedRecord.read(line));
    }

    public String line() {
        return record.line();
    }

    public long number() {
        return record.number();
    }

    String hash() {
        return record.hash();
    }

    /** Returns all fields, as they are stored. */
    public Map<String, @Nullable Object> fields() {
        return record.fields();
    }
}
