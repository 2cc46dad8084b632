package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.RefusalException;
import dev.handover.replication.internal.recover.TableRestore;
import dev.handover.shared.SharedCleanup;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands {@code archive restore} and {@code recover} for disposable instances, which write into the database. */
final class TableRestoreCommand {
    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;

    TableRestoreCommand(Arguments arguments, Output output, BufferedReader in) {
        this.arguments = arguments;
        this.output = output;
        this.in = in;
    }

    ExitCode restore() throws IOException, RefusedException {
        Database.cluster(arguments); // a restore does not guess it
        try (ArchiveStore archive = Archives.open(arguments)) {
            return run(archive, false);
        }
    }

    ExitCode recover(String place) throws IOException, RefusedException {
        try (ArchiveStore archive = Archives.open(place, arguments)) {
            return run(archive, true);
        }
    }

    private ExitCode run(ArchiveStore archive, boolean onlyLost) throws IOException, RefusedException {
        checkOptions(onlyLost);
        GroupId only = arguments.has("--group") ? GroupId.of(arguments.required("--group")) : null;
        if (only == null && archive instanceof ReplacedStates) { // its states can be from different restores
            throw new IllegalArgumentException(
                    "--group is missing: undo a restore for each of its groups. States are kept of "
                            + RestoreHistory.groups(archive));
        }
        WantedState wanted = wanted(archive);
        Database database = new Database(arguments);
        try (DatabaseStore store = database.store(true);
                ArchiveStore table = database.archiveToWrite()) {
            TableRestore restore = new TableRestore(store, table, wanted, output::say);
            boolean changes = !arguments.has("--dry-run");
            List<TableRestore.Step> steps = changes ? restore.plan(only, onlyLost) : restore.preview(only, onlyLost);
            if (steps.isEmpty()) {
                throw new RefusedException(
                        onlyLost
                                ? "no recovery is needed. Start an instance. 'archive restore' has earlier states"
                                : "no group has a state to restore; check --store and --at. Nothing was changed");
            }
            announce(steps);
            if (archive instanceof ReplacedStates) {
                output.say("All writes since the restore are discarded. The figures do not count them.");
            }

            if (changes) {
                confirm(only);
                restore.carryOut(
                        steps,
                        SharedCleanup::new,
                        group -> new ArchiveProgress(
                                group + ": restored", output, arguments.host().environment()));
            }
            output.print(
                    "groups", steps.stream().map(step -> describe(step.plan())).toList());
            output.say(changes ? done(steps, wanted.keptIn()) : "Nothing was changed.");
            return ExitCode.DONE;
        } catch (RefusalException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }

    private void checkOptions(boolean onlyLost) {
        for (String option : List.of(
                "--node",
                "--nodes",
                "--lost",
                "--dial",
                "--stopped",
                "--begin-empty",
                "--other-site",
                SiteCommands.OTHER_SITE_WAS_LOST)) {
            if (arguments.isTyped(option)) {
                throw new IllegalArgumentException(
                        option + " is for nodes with data directories, and " + (onlyLost ? "NODE=DIRECTORY" : "--to")
                                + " is missing. For disposable instances, leave it out");
            }
        }
        if (onlyLost && (arguments.has("--at") || arguments.has("--group"))) {
            throw new IllegalArgumentException("--at and --group are options of 'archive restore'");
        }
    }

    private WantedState wanted(ArchiveStore archive) throws IOException {
        String at = arguments.get("--at");
        String lineages = arguments.get("--lineage");
        Long index = at != null && at.matches("[0-9]{1,18}") ? Long.valueOf(at) : null;
        if (index != null && !arguments.has("--group")) {
            throw new IllegalArgumentException("--at " + at + " is an index of one group; add --group, or give a time");
        }
        return new WantedState(
                ArchiveSettings.of(archive).withKeys(Archives.keys(arguments)),
                lineages == null
                        ? List.of()
                        : Stream.of(lineages.split(",", -1))
                                .map(ArchiveCommands::lineage)
                                .toList(),
                index,
                at == null || index != null
                        ? null
                        : ArchiveCommands.time(at, arguments.host().environment()));
    }

    private void announce(List<TableRestore.Step> steps) {
        for (TableRestore.Step step : steps) {
            RestorePlan plan = step.plan();
            output.say("Group " + plan.group() + ", from history " + plan.lineage() + ": " + plan.loss() + ".");
            output.say("  " + plan.firstEpoch().explanation());
        }
        output.say("These states are written into the database, for disposable instances. In shared state, all HTTP"
                + " sessions, cache entries and held locks are removed. Counters go back, and outboxes send again what"
                + " was pending then. Schedules and the wanted version stay as the database has them.");
    }

    private void confirm(@Nullable GroupId only) throws IOException, RefusedException {
        String expected = only == null ? "yes" : only.value();
        String given = arguments.has(RecoverOptions.YES) ? expected : arguments.get("--yes-i-lose-data");
        if (given == null) {
            output.say("Type '" + expected + "' to go on (" + RecoverOptions.YES + " in a script):");
            given = Objects.requireNonNullElse(in.readLine(), "").strip();
        }
        if (!given.equals(expected)) {
            throw new RefusedException("'" + given + "' is not '" + expected + "'; nothing was changed");
        }
    }

    private static CommandResult describe(RestorePlan plan) {
        return new CommandResult()
                .with("group", plan.group())
                .with("index", plan.loss().index())
                .with("time", plan.loss().time())
                .with("lostEntriesAtLeast", plan.loss().entries());
    }

    private static String done(List<TableRestore.Step> steps, String keptIn) {
        return "Done. Start the instances. If their archive still replaces the table, first set"
                + " handover.archive.beside-table=true."
                + (steps.stream().allMatch(TableRestore.Step::startsAtOnce)
                        ? ""
                        : " They first wait for the store lease and a margin, because no orderly stop is recorded.")
                + (steps.stream().allMatch(step -> step.plan().replaced().isEmpty())
                        ? ""
                        : " To undo this within " + ReplacedStates.RETENTION.toDays()
                                + " days, run 'archive restore --store " + keptIn + "' with each --group.");
    }
}
