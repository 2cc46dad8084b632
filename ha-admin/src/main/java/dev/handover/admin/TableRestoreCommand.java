package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.admin.internal.text.Escapes;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.RefusalException;
import dev.handover.replication.internal.recover.RestoreRequest;
import dev.handover.replication.internal.recover.TableRestore;
import dev.handover.replication.internal.recover.TableRestore.GroupChange;
import dev.handover.shared.SharedState;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands {@code archive restore}, {@code recover} and {@code counter set} for disposable instances. */
final class TableRestoreCommand {
    private static final GroupId SHARED = GroupId.of("shared");
    private static final int MILLIS_DIGITS = 13;
    private static final int MAX_NAMED = 20;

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
            return run(archive, new RestoreLines(arguments, arguments.required(Archives.OPTION), false));
        }
    }

    ExitCode recover(String place) throws IOException, RefusedException {
        try (ArchiveStore archive = Archives.open(place, arguments)) {
            return run(archive, new RestoreLines(arguments, place, true));
        }
    }

    private ExitCode run(ArchiveStore archive, RestoreLines lines) throws IOException, RefusedException {
        checkOptions(lines.isRecovery());
        GroupId only = arguments.has("--group") ? GroupId.of(arguments.required("--group")) : null;
        WantedState wanted = wanted(archive);
        String user = new Operator(arguments).name();
        Database database = new Database(arguments);
        boolean changes = !arguments.has("--dry-run");
        try (DatabaseStore store = database.store(true);
                ArchiveStore table = database.archiveToWrite()) {
            RestoreRequest request = new RestoreRequest(
                    only, lines.isRecovery(), arguments.has(RestoreRequest.COPY), !changes, database.clusters());
            TableRestore restore = TableRestore.plan(store, table, wanted, request, output::say);
            announce(restore, store.cluster());
            if (archive instanceof ReplacedStates) {
                output.say("All writes since the restore are discarded. The figures do not count them.");
            } else if (!lines.isRecovery() && restore.leavesPresentHistory()) {
                output.say("That state is from another history than the present one, whose writes are all discarded."
                        + " The figures may not count them.");
            }
            if (changes) {
                confirm(only);
                restore.carryOut(
                        user,
                        SharedState::restoreCleanup,
                        group -> new ArchiveProgress(
                                group + ": restored", output, arguments.host().environment()));
            }
            output.print(
                    "groups",
                    restore.groups().stream().map(TableRestoreCommand::describe).toList());
            output.say(changes ? done(restore.groups(), wanted.keptIn(), lines) : "Nothing was changed.");
            return ExitCode.DONE;
        } catch (RefusalException e) {
            throw new RefusedException(lines.explained(e));
        }
    }

    /** Sets a counter of a restored group, before an instance can give out a number twice. */
    ExitCode setCounter() throws IOException, RefusedException {
        List<String> words = arguments.words();
        if (words.size() != 2 || !words.get(1).matches("-?[0-9]{1,18}")) {
            throw new IllegalArgumentException(
                    "expected COUNTER and a number after 'counter set', as in 'counter set invoices 1200'; got "
                            + words);
        }
        String counter = Escapes.parse(words.get(0));
        long value = Long.parseLong(words.get(1));
        GroupId group = arguments.has("--group") ? GroupId.of(arguments.required("--group")) : SHARED;
        Database.findCluster(arguments);
        Database database = new Database(arguments);
        try (DatabaseStore store = database.store(false);
                ArchiveStore table = database.archiveToWrite()) {
            TableRestore.amend(
                    store,
                    table,
                    group,
                    SharedState.counterAmendment(
                            counter, value, group.equals(SHARED), present -> checkRaise(present, counter, value)));
            new Operator(arguments).record(store, "counter set", output);
        } catch (RefusalException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
        output.print(new CommandResult()
                .with("group", group)
                .with("counter", counter)
                .with("value", value));
        return ExitCode.DONE;
    }

    /** A new counter or a lower value is usually a typing error, after which numbers would repeat. */
    private void checkRaise(Map<String, Long> counters, String counter, long value) {
        Long present = counters.get(counter);
        if (arguments.has("--force")) {
            return;
        } else if (present == null) {
            throw new IllegalArgumentException("the restored state has no counter " + Escapes.name(counter) + ", but "
                    + counters.keySet().stream()
                            .limit(MAX_NAMED)
                            .map(Escapes::name)
                            .toList()
                    + (counters.size() > MAX_NAMED ? " and more" : "")
                    + ". Check the name, or add --force to create it. Nothing was changed");
        } else if (present > value) {
            throw new IllegalArgumentException(
                    "counter " + Escapes.name(counter) + " may be at " + present + " already, so " + value
                            + " could repeat numbers. Check the value, or add --force. Nothing was changed");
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
        Long number = at != null && at.matches("[0-9]{1,18}") ? Long.valueOf(at) : null;
        Long index = arguments.has("--group") ? number : null;
        if (at != null && number != null && index == null) {
            if (at.length() != MILLIS_DIGITS) {
                throw new IllegalArgumentException(
                        "--at " + at + " is an index of one group; add --group, or give a time");
            }
            at = Instant.ofEpochMilli(number).toString(); // as the JSON of the operations page has it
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
                        : RestoreTime.parse(at, arguments.host().environment().now()));
    }

    private void announce(TableRestore restore, String cluster) throws IOException {
        output.say("Cluster '" + cluster + "' gets " + restore.what() + ".");
        for (GroupChange change : restore.groups()) {
            output.say(
                    change.loss().index() == 0
                            ? "Group " + change.group() + " had not begun at that time, and becomes empty."
                            : "Group " + change.group() + ", from history " + change.lineage() + ": " + change.loss()
                                    + ".");
            output.say("  " + change.firstEpoch().explanation());
        }
        output.say((restore.groups().isEmpty()
                        ? ""
                        : "These states are written into the database, for disposable instances. In shared state, all HTTP"
                                + " sessions, cache entries and held locks are removed. Counters go back, and outboxes send again what"
                                + " was pending then. ")
                + "Schedules, pauses and the wanted version "
                + restore.recordsOf()
                        .map(time -> "come from the backup of " + time + ".")
                        .orElse(
                                restore.isNew()
                                        ? "are not in this archive, nor are skipped entries. Start only the wanted version."
                                        : "stay as the database has them."));
        if (restore.isNew()) {
            output.say(
                    "This database has no state of the cluster. If its instances use another one, check --database.");
        }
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

    private static CommandResult describe(GroupChange change) {
        return new CommandResult()
                .with("group", change.group())
                .with("index", change.loss().index())
                .with("time", change.loss().time())
                .with("lostEntriesAtLeast", change.loss().entries());
    }

    private static String done(List<GroupChange> changes, String keptIn, RestoreLines lines) {
        if (changes.isEmpty()) {
            return "Done. Start the instances.";
        }
        return "Done. Raise each counter whose numbers must be unique, with "
                + lines.line("counter set COUNTER HIGHEST_USED", Map.of())
                + ". Then start the instances."
                + (changes.stream().allMatch(GroupChange::startsAtOnce)
                        ? ""
                        : " They first wait for the store lease and a margin, because no orderly stop is recorded.")
                + (changes.stream().noneMatch(GroupChange::replaces)
                        ? ""
                        : " To undo this within " + ReplacedStates.RETENTION.toDays() + " days, run "
                                + lines.line("archive restore", Map.of(Archives.OPTION, keptIn)) + ".");
    }
}
