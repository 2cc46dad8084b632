package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.Member;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.RecoverAdvice;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import java.util.List;
import org.slf4j.Logger;

/**
 * Detects at the start that the configuration store has the group, but all logs that were in sync are missing, because
 * their nodes run with other data directories. Such a group cannot have a leader before one of these nodes is started
 * with its old directory, so the replica reports it immediately. On the event loop, except where noted.
 */
final class LostCopies {
    private static final Logger LOG = Loggers.of(LostCopies.class);

    private final ReplicaContext replica;
    private volatile String warning = "";

    LostCopies(ReplicaContext replica) {
        this.replica = replica;
    }

    /**
     * Stops an empty replica if all in-sync logs are missing and one of them belonged to this node. Other nodes wait,
     * because they are rebuilt as soon as there is a leader.
     */
    void stopIfAllLost(Standing now, long lastIndex) {
        Configuration configuration = now.configuration();
        if (lastIndex != 0
                || now.role() != Role.LEARNER
                || now.fault() != null
                || configuration == null
                || replica.guarantees().isReplaceable(configuration)
                || !replica.node().hasUniqueId() // another process with this id may have the log
                || !configuration.inSync().stream().allMatch(this::isMissing)) {
            warning = "";
            return;
        }
        boolean own = configuration.inSync().stream().anyMatch(this::isOfThisNode);
        String explained = explained(configuration.inSync(), own);
        if (own) {
            replica.node().disk().abandonEmpty(replica.logWrites(), explained);
        } else if (!explained.equals(warning)) {
            warning = explained;
            LOG.warn("{} {}", replica.label(), explained);
        }
    }

    /**
     * Returns why the group has no leader, if this replica waits for a log that is missing; empty otherwise. Any
     * thread.
     */
    String warning() {
        return warning;
    }

    private boolean isOfThisNode(ReplicaId copy) {
        return copy.node().equals(replica.self().node());
    }

    /** Returns whether the node of this copy is running with another log. */
    private boolean isMissing(ReplicaId copy) {
        if (isOfThisNode(copy)) {
            return !copy.logId().equals(replica.self().logId());
        }
        return replica.node().members().stream()
                .filter(member -> member.node().equals(copy.node()))
                .map(Member::logs)
                .anyMatch(logs -> {
                    var log = logs.get(replica.group());
                    return log != null && !log.equals(copy.logId());
                });
    }

    private String explained(List<ReplicaId> copies, boolean own) {
        boolean one = copies.size() == 1;
        String what = one
                ? "The only copy of group " + replica.group() + " is the one of node "
                        + copies.get(0).node() + " (log " + copies.get(0).logId() + "), and that node"
                : "All copies of group " + replica.group() + " that were in sync (" + copies
                        + ") are missing: each of these nodes";
        String here = own
                ? " was started with another data directory: " + replica.node().directoryOf(replica.group())
                        + " holds a new, empty log. "
                : " was started with another data directory. ";
        String remedy = one
                ? "Start node " + copies.get(0).node() + " with the directory that has the data"
                : "Start at least one of them with the directory that has its data";
        String then = !own
                ? ". This node waits, and continues by itself when the group has a leader"
                : one ? "" : ", and restart this node";
        return what + here + remedy + "; after a restore, that is the one that was restored" + then
                + ". Only if no such directory is left, " + RecoverAdvice.of(replica)
                + ". It uses an older copy or the archive. Without any, --begin-empty gives up"
                + " everything that the group"
                + " has stored";
    }
}
