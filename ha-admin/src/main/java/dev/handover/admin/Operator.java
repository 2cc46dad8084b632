package dev.handover.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.ops.internal.overview.ActionLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The person who runs the tool, and their entries in the cluster's timeline. */
record Operator(Arguments arguments) {
    /** Only these are recorded, because others can contain addresses and paths. */
    private static final List<String> VALUES =
            List.of("--service", "--group", "--node", "--to", "--approve", "--index", "--for");

    private static final List<String> FLAGS =
            List.of("--resume", "--abort", "--back", "--keep", "--dry-run", "--deploy");

    /** Returns the name for the records. */
    String name() {
        String given = arguments.get("--by");
        if (given != null && given.isBlank()) {
            throw new IllegalArgumentException("--by is empty; it is recorded, so that others understand it later");
        }
        return given == null
                ? "ha-admin of " + System.getProperty("user.name", "unknown")
                : given.replaceAll("[\\r\\n]+", " ");
    }

    /** Records a command that was carried out. If that fails, the command has still succeeded. */
    void record(ConfigurationStore store, String command, Output output) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(arguments.words());
        VALUES.stream().filter(arguments::has).forEach(option -> words.add(option + " " + arguments.get(option)));
        FLAGS.stream().filter(arguments::has).forEach(words::add);
        try {
            Store.answer(
                    new ActionLog(store.records())
                            .append(ActionLog.entry(
                                    Environment.ofHolder(store).now(), name(), String.join(" ", words), true)),
                    store);
        } catch (IOException e) {
            output.say("done, but missing from the timeline: " + e.getMessage());
        }
    }
}
