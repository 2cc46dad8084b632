package dev.handover.archive.internal.format;

import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a manifest remembers of another history of its group.
 *
 * @param sinceMillis age of the present history when that end was first seen
 * @param grown whether objects were added to it while the present history was archived
 */
public record OtherHistory(UUID lineage, End end, long sinceMillis, boolean grown) {
    /** Names of the newest objects of a history; empty if there are none. */
    public record End(String log, String snapshot, String manifest) {
        public static final End NONE = new End("", "", "");

        /** Returns whether objects were added since. Merged or deleted objects do not count. */
        public boolean isBehind(End before) {
            return log.compareTo(before.log) > 0
                    || snapshot.compareTo(before.snapshot) > 0
                    || manifest.compareTo(before.manifest) > 0;
        }

        public long epoch() {
            return names().mapToLong(ArchiveName::epoch).max().orElse(0);
        }

        /** Returns the log time of the last archived entry. */
        public long timeMillis() {
            return names().mapToLong(ArchiveName::timeMillis).max().orElse(0);
        }

        private Stream<ArchiveName> names() {
            return Stream.of(log, snapshot, manifest).flatMap(name -> ArchiveName.parse(name).stream());
        }
    }
}
