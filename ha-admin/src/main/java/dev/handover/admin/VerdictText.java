package dev.handover.admin;

import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints a verdict, in the words of the operations page. */
final class VerdictText {
    private VerdictText() {}

    /** Returns the problems that are no notices. */
    static List<Problem> urgent(OpsVerdict verdict) {
        return verdict.problems().stream()
                .filter(problem -> problem.state() != State.NOTICE)
                .toList();
    }

    /** Returns the lines for a terminal. Notices have only their titles. */
    static List<String> lines(OpsVerdict verdict) {
        List<String> lines = new ArrayList<>(List.of(verdict.headline()));
        for (Problem problem : urgent(verdict)) {
            lines.add("");
            lines.add(problem.state().id() + ": " + problem.title());
            Stream.of(problem.detail(), problem.remedy(), problem.purpose())
                    .filter(text -> !text.isEmpty())
                    .forEach(text -> lines.add("  " + text));
            if (!problem.command().isEmpty()) {
                lines.add("    " + problem.command());
            }
        }
        List<Problem> notices = verdict.problems().stream()
                .filter(problem -> problem.state() == State.NOTICE)
                .toList();
        if (!notices.isEmpty()) {
            lines.add("");
            notices.forEach(notice -> lines.add("notice: " + notice.title()));
        }
        return lines.stream().map(Text::visible).toList();
    }

    /** Returns the verdict for JSON, with the fields that it has in the page's {@code status.json}. */
    static CommandResult fields(OpsVerdict verdict) {
        return new CommandResult()
                .with("state", verdict.state().id())
                .with("reason", verdict.reason())
                .with("summary", verdict.summary())
                .with(
                        "problems",
                        verdict.problems().stream().map(VerdictText::fields).toList())
                .with("nodes", verdict.nodes().stream().map(VerdictText::fields).toList());
    }

    private static CommandResult fields(Problem problem) {
        return new CommandResult()
                .with("state", problem.state().id())
                .with("title", problem.title())
                .with("detail", problem.detail())
                .with("remedy", problem.remedy())
                .with("purpose", problem.purpose())
                .with("command", problem.command());
    }

    private static CommandResult fields(OpsVerdict.Node node) {
        CommandResult roles = new CommandResult();
        node.roles().forEach(roles::with);
        return new CommandResult()
                .with("name", node.name())
                .with("condition", node.condition())
                .with("voter", node.voter())
                .with("place", node.place())
                .with("roles", roles);
    }
}
