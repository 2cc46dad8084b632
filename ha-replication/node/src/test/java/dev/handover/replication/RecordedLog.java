package dev.handover.replication;

import dev.handover.Await;
import dev.handover.GroupId;

/** Waits for the record of outcomes, which a leader appends at some time after it has answered the commands. */
public final class RecordedLog {
    private RecordedLog() {}

    /** Returns the last index of a leader whose commands are all answered, once its log grows no further. */
    public static long awaitEnd(HaNode leader, GroupId group) {
        var comparison =
                leader.internals().runtime().replica(group).appliedState().comparison();
        return Await.value(
                "all commands have their record",
                () -> leader.status(group).orElseThrow().lastIndex(),
                comparison::isSettled);
    }
}
