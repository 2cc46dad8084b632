package dev.handover.archive;

import java.time.Duration;
import java.util.Objects;

/**
 * Where and how the groups of a node are archived. Use the same settings on all nodes, because any of them may have to
 * archive. A later release may add components, so use the {@code with} methods.
 *
 * <p>Objects are written and deleted as follows:
 *
 * <ul>
 *   <li>An in-sync follower uploads, or the leader if there is none. A node that archives nothing is replaced after
 *       about 20 seconds. Entries are uploaded after {@code interval}, or as soon as there are 8 MiB.
 *   <li>While the store is unavailable, in-sync nodes keep the entries that are not archived, up to
 *       {@code backlogBytes}. They keep less if the disk has less than 1 GiB free beside its reserve. A node that
 *       returns to the in-sync set waits 35 seconds for others to upload the entries that it lacks, and then uploads a
 *       snapshot. Disposable nodes wait only half a second, and replace an uploader at once.
 *   <li>A snapshot is archived after a day, or when the log after the last one is larger than that snapshot and than 64
 *       MiB. This is checked every 15 minutes and after every 256 MiB of log.
 *   <li>Uploading a snapshot uses at most a third of a processor, and compressing the log at most a twentieth. The
 *       rest, and log that arrives faster than 32 MiB a second, is stored uncompressed.
 *   <li>An object is deleted when no state within the retention needs it. The nodes must also have archived the group
 *       for that long, so a wrong clock deletes nothing.
 *   <li>A history from before a restore or forced recovery is deleted when the present one can be restored, and has
 *       been archived for the whole retention and at least a week. If objects were added to it in that time, it belongs
 *       to another cluster and is never deleted.
 * </ul>
 *
 * @param store place of the archive. Groups are distinguished by their names only, so each application needs its own
 *     store or prefix. The node closes the store
 * @param keys keys that encrypt the objects; {@link ArchiveKeys#none} by default
 * @param interval longest time until a committed entry is uploaded; 1 s by default, from 100 ms to 1 h. Too short:
 *     unnecessary requests. Too long: more entries are lost if all nodes are lost
 * @param retention how far back a group can be restored, counted from its newest entry; 30 days by default, from 1
 *     minute to 100 years
 * @param backlogBytes how much log a node keeps only for the archive while the store is unavailable, for all its groups
 *     together; 4 GiB by default, from 0 to 16 TiB. Less is kept when the disk is nearly full. Too small: entries are
 *     deleted before they are archived, and the states in between cannot be restored. Too large: the log uses much of
 *     the disk
 */
public record ArchiveSettings(
        ArchiveStore store, ArchiveKeys keys, Duration interval, Duration retention, long backlogBytes) {
    private static final long LARGEST_BACKLOG = 1L << 44;
    private static final Duration LONGEST_RETENTION = Duration.ofDays(36_500);

    /** Checks the values. */
    public ArchiveSettings {
        Objects.requireNonNull(store, "store");
        Objects.requireNonNull(keys, "keys");
        within("interval", interval, Duration.ofMillis(100), Duration.ofHours(1));
        within("retention", retention, Duration.ofMinutes(1), LONGEST_RETENTION);
        if (backlogBytes < 0 || backlogBytes > LARGEST_BACKLOG) {
            throw new IllegalArgumentException(
                    "backlogBytes of the archive is " + backlogBytes + "; choose from 0 to " + LARGEST_BACKLOG);
        }
    }

    private static void within(String name, Duration value, Duration least, Duration most) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw new IllegalArgumentException(
                    name + " of the archive is " + value + "; choose from " + least + " to " + most);
        }
    }

    /** Returns the settings for this store, with default values. */
    public static ArchiveSettings of(ArchiveStore store) {
        return new ArchiveSettings(store, ArchiveKeys.none(), Duration.ofSeconds(1), Duration.ofDays(30), 4L << 30);
    }

    /** Returns the same settings with these keys. */
    public ArchiveSettings withKeys(ArchiveKeys value) {
        return new ArchiveSettings(store, value, interval, retention, backlogBytes);
    }

    /** Returns the same settings with another interval. */
    public ArchiveSettings withInterval(Duration value) {
        return new ArchiveSettings(store, keys, value, retention, backlogBytes);
    }

    /** Returns the same settings with another retention. */
    public ArchiveSettings withRetention(Duration value) {
        return new ArchiveSettings(store, keys, interval, value, backlogBytes);
    }

    /** Returns the same settings with another limit for the log that is kept only for the archive. */
    public ArchiveSettings withBacklogBytes(long value) {
        return new ArchiveSettings(store, keys, interval, retention, value);
    }
}
