package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.SharedTable;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.GroupRemoval;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The command {@code store reset-copy}, which removes a cluster's state from a copy of its database. */
final class CopyReset {
    static final String CLONE = "--clone";
    static final String CONFIRMATION = "--yes-i-lose-data";

    private static final String UNCHANGED = ". Nothing was changed";

    private final Arguments arguments;
    private final Output output;
    private final BufferedReader in;

    CopyReset(Arguments arguments, Output output, BufferedReader in) {
        this.arguments = arguments;
        this.output = output;
        this.in = in;
    }

    ExitCode run() throws IOException, RefusedException, RecoveryRefusedException {
        if (!arguments.isTyped(Database.OPTION)) {
            throw new IllegalArgumentException(Database.OPTION + " is missing: the JDBC URL of the copy. This command"
                    + " does not take it from the settings, which usually name the original");
        }
        Database.findCluster(arguments);
        String cluster = Database.cluster(arguments);
        Database database = new Database(arguments);
        try (DatabaseStore store = database.store(false)) {
            checkIsCopy(store, cluster);
            checkNothingRuns(store);
            confirm(cluster);
            if (!arguments.has(CONFIRMATION)) {
                checkNothingRuns(store); // again, because the question can take any time
            }
        }
        database.deleteMembers();
        List<GroupId> groups;
        // Another store, because the first one would report the deleted rows as a restored backup.
        try (DatabaseStore store = database.store(false)) {
            groups = Store.answer(store.groups(), store);
            for (GroupId group : groups) { // the notes keep epochs above those in the copied rows of fences
                GroupRemoval.plan(group, store, List.of(), Store.TIMEOUT).carryOut(group.value());
            }
        }
        database.deleteState();
        output.print(new CommandResult().with("cluster", cluster).with("groups", groups));
        output.say("Done. The next instance starts empty. Nodes with data directories need"
                + " empty ones. If the instances have an archive outside the database, give them their own.");
        return ExitCode.DONE;
    }

    private void checkIsCopy(DatabaseStore store, String cluster) throws IOException, RefusedException {
        if (Store.answer(store.groups(), store).isEmpty()
                && Store.answer(store.records().names(), store).isEmpty()) {
            throw new RefusedException("the database has no cluster '" + cluster + "'; check --cluster" + UNCHANGED);
        }
        if (!Store.answer(new DatabaseOrigin(DatabaseRegisters.of(store)).isCopy(), store) && !arguments.has(CLONE)) {
            checkNothingRuns(store);
            throw new RefusedException("nothing shows that this database is a copy, so it may be the original of"
                    + " cluster '" + cluster + "'. A clone, a branch, a copy with the original's name, one that has"
                    + " been in use for a day, and a dump of an earlier release look the same. Check " + Database.OPTION
                    + ", and for these add " + CLONE
                    + UNCHANGED);
        }
    }

    private void confirm(String cluster) throws IOException, RefusedException {
        output.say("This deletes all groups, records and archived state of cluster '" + cluster + "' in "
                + arguments.required(Database.OPTION) + ". It cannot be undone.");
        String typed = arguments.get(CONFIRMATION);
        if (typed == null) {
            output.say("Type the cluster's name to go on:");
            typed = Objects.requireNonNullElse(in.readLine(), "").strip();
        }
        if (!typed.equals(cluster)) {
            throw new RefusedException("'" + typed + "' is not the cluster's name, " + cluster + UNCHANGED);
        }
    }

    /** A fresh copy still lists the original's nodes, but they do not renew their rows there. */
    private void checkNothingRuns(DatabaseStore store) throws IOException, RefusedException {
        SharedTable table = DatabaseRegisters.of(store).members().sharedTable();
        Map<NodeId, CompletableFuture<Boolean>> renewals = new LinkedHashMap<>();
        for (Member member : Nodes.announced(store)) {
            renewals.put(member.node(), table.awaitWritten(member.node()));
        }
        for (Map.Entry<NodeId, CompletableFuture<Boolean>> renewal : renewals.entrySet()) {
            if (Store.answer(renewal.getValue(), store)) {
                throw new RefusedException("node " + renewal.getKey() + " is running on this database. If that is the"
                        + " copy, stop its instances first. Otherwise correct " + Database.OPTION + UNCHANGED);
            }
        }
    }
}
