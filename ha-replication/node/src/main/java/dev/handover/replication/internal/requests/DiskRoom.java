package dev.handover.replication.internal.requests;

import dev.handover.event.HaEvent;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Event;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Monitors the free space for one log. The leader stops accepting commands before the disk is full (R15). Belongs to
 * the event loop.
 */
public final class DiskRoom {
    private final ReplicaContext replica;
    private final Consumer<Event> core;
    /** The last reported problem; empty if there was enough space. */
    private String reported = "";

    /** @param core receives an event for each change */
    public DiskRoom(ReplicaContext replica, Consumer<Event> core) {
        this.replica = replica;
        this.core = core;
    }

    /** Returns why the log should not grow; empty if there is enough space. */
    public String problem() {
        return replica.store()
                .spaceProblem()
                .or(() -> replica.store().isSparse() ? replica.node().disk().spaceProblem() : Optional.empty())
                .orElse("");
    }

    /** Returns whether there was enough space at the last check. */
    public boolean hadRoom() {
        return reported.isEmpty();
    }

    /** Checks the free space, reports a change, and returns whether there is enough. */
    public boolean checkFreeSpace(boolean leads) {
        String problem = problem();
        String now = problem.isEmpty()
                ? ""
                : leads
                        ? "no more commands are taken"
                        : "this replica does not lead, and stops when what is left of its log's files is full";
        if (!now.equals(reported)) {
            if (now.isEmpty() != reported.isEmpty()) {
                core.accept(new Event.DiskRoom(now.isEmpty()));
            }
            reported = now;
            replica.publish(new HaEvent.Storage(
                    replica.environment().now(),
                    replica.self().node(),
                    replica.group(),
                    now.isEmpty() ? HaEvent.StorageFinding.ROOM_AGAIN : HaEvent.StorageFinding.NO_ROOM,
                    now.isEmpty() ? "there is room again" : now + ": " + problem));
        }
        return problem.isEmpty();
    }
}
