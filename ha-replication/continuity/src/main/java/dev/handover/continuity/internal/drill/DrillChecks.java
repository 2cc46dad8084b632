package dev.handover.continuity.internal.drill;

import dev.handover.GroupId;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.DrillPlan;
import dev.handover.continuity.DrillStatus;
import dev.handover.continuity.internal.audit.DrillScenario;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.continuity.internal.support.DrillHost.Situation;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the reasons why a drill may not begin.
 *
 * @param own ids of the drills that this process is running
 * @param held which error budget holds drills back
 */
public record DrillChecks(
        Environment environment,
        DrillHost host,
        DrillOptions options,
        Set<String> own,
        Supplier<Optional<String>> held) {
    /** Longest time that a drill can take. If one is still recorded as running after that, its node has ended. */
    private static final Duration LONGEST = Duration.ofMinutes(10);
    /** Time after which another node has recorded the end of a drill that ended this process. */
    private static final Duration EXITED = Duration.ofMinutes(1);

    public DrillPlan plan(DrillKind kind, GroupId group, DrillState state) {
        List<String> refusals = new ArrayList<>(status(state).obstacles());
        String effect = DrillScenario.of(kind).effect();
        Situation now = host.situation(group).orElse(null);
        if (now == null) {
            refusals.add("node " + host.node() + " has not joined group " + group);
        } else {
            refusals.addAll(refusals(kind, group, now));
            effect += "; group " + group + " is led by " + now.leader() + ", in sync are " + now.inSync();
        }
        return new DrillPlan(kind, group, effect, refusals);
    }

    /** Returns the state of drills, with the reasons that apply to all groups and kinds. */
    public DrillStatus status(DrillState state) {
        List<String> found = obstacles(withoutInterrupted(state));
        held.get().ifPresent(reason -> found.add("drills are " + reason + "; they wait until that is over"));
        DrillState.Missed missed = state.missed();
        return new DrillStatus(state.stop() != null, missed == null ? null : missed.group(), found);
    }

    /** Returns the reasons that are in the shared state. The list can be modified. */
    List<String> obstacles(DrillState state) {
        List<String> found = new ArrayList<>();
        DrillState.Stop stop = state.stop();
        DrillState.Running running = state.running();
        DrillState.Missed missed = state.missed();
        if (stop != null) {
            found.add("drills were " + stop.describe() + "; allow them again first");
        }
        if (running != null && !isOlder(running, LONGEST)) {
            found.add("a drill of kind " + running.kind().id() + " with group " + running.group()
                    + " is under way on node " + running.node() + "; wait until it has ended");
        }
        if (missed != null) {
            found.add("drill " + missed.number() + " with group " + missed.group() + " was not passed ("
                    + missed.problem() + "); a person has to acknowledge it first");
        }
        return found;
    }

    /** Returns the state without a drill that was interrupted. */
    DrillState withoutInterrupted(DrillState state) {
        return isInterrupted(state.running()) ? state.withRunning(null) : state;
    }

    /** Returns whether the node that ran the drill ended before the drill did. */
    public boolean isInterrupted(DrillState.@Nullable Running running) {
        if (running == null || own.contains(running.id())) {
            return false;
        }
        boolean isOwn = running.node().equals(host.node()); // from an earlier process
        return isOlder(running, LONGEST) || isOwn && (running.kind() != DrillKind.EXIT || isOlder(running, EXITED));
    }

    private boolean isOlder(DrillState.Running running, Duration age) {
        return environment.currentTimeMillis() - running.sinceMillis() > age.toMillis();
    }

    private List<String> refusals(DrillKind kind, GroupId group, Situation now) {
        List<String> found = new ArrayList<>();
        if (!host.node().equals(now.leader())) {
            found.add("node " + host.node() + " does not lead group " + group + "; ask "
                    + (now.leader() == null ? "its leader when there is one" : "node " + now.leader()));
        }
        if (!now.missing().isEmpty()) {
            found.add("replicas of group " + group + " are missing: " + now.missing() + "; bring them back first");
        }
        if (now.inSync().size() < DrillScenario.of(kind).copies()) {
            found.add("group " + group + " has " + now.inSync().size() + " in-sync replicas, and a drill of kind "
                    + kind.id() + " needs " + DrillScenario.of(kind).copies());
        }
        now.changes().forEach(change -> found.add("group " + group + " is not at rest: " + change));
        if (kind != DrillKind.HAND_OVER) {
            host.voters().filter(this::isNeeded).ifPresent(voters -> found.add(withoutThisVoter(voters)));
        }
        if (kind == DrillKind.EXIT && !options.supervised()) {
            found.add("no setting says that a supervisor restarts this process (DrillOptions.supervised,"
                    + " handover.drills.supervised)");
        }
        return found;
    }

    /** Returns whether too few voters would answer without this node, so that no other node could take over. */
    private boolean isNeeded(VoterStatus voters) {
        return voters.voters().contains(host.node()) && !voters.canLoseAnother();
    }

    private String withoutThisVoter(VoterStatus voters) {
        return voters.missing().isEmpty()
                ? "node " + host.node() + " is the only voter, so no other node can take over without it; name three"
                        + " voters"
                : "node " + host.node() + " is a voter, and most voters would be missing without it: "
                        + voters.missing().keySet() + " do not answer; start them first";
    }
}
