package dev.handover.replication.internal.state;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Outbox;
import dev.handover.replication.Outbox.Message;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.calls.OutboxAcknowledgement;
import dev.handover.replication.internal.comparison.Results;
import dev.handover.replication.internal.outbox.OutboxDelivery;
import dev.handover.replication.internal.outbox.OutboxState;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The outbox of a group's state machine, as a part of the applied state. If the state machine has none, this keeps what
 * a snapshot contains, so that another release of it can deliver it. On the applier thread, except where noted.
 */
public final class GroupOutbox {
    private static final Logger LOG = Loggers.of(GroupOutbox.class);

    private final String label;
    private final @Nullable Outbox outbox;
    private final OutboxState state;

    /** @throws IllegalStateException if the outbox belongs to another replica */
    public GroupOutbox(String label, StateMachine machine, LongSupplier wallClockMillis) {
        this.label = label;
        outbox = machine.outbox();
        state = outbox == null
                ? new OutboxState(wallClockMillis)
                : outbox.internals().state();
        state.begin(label, wallClockMillis);
    }

    /** Returns the outbox of the state machine; null if it has none. Any thread. */
    public @Nullable Outbox outbox() {
        return outbox;
    }

    // ---- commands

    /** Called before the state machine applies a command. */
    void applies(LogEntry entry) {
        if (outbox != null) {
            state.applies(entry.epoch(), entry.timestamp());
        }
    }

    /**
     * Called when the state machine has applied a command. The messages that it has added are compared like answers.
     */
    void keep(Results results) {
        if (outbox == null) {
            return;
        }

        for (Message message : state.added()) {
            results.added(message);
        }
        state.keep();
    }

    /** Returns the id of the newest message, for {@link #release}. */
    long lastId() {
        return outbox == null ? 0 : state.lastId();
    }

    /** O1: lets the messages up to this id be delivered, because the outcomes of their commands are recorded. */
    void release(long upTo) {
        if (outbox != null && state.release(upTo)) {
            outbox.internals().onMessagesChanged();
        }
    }

    /** Called when the state machine has rejected a command. */
    void takeBack() {
        if (outbox != null) {
            state.takeBack();
        }
    }

    /** Removes what was delivered, if the entry says so. */
    void applied(LogEntry entry) {
        if (OutboxAcknowledgement.is(entry)) {
            state.delivered(OutboxAcknowledgement.of(entry).upTo());
            if (outbox != null) {
                outbox.internals().onMessagesChanged();
            }
        }
    }

    // ---- the leadership

    public void connect(OutboxDelivery.Link link) {
        if (outbox != null) {
            outbox.internals().connect(link);
        }
    }

    void leads(boolean now) {
        if (outbox != null) {
            outbox.internals().leads(now);
        }
    }

    /** Begins no more deliveries. Completes when the present one has ended. Any thread. */
    public CompletableFuture<Void> finish() {
        return outbox == null
                ? CompletableFuture.completedFuture(null)
                : outbox.internals().finish();
    }

    /** Delivers nothing more. Any thread. */
    public void end() {
        if (outbox != null) {
            outbox.internals().disconnect();
        }
    }

    // ---- snapshots

    public OutboxState.Content content() {
        return state.content();
    }

    /**
     * Empties the outbox, because the snapshot has none.
     *
     * @param newer whether the snapshot is newer than the present state
     */
    void restoreNone(boolean newer) throws IOException {
        if (newer && state.content().lastId() != 0) {
            throw new IOException(
                    "it lacks the outbox of this group, so an earlier release of the library wrote it, and"
                            + " messages would be lost: end the node that runs that release");
        }
        state.restore(OutboxState.Content.NONE);
    }

    void restore(OutboxState.Content content) {
        state.restore(content);
        if (outbox != null) {
            outbox.internals().onMessagesChanged();
        } else if (!content.messages().isEmpty()) {
            LOG.warn(
                    "{} {} messages wait in the outbox, and this state machine has none, so that nothing delivers them."
                            + " They are kept: return an Outbox from StateMachine.outbox()",
                    label,
                    content.messages().size());
        }
    }
}
