package dev.handover.replication.internal.writethrough;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.protocol.internal.ReplicaLimit.Announced;
import java.util.Collection;
import java.util.Map;
import org.slf4j.Logger;

/** Warns once on each node if the restart of one host would lose acknowledged writes. One thread at a time. */
public final class SharedHostWarning {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    private boolean hasWarned;

    /** Looks at the present members of these groups. */
    public void check(Collection<Replica> replicas) {
        for (Replica replica : replicas) {
            if (!hasWarned && isAtRisk(replica)) {
                hasWarned = true;
                LOG.warn(
                        "{} all in-sync replicas run on one host. If it restarts, the last second or two of"
                                + " acknowledged writes are lost. Set writeThrough (handover.write-through=true), or"
                                + " spread the instances over hosts; see docs/operations/losses.md",
                        replica.label());
            }
        }
    }

    private static boolean isAtRisk(Replica replica) {
        Guarantees guarantees = replica.guarantees();
        Configuration known = replica.standing().configuration();
        if (!guarantees.hasState()
                || guarantees.writes() == Guarantees.Writes.DATABASE
                || known == null
                || known.inSync().size() < 2) {
            return false;
        }
        Map<NodeId, Announced> places = ReplicaLimits.of(replica.node().members(), replica.group());
        Announced own = places.get(replica.self().node());
        return own != null
                && known.inSync().stream()
                        .map(member -> places.get(member.node()))
                        .allMatch(place -> place != null && place.machine().equals(own.machine()));
    }
}
