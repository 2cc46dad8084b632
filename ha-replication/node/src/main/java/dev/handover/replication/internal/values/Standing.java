package dev.handover.replication.internal.values;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a replica knows about its group and its own role in it: the part of its status that rarely changes. */
public record Standing(
        Role role, long epoch, @Nullable NodeId leader, @Nullable Configuration configuration, @Nullable String fault) {
    /** Returns whether the replica is in sync. */
    public boolean isInSync(ReplicaId replica) {
        return configuration != null && configuration.isInSync(replica);
    }

    /** Returns whether the replica is the last in-sync copy, which a stop would remove (R13). */
    public boolean isLastCopy(ReplicaId replica) {
        return configuration != null && configuration.inSync().equals(List.of(replica));
    }

    /** Returns whether this site only copies the group from the other one. */
    public boolean followsOtherSite() {
        return configuration != null && configuration.followsOtherSite();
    }
}
