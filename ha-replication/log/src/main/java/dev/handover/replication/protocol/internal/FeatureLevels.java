package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Defines what each feature level allows, and when a group's level rises (R20). A level is never lowered, because what
 * was written at it remains in the logs.
 *
 * <pre>
 * 1  the first format
 * 2  a barrier contains the reason of its epoch, so that the log keeps a forced recovery and its possible loss
 * 3  an operator has had entries skipped, which are listed beside the configuration. No group rises to it by itself
 * 4  level 2, and the commands and snapshot items of shared state that level 3 cannot read. A group rises to it when
 *    a replica requests it
 * 5  level 4 with skipped entries
 * 6  level 4, and a leader that writes through may keep the long store lease (L5), which earlier releases would not
 *    await. A group rises to it when such a leader has a partner
 * 7  level 6 with skipped entries
 * </pre>
 *
 * <p>Levels 4 and 5 are separate so that only a group with skipped entries reads their list. Any other group could find
 * the list of an earlier group with the same name.
 *
 * <p>A request for level 4 is a message that expires, so a refused call does not raise the level later. A blue-green
 * switch does not hold that level if both colours can read it, or a new version with a cache could never pass its bake
 * time. A snapshot records the level, so a restore continues at it even if the configuration store was lost.
 *
 * <p>The lower levels are needed for preview-1/stored-closed.zip.
 */
public final class FeatureLevels {
    /** The first level. A replica that has not reported its level supports this one. */
    public static final int FIRST = 1;
    /** Barriers contain the reason of their epoch. */
    public static final int BARRIER_REASON = 2;
    /** The newest level to which groups rise by themselves. */
    public static final int NEWEST = BARRIER_REASON;
    /** Replicas know which entries they must not apply. Only an operator's decision raises a group to this level. */
    public static final int SKIPPED_ENTRIES = 3;
    /** Shared state has transactions, caches and limits with keys. A group rises to this level only on request. */
    public static final int SHARED_STATE = 4;
    /** A leader that writes through may keep the long store lease. A group rises to this level only for that. */
    public static final int LONG_LEASE = 6;
    /** The highest level that this release can read: {@link #LONG_LEASE} with skipped entries. */
    public static final int HIGHEST = 7;

    private static final byte[] NOTHING = {};

    private FeatureLevels() {}

    /** Returns the payload of a barrier in this configuration. */
    static byte[] barrierPayload(Configuration configuration) {
        if (configuration.featureLevel() < BARRIER_REASON) { // R20: only formats that all replicas read
            return NOTHING;
        }
        String reason = configuration.reason();
        byte[] ascii = new byte[reason.length()];
        for (int i = 0; i < ascii.length; i++) {
            char c = reason.charAt(i);
            ascii[i] = (byte) (c < ' ' || c > '~' ? '?' : c);
        }
        return ascii;
    }

    /**
     * Returns the highest level that a replica can read, given the highest level to which it may raise a group. From
     * level 2 on, it can also read the same level with skipped entries.
     */
    public static int readable(int setting) {
        return setting == FIRST ? FIRST : withSkippedEntries(setting);
    }

    /** Returns whether the list of skipped entries is valid at this level. */
    public static boolean hasSkippedEntries(int level) {
        return level >= SKIPPED_ENTRIES && level % 2 == 1;
    }

    /** Returns the level of a group after an operator has had an entry skipped. */
    public static int withSkippedEntries(int level) {
        return Math.max(level, BARRIER_REASON) | 1;
    }

    /** Returns the lowest level that has the features of both levels. */
    public static int combine(int one, int other) {
        int higher = Math.max(one, other);
        return hasSkippedEntries(one) || hasSkippedEntries(other) ? withSkippedEntries(higher) : higher;
    }

    /**
     * Returns the level that the content of a new snapshot may need. A restore without the configuration continues at
     * this level.
     */
    public static int ofSnapshot(@Nullable Configuration configuration, int setting) {
        boolean raised = configuration != null && configuration.featureLevel() >= SHARED_STATE;
        return raised ? SHARED_STATE : Math.min(setting, NEWEST);
    }

    /** Returns why a replica may not take part in a group with this configuration, or null if it may. */
    static @Nullable String refusal(Configuration configuration, int supported) {
        return configuration.featureLevel() <= readable(supported)
                ? null
                : "The group writes at feature level " + configuration.featureLevel()
                        + ", and this replica supports levels up to " + supported
                        + " only: it could not read what the others write. A group's level is never lowered. "
                        + "Start a release, or a setting of maxFeatureLevel, that supports level "
                        + configuration.featureLevel() + "; the data directory may stay";
    }

    /**
     * Returns the level to which a leader may raise its group: the highest one up to {@code wanted} that all
     * recipients of its entries support, in sync or not.
     */
    static int common(int wanted, Collection<FollowerProgress> followers) {
        int common = wanted;
        for (FollowerProgress follower : followers) {
            common = Math.min(common, follower.featureLevel); // R20: each replica must have reported its level itself
        }
        return common;
    }
}
