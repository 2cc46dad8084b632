package dev.handover.replication.internal.recover;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.StoreCopy;
import dev.handover.replication.recovery.internal.Succession;
import java.io.IOException;
import java.util.Objects;

/**
 * {@code ha-admin store move} between voters and a database or ZooKeeper: {@link StoreCopy} with the files of stopped
 * voters. It may be interrupted anywhere, and then be repeated. Blocks.
 */
public final class StoreMove {
    private final RecoverySession session;
    private final ConfigurationStore service;
    private final VoterFiles files;
    private final MemoryStore voters;

    private StoreMove(RecoverySession session) {
        this.session = session;
        service = Objects.requireNonNull(session.settings.service(), "service");
        files = new VoterFiles(session.hosts.surveys().values());
        voters = session.storeOf(files);
    }

    /**
     * Runs the command on this host, and returns its result in words.
     *
     * @throws RefusalException if nothing was changed
     * @throws IOException if it has failed; the message says whether it has to be repeated
     */
    public static String run(RecoverySettings settings, boolean toVoters, Operator operator) throws IOException {
        String command = "'store move' " + (toVoters ? "to" : "from") + " voters";
        return RecoverySession.run(settings, operator, command, settings.votersLeft(), session -> {
            session.checkNothingRuns();
            StoreMove move = new StoreMove(session);
            return toVoters ? move.toVoters() : move.fromVoters();
        });
    }

    private String toVoters() throws IOException, RecoveryRefusedException {
        return text(StoreCopy.run(service, voters, RecoverySettings.TIMEOUT, this::writeVoters), voters);
    }

    private String fromVoters() throws IOException, RecoveryRefusedException {
        if (!files.isComplete(session.settings.lost().isEmpty())) {
            throw new RefusalException(
                    "these directories do not have the files of most voters, so the configuration may"
                            + " be outdated. Check them, or run 'ha-admin recover' first. Nothing was changed");
        }
        session.running.checkLeaders(
                StoredGroup.readAll(voters), session.hosts.surveys().keySet());
        StoreCopy.Result result = StoreCopy.run(voters, service, RecoverySettings.TIMEOUT);
        if (!result.groups().isEmpty() || !files.canDecide()) {
            writeVoters(); // with the marks that refuse a node which still has the old setting
        }
        return text(result, service);
    }

    private void writeVoters() throws IOException {
        Environment environment = session.settings.environment();
        session.beginChanges();
        session.fenceVoters();
        session.foundVoters(
                voters,
                Objects.requireNonNullElseGet(files.store(), environment::randomUuid),
                Succession.nextGeneration(files.generation(), environment.now()));
    }

    private static String text(StoreCopy.Result result, ConfigurationStore target) {
        String name = target.description().name();
        return (result.groups().isEmpty()
                        ? "This was done already; nothing was changed."
                        : "Done: the groups " + result.groups() + " are moved to " + name + ".")
                + " Start all nodes with " + name + " as their store, in any order. One that still has the old"
                + " setting refuses to continue.";
    }
}
