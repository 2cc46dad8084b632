package dev.handover.replication.internal.settings;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps outside its cluster.
 *
 * @param table the archive in the database's table; null if there is none
 * @param outside any other archive; null if there is none
 * @param writesAllThrough whether all groups write through beside other members
 * @param writtenThrough the groups that do so in any case
 * @param restartsQuickly whether these groups have the short store lease beside other members, too
 */
public record Persistence(
        @Nullable ArchiveSettings table,
        @Nullable ArchiveSettings outside,
        boolean writesAllThrough,
        Set<GroupId> writtenThrough,
        boolean restartsQuickly) {

    /** Returns the archive from which a disposable group continues; null if there is none. */
    public @Nullable ArchiveSettings primary() {
        return table != null ? table : outside;
    }

    /** Returns the archive that is a further copy beside the table; null if there is none. */
    public @Nullable ArchiveSettings further() {
        return table != null ? outside : null;
    }

    boolean writesThrough(GroupId group) {
        return writesAllThrough || writtenThrough.contains(group);
    }

    /** The settings of a builder that make up this value. */
    public static final class Settings {
        public @Nullable ArchiveSettings archive;
        public @Nullable Boolean writesAllThrough;
        public Set<GroupId> writtenThrough = Set.of();
        public boolean restartsQuickly;

        /** Returns whether a disposable node has to open the table itself. */
        public boolean needsTable() {
            return !(archive != null && archive.store() instanceof DatabaseArchiveStore);
        }

        /**
         * Returns the checked value.
         *
         * @param opened the table that the node has opened itself; null if it has not
         * @throws IllegalArgumentException if the combination is forbidden
         */
        public Persistence resolve(boolean disposable, @Nullable ArchiveSettings opened) {
            boolean all = !Boolean.FALSE.equals(writesAllThrough);
            if (!disposable
                    && (restartsQuickly || Boolean.TRUE.equals(writesAllThrough) || !writtenThrough.isEmpty())) {
                throw new IllegalArgumentException((restartsQuickly ? "quickRestart" : "writeThrough")
                        + " is set for a node with an id and a data directory, whose disk has each write, and only"
                        + " disposable nodes have it; remove the setting");
            } else if (restartsQuickly && !all && writtenThrough.isEmpty()) {
                throw new IllegalArgumentException("quickRestart is set, but no group writes through, so a successor"
                        + " must wait for the store lease; remove the setting, or that of write-through");
            }
            return needsTable()
                    ? new Persistence(opened, archive, all, writtenThrough, restartsQuickly)
                    : new Persistence(archive, null, all, writtenThrough, restartsQuickly);
        }
    }
}
