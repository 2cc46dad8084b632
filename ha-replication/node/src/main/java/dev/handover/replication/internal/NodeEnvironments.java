package dev.handover.replication.internal;

import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other modules the environment of a node, which is no part of its public API. */
public final class NodeEnvironments {

    private static volatile @Nullable Function<HaNode, Environment> access;

    private NodeEnvironments() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, Environment> function) {
        access = function;
    }

    /** Returns the environment of the node. For one of its logs, use {@link Environment#ofHolder}. */
    public static Environment of(HaNode node) {
        return Objects.requireNonNull(access, "access").apply(node);
    }
}
