package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.Restore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.RestoreResult;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.StoreDescription;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and verifies the content of an archive, and restores a group from it. */
final class ArchiveCommands {
    private static final String CONFIRMATION = "--yes-i-lose-data";

    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;

    /**
     * Creates the commands.
     *
     * @param in input from which the operator's confirmation is read
     */
    ArchiveCommands(Arguments arguments, Output output, BufferedReader in) {
        this.arguments = arguments;
        this.output = output;
        this.in = in;
    }

    ExitCode list() throws IOException {
        try (ArchiveStore store = Archives.open(arguments);
                ConfigurationStore live = store instanceof ReplacedStates ? null : liveStore()) {
            List<CommandResult> answers = new ArrayList<>();
            boolean unsure = false;
            for (GroupId group : groups(store)) {
                List<RestoreHistory> histories = RestoreHistory.list(store, Archives.keys(arguments), group, live);
                UUID byDefault =
                        RestoreHistory.byDefault(histories, group, live).orElse(null);
                histories.forEach(history ->
                        answers.add(describe(history, history.lineage().equals(byDefault))));
                if (byDefault == null && !histories.isEmpty()) {
                    output.say("Nothing of the present history of group " + group
                            + " is archived there: 'archive restore' needs --lineage.");
                }
                unsure |= live == null && histories.size() > 1 && !(store instanceof ReplacedStates);
            }
            print(answers, BackupEvents.list(store, Archives.keys(arguments), output));
            if (answers.isEmpty()) {
                output.say("Nothing is archived there; check --store and --group.");
            } else if (unsure) {
                output.say("'archive restore' takes another history by default if the configuration store names"
                        + " it; add --address or --database to ask.");
            }
            return answers.isEmpty() ? ExitCode.FAILED : ExitCode.DONE;
        }
    }

    private void print(List<CommandResult> histories, List<CommandResult> events) {
        CommandResult timeline = new CommandResult().with("timeline", events);
        if (output.isJson()) {
            output.print(new CommandResult().with("histories", histories).withAll(timeline));
        } else {
            output.print(
                    "histories",
                    events.isEmpty()
                            ? histories
                            : Stream.concat(histories.stream(), Stream.of(timeline))
                                    .toList());
        }
    }

    private static CommandResult describe(RestoreHistory history, boolean isDefault) {
        return new CommandResult()
                .with("group", history.group())
                .with("lineage", history.lineage())
                .with("restoredByDefault", isDefault)
                .with("epoch", history.epoch())
                .with(
                        "restorable",
                        history.states().stream()
                                .map(states -> CommandResult.inWords(words(states))
                                        .with("from", states.from())
                                        .with("to", states.to())
                                        .with("fromTime", states.fromTime())
                                        .with("toTime", states.toTime()))
                                .toList())
                .with("objects", history.objects())
                .with("bytes", history.bytes())
                .with("keys", history.keys());
    }

    private static String words(RestoreHistory.States states) {
        return "entries " + states.from() + " to " + states.to() + ", " + states.fromTime() + " to " + states.toTime();
    }

    ExitCode verify() throws IOException {
        try (ArchiveStore store = Archives.open(arguments)) {
            List<CommandResult> reports = new ArrayList<>();
            ExitCode code = ExitCode.DONE;
            for (GroupId group : groups(store)) {
                ArchiveProgress progress =
                        new ArchiveProgress("verified", output, arguments.host().environment());
                ArchiveVerification.Report report =
                        ArchiveVerification.verify(store, Archives.keys(arguments), group, progress);
                if (!report.problems().isEmpty()) {
                    code = ExitCode.PROBLEMS;
                } else if (report.objects() == 0) {
                    code = ExitCode.FAILED;
                    output.say("Nothing of group " + group + " is archived there; check --store and --group.");
                } else if (report.undecrypted() > 0) {
                    output.say("Group " + group + " is encrypted, and only checksums were compared. To decrypt it, add "
                            + Archives.KEYS + " with the key " + String.join(", ", report.missingKeys()) + ".");
                }
                reports.add(new CommandResult().with("group", group).withAll(describe(report)));
            }
            if (!arguments.has("--group")
                    && !(store instanceof ReplacedStates || store instanceof DatabaseArchiveStore)) {
                ArchiveVerification.Report records =
                        ClusterFolder.verify(ArchivedState.timeLimited(store), Archives.keys(arguments));
                if (records.objects() > 0 || !records.problems().isEmpty()) {
                    printVerified(reports, records);
                    return isSound(records) ? code : ExitCode.PROBLEMS;
                } else if (!reports.isEmpty()) {
                    output.say("Warning: the archive has no copy of the records, such as pauses and the wanted version."
                            + " An earlier release has written it, or its folder _cluster is lost. A rolling restart"
                            + " with this release stores one.");
                }
            }
            output.print("groups", reports);
            if (reports.isEmpty()) {
                output.say("Nothing is archived there; check --store and --group.");
            }
            return reports.isEmpty() ? ExitCode.FAILED : code;
        }
    }

