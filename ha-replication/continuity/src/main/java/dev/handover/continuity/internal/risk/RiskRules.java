package dev.handover.continuity.internal.risk;

import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Finds all risks of a cluster. Pure. */
public final class RiskRules {
    /** Orders risks by severity, then by kind and subject. */
    public static final Comparator<Risk> WORST_FIRST =
            Comparator.comparing(Risk::severity).thenComparing(Risk::kind).thenComparing(Risk::subject);

    private RiskRules() {}

    /** Returns the risks, the worst first. */
    public static List<Risk> of(ClusterFacts facts, List<Proof> proofs) {
        List<Risk> risks = new ArrayList<>();
        risks.addAll(CopyRisks.of(facts));
        risks.addAll(StoreRisks.of(facts));
        risks.addAll(ProofRisks.of(facts, proofs));
        VersionRisks.of(facts).ifPresent(risks::add);
        clocks(facts).ifPresent(risks::add);
        facts.current().forEach(profile -> risks.addAll(profile.risks()));
        return risks.stream().sorted(WORST_FIRST).toList();
    }

    private static Optional<Risk> clocks(ClusterFacts facts) {
        ClockCheck clocks = facts.clocks();
        if (clocks.problem() == null) {
            return Optional.empty();
        }
        String nodes = RiskText.named(
                "node",
                clocks.wrong().isEmpty()
                        ? facts.members().keySet()
                        : new TreeSet<>(clocks.wrong().keySet()));
        return Optional.of(new Risk(
                Risk.Kind.CLOCKS_DIFFER,
                Risk.Severity.WARNING,
                nodes,
                "clocks differ by " + Math.max(1, Math.round(clocks.spread().toMillis() / 1000.0))
                        + " s. After a failover, the time of the log jumps or stands still, so that sessions and"
                        + " whatever else expires end early or late",
                "on the host of " + nodes + ", run 'timedatectl set-ntp true', and check it with 'chronyc tracking'"));
    }
}
