package dev.handover.replication.site.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.SpareSetting;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The epochs and configurations of two sites. An epoch is {@code turn * 1,000,000,000 + number}. A site follows one
 * turn ahead of the site that it copies, with numbers below 1,000,000, and leads from that number on. So index and
 * epoch determine an entry on both sites, and fences refuse the site of the earlier turn.
 */
public final class Turns {
    /** Beginning of the reason with which a site leads after a switch. */
    public static final String SWITCHED = "site switch";
    /** Beginning of the reason with which a site leads after a take-over. */
    public static final String TAKEN_OVER = "site lost";

    /** No switch begins in this turn or later. The turns up to {@link #LAST} are left for take-overs. */
    static final long MAX_SWITCHES = 4000;

    /** The last turn that has tokens of its own. */
    public static final long LAST = 4096;
    /** The number within a turn from which a site leads. */
    public static final long FIRST_LEADING = 1_000_000;

    private static final long LAST_NUMBER = (1 << 21) - 1;
    private static final long TURN = Configuration.EPOCHS_PER_TURN;
    private static final Pattern GIVEN =
            Pattern.compile("given to the other site at entry ([0-9]{1,18}) of epoch ([0-9]{1,18})");
    private static final Pattern LEFT = Pattern.compile("gave way to the other site after entry ([0-9]{1,18})");

    /** The last entry that a site has written before it gave the group away. */
    public record End(long index, long epoch) {}

    private Turns() {}

    /** Returns the turn of an epoch. */
    public static long of(long epoch) {
        return epoch / TURN;
    }

    /**
     * Returns the least token or message id of an epoch. It rises with the epoch, so that these numbers grow even if a
     * take-over or a forced recovery has lost the newest ones. Later turns are packed more densely than the first,
     * because {@code epoch << 32} would overflow in the third.
     */
    public static long firstToken(long epoch) {
        long turn = of(epoch);
        if (turn == 0) {
            return epoch << 32;
        }
        long number = turn > LAST ? LAST_NUMBER : Math.min(epoch % TURN, LAST_NUMBER);
        return (TURN << 32) + ((Math.min(turn, LAST) - 1) << 50) + (number << 29);
    }

    /** Returns whether a site has followed the other one in this epoch. */
    public static boolean isFollowing(long epoch) {
        return of(epoch) > 0 && epoch % TURN < FIRST_LEADING;
    }

    /** Returns the end in a configuration with which a site gave the group away; null for any other. */
    static @Nullable End end(Configuration configuration) {
        Matcher given = GIVEN.matcher(configuration.reason());
        return configuration.followsOtherSite() && given.matches()
                ? new End(Long.parseLong(given.group(1)), Long.parseLong(given.group(2)))
                : null;
    }

    /** Returns the last entry that both sites had when this one gave way; -1 if the configuration does not say. */
    public static long parting(Configuration configuration) {
        Matcher left = LEFT.matcher(configuration.reason());
        return left.matches() ? Long.parseLong(left.group(1)) : -1;
    }

    /** W1: returns the first configuration of a site whose store has no such group. */
    public static Configuration first(Report other, UUID random, UUID nonce) {
        UUID lineage = SpareSetting.lineageAfter(other.site().lineage(), random);
        return following(lineage, (other.turn() + 1) * TURN, other, nonce, "follows the other site", List.of());
    }

    /** W4: returns the next configuration of a following site, with the present turn and formats of the other one. */
    static Configuration updated(Configuration now, Report other, UUID nonce) {
        long epoch = Math.max(now.epoch() + 1, (other.turn() + 1) * TURN);
        return following(now.lineage(), epoch, other, nonce, "follows the other site", now.removed());
    }

    /** W5: returns the configuration with which a leader gives the group away. */
    static Configuration given(Configuration now, End end, UUID otherLineage, UUID nonce) {
        ReplicaId leader = new ReplicaId(NodeId.OTHER_SITE, otherLineage);
        String reason = "given to the other site at entry " + end.index + " of epoch " + end.epoch;
        long epoch = (of(now.epoch()) + 2) * TURN;
        return new Configuration(
                        now.lineage(),
                        epoch,
                        leader,
                        List.of(leader),
                        1,
                        now.featureLevel(),
                        nonce,
                        reason,
                        0,
                        List.of(),
                        0)
                .withRemoved(now.removed());
    }

    /** W8: returns the configuration with which a site gives up its log, and follows the other one with a new one. */
    public static Configuration left(Configuration now, Report other, UUID random, UUID nonce) {
        long epoch = Math.max(now.epoch() + 1, (other.turn() + 1) * TURN);
        boolean isKnown = other.parting() >= 0 && other.turn() == of(now.epoch()) + 1;
        String reason = "gave way to the other site" + (isKnown ? " after entry " + other.parting() : "");
        UUID lineage = SpareSetting.lineageAfter(now.lineage(), random);
        return following(lineage, epoch, other, nonce, reason, now.removed());
    }

    /** W8: returns whether a site with this configuration has to give way to the site of that report. */
    public static boolean mustGiveWay(Configuration now, Report other) {
        return !now.followsOtherSite() && other.serves() && other.turn() > of(now.epoch());
    }

    private static Configuration following(
            UUID lineage, long epoch, Report other, UUID nonce, String reason, List<NodeId> removed) {
        ReplicaId leader = new ReplicaId(NodeId.OTHER_SITE, other.site().lineage());
        return new Configuration(
                        lineage,
                        epoch,
                        leader,
                        List.of(leader),
                        1,
                        other.site().featureLevel(),
                        nonce,
                        reason,
                        0,
                        List.of(),
                        0)
                .withRemoved(removed);
    }

    /**
     * W6, W7: returns the configuration with which a following site leads.
     *
     * @param inSync replicas whose logs are equal and durable; the first one leads
     */
    static Configuration leading(
            Configuration now, List<ReplicaId> inSync, ProtocolOptions options, UUID nonce, String reason) {
        return new Configuration(
                now.lineage(),
                of(now.epoch()) * TURN + FIRST_LEADING,
                inSync.get(0),
                inSync,
                options.minInSync(),
                now.featureLevel(),
                nonce,
                reason,
                options.leases().periodNanos(),
                now.removed(),
                0);
    }
}
