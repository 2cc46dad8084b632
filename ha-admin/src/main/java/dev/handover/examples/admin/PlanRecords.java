package dev.handover.examples.admin;

import static dev.handover.examples.admin.Markdown.code;
import static dev.handover.examples.admin.Markdown.codes;
import static dev.handover.examples.admin.Markdown.text;

import dev.handover.NodeId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Dependencies;
import dev.handover.continuity.Dependency;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.Trouble;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes what the nodes have recorded and published. States, ages and trends are left out, so that the text changes
 * only with the cluster.
 */
final class PlanRecords {
    private final Markdown out;
    private final Continuity continuity;
    private final PlanShell shell;

    PlanRecords(Markdown out, Continuity continuity, PlanShell shell) {
        this.out = out;
        this.continuity = continuity;
        this.shell = shell;
    }

    void write() {
        times();
        untested();
        risks();
        dependencies();
        told();
    }

    private void times() {
        out.heading(2, "How long it took last time");
        out.table(
                List.of("failure", "target", "measured", "when", "verdict"),
                continuity.proofs().stream()
                        .map(proof -> List.of(
                                proof.failure().title(),
                                proof.target() == null ? "none" : proof.target().toMillis() + " ms",
                                proof.measured().isEmpty() ? "-" : proof.measured(),
                                proof.last() == null
                                        ? "never"
                                        : proof.last()
                                                .truncatedTo(ChronoUnit.SECONDS)
                                                .toString(),
                                proof.stateInWords()))
                        .toList());
    }

    private void untested() {
        out.heading(2, "What was never tested");
        List<String> items = new ArrayList<>();
        for (Proof proof : continuity.proofs()) {
            if (proof.state() == Proof.State.UNPROVEN || proof.state() == Proof.State.OPEN) {
                items.add(proof.failure().title());
            } else if (proof.state() == Proof.State.TOO_OLD) {
                items.add(proof.failure().title() + ": not within "
                        + continuity.targets().maxAge().toDays() + " days");
            }
        }
        items.add("as far as the records can tell, the steps of this plan and the loss of the application's own"
                + " dependencies");
        out.list(items);
    }

    private void risks() {
        out.heading(2, "Risks");
        List<Risk> risks = continuity.risks();
        if (risks.isEmpty()) {
            out.paragraph("None is known.");
            return;
        }
        out.table(
                List.of("severity", "risk", "concerns", "remedy"),
                risks.stream()
                        .map(risk -> List.of(
                                risk.severity().id(), risk.kind().title(), text(risk.subject()), text(risk.remedy())))
                        .toList());
        out.paragraph("This shows the present ones, with reasons and figures:");
        out.block("sh", shell.admin("risks"));
    }

    private void dependencies() {
        out.heading(2, "Dependencies");
        out.paragraph("A node is out of service while a critical dependency is down. Its groups are critical, too.");
        perNode(
                List.of("dependency", "critical", "what stops without it", "nodes"),
                profile -> Dependencies.published(profile).stream()
                        .map(PlanRecords::dependency)
                        .toList());
    }

    private static List<String> dependency(Dependency one) {
        return List.of(
                one.kind() + " " + code(one.name()),
                one.critical() ? "yes" : "no",
                one.stops().isEmpty() ? "not named" : text(String.join(", ", one.stops())));
    }

    private void told() {
        out.heading(2, "Who is told");
        if (!perNode(List.of("trouble", "who is told", "nodes"), profile -> actions(profile, "tell"))) {
            out.paragraph("**The application tells no one.** Register a notification with `Continuity.tell`.");
        }
        out.paragraph(
                "A cluster that is lost cannot tell anyone, and who gets the alerts of your monitoring is not known"
                        + " here. Handover's alert rules for Prometheus are in its file `docs/prometheus/handover-rules.yml`.");
        perNode(List.of("trouble", "automatic remedy", "nodes"), profile -> actions(profile, "on"));
        perNode(List.of("error budget", "target", "nodes"), profile -> lines(profile, "budgets", 2)
                .map(budget -> List.of(text(budget[1]), text(budget[0]) + " %"))
                .toList());
    }

    private static List<List<String>> actions(Profile profile, String verb) {
        return lines(profile, "actions", 3)
                .filter(action -> action[0].equals(verb))
                .map(action -> List.of(text(trouble(action[1])), text(action[2])))
                .toList();
    }

    /** Returns the lines of a part that have this number of fields. The last field may contain blanks. */
    private static Stream<String[]> lines(Profile profile, String part, int fields) {
        return profile.part(part).stream()
                .flatMap(String::lines)
                .sorted()
                .map(line -> line.split(" ", fields))
                .filter(line -> line.length == fields);
    }

    /** Returns the kind of trouble in words, or its id if only a later release knows it. */
    private static String trouble(String id) {
        return Stream.of(Trouble.Kind.values())
                .filter(kind -> kind.id().equals(id))
                .map(Trouble.Kind::title)
                .findAny()
                .orElse(id);
    }

    /** Writes a table in which equal rows of several nodes are one, with these nodes in the last column. */
    private boolean perNode(List<String> head, Function<Profile, List<List<String>>> rowsOf) {
        Map<List<String>, List<NodeId>> nodes = new LinkedHashMap<>();
        for (Profile profile : continuity.profiles().all()) {
            rowsOf.apply(profile).stream().distinct().forEach(row -> nodes.computeIfAbsent(
                            row, any -> new ArrayList<>())
                    .add(profile.node()));
        }
        List<List<String>> rows = new ArrayList<>();
        nodes.forEach((row, ids) -> {
            List<String> cells = new ArrayList<>(row);
            cells.add(codes(ids));
            rows.add(cells);
        });
        if (!rows.isEmpty()) {
            out.table(head, rows);
        }
        return !rows.isEmpty();
    }
}
