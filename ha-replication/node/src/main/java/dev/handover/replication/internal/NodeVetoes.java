package dev.handover.replication.internal;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.releases.Vetoes;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other modules the vetoes of a node, which are no part of its public API. */
public final class NodeVetoes {
    private static volatile @Nullable Function<HaNode, Vetoes> access;

    private NodeVetoes() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, Vetoes> function) {
        access = function;
    }

    public static Vetoes of(HaNode node) {
        return Objects.requireNonNull(access, "access").apply(node);
    }
}
