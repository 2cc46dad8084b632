package dev.handover.replication.internal.status;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import java.util.List;
import java.util.Objects;

/** Logs in plain words which node leads a group and which can take over, when that changes. */
final class LeaderLog {
    private final ReplicaContext replica;
    private final Departures departures;
    private String last = "";

    LeaderLog(ReplicaContext replica, Departures departures) {
        this.replica = replica;
        this.departures = departures;
    }

    /** Call it on the event loop. The line is composed on the event thread, so that it does not delay a failover. */
    void changed(Role before, Standing now) {
        if (now.role() == Role.LEADER || now.role() == Role.FOLLOWER && now.leader() != null) {
            replica.node().events().execute(() -> write(before, now));
        }
    }

    private void write(Role before, Standing now) {
        boolean leads = now.role() == Role.LEADER;
        String other = leads ? successors(now) + " is ready to take over" : now.leader() + " leads";
        if (before != now.role() || !other.equals(last)) {
            String own = leads ? "leads in epoch " + now.epoch() : "is a FOLLOWER";
            replica.node().groupLines().routine(replica.group(), other, replica.label() + " " + own + "; " + other);
        }
        last = other;
    }

    private String successors(Standing now) {
        List<String> others = Objects.requireNonNull(now.configuration(), "configuration").inSync().stream()
                .map(ReplicaId::node)
                .filter(node -> !node.equals(replica.self().node()) && !departures.isStopping(node))
                .map(NodeId::value)
                .toList();
        return others.isEmpty() ? "no other instance" : String.join(" or ", others);
    }
}
