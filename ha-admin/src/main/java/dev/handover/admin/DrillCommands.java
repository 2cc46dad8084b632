package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Starts drills, and records who has examined a drill that was not passed. */
final class DrillCommands {
    /** Longest wait for a drill. A drill ends earlier or is aborted. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    /** Longest wait for the end of the process, and then for the recorded result. */
    private static final Duration EXIT = Duration.ofMinutes(1);
    /** Longest wait for an answer. It is longer than a node waits for the configuration store. */
    private static final Duration ANSWER = Duration.ofSeconds(25);

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int MAX_REPORTS = 10;
    private static final String PASSED = Outcome.PASSED.id();

    private final Arguments arguments;
    private final Output output;
    private final Nodes.Access access;
    private final Environment environment;

    DrillCommands(Arguments arguments, Output output, Nodes.Access access) {
        this.arguments = arguments;
        this.output = output;
        this.access = access;
        environment = arguments.host().environment();
    }

    /** Asks the leader to run a drill, or to describe it. */
    ExitCode drill(GroupId group) throws IOException, RefusedException {
        DrillKind kind = DrillKind.of(Objects.requireNonNullElse(arguments.get("--kind"), DrillKind.HAND_OVER.id()));
        boolean isDry = arguments.has("--dry-run");
        Map<String, String> question = Map.of("do", isDry ? "plan" : "run", "kind", kind.id(), "by", by());
        NodeId leader = Store.configuration(access.store(), group).leader().node();
        Map<String, String> fields;
        try (Nodes nodes = access.connect()) {
            if (!knowsDrills(nodes, leader, group)) {
                throw withoutDrills(leader);
            }
            fields = kind == DrillKind.EXIT && !isDry
                    ? exit(nodes, leader, group, question)
                    : ask(nodes, leader, group, question, TIMEOUT);
        }
        CommandResult answer = new CommandResult().with("group", group).with("node", leader);
        fields.forEach((name, value) -> {
            if (!name.startsWith("refusal")) {
                answer.with(name, value(value));
            }
        });
        List<String> refusals = numbered(fields, "refusal");
        if (isDry) {
            answer.with("refusals", refusals);
        }
        output.print(answer);
        boolean isGood = isDry ? refusals.isEmpty() : PASSED.equals(fields.get("outcome"));
        return isGood ? ExitCode.DONE : ExitCode.PROBLEMS;
    }

    /**
     * Runs a drill that ends the leader's process. That process cannot answer, so the result is read from the record
     * that the next leader writes.
     */
    private Map<String, String> exit(Nodes nodes, NodeId leader, GroupId group, Map<String, String> question)
            throws IOException, RefusedException {
        long last = reports().stream().mapToLong(DrillReport::number).max().orElse(0);
        try {
            return ask(nodes, leader, group, question, EXIT);
        } catch (IOException e) {
            long begin = environment.nanoTime();
            while (true) {
                DrillReport report = reports().stream()
                        .filter(each -> each.number() > last
                                && each.kind() == DrillKind.EXIT
                                && each.group().equals(group))
                        .findFirst()
                        .orElseThrow(() -> e); // the drill has not begun
                if (report.outcome() != Outcome.UNFINISHED) {
                    return fields(report);
                } else if (environment.nanoTime() - begin > EXIT.toNanos()) {
                    throw new IOException(
                            "drill " + report.number() + " has begun, and no node has recorded its result within "
                                    + EXIT.toSeconds() + " s; 'drills status' shows it when there is one",
                            e);
                }
                Pause.sleep(environment, PAUSE, "interrupted; the drill goes on");
            }
        }
    }

    /** Returns the results of drills, the newest first. */
    private List<DrillReport> reports() throws IOException {
        return Store.answer(Continuity.read(access.store().records()), access.store())
                .drillReports();
    }

