package dev.handover.replication.protocol.internal;

import java.util.function.LongSupplier;

/**
 * What a replica knows about its own disk: for how long it has completed nothing (R7, R23), and whether it has room for
 * further writes (R15).
 */
public final class OwnDisk {
    private final ReplicaLog log;
    private final LongSupplier timeoutNanos;
    private final LongSupplier now;

    /** The first write that is not durable yet, and the time since which it has been the first. */
    private long waitedForWrite;

    private long waitedSinceNanos;
    private boolean lacksRoom;
    private long lacksRoomSinceNanos;

    public OwnDisk(ReplicaLog log, LongSupplier timeoutNanos, LongSupplier now) {
        this.log = log;
        this.timeoutNanos = timeoutNanos;
        this.now = now;
    }

    /** Time has passed. After a pause of this process, earlier measurements do not count. */
    public void tick(boolean paused) {
        long first = log.firstPendingWrite();
        if (first == 0 || first != waitedForWrite || paused) {
            waitedForWrite = first;
            waitedSinceNanos = now.getAsLong();
        }
    }

    /** Returns for how long the disk has completed nothing although a write waits. */
    public long stoodStillNanos() {
        long first = log.firstPendingWrite();
        return first == 0 || first != waitedForWrite ? 0 : now.getAsLong() - waitedSinceNanos;
    }

    /**
     * R7, R15: returns whether the disk has completed nothing for longer than any member may. Another replica should
     * then lead.
     */
    public boolean standsStill() {
        return stoodStillNanos() > timeoutNanos.getAsLong();
    }

    public void room(Event.DiskRoom event) {
        if (lacksRoom == event.there()) {
            lacksRoom = !event.there();
            lacksRoomSinceNanos = now.getAsLong();
        }
    }

    /** Returns whether there is no room for much more. A leader then accepts no commands. */
    public boolean lacksRoom() {
        return lacksRoom;
    }

    /** Returns for how long there has been no room; 0 if there is. */
    public long lacksRoomForNanos() {
        return lacksRoom ? now.getAsLong() - lacksRoomSinceNanos : 0;
    }
}
