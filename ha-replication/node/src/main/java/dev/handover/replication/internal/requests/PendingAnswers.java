package dev.handover.replication.internal.requests;

import dev.handover.NodeId;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Effect.Rejection;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.Reply;
import dev.handover.replication.protocol.internal.Message.Status;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.Proposed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers, on this node and on others, that wait for a proposal or an entry of the log while this replica leads.
 * Belongs to the event loop.
 */
public final class PendingAnswers {
    private static final byte[] NOTHING = {};

    /** Consecutive entries from {@code firstIndex} on, and the origin of each, which waits for the result. */
    public record Run(long firstIndex, long epoch, Origin[] origins) {
        long endIndex() {
            return firstIndex + origins.length;
        }

        /**
         * Returns whether the entries are exactly those of this run. Comparing the first and the last epoch is
         * sufficient, because epochs never decrease along the log.
         */
        boolean isExactly(List<LogEntry> entries) {
            LogEntry first = entries.get(0);
            return first.index() == firstIndex
                    && entries.size() == origins.length
                    && first.epoch() == epoch
                    && entries.get(entries.size() - 1).epoch() == epoch;
        }
    }

    /** Commands of another node that are not proposed yet. They stay together, because their order may matter. */
    private record Waiting(NodeId from, Message.Forward forward, long sinceNanos) {}

    private final ReplicaContext replica;
    private final Consumer<Submission> lost;
    /** Commands of other nodes that the core has not answered, by their tags on this node. */
    private final LongMap<Origin.Forwarded> proposed = new LongMap<>();

    private final Deque<Run> accepted = new ArrayDeque<>();
    private Map<NodeId, List<Reply>> replies = new LinkedHashMap<>();
    private final Deque<Waiting> forwarded = new ArrayDeque<>();

    /** @param lost receives commands of this node whose entries may no longer be in the log */
    PendingAnswers(ReplicaContext replica, Consumer<Submission> lost) {
        this.replica = replica;
        this.lost = lost;
    }

    /** Processes commands from a node that considers this one the leader. */
    void forwarded(NodeId from, Message.Forward forward, boolean leads) {
        if (leads) {
            forwarded.add(new Waiting(from, forward, replica.nowNanos()));
        } else {
            refuse(from, forward, Status.NOT_LEADER);
        }
    }

    private void refuse(NodeId from, Message.Forward forward, Status status) {
        for (Proposal p : forward.proposals()) {
            answer(from, new Reply(p.tag(), status, NOTHING));
        }
    }

    private void answer(NodeId to, Reply reply) {
        List<Reply> waiting = replies.get(to);
        if (waiting == null) { // no lambda, because this code first runs when a leader has just been replaced
            waiting = new ArrayList<>();
            replies.put(to, waiting);
        }
        waiting.add(reply);
    }

    /** Moves commands of other nodes to the list of proposals, until they exceed this size. Returns their size. */
    long drainTo(List<Proposed> proposals, long maxBytes) {
        long bytes = 0;
        while (!forwarded.isEmpty() && bytes <= maxBytes) {
            Waiting next = forwarded.removeFirst();
            for (Proposal p : next.forward.proposals()) {
                long tag = replica.nextTag();
                proposed.put(tag, new Origin.Forwarded(next.from, p.tag()));
                proposals.add(new Proposal(tag, p.kind(), p.sessionId(), p.sequence(), p.answeredBelow(), p.payload()));
                bytes += p.payload().length;
            }
        }
        return bytes;
    }

    /** Refuses the commands of other nodes that have been waiting since before this time. */
    void refuseForwardedBefore(long nanos) {
        while (!forwarded.isEmpty() && forwarded.getFirst().sinceNanos - nanos < 0) {
            Waiting late = forwarded.removeFirst();
            refuse(late.from, late.forward, Status.OVERLOADED);
        }
    }

    /**
     * Returns the origin of a proposal. The core returns the objects that it was given, and what this node proposes is
     * its own origin.
     */
    private @Nullable Origin originOf(Proposed proposal) {
        return proposal instanceof Origin own ? own : proposed.remove(proposal.tag());
    }

    void accepted(List<? extends Proposed> proposals, long firstIndex, long epoch) {
        while (!accepted.isEmpty() && accepted.getLast().endIndex() > firstIndex) {
            lost(accepted.removeLast()); // truncated meanwhile
        }
        Origin[] origins = new Origin[proposals.size()];
        for (int i = 0; i < origins.length; i++) {
            Origin origin = originOf(proposals.get(i));
            if (origin == null) {
                throw new IllegalStateException("the core accepted a proposal twice: "
                        + proposals.get(i).tag());
            }
            origins[i] = origin;
        }
        accepted.add(new Run(firstIndex, epoch, origins));
    }

    void rejected(List<? extends Proposed> proposals, Rejection reason, BiConsumer<Submission, Rejection> own) {
        for (Proposed p : proposals) {
            Origin origin = originOf(p);
            if (origin instanceof Submission submission) {
                own.accept(submission, reason);
            } else if (origin instanceof Origin.Forwarded f) {
                Status status =
                        switch (reason) {
                            case NOT_LEADER, NOT_YET -> Status.NOT_LEADER;
                            case OVERLOADED -> Status.OVERLOADED;
                            case TOO_FEW_IN_SYNC -> Status.TOO_FEW_IN_SYNC;
                        };
                answer(f.node(), new Reply(f.tag(), status, NOTHING));
            }
        }
    }

    /** Returns the origins that wait for these committed entries, in the same order; null if there are none at all. */
    @Nullable
    Origin @Nullable [] waitingFor(List<LogEntry> entries) {
        if (accepted.isEmpty()) {
            return null;
        }
        if (accepted.getFirst().isExactly(entries)) {
            // Entries that were proposed together are usually committed together.
            return accepted.remove().origins;
        }
        @Nullable Origin @Nullable [] waiting = null;
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            Run run = accepted.peek();
            while (run != null && run.endIndex() <= entry.index()) {
                accepted.remove();
                run = accepted.peek();
            }
            if (run == null) {
                break;
            }
            if (entry.index() < run.firstIndex) {
                continue;
            }
            if (entry.epoch() != run.epoch) {
                lost(accepted.remove()); // the log has another leader's entry at this index
                continue;
            }
            if (waiting == null) {
                waiting = new Origin[entries.size()];
            }
            waiting[i] = run.origins[(int) (entry.index() - run.firstIndex)];
        }
        Run last = accepted.peek();
        if (last != null && last.endIndex() <= entries.get(entries.size() - 1).index() + 1) {
            accepted.remove();
        }
        return waiting;
    }

    /** Refuses all waiting proposals, because this replica no longer leads. The next leader answers them. */
    void lost() {
        Run run;
        while ((run = accepted.poll()) != null) {
            lost(run);
        }
        for (Waiting waiting : forwarded) {
            refuse(waiting.from, waiting.forward, Status.NOT_LEADER);
        }
        forwarded.clear();
    }

    private void lost(Run run) {
        for (Origin origin : run.origins) {
            if (origin instanceof Submission submission) {
                lost.accept(submission);
            } else if (origin instanceof Origin.Forwarded f) {
                answer(f.node(), new Reply(f.tag(), Status.NOT_LEADER, NOTHING));
            }
        }
    }

    /** Sends the collected refusals. */
    void flush() {
        if (replies.isEmpty()) {
            return;
        }
        Map<NodeId, List<Reply>> now = replies;
        replies = new LinkedHashMap<>();
        for (Map.Entry<NodeId, List<Reply>> to : now.entrySet()) {
            replica.reply(to.getKey(), to.getValue());
        }
    }
}