    /** Returns the result with the same fields as the answer of a node that has run a drill. */
    private static Map<String, String> fields(DrillReport report) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("drill", String.valueOf(report.number()));
        fields.put("kind", report.kind().id());
        fields.put("outcome", report.outcome().id());
        fields.put("detail", report.detail());
        if (report.recovery() != null) {
            fields.put("recoveryMillis", String.valueOf(report.recovery().toMillis()));
        }
        if (report.lostEntries() != null) {
            fields.put("lostEntries", String.valueOf(report.lostEntries()));
        }
        return fields;
    }

    /**
     * Asks any node to carry out a command about drills.
     *
     * @param what {@code status}, {@code stop}, {@code allow} or {@code acknowledge}
     */
    ExitCode drills(String what) throws IOException, RefusedException {
        boolean isNoted = what.equals("stop") || what.equals("acknowledge");
        String note = isNoted ? text("--note", arguments.required("--note")) : "";
        Map<String, String> question = Map.of("do", what, "by", by(), "note", note);
        try (Nodes nodes = access.connect()) {
            IOException silence = new IOException("no node of a group is announced in "
                    + access.store().description().name() + "; check " + Store.options(access.store()));
            RefusedException old = null;
            for (Member member : nodes.members()) {
                for (GroupId group : member.logs().keySet().stream().limit(1).toList()) {
                    try {
                        if (knowsDrills(nodes, member.node(), group)) {
                            return answered(what, member.node(), ask(nodes, member.node(), group, question, ANSWER));
                        }
                        old = withoutDrills(member.node());
                    } catch (IOException e) {
                        silence = e; // another node may answer
                    }
                }
            }
            if (old != null) {
                throw old;
            }
            throw silence;
        }
    }

    private ExitCode answered(String what, NodeId node, Map<String, String> fields) throws IOException {
        CommandResult answer = new CommandResult().with("node", node);
        fields.forEach((name, value) -> {
            if (!name.startsWith("obstacle")) {
                answer.with(name, value(value));
            }
        });
        if (!what.equals("status")) {
            output.print(answer);
            return ExitCode.DONE;
        }
        List<String> obstacles = numbered(fields, "obstacle");
        answer.with("obstacles", obstacles);
        answer.with(
                "drills",
                reports().stream()
                        .limit(MAX_REPORTS)
                        .map(DrillCommands::describe)
                        .toList());
        output.print(answer);
        return obstacles.isEmpty() ? ExitCode.DONE : ExitCode.PROBLEMS;
    }

    private static CommandResult describe(DrillReport report) {
        return CommandResult.inWords(report.number() + ": " + report.kind().id() + " of " + report.group() + " at "
                        + report.at() + " " + report.outcome().id() + ", " + report.detail())
                .with("drill", report.number())
                .with("kind", report.kind().id())
                .with("group", report.group())
                .with("at", report.at())
                .with("outcome", report.outcome().id())
                .with("detail", report.detail());
    }

    private static List<String> numbered(Map<String, String> fields, String name) {
        return fields.entrySet().stream()
                .filter(field -> field.getKey().startsWith(name))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static Object value(String text) {
        return text.matches("[0-9]{1,18}")
                ? Long.valueOf(text)
                : text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : text;
    }

    /** Returns the name of the requester, for the records. */
    private String by() {
        return new Operator(arguments).name();
    }

    private static String text(String option, String value) {
        if (value.isBlank()) {
            throw new IllegalArgumentException(
                    option + " is empty; it is recorded, so that others understand it later");
        }
        return value.replaceAll("[\\r\\n]+", " ");
    }

    private static boolean knowsDrills(Nodes nodes, NodeId node, GroupId group) throws IOException, RefusedException {
        return nodes.ask(node, group, AdminVerb.STATUS, "").containsKey("drills");
    }

    private static RefusedException withoutDrills(NodeId node) {
        return new RefusedException("node " + node + " runs a release without drills");
    }

    private static Map<String, String> ask(
            Nodes nodes, NodeId node, GroupId group, Map<String, String> question, Duration timeout)
            throws IOException, RefusedException {
        String argument = question.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining("\n"));
        return nodes.ask(node, group, AdminVerb.DRILL, argument, timeout);
    }
}
