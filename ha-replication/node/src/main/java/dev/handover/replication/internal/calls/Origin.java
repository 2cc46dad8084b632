package dev.handover.replication.internal.calls;

import dev.handover.NodeId;

/**
 * The source of a proposal: a caller on this node or another node that forwarded it, which wait for its result, or the
 * outbox, which does not.
 */
public sealed interface Origin permits Submission, Origin.Forwarded, Origin.Sent, OutboxAcknowledgement {
    /** A command that was forwarded by another node, which identifies it by its own tag. */
    record Forwarded(NodeId node, long tag) implements Origin {}

    /**
     * A command that this follower has forwarded, and now applies itself (R33). Its caller gets the result from here or
     * from the leader, whichever is first. Only the leader's answer can make it be sent again.
     */
    record Sent(Submission submission) implements Origin {}
}
