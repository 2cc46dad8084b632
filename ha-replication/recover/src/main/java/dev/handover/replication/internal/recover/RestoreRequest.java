package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an operator asks of a {@link TableRestore}, besides the state.
 *
 * @param only null for all groups
 * @param onlyLost whether to leave the groups of which the database has all that the archive has
 * @param isCopy whether the archive may be another cluster's
 * @param isPreview whether the plan is only shown, so that instances may run
 * @param clusters the clusters that the database has
 */
public record RestoreRequest(
        @Nullable GroupId only, boolean onlyLost, boolean isCopy, boolean isPreview, List<String> clusters) {
    /** The option that sets {@link #isCopy}. */
    public static final String COPY = "--copy";
}
