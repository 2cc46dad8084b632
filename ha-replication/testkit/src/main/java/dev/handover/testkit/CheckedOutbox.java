package dev.handover.testkit;

import dev.handover.replication.Command;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.outbox.OutboxState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Treats the outbox of a state machine as a replica does, for a check that has no replica. */
final class CheckedOutbox {
    private final @Nullable OutboxState state;

    /** Takes the outbox of the state machine, which may have none. */
    CheckedOutbox(StateMachine machine) {
        Outbox outbox = machine.outbox();
        state = outbox == null ? null : outbox.internals().state();
    }

    /** Call this before the state machine applies the command. */
    void applies(Command entry) {
        if (state != null) {
            state.applies(entry.epoch(), entry.timestampMillis());
        }
    }

    /** Call this when the command was applied. Returns the payloads of the messages that it has added. */
    List<byte[]> keep() {
        if (state == null) {
            return List.of();
        }
        List<byte[]> added = state.added().stream().map(Outbox.Message::payload).toList();
        state.keep();
        return added;
    }

    /** Call this when the command was rejected. */
    void takeBack() {
        if (state != null) {
            state.takeBack();
        }
    }

    /** Replaces the messages by those of another copy, as a snapshot of that does. */
    void restoreFrom(CheckedOutbox other) {
        if (state != null && other.state != null) {
            state.restore(other.state.content());
        }
    }
}
