package dev.handover.replication.internal;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.context.WantedVersions;
import dev.handover.replication.internal.releases.Vetoes;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other modules the vetoes and wanted versions of a node, which are no part of its public API. */
public final class NodeVetoes {
    private static volatile @Nullable Function<HaNode, Vetoes> access;
    private static volatile @Nullable Function<HaNode, WantedVersions> versions;

    private NodeVetoes() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, Vetoes> function, Function<HaNode, WantedVersions> wanted) {
        versions = wanted;
        access = function;
    }

    public static WantedVersions wantedVersions(HaNode node) {
        return Objects.requireNonNull(versions, "versions").apply(node);
    }

    public static Vetoes of(HaNode node) {
        return Objects.requireNonNull(access, "access").apply(node);
    }
}
