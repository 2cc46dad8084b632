package dev.handover.replication.internal.runs;

import dev.handover.GroupId;
import dev.handover.internal.Environment;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All running jobs of a node, by election. An election is the id of a group, or a source of leadership that is no
 * group. Any thread.
 */
public final class NodeRuns {
    private final Map<Object, ElectionRuns> elections = new ConcurrentHashMap<>();
    private final Function<Object, ElectionRuns> factory;

    /**
     * @param ofColour returns the move that blue-green demands of an election; null while its jobs may run
     * @param onFinished called when the last scheduled run of an election has ended during such a move
     */
    public NodeRuns(Environment environment, Function<Object, @Nullable Move> ofColour, Runnable onFinished) {
        factory = election -> new ElectionRuns(environment, () -> ofColour.apply(election), onFinished);
    }

    public ElectionRuns of(Object election) {
        return elections.computeIfAbsent(election, factory);
    }

    /** Returns a view of the runs of each election. */
    public Map<Object, ElectionRuns> all() {
        return elections;
    }

    /** Returns whether a call is in progress under any election. */
    public boolean hasCalls() {
        return elections.values().stream().anyMatch(runs -> runs.has(Move.Calls.ALL));
    }

    /** Forgets a group that the node has left, unless jobs still refer to it. */
    public void left(GroupId group) {
        elections.computeIfPresent(group, (same, runs) -> runs.hasJobs() ? runs : null);
    }
}
