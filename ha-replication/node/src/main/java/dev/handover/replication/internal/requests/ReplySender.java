package dev.handover.replication.internal.requests;

import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.calls.OversizedReply;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Message;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Sends answers to the nodes whose callers wait for them. If the transport does not accept an answer, it is sent again
 * as long as the connection exists, because the caller on the other node would otherwise time out. Belongs to the event
 * loop, except for {@link #send}.
 */
public final class ReplySender {
    private static final Logger LOG = Loggers.of("dev.handover.replication.internal.replica.Replica");
    private static final int MAX_BYTES = 512 * 1024;
    private static final int OVERHEAD = 32;

    /** Answers that the transport did not accept. The event loop sends them again. */
    private final class Unsent implements Runnable {
        private final NodeId to;
        private final Message.Replies replies;

        Unsent(NodeId to, Message.Replies replies) {
            this.to = to;
            this.replies = replies;
        }

        @Override
        public void run() {
            unsent.add(this);
        }
    }

    private final ReplicaContext replica;
    private final int maxMessageBytes;
    private List<Unsent> unsent = new ArrayList<>();

    public ReplySender(ReplicaContext replica, int maxMessageBytes) {
        this.replica = replica;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Sends answers to a node. Any thread. */
    public void send(NodeId to, List<Message.Reply> replies) {
        List<Message.Reply> some = new ArrayList<>();
        long bytes = 0;
        int most = Math.min(MAX_BYTES, maxMessageBytes);
        for (Message.Reply given : replies) {
            Message.Reply reply = given.result().length > maxMessageBytes ? replacement(to, given) : given;
            int length = reply.result().length;
            if (!some.isEmpty() && bytes + length > most) {
                send(to, new Message.Replies(some));
                some = new ArrayList<>();
                bytes = 0;
            }
            some.add(reply);
            bytes += length + OVERHEAD;
        }
        if (!some.isEmpty()) {
            send(to, new Message.Replies(some));
        }
    }

    private Message.Reply replacement(NodeId to, Message.Reply tooLarge) {
        LOG.warn(
                "{} a result of {} bytes cannot be sent to {}; keep results below {} bytes, or raise maxFrameBytes",
                replica.label(),
                tooLarge.result().length,
                to,
                maxMessageBytes);
        return OversizedReply.of(tooLarge, maxMessageBytes);
    }

    private void send(NodeId to, Message.Replies replies) {
        if (!replica.send(to, replies)) {
            replica.node().loop().run(new Unsent(to, replies));
        }
    }

    /** Discards the unsent answers to this node, which repeats its commands after it has reconnected. */
    public void disconnected(NodeId peer) {
        for (int i = unsent.size() - 1; i >= 0; i--) { // no lambda, because this is part of a failover
            if (unsent.get(i).to.equals(peer)) {
                unsent.remove(i);
            }
        }
    }

    /** Sends the answers again that were not accepted. */
    public void tick() {
        if (!unsent.isEmpty()) {
            List<Unsent> again = unsent;
            unsent = new ArrayList<>();
            again.forEach(one -> send(one.to, one.replies));
        }
    }

    /** Returns whether no answer has to be sent again. */
    public boolean isEmpty() {
        return unsent.isEmpty();
    }
}
