package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.register.internal.VoterState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the data directory of one node has.
 *
 * @param groups all that have a log there, also an empty or damaged one
 * @param copies the logs that have a history
 * @param warnings what cannot be used, and why
 * @param voter its voter's file; null if it has none
 * @param replacedVoter the file that the last recovery has set aside, which may have been interrupted
 */
record DirectoryInventory(
        NodeId node,
        List<GroupId> groups,
        List<Copy> copies,
        List<String> warnings,
        @Nullable VoterState voter,
        @Nullable VoterState replacedVoter) {}
