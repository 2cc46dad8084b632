package dev.handover.replication.internal.colours;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.event.HaEvent.SwitchStep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A blue-green service as operators see it.
 *
 * @param colour that of this instance
 * @param version that of this instance, without its build
 * @param wayBack colour and version to which an operator can return; empty if the way is closed
 * @param obstacle why the way back is closed; empty if it is open
 * @param isFirst whether no other version has been live, so that there is none to go back to
 * @param worse whether this instance's release has turned out worse after its commit
 * @param last null before the first switch
 * @param history the latest steps of all switches, newest last
 */
public record ReleaseView(
        String service,
        String colour,
        String version,
        String live,
        List<Running> instances,
        String wayBack,
        String obstacle,
        boolean isFirst,
        boolean worse,
        Condition condition,
        @Nullable Switch last,
        List<Step> history) {
    /** Returns whether an idle instance leads a group that the live colour has, so that its jobs do not run. */
    public boolean holdsJobsBack(Configuration group) {
        List<NodeId> members = group.inSync().stream().map(ReplicaId::node).toList();
        return instances.stream().anyMatch(one -> one.colour().equals(live) && members.contains(one.node()))
                && instances.stream()
                        .anyMatch(one -> one.node().equals(group.leader().node())
                                && !one.colour().equals(live)
                                && one.finishing().isEmpty());
    }

    /** Returns whether a further colour has been live before, and so may stand in. */
    public boolean hasThirdColour() {
        return instances.stream()
                .anyMatch(one -> !one.colour().equals(colour) && one.standing().equals("previous"));
    }

    /**
     * Whether the service works. Texts are empty if there is nothing to say.
     *
     * @param serving the number of instances that take its traffic; -1 while the other site leads
     * @param outage cause and remedy, once the live colour has been gone for some seconds
     * @param obstacle why this instance would not stand in for the live colour
     * @param standIn cause and remedy if another version than the wanted one serves
     * @param regression what has turned out worse after the commit
     */
    public record Condition(int serving, String outage, String obstacle, String standIn, String regression) {}

    /**
     * An instance.
     *
     * @param standing {@code live}, {@code rejected}, {@code previous} or {@code idle}
     * @param problem why it cannot serve; empty if it can
     * @param finishing the jobs that it still runs although its colour is not live
     */
    public record Running(
            NodeId node, String colour, String version, String standing, String problem, List<String> finishing) {}

    /**
     * The last switch, open or ended.
     *
     * @param left the rest of the bake time, or of the time limit of another step or an approval
     * @param signals empty if this instance has not seen the bake time
     */
    public record Switch(
            String from,
            String to,
            SwitchStep step,
            boolean trial,
            String waitsFor,
            boolean awaitsApproval,
            Duration left,
            List<Signal> signals) {}

    /** The beginning of a step. Here and in a switch, {@code from} and {@code to} are a colour and its version. */
    public record Step(Instant at, SwitchStep step, String from, String to, String reason, boolean isAbort) {}

    /** A route, listener, job or guard: in the old version before the switch, and in the new one since. */
    public record Signal(String name, Counts old, Counts fresh) {}

    /**
     * The outcomes of a signal.
     *
     * @param p99 null if no latency is measured
     * @param fallbacks null unless the signal is a guard
     */
    public record Counts(long all, long failed, long refused, @Nullable Duration p99, @Nullable Long fallbacks) {}
}
