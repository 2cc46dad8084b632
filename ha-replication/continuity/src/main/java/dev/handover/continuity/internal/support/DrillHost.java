package dev.handover.continuity.internal.support;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Gives drills access to a node. Internal: {@code HaNode} implements it. Any thread; nothing blocks. */
public interface DrillHost {
    /**
     * The state of a group, as the node knows it.
     *
     * @param leader null if it is not known
     * @param missing nodes that should be in sync and are not
     * @param changes why the group is not at rest, for example because of a deployment, each in words; empty if it is
     *     at rest
     */
    record Situation(
            @Nullable NodeId leader, long epoch, List<NodeId> inSync, List<NodeId> missing, List<String> changes) {}

    /** Returns the name of the node. */
    NodeId node();

    /** Returns the groups that the node has joined. */
    Collection<GroupId> groups();

    /** Returns what the node knows of a group; empty if it has not joined it. */
    Optional<Situation> situation(GroupId group);

    /** Transfers the leadership to the best other node. The result describes in words what happened. */
    CompletableFuture<String> handOver(GroupId group);

    /** Reads as a caller on this node would, linearizably. */
    CompletableFuture<?> read(GroupId group);

    /** Cuts the node's connections to all other nodes, or allows them again. */
    void isolate(boolean cut);

    /**
     * Returns the state of the voters; empty if the configuration store is another service. An isolated node cannot
     * reach them, so it learns of the next leader only afterwards.
     */
    default Optional<VoterStatus> voters() {
        return Optional.empty();
    }

    /** Returns the time within which another node replaces an isolated leader, unless something is wrong. */
    default Duration failoverTime() {
        return Duration.ofSeconds(3);
    }

    /**
     * Allows or forbids automatic actions that are only a convenience. They are forbidden while a person has stopped
     * them for the whole cluster.
     */
    default void allowAutomaticActions(boolean allowed) {}

    /**
     * Holds transfers to preferred leaders back while an error budget burns, or releases them. A slow leader still
     * transfers its leadership, because it may be the cause. Called repeatedly with the same value.
     */
    default void holdBack(boolean held) {}

    /** Ends the process at once, without closing anything. */
    void exit();
}
