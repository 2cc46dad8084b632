package dev.handover.continuity.internal.risk;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.audit.DrillScenario;
import dev.handover.continuity.internal.support.ProfileHost;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** Finds the recoveries that are impossible or untested. Pure. */
public final class ProofRisks {
    private static final Map<Failure, DrillKind> DRILLS = Map.of(
            Failure.HAND_OVER, DrillKind.HAND_OVER, Failure.KILLED, DrillKind.EXIT, Failure.SILENT, DrillKind.ISOLATE);

    private ProofRisks() {}

    static List<Risk> of(ClusterFacts facts, List<Proof> proofs) {
        List<Risk> risks = new ArrayList<>();
        List<Profile> nodes = facts.current().stream()
                .filter(profile -> profile.groupCount() > 0)
                .toList();
        Optional<Profile> archiving =
                nodes.stream().filter(profile -> !profile.archive().isEmpty()).findFirst();
        // Disposable nodes either archive in their database, or have only elections.
        noArchive(
                        nodes.stream()
                                .filter(node -> !facts.isDisposable(node.node()))
                                .toList(),
                        archiving)
                .ifPresent(risks::add);
        Optional<Map.Entry<GroupId, Configuration>> largest = facts.configurations().entrySet().stream()
                .max(Comparator.comparingInt(
                        group -> facts.copies(group.getValue()).size()));
        for (Proof proof : proofs) {
            Proof.State state = proof.state();
            if (state != Proof.State.UNPROVEN && state != Proof.State.OPEN && state != Proof.State.TOO_OLD) {
                continue;
            }
            DrillKind drill = DRILLS.get(proof.failure());
            if (proof.failure() == Failure.RESTORED) {
                archiving
                        .filter(node -> !onlyFollows(facts) && !isInDatabase(node.archive()))
                        .ifPresent(node -> risks.add(notRehearsed(node, proof)));
            } else if (drill != null) {
                largest.filter(group -> facts.copies(group.getValue()).size() > 1)
                        .ifPresent(group -> risks.add(new Risk(
                                Risk.Kind.NOT_SURVIVED,
                                Risk.Severity.NOTICE,
                                proof.failure().title(),
                                last(proof, "this failure was", "survived or drilled")
                                        + ", so it is not known how long callers would wait",
                                remedy(facts, drill, group.getKey(), group.getValue()))));
            }
        }
        return risks;
    }

    /** An application cannot open the archive of disposable nodes for a rehearsal. Each full restart restores it. */
    private static boolean isInDatabase(String archive) {
        return archive.startsWith("(table ");
    }

    /** A site that follows writes no archive, so it cannot rehearse a restore. */
    private static boolean onlyFollows(ClusterFacts facts) {
        return !facts.configurations().isEmpty()
                && facts.configurations().values().stream().allMatch(Configuration::followsOtherSite);
    }

    private static Optional<Risk> noArchive(List<Profile> nodes, Optional<Profile> archiving) {
        List<NodeId> without = nodes.stream()
                .filter(profile -> profile.archive().isEmpty())
                .map(Profile::node)
                .toList();
        if (without.isEmpty()) {
            return Optional.empty();
        }
        String names = RiskText.named("node", without);
        return Optional.of(new Risk(
                Risk.Kind.NO_ARCHIVE,
                Risk.Severity.WARNING,
                names,
                archiving.isEmpty()
                        ? "nothing is archived. If all disks are lost, or a wrong command destroys data, nothing can be"
                                + " restored"
                        : "only some nodes archive. While they are away, nothing is archived",
                "set handover.archive.store="
                        + archiving.map(Profile::archive).orElse("s3://BUCKET/PREFIX or file:/DIRECTORY") + " on "
                        + names + " (HaNode.Builder.archive)"));
    }

    /** Returns the risk of a node that has an archive, but cannot fill it. */
    public static Optional<Risk> failingArchive(ProfileHost.Setup setup, SortedMap<GroupId, String> problems) {
        return problems.values().stream()
                .findFirst()
                .map(problem -> new Risk(
                        Risk.Kind.NO_ARCHIVE,
                        Risk.Severity.WARNING,
                        "archive " + setup.archive() + " of node " + setup.node(),
                        "archiving fails for " + RiskText.named("group", problems.keySet())
                                + ", so the newest state cannot be restored",
                        "mend the cause: " + problem));
    }

    private static Risk notRehearsed(Profile node, Proof proof) {
        return new Risk(
                Risk.Kind.NOT_REHEARSED,
                Risk.Severity.NOTICE,
                "archive " + node.archive(),
                last(proof, "a restore was", "rehearsed")
                        + ", so it is not known whether it works and how long it takes",
                "start the application elsewhere with handover.archive.rehearse=true, or run Rehearsal.of(archive,"
                        + " GroupId.of(\""
                        + node.groups().stream().findFirst().map(GroupId::value).orElse("GROUP")
                        + "\"), stateMachine).live(configurationStore).run()");
    }

    private static String last(Proof proof, String what, String done) {
        Instant last = proof.last();
        return last == null
                ? what + " never " + done
                : proof.state() == Proof.State.TOO_OLD
                        ? what + " last " + done + " at " + RiskText.minute(last)
                        : what + " " + done + " without a measurement";
    }

    private static String remedy(ClusterFacts facts, DrillKind drill, GroupId group, Configuration configuration) {
        if (facts.copies(configuration).size() < DrillScenario.of(drill).copies()) {
            return "start a third replica, which a drill needs; or at a quiet time, "
                    + (drill == DrillKind.EXIT ? "end with 'kill -KILL'" : "pause with 'kill -STOP' for ten seconds")
                    + " the process of node " + configuration.leader().node() + ", which leads group " + group;
        }
        return (drill == DrillKind.EXIT ? "with handover.drills.supervised=true on the nodes: " : "")
                + facts.admin("drill --group " + group + " --kind " + drill.id());
    }
}
