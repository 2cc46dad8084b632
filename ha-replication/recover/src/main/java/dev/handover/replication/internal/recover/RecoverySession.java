package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.UUID;

/**
 * The frame of a command on one host: it locks the directories, finds out whether this process decides, and gathers
 * what all hosts have. Blocks.
 */
final class RecoverySession {
    /** The part of a command that only the deciding process runs. */
    interface Decision {
        /** Returns the result in words. */
        String carryOut(RecoverySession session) throws IOException, RecoveryRefusedException;
    }

    final RecoverySettings settings;
    final Operator operator;
    final RecoveryHosts hosts;
    final RunningNodes running;
    private boolean isChanging;

    private RecoverySession(RecoverySettings settings, Operator operator, RecoveryHosts hosts) {
        this.settings = settings;
        this.operator = operator;
        this.hosts = hosts;
        running = new RunningNodes(settings, operator);
    }

    /**
     * Runs the command on this host, and returns its result in words.
     *
     * @param command its name, with the options that must be the same on all hosts
     * @param needed the nodes whose directories are needed at least. The process that has the first one decides
     */
    static String run(
            RecoverySettings settings, Operator operator, String command, SortedSet<NodeId> needed, Decision decision)
            throws IOException {
        NodeId first = needed.first();
        try (Host host = new Host(settings, operator, command)) {
            host.open();
            if (!settings.directories().containsKey(first)) {
                try (Board board = board(settings, operator, first, false)) {
                    return new Helper(settings.environment(), host, board, operator).serve(first, settings.timeout());
                }
            }
            try (RecoveryHosts hosts =
                    new RecoveryHosts(settings, operator, host, () -> board(settings, operator, first, true))) {
                return new RecoverySession(settings, operator, hosts).decide(needed, decision);
            }
        }
    }

    private static Board board(RecoverySettings settings, Operator operator, NodeId first, boolean decides)
            throws IOException {
        Voters voters = settings.voters();
        return voters == null
                ? new StoreBoard(Objects.requireNonNull(settings.service(), "service"))
                : NetworkBoard.open(
                        settings,
                        operator,
                        Objects.requireNonNull(voters.addresses().get(first), "address"),
                        decides);
    }

    private String decide(SortedSet<NodeId> needed, Decision decision) throws IOException {
        String result;
        try {
            running.checkVoters(null);
            hosts.gather(needed);
            result = decision.carryOut(this);
        } catch (IOException | RecoveryRefusedException | UncheckedIOException | IllegalArgumentException e) {
            IOException failure = explained(e);
            try {
                hosts.end(Order.Step.FAILED, String.valueOf(failure.getMessage()));
            } catch (IOException also) {
                failure.addSuppressed(also);
            }
            throw failure;
        }
        hosts.end(Order.Step.DONE, result);
        return result;
    }

    private IOException explained(Exception e) {
        if (isChanging) {
            return new IOException(
                    IoErrors.reason(e) + ". The command is not complete: start no node, and repeat it", e);
        } else if (e instanceof IOException failure) {
            return failure;
        }
        return e instanceof UncheckedIOException
                ? new IOException(IoErrors.reason(e), e)
                : new RefusalException(String.valueOf(e.getMessage()));
    }

    /** Refuses if a node runs. Time may have passed since the last check, for instance while the operator has read. */
    void checkNothingRuns() throws IOException {
        if (settings.voters() != null) {
            running.checkVoters(hosts.hasBoard() ? settings.votersLeft().first() : null);
        }
        if (settings.service() != null) {
            running.checkAnnounced(settings.service(), hosts.surveys().keySet());
        }
    }

    /** Notes that a failure from now on may leave changes behind. */
    void beginChanges() {
        isChanging = true;
    }

    /** Returns the registers in these files. */
    MemoryStore storeOf(VoterFiles files) {
        MemoryStore store = new MemoryStore(settings.environment(), "--voters " + settings.voters());
        files.copyTo(store);
        return store;
    }

    /** Takes the votes from all old files, so that the old store cannot decide when a new one begins. */
    void fenceVoters() throws IOException {
        hosts.order(Order.Step.FENCE, List.of(), List.of(), "");
    }

    /**
     * Founds a store with these registers on the voters that take part. The others get their votes by V10.
     *
     * @param family the id that the store replaces
     */
    void foundVoters(MemoryStore store, UUID family, long generation) throws IOException {
        Environment environment = settings.environment();
        List<VoterList.Seat> seats = settings.votersLeft().stream()
                .map(node -> new VoterList.Seat(node, environment.randomUuid()))
                .toList();
        VoterList list =
                new VoterList(Succession.after(family, generation, environment.randomUuid()), 1, seats, List.of());
        hosts.order(Order.Step.FOUND, List.of(), store.asFile(list), "");
    }
}
