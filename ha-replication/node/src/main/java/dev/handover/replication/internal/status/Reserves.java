package dev.handover.replication.internal.status;

import dev.handover.NodeId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one replica depends on and has left, beyond its public status.
 *
 * @param hasState false for an election
 * @param writesToStore whether each write waits for the database that is the configuration store
 * @param leaseLeft how long this leader can serve without the store; null if there is no limit, or it does not lead
 * @param lost the disposable nodes that have failed, and whose places no others have taken
 */
public record Reserves(boolean hasState, boolean writesToStore, @Nullable Duration leaseLeft, List<NodeId> lost) {}
