package dev.handover;

import org.jspecify.annotations.Nullable;

/**
 * Identifies one node: a running process of the application. The name is unique in the cluster and stays the same after
 * a restart.
 *
 * @param value 1 to 64 letters, digits, and after the first character also {@code - _ .}
 */
public record NodeId(String value) implements Comparable<NodeId> {
    /**
     * Name of the operators' tool. Each run of it uses this name, a dot and a unique suffix, which no node may have.
     */
    public static final String TOOL = "ha-admin";

    /** Stands for the leader of a group on a site that follows the other one. No node of two sites may have this id. */
    public static final NodeId OTHER_SITE = new NodeId("other-site");

    /** Checks the name. */
    public NodeId {
        Names.check("node id", value);
    }

    /**
     * Returns the id of that name.
     *
     * @throws IllegalArgumentException if the name is empty, too long or has other characters; the message names them
     */
    public static NodeId of(String value) {
        return new NodeId(value);
    }

    /** Returns whether this identifies a run of the operators' {@linkplain #TOOL tool} instead of a node. */
    public boolean isTool() {
        return value.startsWith(TOOL + ".");
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }
}
