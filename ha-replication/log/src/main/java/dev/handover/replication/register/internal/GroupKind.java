package dev.handover.replication.register.internal;

import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import java.util.concurrent.CompletableFuture;

/** Finds out for operators' tools whether the nodes of a group have data directories. */
public final class GroupKind {
    private GroupKind() {}

    /** Returns whether disposable nodes have created the group. Fails if the store does not answer. */
    public static CompletableFuture<Boolean> isDisposable(ConfigurationStore store, GroupId group) {
        return store instanceof PolledRegisters.Holder holder
                ? holder.registers().read(GroupRecord.name(group)).thenApply(found -> DisposableGroup.of(found) != null)
                : CompletableFuture.completedFuture(false);
    }
}
