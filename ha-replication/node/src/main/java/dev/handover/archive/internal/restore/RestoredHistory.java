package dev.handover.archive.internal.restore;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.RestoreCleanup;
import dev.handover.replication.internal.state.SnapshotContent;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A new history that was written from an archived state. It counts only when a register names it.
 *
 * @param index its last entry, after a barrier of the new epoch and the commands of the cleanup
 */
public record RestoredHistory(UUID lineage, long epoch, long index) {
    /** A state that can be copied. */
    @FunctionalInterface
    public interface Source {
        /** Gives an empty target the state. Blocks. */
        void copyTo(ArchivedState.Target target) throws IOException;
    }

    /** Writes the state of a plan. */
    public static RestoredHistory write(
            RestorePlan plan,
            long epoch,
            ArchiveStore target,
            RestoreCleanup cleanup,
            Environment environment,
            Consumer<RestoreProgress> progress)
            throws IOException {
        Source source = writer -> ArchivedState.copy(plan, writer, progress);
        return write(plan.group(), source, plan.loss().index(), epoch, target, cleanup, environment);
    }

    /**
     * Writes the history into the table, or into the scratch folder of a rehearsal. Blocks.
     *
     * @param last the last entry of the source; 0 for an empty state
     */
    public static RestoredHistory write(
            GroupId group,
            Source source,
            long last,
            long epoch,
            ArchiveStore target,
            RestoreCleanup cleanup,
            Environment environment)
            throws IOException {
        UUID lineage = environment.randomUuid();
        HistoryWriter writer = new HistoryWriter(environment, target, group, lineage);
        source.copyTo(writer);
        writer.flush();

        // It is read back in the way of a starting instance.
        ArchivedState written = ArchivedState.newest(ArchiveSettings.of(target), group, lineage, Long.MAX_VALUE);
        if ((written == null ? 0 : written.index()) != last) {
            throw new IOException("the copy of group " + group + " in " + target.location()
                    + " was deleted while it was written. Stop all instances, and repeat the command");
        } else if (written != null) {
            written.copyTo(new Reading(cleanup), 0);
        }

        long index = last + 1;
        long millis = Math.max(writer.end().timestamp(), environment.currentTimeMillis());
        // With a mark, which no build has, the first leader records the outcomes of the commands before it.
        writer.append(List.of(LogEntry.barrier(index, epoch, millis).withMark(1)));
        for (Iterator<byte[]> commands = cleanup.commands(index + 1).iterator(); commands.hasNext(); ) {
            writer.append(
                    List.of(new LogEntry(++index, epoch, millis, LogEntry.Kind.COMMAND, 0, 0, 0, commands.next())));
        }
        writer.flush();
        return new RestoredHistory(lineage, epoch, index);
    }

    private record Reading(RestoreCleanup cleanup) implements ArchivedState.Target {
        @Override
        public void install(SnapshotInfo snapshot, InputStream content) throws IOException {
            cleanup.snapshot(SnapshotContent.stateOf(content));
            content.transferTo(OutputStream.nullOutputStream()); // verifies the rest
        }

        @Override
        public void append(List<LogEntry> entries) throws IOException {
            for (LogEntry entry : entries) {
                if (entry.isCommand()) {
                    cleanup.command(entry.payload());
                }
            }
        }
    }
}
