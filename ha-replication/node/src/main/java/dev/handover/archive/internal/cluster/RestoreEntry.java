package dev.handover.archive.internal.cluster;

import dev.handover.GroupId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One restore in the history of a cluster.
 *
 * @param at when it took effect
 * @param what the state that was asked for, in words
 * @param keptIn the archive in the table that has the replaced states
 * @param continues whether no instance has served since the previous restore, so that an undo reverts both
 */
public record RestoreEntry(
        UUID id, Instant at, String user, String what, String keptIn, boolean continues, List<Change> changes) {

    /**
     * The restore of one group.
     *
     * @param epoch the first one of the new history. All earlier histories of the group have lower ones
     * @param source what was restored
     * @param replaced null if the database had no such group
     * @param keptAs the lineage of the copy of the replaced state
     * @param skipped the entries that were skipped in the replaced state, each as {@code INDEX@EPOCH}
     */
    public record Change(
            GroupId group,
            long epoch,
            State source,
            @Nullable State replaced,
            @Nullable UUID keptAs,
            List<String> skipped) {}

    /** The state after an entry of a history. */
    public record State(UUID lineage, long index) {}

    public Optional<Change> change(GroupId group) {
        return changes.stream().filter(change -> change.group.equals(group)).findAny();
    }

    /** Returns a line for the timeline. */
    public String text() {
        return "restored " + what + ": "
                + (changes.isEmpty()
                        ? "the records"
                        : changes.size() > 5
                                ? changes.size() + " groups"
                                : changes.stream()
                                        .map(change -> change.group.value())
                                        .collect(Collectors.joining(", ")));
    }
}
