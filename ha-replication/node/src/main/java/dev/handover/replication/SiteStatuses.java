package dev.handover.replication;

import dev.handover.NodeId;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.site.Report;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts the reports of a replica and of the other site into a {@link SiteStatus}. */
final class SiteStatuses {
    private static final Duration CURRENT = Duration.ofSeconds(10);

    private SiteStatuses() {}

    static SiteStatus of(Report own, Map<NodeId, Report> others, String blocked) {
        NodeId leader = others.entrySet().stream()
                .filter(other -> other.getValue().serves())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
        Report.Copy copy = own.copy();
        if (copy == null) {
            return new SiteStatus(State.UNKNOWN, null, leader, "the replica has not started, or has stopped");
        } else if (own.leads()) {
            return leading(own, others, leader);
        }
        Duration age = copy.ageMillis() < 0 ? null : Duration.ofMillis(copy.ageMillis());
        if (!blocked.isEmpty()) {
            return new SiteStatus(State.BLOCKED, age, leader, blocked);
        } else if (leader != null) {
            return new SiteStatus(State.FOLLOWS, age, leader, "copies from node " + leader + " of the other site");
        }
        boolean isGiven = own.site().end() != null
                        && copy.lastEpoch() <= own.site().end().epoch()
                || others.values().stream().anyMatch(other -> other.site().end() != null);
        return isGiven
                ? new SiteStatus(
                        State.GIVEN,
                        age,
                        null,
                        "a switch has not ended, and no site is known to serve. It ends by itself when the link is"
                                + " back; if you cannot wait, run 'ha-admin site take-over' on ONE site")
                : new SiteStatus(
                        State.FOLLOWS,
                        age,
                        null,
                        "no leader of the other site answers. If that site is lost, run 'ha-admin site take-over'");
    }

    /** Returns why the copy on the following site is not current, with the remedy; empty if it is. */
    static String problem(SiteStatus status) {
        Duration age = status.age();
        boolean copies =
                status.state() == State.LEADS || status.state() == State.FOLLOWS && status.otherLeader() != null;
        if (!copies || age == null) {
            return status.detail();
        }
        return age.compareTo(CURRENT) <= 0
                ? ""
                : "the copy falls behind; give the link more bandwidth, or the following site faster disks";
    }

    private static SiteStatus leading(Report own, Map<NodeId, Report> others, @Nullable NodeId leader) {
        if (leader != null) {
            boolean isSameTurn = Objects.requireNonNull(others.get(leader)).turn() == own.turn();
            return new SiteStatus(
                    isSameTurn ? State.BLOCKED : State.LEADS,
                    null,
                    leader,
                    isSameTurn
                            ? "both sites have created the group, and both serve. Run 'ha-admin site follow' on the"
                                    + " one whose data you give up"
                            : "node " + leader + " of the other site also serves; the site that led first gives way");
        }
        long[] ages = others.values().stream()
                .filter(other -> !other.leads())
                .map(Report::copy)
                .filter(Objects::nonNull)
                .mapToLong(Report.Copy::ageMillis)
                .filter(age -> age >= 0)
                .sorted()
                .toArray();
        if (ages.length > 0) {
            String copies = ages.length + " of the other site's replicas follow";
            return new SiteStatus(State.LEADS, Duration.ofMillis(ages[0]), null, copies);
        }
        return new SiteStatus(
                State.LEADS,
                null,
                null,
                others.isEmpty()
                        ? "the other site does not answer, so nothing is copied; start it, or mend the link"
                        : "the other site has no complete copy yet; if that lasts, run 'ha-admin site status' there");
    }
}
