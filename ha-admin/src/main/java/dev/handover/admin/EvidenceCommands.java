package dev.handover.admin;

import dev.handover.continuity.Continuity;
import dev.handover.continuity.EvidenceCheck;
import dev.handover.continuity.EvidenceKey;
import dev.handover.coordination.ConfigurationStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;

/** Exports and verifies the records of failovers, which serve as evidence for others. */
final class EvidenceCommands {
    private static final long MAX_BYTES = 256L << 20;

    private final Arguments arguments;
    private final Output output;

    EvidenceCommands(Arguments arguments, Output output) {
        this.arguments = arguments;
        this.output = output;
    }

    ExitCode export(ConfigurationStore store) throws IOException {
        Continuity continuity = Store.answer(Continuity.read(store.records()), store);
        String records = continuity.export();
        if (output.isJson()) {
            output.print(
                    new CommandResult().with("export", shown(records)).with("checkpoint", continuity.checkpoint()));
        } else {
            shown(records).lines().forEach(output::part);
            output.say("Keep this checkpoint elsewhere, 'evidence verify' needs it: " + continuity.checkpoint());
        }
        return ExitCode.DONE;
    }

    /** Prints the records of an election's file or of an earlier export. Needs no cluster. */
    ExitCode export(List<String> files) throws IOException {
        String records = shown(text(onlyFile("evidence export", files)));
        if (output.isJson()) {
            output.print(new CommandResult().with("export", records));
        } else {
            records.lines().forEach(output::part);
        }
        return ExitCode.DONE;
    }

    private String shown(String records) {
        return arguments.has("--csv") ? Continuity.csv(records) : records;
    }

    private Path onlyFile(String command, List<String> files) {
        if (files.size() != 1) {
            throw new IllegalArgumentException("expected one FILE after '" + command + "'");
        }
        return arguments.host().path(files.get(0));
    }

    /** Verifies an export. Needs no cluster. */
    ExitCode verify(List<String> files) throws IOException {
        Path file = onlyFile("evidence verify", files);
        String checkpoint = arguments.get("--checkpoint");
        String keyFile = arguments.get("--key");
        List<PublicKey> keys = keyFile == null
                ? List.of()
                : EvidenceKey.readPublic(arguments.host().path(keyFile));
        String known = checkpoint == null ? "" : checkpoints(checkpoint);
        EvidenceCheck check = EvidenceCheck.of(text(file), known, keys);
        CommandResult answer = new CommandResult()
                .with("file", files.get(0))
                .with("lines", check.records())
                .with("firstRecord", check.first())
                .with("lastRecord", check.last());
        if (!keys.isEmpty()) {
            answer.with("signedFrom", check.signedFrom());
        }
        output.print(answer.with("verified", check.problem() == null)
                .with("record", check.record())
                .with("finding", check.problem()));
        if (check.problem() != null) {
            output.complain(check.problem());
            return ExitCode.PROBLEMS;
        } else if (known.isEmpty()) {
            output.say("without --checkpoint, records that were cut off at the end are not found"
                    + (keys.isEmpty() ? ", nor a chain that was written again" : ""));
        }
        return ExitCode.DONE;
    }

    /**
     * Returns the checkpoint, or the content of the file with that name. Such a file may be a log, which has a
     * checkpoint for each record.
     */
    private String checkpoints(String given) throws IOException {
        if (given.isBlank()) {
            throw new IllegalArgumentException("--checkpoint is empty");
        }
        try {
            Path file = arguments.host().path(given);
            return Files.exists(file) ? text(file) : given;
        } catch (InvalidPathException e) {
            return given;
        }
    }

    private static String text(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is no file");
        } else if (Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " has more than 256 MiB; take the lines with 'checkpoint' out of it");
        }
        return EvidenceCheck.text(file);
    }
}
