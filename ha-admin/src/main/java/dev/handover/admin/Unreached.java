package dev.handover.admin;

import dev.handover.ops.OpsVerdict;
import dev.handover.ops.internal.verdict.Verdicts;
import dev.handover.replication.internal.values.VotersAwayException;
import dev.handover.replication.recovery.internal.RecoverLine;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;

/** The advice for a cluster whose configuration store cannot be read. */
final class Unreached {
    private static final String VOTERS = "--voters";
    private static final String ZOOKEEPER = "--zookeeper";
    private static final String ANY_NODE = "ha-admin recover NODE=DATA_DIRECTORY";
    private static final List<String> TLS = List.of("--tls-certificate", "--tls-key", "--tls-trust");

    private Unreached() {}

    /** Returns the verdict after this failure to read the store. */
    static OpsVerdict verdict(Arguments arguments, IOException failure) {
        if (failure.getCause() instanceof VotersAwayException away) {
            String command = recover(arguments, away);
            return away.connected().isEmpty()
                    ? Verdicts.withoutNodes("", command)
                    : Verdicts.withoutMostVoters(command);
        } else if (arguments.has(Database.OPTION)) {
            return Verdicts.withoutDatabase(ANY_NODE + options(arguments));
        } else if (arguments.has(ZOOKEEPER)) {
            return Verdicts.withoutStore(ANY_NODE + options(arguments));
        } else if (!arguments.has(VOTERS) && failure.getCause() instanceof ConnectException) {
            return Verdicts.withoutNodes(
                    "Only " + arguments.get(Locator.OPTION) + " was asked, so the store is not known. Below, give"
                            + " --voters, --database or --zookeeper as in the settings of the nodes.",
                    ANY_NODE + " --voters NODE=HOST:PORT,..." + options(arguments));
        }
        return Verdicts.withoutStore("");
    }

    /** Returns the command line of a recovery without the voters that do not answer, unless none does. */
    static String recover(Arguments arguments, VotersAwayException away) {
        if (away.connected().isEmpty()) {
            return ANY_NODE + options(arguments);
        }
        return "ha-admin recover " + away.connected().get(0) + "=DATA_DIRECTORY"
                + (away.absent().isEmpty() ? "" : " --lost " + String.join(",", away.absent()))
                + options(arguments);
    }

    private static String options(Arguments arguments) {
        StringBuilder options = new StringBuilder();
        if (arguments.has(Database.OPTION)) { // the URL may have a password
            options.append(" " + Database.OPTION + " JDBC_URL");
        }
        List.of(VOTERS, ZOOKEEPER, "--cluster").forEach(option -> append(options, arguments, option));
        if (!"default".equals(arguments.get("--node-cluster"))) {
            append(options, arguments, "--node-cluster");
        }
        TLS.stream().filter(arguments::isTyped).forEach(option -> append(options, arguments, option));
        return options.toString();
    }

    private static void append(StringBuilder options, Arguments arguments, String option) {
        if (arguments.has(option)) {
            options.append(' ').append(option).append(' ').append(RecoverLine.quoted(arguments.required(option)));
        }
    }
}
