package dev.handover.replication.internal.slowness;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a node reports to another one about its speed, five times a second while its groups are in use. It is the
 * content of {@code Message.Timings}. Later releases may append fields and use more
 * flags; both are ignored.
 *
 * <pre>
 *  flags u8 (1 slow, 2 hands over, 4 lacks room) | syncMicros i32 | loadPercent i32 | pausedPermille i32
 *  | sentNanos i64 | echoNanos i64 | heldMicros i32 | yourDelayMicros i32 | otherDelayMicros i32
 * </pre>
 *
 * @param slow whether the sender should rank after the other nodes
 * @param handsOver whether the sender is transferring its leaderships because it is slow
 * @param lacksRoom whether the sender's disk is nearly full
 * @param syncMicros median duration of the sender's syncs since its last report; 0 if there were none
 * @param loadPercent mean work of these syncs, see {@code SyncTimes.Period}
 * @param pausedPermille part of the last seconds in which the sender's event loop was late
 */
public record TimingReport(
        boolean slow,
        boolean handsOver,
        boolean lacksRoom,
        int syncMicros,
        int loadPercent,
        int pausedPermille,
        Echo echo) {
    /** Stands for a time that was not measured. */
    static final int UNKNOWN = -1;

    private static final int BYTES = 1 + 3 * 4 + 2 * 8 + 3 * 4;

    /**
     * The part of a report that measures round trips, see {@link RoundTrips}.
     *
     * @param sentNanos time of sending on the sender's clock
     * @param echoNanos {@code sentNanos} of the last report that the sender has from the receiver
     * @param heldMicros time since that report arrived, or {@link #UNKNOWN} if there is none
     * @param yourDelayMicros by how much the last round trip to the receiver exceeded the shortest, or {@link #UNKNOWN}
     * @param otherDelayMicros the least such delay to any third node, or {@link #UNKNOWN}
     */
    record Echo(long sentNanos, long echoNanos, int heldMicros, int yourDelayMicros, int otherDelayMicros) {}

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put((byte) ((slow ? 1 : 0) | (handsOver ? 2 : 0) | (lacksRoom ? 4 : 0)))
                .putInt(syncMicros)
                .putInt(loadPercent)
                .putInt(pausedPermille)
                .putLong(echo.sentNanos)
                .putLong(echo.echoNanos)
                .putInt(echo.heldMicros)
                .putInt(echo.yourDelayMicros)
                .putInt(echo.otherDelayMicros)
                .array();
    }

    /** Returns the report in these bytes; null if they are too few. */
    public static @Nullable TimingReport decode(byte[] content) {
        if (content.length < BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(content);
        int flags = in.get();
        return new TimingReport(
                (flags & 1) != 0,
                (flags & 2) != 0,
                (flags & 4) != 0,
                in.getInt(),
                in.getInt(),
                in.getInt(),
                new Echo(in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt()));
    }
}