    private void printVerified(List<CommandResult> groups, ArchiveVerification.Report records) {
        if (output.isJson()) {
            output.print(new CommandResult().with("groups", groups).with("records", describe(records)));
        } else {
            CommandResult last = new CommandResult().with("records", "_cluster").withAll(describe(records));
            output.print(
                    "groups", Stream.concat(groups.stream(), Stream.of(last)).toList());
        }
        if (!isSound(records)) {
            output.say("A recovery may lack decisions of operators. A rolling restart stores the records again.");
        } else if (records.undecrypted() == records.objects()) {
            output.say("The records are encrypted, and only checksums were compared. To decrypt them, add "
                    + Archives.KEYS + ".");
        }
    }

    /**
     * Returns whether the archive is sound. An archive without objects is not, because nothing can be restored from it.
     */
    private static boolean isSound(ArchiveVerification.Report report) {
        return report.problems().isEmpty() && report.objects() > 0;
    }

    private static CommandResult describe(ArchiveVerification.Report report) {
        return new CommandResult()
                .with("objects", report.objects())
                .with("bytes", report.bytes())
                .with("sound", isSound(report))
                .with(
                        "problems",
                        report.problems().stream()
                                .map(problem -> CommandResult.inWords(
                                                problem.finding() + " " + problem.name() + ": " + problem.detail())
                                        .with("finding", problem.finding())
                                        .with("name", problem.name())
                                        .with("detail", problem.detail()))
                                .toList());
    }

