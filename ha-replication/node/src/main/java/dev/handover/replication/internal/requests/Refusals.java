package dev.handover.replication.internal.requests;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.coordination.StoreDescription;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.store.ConfigurationStoreClient;
import dev.handover.replication.internal.values.StoreProblem;
import org.jspecify.annotations.Nullable;

/** Explains to callers why a replica does not serve them, and which node does. Any thread. */
public final class Refusals {
    private final ReplicaContext replica;
    private final ConfigurationStoreClient storeClient;

    public Refusals(ReplicaContext replica, ConfigurationStoreClient storeClient) {
        this.replica = replica;
        this.storeClient = storeClient;
    }

    /**
     * Returns the exception for callers if an operator has removed this node from the group (R22); null otherwise. Any
     * thread.
     */
    public @Nullable HandoverException removal() {
        Configuration configuration = replica.standing().configuration();
        if (configuration == null || !configuration.isRemoved(replica.self().node())) {
            return null;
        }
        NodeId leader = configuration.leader().node();
        return new NotLeaderException(
                replica.label() + " node " + replica.self().node() + " was removed from group " + replica.group()
                        + " by an operator: nothing was done. Use another node, such as the leader " + leader
                        + ", or let this one in again with 'ha-admin member admit'",
                leader,
                replica.node().addressOf(leader),
                replica.node().options().timeouts().failure());
    }

    /** Returns the state in a few words, for messages. */
    public String situation() {
        GroupStatus status = replica.status();
        return "role " + status.role() + ", epoch " + status.epoch() + ", leader "
                + (status.leader() == null ? "unknown" : status.leader()) + ", in sync "
                + (status.configuration() == null
                        ? "unknown"
                        : status.configuration().inSync())
                + (removal() == null ? "" : ", this node was removed by an operator")
                + (status.fault() == null ? "" : ", fault: " + status.fault())
                + (status.stalled() == null ? "" : ", " + status.stalled())
                + storeAnswer(status)
                + replica.node()
                        .refusalOf(
                                status.configuration() == null
                                        ? null
                                        : status.configuration().leader().node());
    }

    private String storeAnswer(GroupStatus status) {
        String waitsFor = storeClient.waitsFor();
        if (!waitsFor.isEmpty()) {
            return ", " + waitsFor;
        } else if (!storeClient.trouble().isEmpty()) {
            return ", configuration store: " + storeClient.trouble();
        }
        return status.configuration() == null ? ", the configuration store has not answered yet" : "";
    }

    /**
     * Returns a refusal that names the leader. The caller should retry after the failure timeout, because another node
     * leads by then if that one has failed.
     */
    public NotLeaderException notLeader(String message) {
        NodeId leader = replica.status().leader();
        return new NotLeaderException(
                replica.label() + message + whyNone() + " (" + situation() + ")",
                leader,
                leader == null ? null : replica.node().addressOf(leader),
                replica.node().options().timeouts().failure());
    }

    /** Returns why the group has no leader, and the remedy, as far as they are known. */
    private String whyNone() {
        String store = storeTrouble();
        String awaited = store.isEmpty() ? replica.awaited() : "";
        return store + sentence(awaited);
    }

    /** Returns the text as a further sentence of a message; empty if the text is empty. */
    static String sentence(String text) {
        return text.isEmpty() ? "" : ". " + text;
    }

    /** Returns why the configuration store confirms no change of this group; null if no problem is known. */
    public @Nullable StoreProblem storeProblem() {
        StoreDescription store = replica.node().store();
        String away = replica.node().storeTrouble();
        if (!away.isEmpty()) {
            return new StoreProblem("does not answer (" + away + ")", store.does("answers", "answer"));
        }
        String refusal = storeClient.refusal();
        if (!refusal.isEmpty()) {
            return new StoreProblem(
                    "refuses this node (" + refusal + ")",
                    store.does("accepts", "accept") + " this node's credentials");
        }
        return storeClient.isRolledBack()
                ? new StoreProblem(
                        "was restored from an older state", store.does("has its", "have their") + " newest state again")
                : null;
    }

    /** Returns why the configuration store prevents the election of a leader; empty if it does not. */
    private String storeTrouble() {
        String away = replica.node().storeTrouble();
        if (!away.isEmpty()) {
            return ". No leader can be elected, because the configuration store does not answer: bring it back (" + away
                    + ")";
        }
        return storeClient.isRolledBack() && !replica.guarantees().hasStoreLease()
                ? ". No leader can be elected, because the configuration store was restored from an older state: give it its newest state back"
                : "";
    }
}
