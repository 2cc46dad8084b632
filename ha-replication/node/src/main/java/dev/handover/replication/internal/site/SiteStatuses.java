package dev.handover.replication.internal.site;

import dev.handover.NodeId;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.site.internal.Report;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Puts the reports of a replica and of the other site into a {@link SiteStatus}. Pure. */
final class SiteStatuses {
    private static final long CURRENT_MILLIS = OtherSite.CURRENT.toMillis();
    /** A failover is shorter. */
    private static final long UNHEARD_MILLIS = 5000;

    private static final String BEHIND =
            "the copy falls behind; give the link more bandwidth, or the following site faster disks";

    private SiteStatuses() {}

    /** @param blocked why the own replica cannot copy; empty if it can */
    static SiteStatus of(Report own, Map<NodeId, Report> others, String blocked) {
        NodeId leader = nodes(others, Report::serves).stream().findFirst().orElse(null);
        Report.Copy copy = own.copy();
        if (copy == null) {
            return new SiteStatus(State.UNKNOWN, null, leader, "the replica has not started, or has stopped");
        } else if (own.leads()) {
            return leader == null ? leading(own, others) : bothLeading(own, leader, others);
        }
        Duration age = copy.ageMillis() < 0 ? null : Duration.ofMillis(copy.ageMillis());
        if (!blocked.isEmpty()) {
            return new SiteStatus(State.BLOCKED, age, leader, blocked);
        } else if (leader != null) {
            String but = age == null
                    ? ", but has no complete copy yet"
                    : copy.ageMillis() > CURRENT_MILLIS ? ", but " + BEHIND : "";
            return new SiteStatus(
                    State.FOLLOWS, age, leader, "copies from node " + leader + " of the other site" + but);
        }
        boolean isGiven = own.site().end() != null
                        && copy.lastEpoch() <= own.site().end().epoch()
                || others.values().stream().anyMatch(other -> other.site().end() != null);
        if (isGiven) {
            return new SiteStatus(
                    State.GIVEN,
                    age,
                    null,
                    "a switch has not ended, and no site is known to serve. It ends by itself when the link is"
                            + " back; if you cannot wait, run 'ha-admin site take-over' on ONE site");
        }
        String cause = others.isEmpty()
                ? "no leader of the other site answers; check the link"
                : "nodes " + others.keySet() + " of the other site answer, but no leader; run 'ha-admin status' there";
        return new SiteStatus(
                State.FOLLOWS, age, null, cause + ". If that site is lost, run 'ha-admin site take-over'");
    }

    private static List<NodeId> nodes(Map<NodeId, Report> reports, Predicate<Report> condition) {
        return reports.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static SiteStatus bothLeading(Report own, NodeId leader, Map<NodeId, Report> others) {
        long turn = Objects.requireNonNull(others.get(leader)).turn();
        if (turn == own.turn()) {
            return new SiteStatus(
                    State.BLOCKED,
                    null,
                    leader,
                    "both sites have created the group, and both serve. Run 'ha-admin site follow' on the one whose"
                            + " data you give up");
        }
        return new SiteStatus(
                State.LEADS,
                null,
                leader,
                turn > own.turn()
                        ? "node " + leader + " of the other site has taken over, so this site serves nothing. It gives"
                                + " way as soon as its configuration store answers"
                        : "node " + leader + " of the other site also serves; the site that led first gives way");
    }

    private static SiteStatus leading(Report own, Map<NodeId, Report> others) {
        List<Report.Copy> copies = others.values().stream()
                .filter(other -> !other.leads() && !other.blocked())
                .map(Report::copy)
                .filter(Objects::nonNull)
                .toList();
        Duration age = copies.stream()
                .filter(copy -> copy.ageMillis() >= 0)
                .map(copy -> Duration.ofMillis(copy.ageMillis()))
                .min(Comparator.naturalOrder())
                .orElse(null);
        List<NodeId> blocked = nodes(others, Report::blocked);
        return blocked.isEmpty()
                ? new SiteStatus(State.LEADS, age, null, progress(!others.isEmpty(), copies, age))
                : new SiteStatus(
                        State.BLOCKED,
                        age,
                        null,
                        blockage(own, blocked, Objects.requireNonNull(others.get(blocked.get(0)))));
    }

    private static String blockage(Report own, List<NodeId> nodes, Report first) {
        int level = own.site().featureLevel();
        return "this site leads, but copying is blocked on nodes " + nodes + " of the other site: "
                + (first.site().featureLevel() < level
                                && own.site().lineage().equals(first.site().followed())
                        ? "they cannot read feature level " + level
                        : "they have entries that this site lacks, so theirs may be the better copy")
                + ". 'ha-admin site status' there names the remedy";
    }

    private static String progress(boolean answers, List<Report.Copy> copies, @Nullable Duration age) {
        long current = copies.stream()
                .filter(copy -> copy.ageMillis() >= 0 && copy.ageMillis() <= CURRENT_MILLIS)
                .count();
        if (current > 0) {
            return current + " of the other site's replicas follow";
        } else if (!answers) {
            return "the other site does not answer, so nothing is copied; start it, or restore the link";
        } else if (age == null) {
            return "the other site has no complete copy yet; if that lasts, run 'ha-admin site status' there";
        } else if (copies.stream().allMatch(copy -> copy.silentMillis() > UNHEARD_MILLIS)) {
            return "the other site hears no leader of this one, so nothing is copied; check that the group has a"
                    + " leader, and that this reaches the other site";
        }
        return BEHIND + ". 'ha-admin site status' there shows whether it is blocked";
    }
}
