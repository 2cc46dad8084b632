package dev.handover.ops.internal.verdict;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.risk.RiskRules;
import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.coordination.VoterStatus;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns the risks and the records of a cluster into problems. Risks that only repeat another problem are left out. */
final class RiskProblems {
    private static final String COMMAND = "ha-admin ";

    private RiskProblems() {}

    /** @param explained whether another problem says that a group has too few copies */
    static void add(Observation seen, List<GroupState> groups, Predicate<GroupState> explained, Problems problems) {
        Continuity records = seen.records();
        List<Proof> proofs = records == null ? List.of() : records.knownProofs();
        List<Risk> risks = new ArrayList<>(RiskRules.of(seen.facts(), proofs));
        risks.removeIf(risk -> isRepeated(seen, risk));
        SortedMap<GroupId, Configuration> others = new TreeMap<>(seen.facts().configurations());
        groups.stream().filter(explained).forEach(group -> others.remove(group.id));
        if (others.size() < seen.facts().configurations().size()) {
            risks.removeIf(risk -> risk.kind() == Risk.Kind.ONE_COPY);
            RiskRules.of(seen.facts().with(others), proofs).stream()
                    .filter(risk -> risk.kind() == Risk.Kind.ONE_COPY)
                    .forEach(risks::add);
        }
        Words.inOrder(risks.stream(), risk -> List.of(risk.kind(), risk.severity(), risk.problem(), risk.remedy()))
                .forEach(alike -> risk(seen, alike, problems));
        if (records != null) {
            records(seen, records, proofs, problems);
        }
    }

    private static boolean isRepeated(Observation seen, Risk risk) {
        VoterStatus voters = seen.facts().voters();
        return switch (risk.kind()) {
            case STORE_FRAGILE ->
                seen.lacksStore() || (voters != null && !voters.missing().isEmpty() && !voters.canLoseAnother());
            case SITE_BEHIND ->
                Stream.of(Kind.SITE_BEHIND, Kind.SITE_BLOCKED, Kind.SITE_SILENT)
                        .anyMatch(kind -> !seen.findings(kind).isEmpty());
            default -> false;
        };
    }

    private static void risk(Observation seen, List<Risk> alike, Problems problems) {
        Risk risk = alike.get(0);
        State state =
                switch (risk.severity()) {
                    case CRITICAL -> State.CRITICAL;
                    case WARNING -> State.WARNING;
                    case NOTICE -> State.NOTICE;
                };
        String title = Words.capital(risk.kind().title()) + ": "
                + RiskText.list(alike.stream().map(Risk::subject).distinct().toList());
        String remedy = risk.remedy();
        int command = remedy.startsWith(COMMAND) ? 0 : remedy.lastIndexOf(": " + COMMAND) + 2;
        problems.add(state, title, risk.problem()).remedy(remedy);
        if (remedy.startsWith(COMMAND, command)) { // the last clause before the command is its purpose
            String words = remedy.substring(0, command).strip();
            int end = Math.max(words.lastIndexOf(". "), words.lastIndexOf("; "));
            String purpose = Words.capital(words.substring(end + 1).strip());
            problems.remedy(words.substring(0, Math.max(0, end)))
                    .command(purpose, seen.shortened(remedy.substring(command)));
        }
    }

    private static void records(Observation seen, Continuity records, List<Proof> proofs, Problems problems) {
        List<String> blocked = records.blockedActions();
        if (!blocked.isEmpty()) {
            problems.add(State.CRITICAL, "An action of the application had no effect twice", blocked.get(0))
                    .remedy("Find the cause.")
                    .command("Then let it run again:", seen.admin("drills acknowledge"));
        }
        records.automaticActionsStopped()
                .ifPresent(reason -> problems.add(State.WARNING, "Automatic actions are stopped", reason)
                        .command("What holds them back:", seen.admin("drills status")));
        for (Proof proof : proofs) {
            if (proof.state() == Proof.State.MISSED) {
                String title =
                        "Recovery has missed its target: " + proof.failure().title();
                problems.add(State.WARNING, title, proof.measured().isEmpty() ? "" : "measured: " + proof.measured())
                        .remedy("Check the cause of the delay or loss. A passed drill or rehearsal ends this warning.")
                        .command("All measurements:", seen.admin("proofs"));
            }
        }
    }
}
