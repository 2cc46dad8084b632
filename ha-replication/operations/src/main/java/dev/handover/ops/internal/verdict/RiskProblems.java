package dev.handover.ops.internal.verdict;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.risk.RiskRules;
import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.coordination.VoterStatus;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns the risks and the records of a cluster into problems. Risks that only repeat another problem are left out. */
final class RiskProblems {
    private static final String COMMAND = "ha-admin ";

    private RiskProblems() {}

    /** @param explained whether another problem says that a group has too few copies */
    static List<Problem> of(Observation seen, List<GroupState> groups, Predicate<GroupState> explained) {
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
        Map<List<Object>, List<Risk>> alike = new LinkedHashMap<>();
        for (Risk risk : risks) {
            List<Object> key = List.of(risk.kind(), risk.severity(), risk.problem(), risk.remedy());
            alike.computeIfAbsent(key, any -> new ArrayList<>()).add(risk);
        }
        List<Problem> problems = new ArrayList<>();
        alike.values().forEach(some -> problems.add(problem(seen, some)));
        if (records != null) {
            problems.addAll(records(seen, records, proofs));
        }
        return problems;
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

    private static Problem problem(Observation seen, List<Risk> alike) {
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
        if (!remedy.startsWith(COMMAND, command)) {
            return new Problem(state, title, Words.sentences(risk.problem()), Words.sentences(remedy), "", "");
        }
        // The remedy ends with a command, and the last clause before it is its purpose.
        String words = remedy.substring(0, command).strip();
        int end = Math.max(words.lastIndexOf(". "), words.lastIndexOf("; "));
        return new Problem(
                state,
                title,
                Words.sentences(risk.problem()),
                Words.sentences(words.substring(0, Math.max(0, end))),
                Words.capital(words.substring(end + 1).strip()),
                seen.shortened(remedy.substring(command)));
    }

    private static List<Problem> records(Observation seen, Continuity records, List<Proof> proofs) {
        List<Problem> problems = new ArrayList<>();
        List<String> blocked = records.blockedActions();
        if (!blocked.isEmpty()) {
            problems.add(new Problem(
                    State.CRITICAL,
                    "An action of the application had no effect twice",
                    Words.sentences(blocked.get(0)),
                    "Find the cause.",
                    "Then let it run again:",
                    seen.admin("drills acknowledge")));
        }
        records.automaticActionsStopped()
                .ifPresent(reason -> problems.add(new Problem(
                        State.WARNING,
                        "Automatic actions are stopped",
                        Words.sentences(reason),
                        "",
                        "What holds them back:",
                        seen.admin("drills status"))));
        proofs.stream()
                .filter(proof -> proof.state() == Proof.State.MISSED)
                .forEach(proof -> problems.add(new Problem(
                        State.WARNING,
                        "Recovery has missed its target: " + proof.failure().title(),
                        proof.measured().isEmpty() ? "" : Words.sentences("measured: " + proof.measured()),
                        "Find out what took so long or was lost. A passed drill or rehearsal ends this warning.",
                        "All measurements:",
                        seen.admin("proofs"))));
        return problems;
    }
}
