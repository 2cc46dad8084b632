package dev.handover.archive;

import dev.handover.GroupId;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group's archive, as one node sees it. The node that uploads always has the current state. The others
 * look at the store every ten seconds while there is something to archive. A later release may add components.
 *
 * @param group name of the group
 * @param uploads whether this node uploads
 * @param archivedIndex last entry that can be restored from the archive, as far as this node knows; 0 if there is none.
 *     Entries after a gap count only when their snapshot is archived
 * @param behind number of committed entries after {@code archivedIndex}; null if this node does not know it, because it
 *     does not upload
 * @param restorableSince log time of the oldest state that can be restored together with all later ones, up to the
 *     newest archived state; null if that is not known yet, or if no state can be restored
 * @param completeUntil everything that was committed before this moment is archived; null if that is not known yet,
 *     or this node is out of sync. A node that is cut off counts only the commits that it has learnt of
 * @param damaged number of objects that are missing or damaged, or could not be replaced within the last day
 * @param problem why nothing is archived at the moment, or what is wrong in the archive; empty if there is no problem
 * @param age time since {@code completeUntil}. If that is not known because the archive's store has not answered since
 *     this node became responsible, the time since then; the real age is this or more. Null if nothing is known yet
 * @param shared which other cluster archives a group with the same name in the same place, and what to do; empty if
 *     none is known. Only the node that uploads knows it
 * @param interval the setting {@link ArchiveSettings#interval}: an age up to it is normal
 * @param fromBeginning whether {@code restorableSince} is the time of the group's first entry, so that it had no
 *     earlier state
 */
public record ArchiveStatus(
        GroupId group,
        boolean uploads,
        long archivedIndex,
        @Nullable Long behind,
        @Nullable Instant restorableSince,
        @Nullable Instant completeUntil,
        int damaged,
        String problem,
        @Nullable Duration age,
        String shared,
        Duration interval,
        boolean fromBeginning) {}
