package dev.handover.replication.site.internal;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What one node knows of a group.
 *
 * @param copy null if the node has no running replica
 * @param serves whether its replica leads, and has committed its barrier
 * @param parting last entry before the turn in which its site leads; -1 if that is not known
 * @param blocked whether its replica copies nothing until a person acts (W3, W4)
 * @param readableLevel highest feature level that the node can read (W4)
 * @param room how many bytes of entries the node can hold if the group is a shared state; otherwise {@link #NO_LIMIT}
 */
public record Report(
        Site site, @Nullable Copy copy, boolean serves, long parting, boolean blocked, int readableLevel, long room) {
    /** The room of a node that reports none. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    private static final UUID NONE = new UUID(0, 0);

    /** Creates the report of a node that reports no room. */
    public Report(Site site, @Nullable Copy copy, boolean serves, long parting, boolean blocked, int readableLevel) {
        this(site, copy, serves, parting, blocked, readableLevel, NO_LIMIT);
    }

    /**
     * The group's configuration on the node's site.
     *
     * @param second whether the node is set to be of the second site
     * @param epoch 0 if the site has no such group
     * @param followed lineage of the site that it follows; null if it leads
     * @param end null unless the site has given the group away with this configuration
     */
    public record Site(
            boolean second,
            long epoch,
            UUID lineage,
            int featureLevel,
            @Nullable UUID followed,
            Turns.@Nullable End end) {
        /** Describes a configuration, or that there is none. */
        public static Site of(boolean second, @Nullable Configuration now) {
            if (now == null) {
                return new Site(second, 0, NONE, 1, null, null);
            }
            UUID followed = now.followsOtherSite() ? now.leader().logId() : null;
            return new Site(second, now.epoch(), now.lineage(), now.featureLevel(), followed, Turns.end(now));
        }
    }

    /**
     * The node's replica.
     *
     * @param timestamp of the last entry
     * @param settled whether the whole log is durable, and no snapshot is about to replace it
     * @param mayLead false for a learner by its own setting, and for a removed node
     * @param storeAnswers whether the configuration store answers this node
     * @param ageMillis it holds all that the other site had acknowledged this long ago; -1 if that is not known
     * @param silentMillis time since it has heard a serving leader of the other site, or since its start
     */
    public record Copy(
            UUID logId,
            long lastIndex,
            long lastEpoch,
            long timestamp,
            long commitIndex,
            boolean settled,
            boolean mayLead,
            boolean storeAnswers,
            int minInSync,
            long ageMillis,
            long silentMillis) {
        boolean endsAt(long index, long epoch) {
            return settled && lastIndex == index && lastEpoch == epoch;
        }
    }

    /** Returns the report of a node without a running replica. */
    public static Report ofStore(boolean second, @Nullable Configuration configuration) {
        return new Report(Site.of(second, configuration), null, false, -1, false, FeatureLevels.HIGHEST);
    }

    /** Returns this report with the age that is still proven of its copy so much later. */
    Report after(long millis) {
        if (copy == null || copy.ageMillis < 0) {
            return this;
        }
        Copy older = new Copy(
                copy.logId,
                copy.lastIndex,
                copy.lastEpoch,
                copy.timestamp,
                copy.commitIndex,
                copy.settled,
                copy.mayLead,
                copy.storeAnswers,
                copy.minInSync,
                copy.ageMillis + millis,
                copy.silentMillis);
        return new Report(site, older, serves, parting, blocked, readableLevel, room);
    }

    /** Returns the turn of the site's configuration. */
    public long turn() {
        return Turns.of(site.epoch);
    }

    /** Returns whether the node's site has the group and leads it, although it may have no leader now. */
    public boolean leads() {
        return site.epoch > 0 && site.followed == null;
    }

    /** Returns whether the node's site follows the site with that configuration, one turn ahead. */
    boolean follows(Configuration other) {
        return other.lineage().equals(site.followed) && turn() == Turns.of(other.epoch()) + 1;
    }
}
