package dev.handover.replication.register.internal;

import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The number of one attempt to change a register. No two attempts have the same one, and a later attempt of the same
 * process has a higher one.
 *
 * @param list number of the list of voters in which it is made; a ballot of a later list is always higher
 * @param counter grows with every attempt of a process, and past every counter of which the process learns
 * @param process makes ballots of two processes differ
 */
public record Ballot(long list, long counter, UUID process) implements Comparable<Ballot> {
    /** Below every ballot. */
    public static final Ballot NONE = new Ballot(0, 0, new UUID(0, 0));

    private static final UUID HIGHEST_PROCESS = new UUID(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Returns a ballot that is not below any with this list and counter. */
    static Ballot highest(long list, long counter) {
        return new Ballot(list, counter, HIGHEST_PROCESS);
    }

    @Override
    public int compareTo(Ballot other) {
        if (list != other.list) {
            return Long.compare(list, other.list);
        }
        return counter != other.counter ? Long.compare(counter, other.counter) : process.compareTo(other.process);
    }

    /** Returns whether this ballot is higher than the other one. */
    boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ballot that
                && list == that.list
                && counter == that.counter
                && process.equals(that.process);
    }

    @Override
    public int hashCode() {
        return Objects.hash(list, counter, process);
    }
}
