package dev.handover.replication.internal.state;

import dev.handover.NodeId;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.state.GroupApplier.Answers;
import dev.handover.replication.internal.state.GroupApplier.Ended;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message.Reply;
import dev.handover.replication.protocol.internal.Message.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns the results of a batch into answers for callers on this node, and replies for those on others. The collections
 * belong to the batch, so this class has no instances. On the applier thread.
 */
public final class BatchAnswers {
    private static final byte[] NOTHING = {};

    private BatchAnswers() {}

    /** Adds the answer for a caller on this node. */
    static void addAnswer(
            Submission submission,
            LogEntry entry,
            byte @Nullable [] result,
            Answers answers,
            List<byte[]> resultsOfGiven) {
        if (result != null && entry.kind() == LogEntry.Kind.COMMAND) {
            answers.given().add(submission);
            resultsOfGiven.add(result);
        } else {
            answers.others().add(new Ended(submission, statusOf(result), entry.index()));
        }
    }

    /** Encodes the id of a session as the result of the command that opened it. */
    public static byte[] resultOfOpening(long sessionId) {
        return ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array();
    }

    /** Adds the answer for a caller on another node. */
    static void addReply(
            Origin.Forwarded forwarded, LogEntry entry, byte @Nullable [] result, Map<NodeId, List<Reply>> replies) {
        byte[] told = entry.kind() == LogEntry.Kind.OPEN_SESSION
                ? resultOfOpening(entry.index())
                : result == null ? NOTHING : result;
        List<Reply> ofNode = replies.get(forwarded.node());
        if (ofNode == null) {
            ofNode = new ArrayList<>();
            replies.put(forwarded.node(), ofNode);
        }
        ofNode.add(new Reply(forwarded.tag(), statusOf(result), told, entry.index()));
    }

    static void send(ReplicaContext replica, Map<NodeId, List<Reply>> replies) {
        for (Map.Entry<NodeId, List<Reply>> ofNode : replies.entrySet()) {
            replica.reply(ofNode.getKey(), ofNode.getValue());
        }
    }

    private static Status statusOf(byte @Nullable [] result) {
        return result == null ? Status.SESSION_EXPIRED : Status.APPLIED;
    }
}
