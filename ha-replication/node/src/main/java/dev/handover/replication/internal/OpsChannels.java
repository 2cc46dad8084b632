package dev.handover.replication.internal;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.values.OpsChannel;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other modules the operations channel of a node, which is no part of its public API. */
public final class OpsChannels {
    private static volatile @Nullable Function<HaNode, OpsChannel> access;

    private OpsChannels() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, OpsChannel> function) {
        access = function;
    }

    public static OpsChannel of(HaNode node) {
        return Objects.requireNonNull(access, "access").apply(node);
    }
}
