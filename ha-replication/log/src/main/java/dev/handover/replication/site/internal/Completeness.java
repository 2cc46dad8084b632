package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * W2: asks the other site's leader for read indexes. They show until when this copy is complete, by this node's clock,
 * and they serve the linearizable reads of this replica.
 */
final class Completeness {
    private static final long EVERY_NANOS = millis(500);
    private static final long TIMEOUT_NANOS = millis(5000);
    private static final int MAX_AHEAD = 64;

    /** A question, and the requests of the core that had arrived before it was sent. */
    private record Asked(long id, long atNanos, List<Long> requests) {}

    private record Proven(long index, long atNanos) {}

    private final LinkState state;
    private final Deque<Asked> asked = new ArrayDeque<>();
    /** Proofs whose entries are not durable here yet. */
    private final Deque<Proven> ahead = new ArrayDeque<>();

    private List<Long> requests = new ArrayList<>();
    private long askedNanos = LinkState.NEVER;
    private long completeNanos = LinkState.NEVER;

    Completeness(LinkState state) {
        this.state = state;
    }

    /** Returns the age of the copy in milliseconds; -1 if it is not known. */
    long ageMillis() {
        return state.millisSince(completeNanos);
    }

    void requested(Message.ReadIndexRequest request) {
        requests.add(request.requestId());
    }

    /** Forgets everything, because this site does not follow. The core has failed its reads itself. */
    void reset() {
        asked.clear();
        ahead.clear();
        requests.clear();
        completeNanos = LinkState.NEVER;
    }

    /** @param leader node of the other site whose log agrees with this one; null if none is known */
    void tick(LinkState.@Nullable Heard leader) {
        long held = Math.min(state.core.durableIndex(), state.core.commitIndex());
        while (!ahead.isEmpty() && ahead.getFirst().index <= held) {
            completeNanos = ahead.removeFirst().atNanos;
        }
        while (!asked.isEmpty() && state.now() - asked.getFirst().atNanos > TIMEOUT_NANOS) {
            reply(asked.removeFirst().requests, -1);
        }
        List<Long> waiting = requests;
        requests = new ArrayList<>();
        if (leader == null) {
            reply(waiting, -1);
        } else if (!waiting.isEmpty() || state.now() - askedNanos >= EVERY_NANOS) {
            askedNanos = state.now();
            long id = state.nextId();
            asked.add(new Asked(id, askedNanos, waiting));
            state.host.send(leader.node(), new SiteMessage.Ask(id, SiteMessage.Wish.PROOF, state.report.get()));
        }
    }

    /** @param agreed lineage of the log with which this one agrees; null for none */
    void proven(SiteMessage.Proof proof, @Nullable UUID agreed) {
        if (!proof.lineage().equals(agreed) || asked.stream().noneMatch(each -> each.id == proof.id())) {
            return;
        }
        while (!asked.isEmpty() && asked.getFirst().id <= proof.id()) { // it also answers earlier questions
            Asked one = asked.removeFirst();
            reply(one.requests, proof.index());
            if (ahead.size() == MAX_AHEAD) {
                ahead.removeLast();
            }
            ahead.add(new Proven(proof.index(), one.atNanos));
        }
    }

    private void reply(List<Long> to, long index) {
        for (long request : to) {
            state.host.step(
                    new Event.Received(state.configuration().leader(), new Message.ReadIndexReply(request, index)));
        }
    }
}
