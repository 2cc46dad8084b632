package dev.handover.replication.protocol.internal;

/**
 * Position of a snapshot in the log. The snapshot contains the effect of every entry up to and including this one.
 *
 * @param index index of the last entry contained; 0 if there is no snapshot
 * @param epoch epoch of that entry; 0 if there is none
 * @param timestamp timestamp of that entry; 0 if there is none
 */
public record SnapshotPosition(long index, long epoch, long timestamp) {
    /** No snapshot: the position before the first entry. */
    public static final SnapshotPosition NONE = new SnapshotPosition(0, 0, 0);

    /** Checks the values. */
    public SnapshotPosition {
        if (index < 0 || epoch < 0) {
            throw new IllegalArgumentException("index " + index + " or epoch " + epoch + " is below 0");
        }
    }

    /** Returns whether there is no snapshot. */
    public boolean isNone() {
        return index == 0;
    }
}
