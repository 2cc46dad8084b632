package dev.handover.admin;

import dev.handover.replication.internal.recover.RefusalException;
import dev.handover.replication.internal.recover.RestoreRequest;
import dev.handover.replication.recovery.internal.RecoverLine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes complete command lines that follow a restore into the database, or replace a refused one.
 *
 * @param place the archive, as the operator has named it
 */
record RestoreLines(Arguments arguments, String place, boolean isRecovery) {
    private static final List<String> CHOICE = List.of("--at", "--group", "--lineage", Archives.KEYS, "--by");
    private static final List<String> FLAGS = List.of(RestoreRequest.COPY, "--dry-run");

    /** Checks the arguments of a command for nodes with data directories. */
    static void refuseCopy(Arguments arguments) {
        if (arguments.has(RestoreRequest.COPY)) {
            throw new IllegalArgumentException(
                    RestoreRequest.COPY + " is for disposable instances. With data directories, name a --lineage");
        }
    }

    /** Returns the message, and a line for each command that is possible. */
    String explained(RefusalException refusal) {
        StringBuilder text = new StringBuilder(String.valueOf(refusal.getMessage()));
        for (RefusalException.Offer offer : refusal.offers()) {
            boolean recovers = isRecovery && !offer.isRestore();
            Map<String, String> options = new LinkedHashMap<>();
            options.put(recovers ? "--archive" : Archives.OPTION, place);
            CHOICE.stream().filter(arguments::has).forEach(name -> options.put(name, arguments.required(name)));
            FLAGS.stream().filter(arguments::has).forEach(name -> options.put(name, ""));
            offer.options()
                    .forEach((name, value) -> options.merge(
                            name, value, (typed, other) -> name.equals("--lineage") ? typed + "," + other : other));
            text.append(". ")
                    .append(offer.purpose())
                    .append(", run ")
                    .append(line(recovers ? "recover" : "archive restore", options));
        }
        return text.toString();
    }

    /** Returns a command for the same database and cluster, in quotes. */
    String line(String command, Map<String, String> given) {
        Map<String, String> options = new LinkedHashMap<>(given);
        for (String name : List.of(Database.OPTION, Database.DRIVER)) {
            if (arguments.has(name)) {
                options.put(name, arguments.required(name));
            }
        }
        options.putIfAbsent("--cluster", Database.cluster(arguments));
        StringBuilder line = new StringBuilder("'ha-admin " + command);
        options.forEach((name, value) ->
                line.append(' ').append(name).append(value.isEmpty() ? "" : " " + RecoverLine.quoted(value)));
        return line.append('\'').toString();
    }
}