    ExitCode restore() throws IOException, RefusedException {
        if (!arguments.has("--to") && arguments.has(Database.OPTION)) {
            return new TableRestoreCommand(arguments, output, in).restore();
        }
        RestoreLines.refuseCopy(arguments);
        GroupId group = GroupId.of(arguments.required("--group"));
        Path directory = arguments.host().path(arguments.required("--to"));
        if (arguments.has(Database.OPTION)) {
            Database.cluster(arguments); // a recovery does not guess it
        }
        try (ArchiveStore archive = Archives.open(arguments);
                ConfigurationStore store = Store.connectForRecovery(arguments)) {
            SiteCommands.checkLeads(store, group, 0, arguments);
            RestorePlan plan = restore(archive, group).plan(store, RecoveryCommands.dialled(arguments));
            output.say("The state to restore of group " + group + " is that after entry "
                    + plan.loss().index() + " of " + plan.loss().time() + " in history " + plan.lineage() + ": "
                    + plan.loss() + ".");
            plan.warnings().forEach(warning -> output.say("Warning: " + warning + "."));
            if (plan.replaced().isEmpty()) {
                output.say(
                        "The store does not know this group. This command restores no pauses, wanted version or"
                                + " skipped entries. If the store was lost, use 'ha-admin recover'. Otherwise check --cluster.");
            }
            checkChoice(plan);
            plan.check(directory);
            RecoveryAdvice advice = new RecoveryAdvice(arguments, output);
            boolean isWarned = advice.announce(
                    plan.firstEpoch(),
                    plan.otherSite().orElseGet(() -> advice.publishedOtherSite(store)),
                    plan.replaced().isEmpty());
            if (arguments.has("--dry-run")) {
                output.say("Nothing was changed.");
                return ExitCode.DONE;
            }
            if (isWarned || plan.replaced().isPresent()) { // otherwise no copy is known that could have more
                confirm(plan, store.description());
            }
            RestoreResult result = plan.carryOut(
                    directory,
                    new ArchiveProgress("restored", output, arguments.host().environment()));
            output.print(Store.describe(group, result.configuration())
                    .with("node", result.node())
                    .with("dataDirectory", result.dataDirectory().toAbsolutePath())
                    .with("index", result.loss().index())
                    .with("time", result.loss().time())
                    .with("lostEntriesAtLeast", result.loss().entries())
                    .with("lostMillisAtLeast", result.loss().duration().toMillis())
                    .with("tookMillis", result.took().toMillis()));
            output.say("Done. Start node " + result.node() + " with the data directory "
                    + result.dataDirectory().toAbsolutePath() + ". " + RecoveryAdvice.onOtherNodes(group));
            return ExitCode.DONE;
        } catch (RestoreRefusedException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Checks that the chosen history is the intended one. Two clusters may have archived groups of the same name in the
     * same place. Only the configuration store or the operator can tell which one is meant.
     */
    private void checkChoice(RestorePlan plan) throws RefusedException {
        String later = plan.later().stream()
                .map(other -> other.lineage() + " has entries of the same time or later, which would not be restored: "
                        + other.states().stream().map(ArchiveCommands::words).collect(Collectors.joining("; ")))
                .collect(Collectors.joining(". History "));
        if (later.isEmpty()) {
            return;
        } else if (arguments.get("--lineage") != null) {
            output.say("History " + later);
            return;
        }
        boolean isPresent = plan.replaced()
                .filter(present -> present.lineage().equals(plan.lineage()))
                .isPresent();
        if (isPresent) {
            output.say("History " + later);
        } else {
            throw new RefusedException("history " + later
                    + ". Nothing was changed. Choose a history: add --lineage and its id; the one that began last is "
                    + plan.lineage());
        }
    }

    private Restore restore(ArchiveStore archive, GroupId group) throws IOException {
        Restore restore = Restore.from(archive, group)
                .keys(Archives.keys(arguments))
                .stopped(RecoveryCommands.addresses(arguments, "--stopped"))
                .timeout(Store.TIMEOUT);
        if (arguments.has(SiteCommands.OTHER_SITE_WAS_LOST)) {
            restore.otherSiteWasLost();
        }
        String node = arguments.get("--node");
        if (node != null) {
            restore.node(NodeId.of(node));
        }
        String lineage = arguments.get("--lineage");
        if (lineage != null) {
            restore.history(lineage(lineage));
        }
        String at = arguments.get("--at");
        if (at == null) {
            return restore;
        }
        return at.matches("[0-9]{1,18}")
                ? restore.toIndex(Long.parseLong(at))
                : restore.toTime(
                        RestoreTime.parse(at, arguments.host().environment().now()));
    }

    static UUID lineage(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--lineage '" + text + "' is no history; 'ha-admin archive list' shows them", e);
        }
    }

    private void confirm(RestorePlan plan, StoreDescription store) throws IOException, RefusedException {
        String given = arguments.has(RecoverOptions.YES) ? plan.group().value() : arguments.get(CONFIRMATION);
        if (given == null) {
            plan.replaced().ifPresent(present -> output.say(replacing(present, plan, store)));
            output.say("Type the group's name to go on:");
            given = Objects.requireNonNullElse(in.readLine(), "").strip();
        }
        if (!given.equals(plan.group().value())) {
            throw new RefusedException(
                    "'" + given + "' is not the group's name, " + plan.group() + "; nothing was changed");
        }
    }

    private static String replacing(Configuration present, RestorePlan plan, StoreDescription store) {
        return present.lineage().equals(plan.lineage())
                ? store.does("knows", "know") + " this group: " + present.inSync()
                        + " have everything that was acknowledged. If one of their data directories is left,"
                        + " start its node instead, because it is refused afterwards."
                : store.does("knows", "know") + " another history of this group, " + present.lineage() + " of "
                        + present.inSync() + ". The restore replaces it: what was written only there is"
                        + " lost, and its data directories are refused afterwards.";
    }

    /** Returns the configuration store; null if none is named, or if the one in the settings does not answer. */
    private @Nullable ConfigurationStore liveStore() throws IOException {
        ConfigurationStore store = null;
        try {
            if (Store.isNamed(arguments)) {
                store = Store.connect(arguments);
                Store.answer(store.groups(), store);
            }
            return store;
        } catch (IOException e) {
            if (store != null) {
                store.close();
            }
            if (Store.isTyped(arguments)) {
                throw e;
            }
            output.say("Warning: the configuration store is left out: " + e.getMessage());
            return null;
        }
    }

    private List<GroupId> groups(ArchiveStore store) throws IOException {
        String group = arguments.get("--group");
        return group == null ? RestoreHistory.groups(store) : List.of(GroupId.of(group));
    }
}
