package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.NodeId;
import dev.handover.replication.site.internal.SiteMessage.Pull;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** W2: answers the nodes of the other site that copy from this replica. Each has one question at a time. */
final class CopyServer {
    /** An answer without entries is sent after this time. */
    private static final long WAIT_NANOS = millis(500);
    /** Least time between two answers to a near site, which would otherwise get a message for each commit. */
    private static final long GATHER_NANOS = millis(20);

    private static final class Asker {
        @Nullable
        SiteMessage question;

        long askedNanos;
        long answeredNanos = LinkState.NEVER;
        boolean isRead;
    }

    private final LinkState state;
    private final Map<NodeId, Asker> askers = new TreeMap<>();

    CopyServer(LinkState state) {
        this.state = state;
    }

    /** Returns whether the replica of a report knows everything that its site has committed. */
    static boolean canSupply(Report report) {
        Turns.End end = report.site().end();
        return report.serves()
                || end != null && report.copy() != null && report.copy().commitIndex() == end.index();
    }

    void asked(NodeId from, SiteMessage question) {
        Asker asker = askers.computeIfAbsent(from, node -> new Asker());
        asker.question = question;
        asker.askedNanos = state.now();
        tick();
    }

    void tick() {
        askers.forEach((node, asker) -> {
            SiteMessage question = asker.question;
            if (question != null && !asker.isRead && isDue(asker, question)) {
                asker.question = null;
                answer(node, asker, question);
            }
        });
    }

    private boolean isDue(Asker asker, SiteMessage question) {
        if (!(question instanceof Pull pull) || !pull.waits()) {
            return true;
        }
        return pull.index() == state.core.commitIndex()
                ? state.now() - asker.askedNanos >= WAIT_NANOS
                : state.now() - asker.answeredNanos >= GATHER_NANOS;
    }

    private void answer(NodeId node, Asker asker, SiteMessage question) {
        Report report = state.report.get();
        if (!canSupply(report)) {
            state.host.send(node, new SiteMessage.Refusal(question.id(), false, "it does not lead"));
            return;
        }
        asker.isRead = true;
        asker.answeredNanos = state.now();
        state.host.excerpt(node, question, report).whenComplete((answer, failure) -> {
            asker.isRead = false;
            state.host.send(
                    node, answer != null ? answer : new SiteMessage.Refusal(question.id(), false, "" + failure));
        });
    }

    /** Confirms a read index that was requested after the question arrived. Only a leader's word is a proof. */
    void prove(NodeId to, long id) {
        long turn = state.turn();
        state.host.confirm().thenRun(() -> {
            Report report = state.report.get();
            if (report.serves() && report.turn() == turn) {
                state.host.send(to, new SiteMessage.Proof(id, report.site().lineage(), state.core.commitIndex()));
            }
        });
    }
}
