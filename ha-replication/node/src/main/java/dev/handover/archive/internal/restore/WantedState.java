package dev.handover.archive.internal.restore;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.Restore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.NewHistory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state that an operator wants disposable groups to have. Without an index and a time, it is the newest one.
 *
 * @param lineages histories to use; each applies to the group that has it
 */
public record WantedState(ArchiveSettings archive, List<UUID> lineages, @Nullable Long index, @Nullable Instant time) {
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Thrown if no state can be chosen. The message names the remedy. */
    public static final class UndecidedException extends IOException {
        private static final long serialVersionUID = 1;

        UndecidedException(String message) {
            super(message);
        }
    }

    /** Returns the newest state of an archive. */
    public static WantedState newest(ArchiveSettings archive) {
        return new WantedState(archive, List.of(), null, null);
    }

    /** Returns where replaced states are kept. That is never the source, in which a repetition would find them. */
    public String keptIn() {
        return archive.store().location().equals(ReplacedStates.LOCATION)
                ? ReplacedStates.UNDONE
                : ReplacedStates.LOCATION;
    }

    /** Lists the histories of a group, beginning with the one that began last. */
    public List<RestoreHistory> histories(GroupId group) throws IOException {
        return RestoreHistory.list(archive.store(), archive.keys(), group, null);
    }

    /** Finds the state of a group, which may still run. Changes nothing; blocks. */
    public RestorePlan plan(GroupId group, ConfigurationStore store) throws IOException, RestoreRefusedException {
        return plan(group, store, histories(group), false);
    }

    /** @param isOutdated whether the history that the database names is not the last one that the group had */
    public RestorePlan plan(GroupId group, ConfigurationStore store, List<RestoreHistory> histories, boolean isOutdated)
            throws IOException, RestoreRefusedException {
        Restore restore = Restore.from(archive.store(), group).keys(archive.keys());
        Optional<UUID> named = histories.stream()
                .map(RestoreHistory::lineage)
                .filter(lineages::contains)
                .findFirst();
        boolean isUndo = archive.store() instanceof ReplacedStates;
        if (!histories.isEmpty() && (named.isPresent() || isUndo || isOutdated && time == null)) {
            restore.history(named.orElse(histories.get(0).lineage()));
        }
        if (index != null) {
            restore.toIndex(index);
        } else if (time != null) {
            restore.toTime(time);
        }
        RestorePlan plan;
        try {
            plan = restore.plan(NewHistory.ofDisposable(group, store, TIMEOUT));
        } catch (RecoveryRefusedException e) {
            throw new UndecidedException(String.valueOf(e.getMessage()));
        }
        boolean isPresent = plan.replaced().map(Configuration::lineage).equals(Optional.of(plan.lineage()));
        if (!plan.later().isEmpty()
                && named.isEmpty()
                && !isUndo
                && !isPresent
                && !ArchivedState.hasOnlyBarriers(archive, group)) {
            throw new UndecidedException("history " + plan.lineage() + " of group " + group + " began last, but "
                    + plan.later().stream().map(RestoreHistory::lineage).toList()
                    + " have entries of the same time or later. Choose one with --lineage; 'archive list' shows them");
        }
        return plan;
    }
}
