package dev.handover.replication.internal.requests;

import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes this follower's own commands among committed entries, so that their callers need not wait for the leader's
 * answer (R33). Only blocking callers are served, whose answers need no order. A command that is not recognized gets
 * the leader's answer. Belongs to the event loop.
 */
final class SentCommands {

    private static final int CREDIT = 1024;

    private final LongMap<Submission> bySequence = new LongMap<>();

    /** How many more commands are noted. Without direct commits, the leader's answer is as quick, and cheaper. */
    private int credit;

    /** Notes that the leader lets its followers commit at present. */
    void commitsDirectly() {
        credit = CREDIT;
    }

    void add(Submission sent) {
        if (credit > 0 && sent.blocks) {
            credit--;
            bySequence.put(sent.sequence, sent);
        }
    }

    /** Call it before the command gets another sequence number. */
    void remove(Submission sent) {
        if (bySequence.get(sent.sequence) == sent) {
            bySequence.remove(sent.sequence);
        }
    }

    /** Returns the origins of these entries, in the same order; null if none is of this node. */
    @Nullable
    Origin @Nullable [] waitingFor(List<LogEntry> entries) {
        @Nullable Origin @Nullable [] waiting = null;
        for (int i = 0; i < entries.size() && bySequence.size() > 0; i++) {
            LogEntry entry = entries.get(i);
            Submission sent = bySequence.get(entry.sequence());
            if (sent != null && sent.sessionId == entry.sessionId() && entry.kind() == LogEntry.Kind.COMMAND) {
                waiting = waiting == null ? new Origin[entries.size()] : waiting;
                waiting[i] = new Origin.Sent(sent);
            }
        }
        return waiting;
    }
}
