package dev.handover.archive.internal.format;

import java.util.ArrayList;
import java.util.List;

/**
 * How long a history has been archived. The uploading nodes measure it with monotonic time, so that setting a system
 * clock has no effect. The time between the last manifest of one node and the first manifest of the next is not
 * counted. The age is therefore never too high, and nothing is deleted too early.
 *
 * @param millis the age
 * @param marks what was archived at some earlier ages, in ascending order
 */
public record ArchiveAge(long millis, List<Mark> marks) {
    public static final ArchiveAge NEW = new ArchiveAge(0, List.of());

    private static final int MARKS_IN_RETENTION = 30;

    /** The last entry that was archived at an age. */
    record Mark(long millis, long index) {}

    /** Returns the age after some more time. Marks that are too old for the retention are left out. */
    public ArchiveAge after(long elapsedMillis, long archivedTo, long retentionMillis) {
        long now = millis + Math.max(0, elapsedMillis);
        List<Mark> all = new ArrayList<>(marks);
        long last = all.isEmpty() ? Long.MIN_VALUE / 2 : all.get(all.size() - 1).millis();
        if (now - last >= retentionMillis / MARKS_IN_RETENTION) {
            all.add(new Mark(now, archivedTo));
        }
        while (all.size() > 1 && all.get(1).millis() <= now - retentionMillis) {
            all.remove(0);
        }
        return new ArchiveAge(now, List.copyOf(all));
    }

    /** Returns the last entry that is known to have been archived at least this long ago; 0 if there is none. */
    public long archivedBefore(long agoMillis) {
        long index = 0;
        for (Mark mark : marks) {
            if (mark.millis() <= millis - agoMillis) {
                index = mark.index();
            }
        }
        return index;
    }
}
