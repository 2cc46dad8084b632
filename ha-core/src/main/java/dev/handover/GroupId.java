package dev.handover;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a group: a replicated log and its replicas.
 *
 * @param value 1 to 64 letters, digits, and after the first character also {@code - _ .}
 */
public record GroupId(String value) implements Comparable<GroupId> {
    /** Checks the name. */
    public GroupId {
        Names.check("group id", value);
    }

    /**
     * Returns the id of that name.
     *
     * @throws IllegalArgumentException if the name is empty, too long or has other characters; the message names them
     */
    public static GroupId of(String value) {
        return new GroupId(value);
    }

    @Override
    public int compareTo(GroupId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }
}
