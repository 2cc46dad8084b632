package dev.handover.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.StoreCopy;
import java.io.IOException;
import java.util.List;

/** Moves a stopped cluster from one of voters, ZooKeeper and a database to another. */
final class StoreCommands {
    private static final String VOTERS = "voters";
    private static final String ZOOKEEPER = "zookeeper";
    private static final List<String> KINDS = List.of(VOTERS, ZOOKEEPER, "database");

    private final Arguments arguments;
    private final Output output;

    StoreCommands(Arguments arguments, Output output) {
        this.arguments = arguments;
        this.output = output;
    }

    /** Returns the kind of store that the nodes shall use. */
    String target() {
        String to = arguments.required("--to");
        if (!KINDS.contains(to)) {
            throw new IllegalArgumentException("--to '" + to + "' is none of 'voters', 'zookeeper' and 'database'");
        }
        return to;
    }

    ExitCode copy() throws IOException, RecoveryRefusedException {
        String to = target();
        String from = source(to);
        try (ConfigurationStore source = open(from, false);
                ConfigurationStore target = open(to, true)) {
            StoreCopy.Result result = StoreCopy.run(source, target, Store.TIMEOUT);
            boolean alreadyDone = result.groups().isEmpty();
            output.print(new CommandResult()
                    .with("to", to)
                    .with("groups", result.groups())
                    .with("records", result.records())
                    .with("alreadyDone", alreadyDone));
            output.say((alreadyDone ? "This was done already; nothing was changed." : "Done.")
                    + (arguments.has("--voters") ? " Stop the witnesses, and start" : " Start") + " all nodes with "
                    + setting(to) + ". One that still has the old setting refuses to continue.");
            return ExitCode.DONE;
        }
    }

    /** Returns the one other kind of store that the command line names. */
    String source(String to) {
        List<String> others = KINDS.stream().filter(kind -> !kind.equals(to)).toList();
        List<String> named =
                others.stream().filter(kind -> arguments.has("--" + kind)).toList();
        if (named.size() != 1) {
            throw new IllegalArgumentException("--" + others.get(1) + (named.isEmpty() ? " or --" : " and --")
                    + others.get(0) + (named.isEmpty() ? " is missing" : " exclude each other")
                    + ": give the store that the nodes have used");
        }
        arguments.required("--" + to);
        return named.get(0);
    }

    ConfigurationStore open(String kind, boolean isTarget) throws IOException {
        return switch (kind) {
            case VOTERS -> Store.voters(arguments);
            case ZOOKEEPER -> Store.zooKeeper(arguments, isTarget);
            default -> new Database(arguments).store(isTarget);
        };
    }

    private static String setting(String kind) {
        return switch (kind) {
            case VOTERS -> "HaNode.Builder.voters";
            case ZOOKEEPER -> "ZooKeeper as their configurationStore";
            default -> "HaNode.Builder.database, and with their ids and data directories";
        };
    }
}
