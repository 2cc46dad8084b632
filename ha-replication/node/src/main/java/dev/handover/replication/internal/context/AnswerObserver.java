package dev.handover.replication.internal.context;

import dev.handover.GroupId;
import dev.handover.replication.StateMachine;
import dev.handover.replication.protocol.internal.LogEntry;
import org.jspecify.annotations.Nullable;

/** Lets the test kit compare the replicas after each command. */
public interface AnswerObserver {
    /**
     * Called on the applier thread.
     *
     * @param answer null for a rejection
     */
    void applied(GroupId group, LogEntry command, byte @Nullable [] answer, StateMachine machine);
}
