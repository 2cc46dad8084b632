package dev.handover.replication.internal;

import dev.handover.Registration;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.values.DependentParts;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets other modules have what they build on a node closed with it. */
public final class NodeParts {

    private static volatile @Nullable Function<HaNode, DependentParts> access;

    private NodeParts() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, DependentParts> function) {
        access = function;
    }

    /** Has the node close the part after its jobs have ended. The part closes the registration when it ends. */
    public static Registration closeWith(HaNode node, AutoCloseable part) {
        return Objects.requireNonNull(access, "access").apply(node).add(part);
    }
}
