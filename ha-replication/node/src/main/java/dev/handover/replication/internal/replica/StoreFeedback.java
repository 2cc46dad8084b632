package dev.handover.replication.internal.replica;

import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.store.ConfigurationStoreClient;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.SkippedEntries;
import org.jspecify.annotations.Nullable;

/** Connects the client of the configuration store with the other parts of its replica. */
record StoreFeedback(ReplicaHost node, Replica replica) implements ConfigurationStoreClient.Owner {
    @Override
    public long commitIndex() {
        return replica.board().commitIndex();
    }

    @Override
    public @Nullable CommittedPosition committed() {
        return replica.driver().committed();
    }

    @Override
    public void skip(SkippedEntries entries) {
        replica.appliedState().skip(entries);
        ReplicaSite site = replica.site();
        if (site != null) {
            site.skips(entries.list());
        }
    }

    @Override
    public void storeRolledBack(boolean back) {
        node.storeRolledBack(replica.group(), back);
    }

    @Override
    public void isOnlyNode() {
        replica.board().redundancy().isOnlyNode();
    }

    @Override
    public @Nullable HostedStateMachine hosted() {
        return replica.hosted();
    }
}
