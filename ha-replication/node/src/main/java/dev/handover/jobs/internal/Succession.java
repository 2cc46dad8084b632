package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.leadership.LeadershipSource;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.NodeColours;
import dev.handover.replication.internal.NodeJobPorts;
import dev.handover.replication.internal.values.ColourRuns;
import dev.handover.replication.internal.values.LingeringRuns;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the runs of an election whole and apart when it moves to another instance. A release waits for the runs in
 * progress ({@link ColourRuns}). If a run is interrupted instead, the next leader waits until it has returned ({@link
 * LingeringRuns}). Neither applies to a group with a state machine, whose commands cannot wait. Any thread.
 */
final class Succession {
    private final @Nullable HaNode node;
    private final LeadershipSource source;
    private final Object election;
    private final Set<String> dependents = ConcurrentHashMap.newKeySet();

    /** @param node null if the application has none, so that nothing waits */
    Succession(@Nullable HaNode node, LeadershipSource source) {
        this.node = node;
        this.source = source;
        election = source instanceof GroupLeadership group ? group.log().group() : source;
    }

    /** Notes a job or listener that needs this election, so that a switch does not miss its work on the new colour. */
    void addDependent(String name) {
        dependents.add(name);
    }

    /**
     * Lets a release wait for a run until the registration is closed, once.
     *
     * @param hasBegun whether it continues a run that is awaited
     * @return null if the election belongs to another colour
     */
    @Nullable
    Registration begin(Job job, boolean hasBegun) {
        return node == null || NodeFleet.hasState(node, source)
                ? () -> {}
                : NodeColours.of(node).runs().begin(new ColourRuns.Run(election, job.id(), dependents), hasBegun);
    }

    /** Lets other instances wait for a run while it is outdated, until the registration is closed. */
    Registration watch(Job job, BooleanSupplier isOutdated) {
        return node == null || NodeFleet.hasState(node, source)
                ? () -> {}
                : NodeJobPorts.of(node).lingering().watch(job.id(), isOutdated);
    }

    /** Returns whether a former leader still executes a run of this job. */
    boolean lingersElsewhere(Job job) {
        return node != null && NodeJobPorts.of(node).lingering().isElsewhere(job.id());
    }

    /** Returns whether a schedule may begin its next run here. */
    boolean permitsRun(Job job) {
        return node == null || !(NodeColours.of(node).runs().isYielding(election) || lingersElsewhere(job));
    }
}
