package dev.handover.replication.internal.disposable;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.replication.register.internal.DisposableGroup;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Chooses the archived state for automatic restarts and for the tool, so that both continue from the same one. */
public final class ContinuedState {
    private ContinuedState() {}

    /**
     * Returns the state from which a disposable group continues; null if there is none.
     *
     * @param lineage the present history; null if the group has no configuration
     * @param inherited the beginning of that history that is archived under another lineage
     */
    public static @Nullable ArchivedState of(
            ArchiveSettings archive, GroupId group, @Nullable UUID lineage, DisposableGroup.@Nullable Prefix inherited)
            throws IOException {
        ArchivedState own = lineage == null ? null : ArchivedState.newest(archive, group, lineage, Long.MAX_VALUE);
        if (inherited == null || own != null && own.index() >= inherited.index()) {
            return own;
        }
        ArchivedState earlier = ArchivedState.newest(archive, group, inherited.lineage(), inherited.index());
        return earlier != null && (own == null || earlier.index() > own.index()) ? earlier : own;
    }
}
