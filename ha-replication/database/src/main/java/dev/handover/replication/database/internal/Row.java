package dev.handover.replication.database.internal;

import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.Register;
import org.jspecify.annotations.Nullable;

/**
 * A row of the store's table.
 *
 * @param version 0 for the first value, and one more with each change or renewal
 * @param stamp a random number that is new with each content. Versions repeat after a restored backup; stamps do not
 * @param writtenMillis when the row was last changed or renewed, by the database's clock
 * @param deleted whether the row only marks a deletion
 * @param content null if the row is deleted, or its content was not selected. Never modified
 */
public record Row(
        String name, int version, long stamp, long writtenMillis, boolean deleted, byte @Nullable [] content) {
    /** Returns this row with other content. */
    public Row with(byte @Nullable [] other) {
        return new Row(name, version, stamp, writtenMillis, deleted, other);
    }

    /** Returns whether the value of the register is known. */
    boolean isComplete() {
        return deleted || content != null;
    }

    /** Returns the register of a complete row. Its number of the change is the stamp. */
    Register register() {
        return new Register(Ballot.NONE, Ballot.NONE.process(), stamp, version, content);
    }
}
