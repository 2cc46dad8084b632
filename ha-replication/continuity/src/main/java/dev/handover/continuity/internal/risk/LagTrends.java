package dev.handover.continuity.internal.risk;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.support.ProfileHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds replicas whose lag has grown for a quarter of an hour. Pure, and for one thread at a time. Only replicas that
 * are behind take memory.
 */
public final class LagTrends {
    private static final Duration PERIOD = Duration.ofMinutes(3);
    private static final int RISES = 5;
    /** Growth in a quarter of an hour below which it can be jitter. */
    private static final long MIN_ENTRIES = 1000;

    private record Replica(GroupId group, NodeId node, boolean applying) {}

    private final String adminOptions;
    private Map<Replica, WindowedMinimum> behind = Map.of();

    public LagTrends(String adminOptions) {
        this.adminOptions = adminOptions;
    }

    /** Adds the present lags and returns the risks. A replica that is not among them has caught up. */
    public List<Risk> sample(long millis, List<ProfileHost.Lag> lags) {
        Map<Replica, WindowedMinimum> next = new HashMap<>();
        List<Risk> risks = new ArrayList<>();
        for (ProfileHost.Lag lag : lags) {
            Replica replica = new Replica(lag.group(), lag.replica(), lag.applying());
            WindowedMinimum known = behind.get(replica);
            WindowedMinimum floors = known == null ? new WindowedMinimum(PERIOD, RISES + 1) : known;
            next.put(replica, floors);
            floors.add(millis, lag.entries());
            long floor = floors.ago(1).orElse(0);
            if (lag.entries() >= floor) {
                Growth.steady(floors.rises(1, RISES + 1), RISES)
                        .filter(growth -> growth.slow() / 4 >= MIN_ENTRIES)
                        .ifPresent(growth -> risks.add(risk(replica, floor, growth)));
            }
        }
        behind = next;
        return risks;
    }

    private Risk risk(Replica replica, long entries, Growth growth) {
        String node = "node " + replica.node();
        return new Risk(
                Risk.Kind.LAG_GROWS,
                Risk.Severity.WARNING,
                node + ", " + (replica.applying() ? "state machine of " : "") + "group " + replica.group(),
                "it is more than " + entries + " entries behind, and " + Math.round(growth.usual() / 60)
                        + " more each minute. It cannot take over before it has caught up",
                (replica.applying()
                                ? "make the state machine faster on " + node
                                        + " ('jstack' shows where it spends its time)"
                                : "give " + node + " a faster disk or network")
                        + ", or lower the load. This shows its position: ha-admin status --group " + replica.group()
                        + " " + adminOptions);
    }
}
