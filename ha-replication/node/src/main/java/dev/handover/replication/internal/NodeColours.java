package dev.handover.replication.internal;

import dev.handover.NodeId;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.values.ColourClaims;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other modules the blue-green services of a node, which are no part of its public API. */
public final class NodeColours {
    private static volatile @Nullable Function<HaNode, ColourClaims> access;

    private static volatile @Nullable Function<HaNode, List<NodeId>> connections;

    private NodeColours() {}

    /** Called by {@link HaNode} when that class is initialized, and therefore before a node exists. */
    public static void install(Function<HaNode, ColourClaims> function, Function<HaNode, List<NodeId>> connected) {
        connections = connected;
        access = function;
    }

    /** Returns the nodes with which that one is connected. */
    public static List<NodeId> connected(HaNode node) {
        return Objects.requireNonNull(connections, "connections").apply(node);
    }

    public static ColourClaims of(HaNode node) {
        return Objects.requireNonNull(access, "access").apply(node);
    }
}
