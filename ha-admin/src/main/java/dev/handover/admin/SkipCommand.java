package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.EntrySkip;
import dev.handover.replication.recovery.internal.StoppedEntry;
import dev.handover.replication.register.internal.GroupKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes a group skip the entry at which all of its replicas have stopped. */
final class SkipCommand {
    /**
     * Longest wait for all replicas to stop at the entry, since a supervisor may be restarting the nodes repeatedly.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final ConfigurationStore store;
    private final LiveCommands live;
    private final BufferedReader in;
    private final Output output;
    private final Environment environment;

    /**
     * Creates the command.
     *
     * @param in input from which the operator's confirmation is read
     */
    SkipCommand(ConfigurationStore store, LiveCommands live, BufferedReader in, Output output) {
        this.store = store;
        this.live = live;
        this.in = in;
        this.output = output;
        environment = Environment.ofHolder(store);
    }

    /**
     * Skips the entry.
     *
     * @param confirmation the group's name; null to ask the operator for it
     */
    CommandResult run(GroupId group, long index, @Nullable String confirmation)
            throws IOException, RefusedException, RecoveryRefusedException {
        long epoch = epochOf(group, index);
        output.say("Group " + group + " will never apply the command at index " + index + " of epoch " + epoch
                + ", on any replica. Its caller may have been told that the outcome is unknown. "
                + "This cannot be undone.");
        String typed = confirmation;
        if (typed == null) {
            output.say("Type the group's name to go on:");
            typed = Objects.requireNonNullElse(in.readLine(), "").strip();
        }
        Configuration announced = new EntrySkip(store, group, Store.TIMEOUT).carryOut(index, epoch, typed);
        output.say("Done. Restart all nodes of the group.");
        return Store.describe(group, announced);
    }

    /** Waits until every in-sync replica has stopped at the entry, and returns the entry's epoch. */
    private long epochOf(GroupId group, long index) throws IOException, RefusedException {
        long deadline = environment.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Configuration configuration = Store.configuration(store, group);
            List<ReplicaId> inSync = configuration.inSync();
            Map<String, Map<String, String>> states = live.states(group);
            StoppedEntry archived = stoppedInArchive(group, configuration, states, index);
            if (archived != null) {
                return archived.epoch();
            }
            List<String> epochs = new ArrayList<>();
            String problem = "";
            boolean applied = false;
            int waiting = 0;
            for (ReplicaId replica : inSync) {
                Map<String, String> state = states.get(replica.node().value());
                if (state == null || state.containsKey("problem")) {
                    problem = "node " + replica.node() + " is in sync and cannot be asked ("
                            + (state == null
                                    ? "it is not announced in "
                                            + store.description().name()
                                    : state.get("problem"))
                            + "): start it, so that it is known whether it stops there, too";
                } else if (!String.valueOf(index).equals(state.get("failedIndex"))) {
                    problem = "the replica on node " + replica.node() + " has not stopped at index " + index + ": "
                            + (state.containsKey("failedIndex")
                                    ? "it has stopped at index " + state.get("failedIndex")
                                    : "role " + state.get("role") + ", applied " + state.get("appliedIndex"));
                    applied |= Long.parseLong(state.getOrDefault("appliedIndex", "0")) >= index;
                    waiting += state.containsKey("failedIndex") ? 0 : 1;
                } else {
                    epochs.add(state.get("failedEpoch"));
                }
            }
            // The last replica cannot lead alone if commits do not wait for all, so it may never reach the entry.
            boolean lastWaits =
                    configuration.commitsWithoutOne() && !applied && waiting == 1 && epochs.size() == inSync.size() - 1;
            if ((problem.isEmpty() || lastWaits) && epochs.stream().distinct().count() == 1) {
                return Long.parseLong(epochs.get(0));
            }
            if (applied || environment.nanoTime() - deadline > 0) {
                throw new RefusedException(problem
                        + ". An entry is skipped only if every in-sync replica stops at it: one that has applied "
                        + "it would differ from the others."
                        + " Nothing was changed");
            }
            Pause.sleep(environment, PAUSE, "interrupted; nothing was changed");
        }
    }

    /**
     * Returns the entry if the in-sync replicas of a disposable group are gone, and an instance that was to continue
     * the group has stopped at it; null otherwise.
     */
    private @Nullable StoppedEntry stoppedInArchive(
            GroupId group, Configuration configuration, Map<String, Map<String, String>> states, long index)
            throws IOException, RefusedException {
        if (!Store.answer(GroupKind.isDisposable(store, group), store)) {
            return null;
        }
        String wanted = String.valueOf(index);
        List<Map<String, String>> members = configuration.inSync().stream()
                .map(replica -> states.get(replica.node().value()))
                .filter(Objects::nonNull)
                .toList();
        if (members.stream().anyMatch(state -> !wanted.equals(state.get("failedIndex")))) {
            return null;
        }
        for (Map.Entry<String, Map<String, String>> state : states.entrySet()) {
            if (Long.parseLong(state.getValue().getOrDefault("appliedIndex", "0")) >= index) {
                throw new RefusedException("node " + state.getKey() + " has applied the entry at index " + index
                        + ", and can continue the group. Nothing was changed");
            }
        }
        if (!members.isEmpty()) { // the others have ended, and cannot return
            return new StoppedEntry(index, Long.parseLong(members.get(0).get("failedEpoch")));
        }
        StoppedEntry stopped = Store.answer(StoppedEntry.read(store, group, configuration), store)
                .orElse(null);
        if (stopped == null || stopped.index() != index) {
            throw new RefusedException((stopped == null
                            ? "no in-sync instance of group " + group + " runs, and no new one has stopped at an entry."
                                    + " Start an instance, which names the entry in its log"
                            : "the last instance has stopped at index " + stopped.index() + ", not at " + index)
                    + ". Nothing was changed");
        }
        return stopped;
    }
}
