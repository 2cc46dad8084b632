package dev.handover.replication.internal.context;

import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.disk.LogWrites;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.internal.values.StoreProblem;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LeaseOptions;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.storage.internal.LogStore;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of a {@code Replica} use of it. It names none of the parts, so each can be read without the others; a
 * part that needs another one gets it in its constructor. Any thread, except for the methods of the event loop at the
 * end.
 */
public interface ReplicaContext {
    GroupId group();

    ReplicaId self();

    /** Returns the prefix of each log line and message about this replica. */
    String label();

    NodeContext node();

    default Environment environment() {
        return node().environment();
    }

    /** Returns what takes the reports of this replica for the extensions of its node. */
    GroupExtension extensions();

    LogStore store();

    /** Returns the read leases of this group. */
    LeaseOptions leases();

    /** Returns what the disk thread has to write to this replica's log. */
    LogWrites logWrites();

    /** Returns the history to which the log belongs; null while it is unknown. */
    @Nullable
    UUID lineage();

    Standing standing();

    /** Returns the published state of the snapshots. */
    SnapshotBoard snapshotBoard();

    GroupStatus status();

    /**
     * Returns whether that node has announced a replica of the group, or is connected and has lost its announcement.
     */
    default boolean runsOn(NodeId peer) {
        for (Member member : node().members()) {
            if (member.node().equals(peer)) {
                return member.logs().containsKey(group());
            }
        }
        return node().connected().contains(peer);
    }

    /** Returns whether that node, which may be this one, has announced an orderly stop. */
    boolean isStopping(NodeId node);

    /** Returns the state in a few words, for messages. */
    String situation();

    /** Returns which nodes the group waits for, and the remedy; empty if it does not wait for any. */
    String awaited();

    /** Returns why the configuration store confirms no change of this group; null if no problem is known. */
    @Nullable
    StoreProblem storeProblem();

    /** Returns a refusal that names the leader. */
    NotLeaderException notLeader(String message);

    /** Returns why requests are refused; null while they are accepted. */
    @Nullable
    HandoverException endReason();

    /** Returns the exception for callers of a closed replica. */
    HandoverException closed();

    /** Passes an event to the protocol core. */
    void post(Event event);

    /** Sends a message; false if the transport does not accept it. */
    boolean send(NodeId to, Message message);

    /** Sends answers, and repeats them as long as the connection exists. */
    void reply(NodeId to, List<Message.Reply> replies);

    default void publish(HaEvent event) {
        node().events().publish(event);
    }

    /** Publishes an event in the context of the caller who caused it. */
    default void publish(HaEvent event, UnaryOperator<Runnable> caller) {
        node().events().publish(event, caller);
    }

    default void publishSnapshotStep(HaEvent.SnapshotStep step, long index, long bytes, String detail) {
        publish(new HaEvent.Snapshot(environment().now(), self().node(), group(), step, index, bytes, detail));
    }

    // ---- the event loop

    long nowNanos();

    /** Returns a tag that no other command between this process and other nodes has. */
    long nextTag();

    /** Passes an event to the protocol core immediately. */
    void step(Event event);

    /** Has {@code ReplicaDriver.flush} called after all waiting tasks were run. */
    void touch();

    /** Returns what the group guarantees while this replica leads it. */
    Guarantees guarantees();
}
