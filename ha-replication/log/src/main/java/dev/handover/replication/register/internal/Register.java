package dev.handover.replication.register.internal;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The value of a register, as a voter has accepted it.
 *
 * @param ballot in which it was accepted
 * @param process the process whose change made the value
 * @param change number of that change in its process
 * @param version 0 for the first value, and one more with each change
 * @param content null if nothing is stored, because nothing ever was or because it was deleted. Never modified
 */
public record Register(Ballot ballot, UUID process, long change, int version, byte @Nullable [] content) {
    /** A register that was never written. */
    public static final Register NONE = new Register(Ballot.NONE, Ballot.NONE.process(), 0, -1, null);

    /** Returns a value of a store without ballots. */
    public static Register of(int version, byte[] content) {
        return new Register(Ballot.NONE, Ballot.NONE.process(), 0, version, content);
    }

    /** Returns the same value in another ballot. */
    Register in(Ballot next) {
        return new Register(next, process, change, version, content);
    }

    /** Returns the value that a change makes of this one. */
    Register changed(Ballot next, long number, byte @Nullable [] newContent) {
        return new Register(next, next.process(), number, version + 1, newContent);
    }

    boolean isMadeBy(UUID otherProcess, long number) {
        return version >= 0 && change == number && process.equals(otherProcess);
    }
}
