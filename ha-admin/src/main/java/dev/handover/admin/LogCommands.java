package dev.handover.admin;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;

/** Reads the log of a stopped node. */
final class LogCommands {
    private static final int BATCH_BYTES = 1 << 20;

    private final Arguments arguments;
    private final Output output;
    private final String searched;
    private boolean isFirst = true;

    LogCommands(Arguments arguments, Output output) {
        this.arguments = arguments;
        this.output = output;
        searched = Payload.searched(arguments);
    }

    ExitCode verify(Path directory) throws IOException {
        try (OfflineLog log = OfflineLog.read(directory)) {
            output.print(new CommandResult()
                    .with("directory", log.directory())
                    .with("group", log.group())
                    .with("replica", log.replica())
                    .with("lineage", Objects.requireNonNullElse(log.lineage(), "none yet"))
                    .with("highestEpoch", log.highestEpoch())
                    .with("starts", log.bootCounter())
                    .with("firstIndex", log.firstIndex())
                    .with("snapshotIndex", log.snapshotIndex())
                    .with("lastIndex", log.lastIndex())
                    .with("lastEpoch", log.lastEpoch())
                    .with("warnings", log.warnings())
                    .with("verified", true));
            return ExitCode.DONE;
        }
    }

    /** Lists everything that is readable, up to the first damage. */
    ExitCode dump(Path directory) throws IOException {
        try (OfflineLog log = OfflineLog.readDespiteDamage(directory)) {
            long first = arguments.number("--from", log.firstIndex());
            long last = Math.min(log.lastIndex(), arguments.number("--to", Long.MAX_VALUE));
            if (first < log.firstIndex()) {
                throw new IllegalArgumentException(
                        "--from " + first + " is below " + log.firstIndex() + ", where this log begins");
            }
            SkippedEntries skipped =
                    Store.isTyped(arguments) ? Store.skipped(arguments, log.group()) : SkippedEntries.NONE;
            CommandResult head = new CommandResult()
                    .with("directory", log.directory())
                    .with("group", log.group())
                    .with("replica", log.replica());
            if (output.isJson()) {
                output.part("{" + head.jsonFields() + ",\"snapshots\":[");
            }
            for (SnapshotInfo snapshot : log.snapshots()) {
                item(new CommandResult()
                        .with("snapshot", snapshot.position().index())
                        .with("epoch", snapshot.position().epoch())
                        .with("id", snapshot.id())
                        .with("lineage", snapshot.lineage())
                        .with("taken", Instant.ofEpochMilli(snapshot.createdAtMillis()))
                        .with("bytes", snapshot.bytes()));
            }
            if (output.isJson()) {
                output.part("],\"entries\":[");
                isFirst = true;
            }
            String damage = log.damage();
            try {
                entries(log, first, last, skipped);
            } catch (IOException e) { // changed or lost since the log was verified
                damage = Objects.toString(e.getMessage());
            }
            if (output.isJson()) {
                output.part("]," + new CommandResult().with("damage", damage).jsonFields() + "}");
            }
            if (damage != null) {
                output.complain("after index " + log.lastIndex() + ": " + damage);
            }
            return damage == null ? ExitCode.DONE : ExitCode.FAILED;
        }
    }

    private void entries(OfflineLog log, long first, long last, SkippedEntries skipped) throws IOException {
        long next = first;
        while (next <= last) {
            for (LogEntry entry : log.entries(next, last, BATCH_BYTES)) {
                next = entry.index() + 1;
                Payload payload = arguments.has("--text") || !searched.isEmpty()
                        ? new Payload(entry.isOutcomeRecord() ? new byte[0] : entry.payload())
                        : null;
                if (payload != null && !payload.contains(searched)) {
                    continue;
                }
                CommandResult answer = new CommandResult()
                        .with("index", entry.index())
                        .with("epoch", entry.epoch())
                        .with("timestamp", entry.timestamp())
                        .with("kind", entry.isOutcomeRecord() ? "OUTCOMES" : entry.kind())
                        .with("session", entry.sessionId())
                        .with("sequence", entry.sequence())
                        .with("bytes", entry.payload().length);
                if (arguments.has("--payload")) {
                    answer.with("payload", HexFormat.of().formatHex(entry.payload()));
                }
                if (skipped.contains(entry.index(), entry.epoch())) {
                    answer.with("skipped", true);
                }
                if (payload != null) {
                    answer.withAll(
                            output.isJson() ? payload.fields() : new CommandResult().with("text", payload.words()));
                }
                item(answer);
            }
        }
    }

    /** Prints an item on its own line, also in JSON. */
    private void item(CommandResult answer) {
        output.part(output.isJson() ? (isFirst ? "" : ",") + answer.json() : answer.line());
        isFirst = false;
    }
}
