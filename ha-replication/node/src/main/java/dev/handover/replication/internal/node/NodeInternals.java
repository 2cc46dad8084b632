package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.replication.internal.context.WantedVersions;
import dev.handover.replication.internal.questions.OpsChannel;
import dev.handover.replication.internal.releases.Vetoes;
import dev.handover.replication.internal.runs.JobPort;
import dev.handover.replication.internal.runs.NodeRuns;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Gives jobs and the other modules of Handover what they need of a node beyond its public API. Any thread. */
public final class NodeInternals {
    private final NodeRuntime runtime;

    public NodeInternals(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** Returns the whole node, for tests. */
    public NodeRuntime runtime() {
        return runtime;
    }

    /** Returns the clocks and threads of the node. For one of its logs, use {@link Environment#ofHolder}. */
    public Environment environment() {
        return runtime.environment();
    }

    /** Returns the nodes with which this one is connected. */
    public List<NodeId> connected() {
        return runtime.connected();
    }

    /** Returns the channel for questions between the operations pages of nodes. */
    public OpsChannel operations() {
        return runtime.peers().operations();
    }

    public JobPort jobs() {
        return runtime.shutdown().jobs();
    }

    /** Returns the node's running jobs. */
    public NodeRuns runs() {
        return runtime.runs();
    }

    /** Returns the node's blue-green services. */
    public ColourClaims colours() {
        return runtime.colours();
    }

    /** Returns the node's only object of this type, for a part that the node itself must not depend on. */
    public <T> T attached(Class<T> type, Supplier<T> factory) {
        return runtime.shutdown().parts().attached(type, factory);
    }

    public Vetoes vetoes() {
        return runtime.vetoes();
    }

    public WantedVersions wantedVersions() {
        return runtime.wantedVersions();
    }

    /** Returns whether the node has an archive other than the database's table, which keeps only the newest state. */
    public boolean archivesHistory() {
        return runtime.options().persistence().outside() != null;
    }

    /** Lets this node lead the group only while no other one can, because it would not run the group's jobs. */
    public void decline(GroupId group) {
        runtime.membership().decline(group);
    }

    /** Declines a group whose replica has stopped, until it is joined again. */
    public void declineStopped(GroupId group) {
        runtime.membership().declineStopped(group);
    }

    /** Closes the logs of these groups together, which is quicker than one after another. */
    public void leave(List<GroupId> groups) {
        runtime.shutdown()
                .leave(groups.stream()
                        .map(runtime::replica)
                        .filter(Objects::nonNull)
                        .toList());
    }

    /** Has the node close the part after its jobs have ended. The part closes the registration when it ends. */
    public Registration closeWithNode(AutoCloseable part) {
        return runtime.shutdown().parts().add(part);
    }
}
