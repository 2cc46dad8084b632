package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.replication.register.internal.GroupKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Last resorts, which cannot be undone. The operator confirms each one with the group's name. */
final class RecoveryCommands {
    private static final String CONFIRMATION = "--yes-i-lose-data";

    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;
    private final RecoveryAdvice advice;

    /**
     * Creates the commands.
     *
     * @param in input from which the operator's confirmation is read
     */
    RecoveryCommands(Arguments arguments, Output output, BufferedReader in) {
        this.arguments = arguments;
        this.output = output;
        this.in = in;
        advice = new RecoveryAdvice(arguments, output);
    }

    ExitCode forceRecover(Path directory) throws IOException, RecoveryRefusedException, RefusedException {
        try (ConfigurationStore store = Store.connectForRecovery(arguments);
                ForcedRecovery recovery = plan(directory, store)) {
            boolean done = recovery.isDone();
            if (!done) {
                SiteCommands.checkLeads(store, recovery.group(), recovery.highestEpoch(), arguments);
                if (arguments.has(SiteCommands.OTHER_SITE_WAS_LOST)) {
                    recovery.otherSiteWasLost();
                }
                advice.announce(
                        recovery.firstEpoch(), advice.publishedOtherSite(store), arguments.has("--store-was-lost"));
                output.say("This begins a new history of group " + recovery.group() + ". " + recovery.loss()
                        + ". It cannot be undone, and every other copy of the old history is refused from then on.");
            }
            Configuration made = recovery.carryOut(done ? recovery.group().value() : confirmation());
            output.print(Store.describe(recovery.group(), made).with("alreadyDone", done));
            output.say((done ? "This was done already; nothing was changed." : "Done.") + " Start this node. "
                    + RecoveryAdvice.onOtherNodes(recovery.group()));
            return ExitCode.DONE;
        }
    }

    private ForcedRecovery plan(Path directory, ConfigurationStore store) throws IOException, RecoveryRefusedException {
        boolean storeWasLost = arguments.has("--store-was-lost");
        return arguments.has("--restored-backup")
                ? ForcedRecovery.planFromBackup(
                        directory, store, storeWasLost, others(), dialled(arguments), Store.TIMEOUT)
                : ForcedRecovery.plan(directory, store, storeWasLost, others(), dialled(arguments), Store.TIMEOUT);
    }

    ExitCode forget(List<String> names) throws IOException, RecoveryRefusedException, RefusedException {
        if (names.size() > 1 || (names.size() == 1 && arguments.has("--group"))) {
            throw new IllegalArgumentException("name one group, not " + names);
        }
        GroupId group = GroupId.of(names.isEmpty() ? arguments.required("--group") : names.get(0));
        try (ConfigurationStore store = Store.connectForRecovery(arguments)) {
            SiteCommands.checkLeads(store, group, 0, arguments);
            GroupRemoval removal = GroupRemoval.plan(group, store, dialled(arguments), Store.TIMEOUT);
            if (arguments.has(SiteCommands.OTHER_SITE_WAS_LOST)) {
                removal.otherSiteWasLost();
            }
            advice.announce(removal.firstEpoch(), advice.publishedOtherSite(store), false);
            output.say("This removes group " + group + " from "
                    + store.description().name() + ". " + removal.loss() + ".");
            boolean isDisposable = Store.answer(GroupKind.isDisposable(store, group), store);
            List<String> removed = removal.carryOut(confirmation());
            output.print(new CommandResult().with("group", group).with("removed", removed));
            output.say((removed.isEmpty()
                            ? "There was nothing; " + Store.checkName(store) + "."
                            : isDisposable ? "Done." : "Done. On each node, " + RecoveryAdvice.moveAway(group) + ".")
                    + " The next node that joins starts empty, also if an archive has its history.");
            return ExitCode.DONE;
        }
    }

    private String confirmation() throws IOException {
        String given = arguments.get(CONFIRMATION);
        if (given != null) {
            return given;
        }
        output.say("Type the group's name to go on:");
        return Objects.requireNonNullElse(in.readLine(), "").strip();
    }

    private List<Path> others() throws IOException {
        List<Path> others = new ArrayList<>();
        String given = arguments.get("--other");
        for (String other : given == null ? new String[0] : given.split(",", -1)) {
            Path directory = arguments.host().path(other);
            if (other.isEmpty() || !Files.isDirectory(directory)) {
                throw new IOException("--other " + directory + " is no directory");
            }
            others.add(directory);
        }
        return others;
    }

    /** Returns the addresses in {@code --dial}. */
    static List<InetSocketAddress> dialled(Arguments arguments) {
        return addresses(arguments, "--dial");
    }

    /** Returns the addresses in an option of the form {@code HOST:PORT,…}. */
    static List<InetSocketAddress> addresses(Arguments arguments, String option) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        String given = arguments.get(option);
        for (String address : given == null ? new String[0] : given.split(",", -1)) {
            int colon = address.lastIndexOf(':');
            try {
                addresses.add(new InetSocketAddress(
                        address.substring(0, Math.max(0, colon)), Integer.parseInt(address.substring(colon + 1))));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(option + " '" + address + "': expected HOST:PORT", e);
            }
        }
        return addresses;
    }
}
