package dev.handover;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The number of copies that a group has of its acknowledged commands, and the missing nodes.
 *
 * @param level summary
 * @param inSync nodes that have every committed entry, except that the slowest of three or more may be a moment behind
 *     ({@link Configuration#commitQuorum()}); sorted
 * @param minInSync writes are refused with fewer in-sync nodes
 * @param missing nodes that should be in sync and are not; sorted. A process knows only itself and those that were in
 *     sync since it has started. A disposable node names no other one, and a node that has stopped in order is not
 *     missing once three replicas are in sync, unless it is a voter
 */
public record Redundancy(Level level, List<NodeId> inSync, int minInSync, List<NodeId> missing) {
    /** Levels from bad to good. */
    public enum Level {
        /** Fewer copies than {@code minInSync}: writes are refused. */
        REFUSING,
        /** One copy: the loss of its disk loses data. */
        LAST_COPY,
        /** Two copies or more, but a node is missing, or a disposable one was lost and is not replaced. */
        REDUCED,
        /**
         * No node is missing: there are two copies or more, or one in a group that has never had another node or was
         * scaled down to one disposable node.
         */
        FULL
    }

    /** Returns the redundancy of this configuration, if the expected nodes should be in sync. */
    public static Redundancy of(Configuration configuration, Collection<NodeId> expected) {
        List<NodeId> inSync =
                configuration.inSync().stream().map(ReplicaId::node).sorted().toList();
        TreeSet<NodeId> missing = new TreeSet<>(expected);
        inSync.forEach(missing::remove);
        Level level = inSync.size() < configuration.minInSync()
                ? Level.REFUSING
                : inSync.size() == 1 ? Level.LAST_COPY : missing.isEmpty() ? Level.FULL : Level.REDUCED;
        return new Redundancy(level, inSync, configuration.minInSync(), List.copyOf(missing));
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Redundancy that
                && level.equals(that.level)
                && inSync.equals(that.inSync)
                && minInSync == that.minInSync
                && missing.equals(that.missing);
    }

    @Override
    public int hashCode() {
        return Objects.hash(level, inSync, minInSync, missing);
    }
}
