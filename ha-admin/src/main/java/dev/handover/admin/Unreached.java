package dev.handover.admin;

import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Words;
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
            String detail = "No failover is possible. The error message has the reason for each voter.";
            String remedy = "If they can return with their data, start them, and restart no other node until then.";
            return away.connected().isEmpty()
                    ? withoutNodes("", command)
                    : blind("Most voters are missing", detail, remedy, Words.ifLost("their data", command), command);
        } else if (arguments.has(Database.OPTION)) { // the tool cannot know whether the instances are disposable
            return withoutStore(
                    "the database",
                    "Start the database, or restore the network to it. If it runs, check this user's rights. ",
                    "Disposable instances have their own recovery in docs/operations/runbook.md. With data directories: "
                            + Words.ifLost("its data"),
                    ANY_NODE + options(arguments));
        } else if (arguments.has(ZOOKEEPER)) {
            return withoutStore("ZooKeeper", "", Words.ifLost("its data"), ANY_NODE + options(arguments));
        } else if (!arguments.has(VOTERS) && failure.getCause() instanceof ConnectException) {
            return withoutNodes(
                    "Only " + arguments.get(Locator.OPTION) + " was asked, so the store is not known. Below, give"
                            + " --voters, --database or --zookeeper as in the settings of the nodes.",
                    ANY_NODE + " --voters NODE=HOST:PORT,..." + options(arguments));
        }
        return withoutStore(arguments.has(VOTERS) ? "the voters" : "the cluster", "", "", "");
    }

    private static OpsVerdict withoutStore(String store, String firstRemedy, String purpose, String recover) {
        String detail = "So no node is found. The operations page of a node that runs knows more.";
        String remedy = "The error message has the reason. While the store can return, restart no node.";
        return blind("ha-admin does not reach " + store, detail, firstRemedy + remedy, purpose, recover);
    }

    private static OpsVerdict withoutNodes(String detail, String recover) {
        String remedy = "Start the nodes. If they run, check the addresses, the network and the secret;"
                + " the error message has the reason.";
        String purpose = "Only if they refuse to start, or their data is lost for good, " + Words.RUN_RECOVER;
        return blind("No node answers", detail, remedy, purpose, recover);
    }

    private static OpsVerdict blind(String title, String detail, String remedy, String purpose, String command) {
        Problem problem = new Problem(State.UNKNOWN, title, detail, remedy, purpose, command);
        return new OpsVerdict("No group is known to serve.", List.of(problem), List.of());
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
