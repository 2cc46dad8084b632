package dev.handover.coordination.internal;

import dev.handover.GroupId;
import dev.handover.ReplicaId;
import java.util.concurrent.CompletableFuture;

/** What elections need of a configuration store whose servers can answer a read while they are cut off. Any thread. */
public interface LeaseStore {

    /** Makes a change that most servers must accept. Later reads contain everything that was stored before it. */
    CompletableFuture<?> commit();

    /**
     * Refuses a replica as {@link dev.handover.coordination.ConfigurationStore#recordBoot} would, for its cluster or
     * its node id, but records nothing about it. This is for a replica that starts only once.
     */
    CompletableFuture<?> admit(GroupId group, ReplicaId replica);
}
