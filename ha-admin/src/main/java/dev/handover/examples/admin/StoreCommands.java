package dev.handover.examples.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.StoreCopy;
import java.io.IOException;

/** Moves a stopped cluster from ZooKeeper to voters, or back. */
final class StoreCommands {
    private final Arguments arguments;
    private final Output output;

    StoreCommands(Arguments arguments, Output output) {
        this.arguments = arguments;
        this.output = output;
    }

    ExitCode copy() throws IOException, RecoveryRefusedException {
        String to = arguments.required("--to");
        if (!to.equals("voters") && !to.equals("zookeeper")) {
            throw new IllegalArgumentException("--to '" + to + "' is neither 'voters' nor 'zookeeper'");
        }
        boolean toVoters = to.equals("voters");
        try (ConfigurationStore zooKeeper = Store.zooKeeper(arguments);
                ConfigurationStore voters = Store.voters(arguments)) {
            StoreCopy.Result result =
                    StoreCopy.run(toVoters ? zooKeeper : voters, toVoters ? voters : zooKeeper, Store.PATIENCE);
            boolean alreadyDone = result.groups().isEmpty();
            output.print(new Answer()
                    .with("to", to)
                    .with("groups", result.groups())
                    .with("records", result.records())
                    .with("alreadyDone", alreadyDone));
            output.say((alreadyDone ? "This was done already; nothing was changed." : "Done.")
                    + " Stop the witnesses, and start all nodes with "
                    + (toVoters ? "HaNode.Builder.voters" : "ZooKeeper as their configurationStore")
                    + ". One that still has the old setting refuses to continue.");
            return ExitCode.DONE;
        }
    }
}
