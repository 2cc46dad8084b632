package dev.handover.replication.storage;

/**
 * Settings of a log on disk. Syncing to disk is not optional, because acknowledgements depend on it.
 *
 * @param segmentBytes size of a segment; default 64 MiB. The whole segment is written in advance, unless many logs are
 *     busy and the disk has plenty of room. A new log begins with segments of 256 KiB (or less, if this is less). Each
 *     further one is a quarter of the log before it, between 256 KiB and this size, so a group with little use takes
 *     little space. Too small: thousands of files, and waits for the next one under load; too big: disk space is used
 *     in advance, and opening the log takes longer. An entry that does not fit gets a segment of its own size. May be
 *     changed between two starts
 * @param reserveBytes free space that must remain on the disk when a segment is added, and while a log without space in
 *     advance grows; default 64 MiB. Too small: the disk becomes full, which affects other programs; too big: writes
 *     stop early
 */
public record StorageOptions(long segmentBytes, long reserveBytes) {
    private static final long MIN_SEGMENT = 16L << 10;
    private static final long MAX_SEGMENT = 1L << 30;

    /** Checks the values. */
    public StorageOptions {
        if (segmentBytes < MIN_SEGMENT || segmentBytes > MAX_SEGMENT) {
            throw new IllegalArgumentException(
                    "segmentBytes " + segmentBytes + " is not between " + MIN_SEGMENT + " and " + MAX_SEGMENT);
        }
        if (reserveBytes < 0) {
            throw new IllegalArgumentException("reserveBytes " + reserveBytes + " is below 0");
        }
    }

    /** Returns the defaults. */
    public static StorageOptions defaults() {
        return new StorageOptions(64L << 20, 64L << 20);
    }

    /** Returns a copy with segments of another size, in bytes. */
    public StorageOptions withSegmentBytes(long value) {
        return new StorageOptions(value, reserveBytes);
    }

    /** Returns a copy with another reserve, in bytes. */
    public StorageOptions withReserveBytes(long value) {
        return new StorageOptions(segmentBytes, value);
    }
}
