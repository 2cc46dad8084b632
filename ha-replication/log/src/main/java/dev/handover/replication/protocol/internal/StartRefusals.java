package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replica's disk with the group's configuration (R12, R22). The messages say what an operator has to do if
 * the two do not belong together. Null means that the replica may start.
 */
final class StartRefusals {
    private static final String GAVE_WAY = "This site has given way to the other one. Restart this node: it then keeps"
            + " this log in a directory left-N, and follows the other site with a new one";

    private StartRefusals() {}

    /** The store has recorded a later start than this one. */
    static String rolledBack(ReplicaId self, long bootCounter, long recorded, @Nullable Configuration configuration) {
        String evidence = recorded == ConfigurationStore.CONDEMNED
                ? "that was found at an earlier start of " + self
                : "this is start " + bootCounter + " of " + self + ", but start " + recorded + " was recorded before";
        return "The data directory was rolled back or copied: " + evidence
                + ". What it had acknowledged since may be missing. " + RebuildAdvice.of(configuration, self);
    }

    static @Nullable String contradiction(ReplicaState state, Configuration configuration) {
        if (state.lineage != null && !state.lineage.equals(configuration.lineage())) {
            if (configuration.followsOtherSite()) {
                return GAVE_WAY;
            }
            return "The data directory belongs to lineage " + state.lineage + ", the group's configuration to lineage "
                    + configuration.lineage()
                    + ": its history was replaced by a forced recovery, or this is another group's data. "
                    + "To follow the group, " + RebuildAdvice.REPLACE_DIRECTORY;
        }
        return configuration.epoch() >= state.highestEpoch
                ? null
                : "The group's configuration is at epoch " + configuration.epoch()
                        + ", but this replica has seen epoch "
                        + state.highestEpoch
                        + ": the configuration store was rolled back or replaced. Give it its newest state"
                        + " back. If that is lost, "
                        + RebuildAdvice.RECOVER;
    }

    /** R22: a learner never leads. */
    static @Nullable String lastLearner(ReplicaState state, Configuration configuration) {
        return state.options.learner() && configuration.inSync().equals(List.of(state.self))
                ? "This replica is the last one in sync, and is set to be a learner, which never leads: "
                        + "the group would have no leader. Start it without that setting, bring another replica in sync, "
                        + "and then start this one as a learner"
                : null;
    }

    /** There is no configuration. Only a replica without data may create the group. */
    static @Nullable String unknownGroup(ReplicaState state) {
        return state.lineage == null && state.highestEpoch == 0 && state.log.lastIndex() == 0
                ? null
                : "There is data of lineage " + state.lineage + " up to epoch " + state.highestEpoch
                        + " in the data directory, but the configuration store knows no such group. It points to the wrong"
                        + " cluster, or was wiped: correct the connect string, or give the store its data"
                        + " back. If that is lost, "
                        + RebuildAdvice.RECOVER
                        + ". With a database or ZooKeeper, add --nodes with the ids of all nodes";
    }

    /** A running replica has received a configuration of another lineage. */
    static String replacedHistory(ReplicaState state, Configuration configuration) {
        if (configuration.followsOtherSite()) {
            return GAVE_WAY;
        }
        return "The group's history was replaced: the configuration is now of lineage " + configuration.lineage()
                + ", this replica's data of " + state.lineage
                + ". To follow the group, " + RebuildAdvice.REPLACE_DIRECTORY;
    }
}
