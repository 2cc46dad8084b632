package dev.handover.replication.internal;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.values.JobPort;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the jobs of a node their port, which is no part of its public API. */
public final class NodeJobPorts {
    private static volatile @Nullable Function<HaNode, JobPort> access;

    private NodeJobPorts() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, JobPort> function) {
        access = function;
    }

    public static JobPort of(HaNode node) {
        return Objects.requireNonNull(access, "access").apply(node);
    }
}
