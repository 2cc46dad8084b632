package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the operator says about the sources of a recovery.
 *
 * @param archive its place; {@link #NONE} to go without; empty for the one that the store knows
 * @param otherSite the nodes of the second site, written as voters; empty for those that the store knows
 * @param lineages the histories to use where a group has several
 * @param restoreOn the node that gets what is restored from the archive; null for one that has had the group
 * @param rolledBack whether the directories and the store may be old although they fit together
 * @param beginEmpty whether groups without any copy may begin without data
 * @param dryRun whether to stop before the question
 */
public record RecoveryChoices(
        String archive,
        String otherSite,
        List<UUID> lineages,
        @Nullable NodeId restoreOn,
        boolean rolledBack,
        boolean beginEmpty,
        boolean otherSiteWasLost,
        boolean dryRun) {
    /** The value of {@code archive} that leaves it out. */
    public static final String NONE = "none";
}
