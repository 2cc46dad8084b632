package dev.handover.admin;

import dev.handover.io.internal.IoErrors;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.OfflineLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Shows the commands that exist only in logs which a node has set aside, in directories {@code left-N}. */
final class LostCommand {
    private static final String WHY = "why.txt";
    private static final int BATCH_BYTES = 1 << 20;

    /** The sentences of {@code why.txt} about lost entries, which all releases write. */
    private static final Pattern RANGE = Pattern.compile("The entries ([0-9]{1,18}) to [0-9]+ exist only here");

    /** The end of {@code why.txt} that recommends this command. */
    private static final Pattern ADVICE = Pattern.compile("[.;] 'ha-admin log lost DIRECTORY' shows.*");

    private static final String NOTHING = "had all its entries";

    private final Output output;
    private final String searched;
    private boolean isFirst = true;
    private boolean hasFailed;

    LostCommand(Arguments arguments, Output output) {
        this.output = output;
        searched = Payload.searched(arguments);
    }

    /** Reads the logs below a data directory or a group's directory, or one such log. */
    ExitCode run(Path directory) throws IOException {
        List<Path> logs;
        try (Stream<Path> found = Files.find(
                directory,
                2,
                (path, attributes) -> attributes.isDirectory() && Files.isRegularFile(path.resolve(WHY)),
                FileVisitOption.FOLLOW_LINKS)) {
            logs = found.sorted().toList();
        }
        if (logs.isEmpty()) {
            throw new IOException(directory + " has no log that was set aside (GROUP/left-N). Name the data directory"
                    + " of a node that has given way, after its restart. 'log dump DIRECTORY --text' reads any log");
        }
        if (output.isJson()) {
            output.part("{\"entries\":[");
        }
        List<CommandResult> summaries = new ArrayList<>();
        for (Path log : logs) {
            CommandResult summary = new CommandResult().with("directory", log);
            try {
                read(log, summary);
            } catch (IOException e) {
                hasFailed = true;
                summary.with("damage", IoErrors.reason(e));
                output.complain(log + ": " + IoErrors.reason(e));
            }
            summaries.add(summary);
        }
        if (output.isJson()) {
            output.part("]," + new CommandResult().with("logs", summaries).jsonFields() + "}");
        }
        return hasFailed ? ExitCode.FAILED : ExitCode.DONE;
    }

    private void read(Path directory, CommandResult summary) throws IOException {
        String note = new String(Files.readAllBytes(directory.resolve(WHY)), StandardCharsets.UTF_8).strip();
        String why = ADVICE.matcher(note).replaceFirst(".");
        try (OfflineLog log = OfflineLog.readDespiteDamage(directory)) {
            Matcher range = RANGE.matcher(why);
            boolean hasRange = range.find();
            boolean isKnown = hasRange || why.contains(NOTHING);
            long from = hasRange ? Long.parseLong(range.group(1)) : isKnown ? log.lastIndex() + 1 : log.firstIndex();
            summary.with("group", log.group())
                    .with("why", why)
                    .with("lostFrom", isKnown ? from : null)
                    .with("firstIndex", log.firstIndex())
                    .with("lastIndex", log.lastIndex());
            output.say(directory + ": "
                    + (!isKnown
                            ? "it is not known which entries are lost, so all are shown. " + why
                            : hasRange ? "the entries from " + from + " on are lost." : "nothing is lost."));
            if (from < log.firstIndex()) {
                output.say("Warning: the entries " + from + " to " + (log.firstIndex() - 1)
                        + " cannot be shown, because a snapshot has replaced them. Another node may still have them.");
            }
            long next = Math.max(from, log.firstIndex());
            while (next <= log.lastIndex()) {
                for (LogEntry entry : log.entries(next, log.lastIndex(), BATCH_BYTES)) {
                    print(directory, entry);
                    next = entry.index() + 1;
                }
            }
            if (log.damage() != null) {
                throw new IOException("after index " + log.lastIndex() + ": " + log.damage());
            }
        }
    }

    private void print(Path directory, LogEntry entry) {
        Payload payload = new Payload(entry.payload());
        if (!entry.isCommand() || payload.isUpkeep() || !payload.contains(searched)) {
            return;
        }
        Instant time = Instant.ofEpochMilli(entry.timestamp());
        if (!output.isJson()) {
            output.part(Text.visible(entry.index() + " " + time + " " + payload.words()));
            return;
        }
        CommandResult answer = new CommandResult()
                .with("directory", directory)
                .with("index", entry.index())
                .with("time", time)
                .with("session", entry.sessionId())
                .with("sequence", entry.sequence())
                .withAll(payload.fields());
        output.part((isFirst ? "" : ",") + answer.json());
        isFirst = false;
    }
}
