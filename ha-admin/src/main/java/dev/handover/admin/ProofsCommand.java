package dev.handover.admin;

import dev.handover.continuity.ActionReport;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.GroupFigures;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Proof;
import dev.handover.continuity.SwitchFigures;
import dev.handover.continuity.Trouble;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows which failures the cluster has survived and its recent incidents, as recorded by its nodes. */
final class ProofsCommand {
    private static final int MAX_INCIDENTS = 20;

    private ProofsCommand() {}

    static ExitCode run(ConfigurationStore store, Output output) throws IOException {
        Continuity continuity = Store.answer(Continuity.read(store.records()), store);
        Instant now = Environment.ofHolder(store).now();
        CommandResult answer = new CommandResult()
                .with(
                        "proofs",
                        continuity.proofs().stream()
                                .map(ProofsCommand::describe)
                                .toList())
                .with(
                        "incidents",
                        continuity.incidents().stream()
                                .limit(MAX_INCIDENTS)
                                .map(incident -> describe(incident, now))
                                .toList())
                .with(
                        "groups",
                        continuity.groups().stream()
                                .map(ProofsCommand::describe)
                                .toList());
        List<CommandResult> switches =
                continuity.switches().stream().map(ProofsCommand::describe).toList();
        if (!switches.isEmpty()) {
            answer.with("switches", switches);
        }
        List<CommandResult> actions = continuity.actionReports().stream()
                .limit(MAX_INCIDENTS)
                .map(ProofsCommand::describe)
                .toList();
        if (!actions.isEmpty()) {
            answer.with("actions", actions).with("blockedActions", continuity.blockedActions());
        }
        continuity.automaticActionsStopped().ifPresent(stopped -> answer.with(StatusCommand.ACTIONS, stopped));
        output.print(answer.with("checkpoint", continuity.checkpoint()));
        return ExitCode.DONE;
    }

    private static CommandResult describe(ActionReport run) {
        return CommandResult.inWords(run.toString())
                .with("action", run.action())
                .with("trouble", run.trouble().id())
                .with("subject", run.subject())
                .with("incident", run.incident())
                .with("node", run.node())
                .with("at", run.at())
                .with("outcome", run.outcome().id())
                .with("detail", run.detail());
    }

    private static CommandResult describe(Proof proof) {
        String measured = proof.measured().isEmpty() ? "not measured" : proof.measured();
        String happened = proof.last() != null
                ? ", " + measured + ", in group " + proof.group() + " at " + proof.last()
                : proof.state() == Proof.State.OPEN ? ", " + measured : "";
        String target = proof.target() == null ? "" : ", target " + words(proof.target());
        return CommandResult.inWords(proof.failure().title() + ": " + proof.stateInWords() + happened + target)
                .with("failure", proof.failure().id())
                .with("state", proof.state())
                .with("targetMicros", micros(proof.target()))
                .with("last", proof.last())
                .with("group", proof.group())
                .with("drill", proof.drill())
                .with("recoveryMicros", micros(proof.recovery()))
                .with("lostEntries", proof.lostEntries());
    }

    private static CommandResult describe(Incident incident, Instant now) {
        String troubles = incident.troubles().stream()
                .map(trouble -> trouble.kind().title())
                .distinct()
                .collect(Collectors.joining(" and "));
        List<Clue> causes = incident.causes();
        String cause = causes.stream()
                .map(clue -> clue.cause().title() + " (" + clue.evidence() + ")")
                .collect(Collectors.joining(" and ", causes.size() > 1 ? "; likely causes: " : "; likely cause: ", ""));
        return CommandResult.inWords(incident.opened() + " " + troubles + " ("
                        + incident.troubles().get(0).subject() + "), "
                        + (incident.isOpen() ? "open for " : "over after ") + words(incident.duration(now))
                        + (causes.isEmpty() ? "" : cause))
                .with("id", incident.id())
                .with("opened", incident.opened())
                .with("closed", incident.closed())
                .with(
                        "troubles",
                        incident.troubles().stream()
                                .map(ProofsCommand::describe)
                                .toList())
                .with("causes", causes.stream().map(ProofsCommand::describe).toList())
                .with(
                        "clues",
                        incident.clues().stream().map(ProofsCommand::describe).toList());
    }

    private static CommandResult describe(Trouble trouble) {
        return new CommandResult()
                .with("kind", trouble.kind().id())
                .with("node", trouble.node())
                .with("subject", trouble.subject())
                .with("subjects", trouble.subjects())
                .with("from", trouble.from())
                .with("to", trouble.to())
                .with("about", trouble.about())
                .with("detail", trouble.detail());
    }

    private static CommandResult describe(Clue clue) {
        return new CommandResult()
                .with("cause", clue.cause().id())
                .with("node", clue.node())
                .with("at", clue.at())
                .with("about", clue.about())
                .with("evidence", clue.evidence());
    }

    private static CommandResult describe(GroupFigures group) {
        String times = group.median() == null || group.longest() == null || group.mean() == null
                ? ""
                : ", recovery: median " + words(group.median()) + ", longest " + words(group.longest()) + ", mean "
                        + words(group.mean());
        String between = group.between() == null ? "" : ", mean time between failures " + words(group.between());
        return CommandResult.inWords(group.group() + ": leader lost " + group.failures() + " times" + times + between)
                .with("group", group.group())
                .with("since", group.since())
                .with("failures", group.failures())
                .with("medianMicros", micros(group.median()))
                .with("longestMicros", micros(group.longest()))
                .with("meanMicros", micros(group.mean()))
                .with(
                        "betweenSeconds",
                        group.between() == null ? null : group.between().toSeconds());
    }

    private static CommandResult describe(SwitchFigures service) {
        String restore = service.medianRestore() == null
                ? ""
                : ", restored after " + words(service.medianRestore()) + " (median)";
        return CommandResult.inWords(service.service() + ": " + service.failed() + " of " + service.switches()
                        + " new versions rolled back" + restore)
                .with("service", service.service())
                .with("switches", service.switches())
                .with("failed", service.failed())
                .with("medianRestoreMicros", micros(service.medianRestore()))
                .with("longestRestoreMicros", micros(service.longestRestore()));
    }

    private static String words(Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0) {
            return Math.max(1, time.toMillis()) + " ms";
        }
        return time.compareTo(Duration.ofMinutes(2)) < 0
                ? String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0)
                : time.compareTo(Duration.ofHours(2)) < 0
                        ? time.toMinutes() + " min"
                        : time.compareTo(Duration.ofDays(2)) < 0 ? time.toHours() + " h" : time.toDays() + " d";
    }

    private static @Nullable Long micros(@Nullable Duration time) {
        return time == null ? null : TimeUnit.NANOSECONDS.toMicros(time.toNanos());
    }
}
