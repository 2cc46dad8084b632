package dev.handover.archive.internal.database;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStore;
import dev.handover.internal.Environment;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.UUID;

/**
 * The states that restores have replaced, or the copy of a rehearsal. They are in the archive's table, under names that
 * no group can have, so no node reads them. Closing it closes the table. Any thread.
 */
public final class ReplacedStates implements ArchiveStore, Environment.Holder {
    /** The name of this archive on a command line. */
    public static final String LOCATION = "replaced";

    /** The name of the archive for what a restore from {@link #LOCATION} has replaced. */
    public static final String UNDONE = "undone";

    /** Time after which the nodes delete a replaced state. */
    public static final Duration RETENTION = Duration.ofDays(30);

    private final ArchiveStore table;
    private final String location;
    private final String folder;

    public ReplacedStates(ArchiveStore table, String location) {
        this.table = table;
        this.location = location;
        folder = "_" + location + "/";
    }

    /** Lets a history end after the {@link #RETENTION}. Call it before the history is written. */
    public void expire(GroupId group, UUID lineage) throws IOException {
        ExpiringFolders.expire(table, folder + group + "/" + lineage, RETENTION);
    }

    /** Makes this a scratch place. Closing the result empties it; otherwise the nodes do so after a day. */
    public Closeable asScratch() throws IOException {
        ExpiringFolders.expire(table, "_" + location, Duration.ofDays(1));
        return () -> ExpiringFolders.remove(table, "_" + location);
    }

    @Override
    public Environment environment() {
        return Environment.ofHolder(table);
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        return table.putIfAbsent(folder + name, content);
    }

    @Override
    public InputStream get(String name) throws IOException {
        return table.get(folder + name);
    }

    @Override
    public ArchiveStore.Page list(String prefix, String after) throws IOException {
        ArchiveStore.Page page = table.list(folder + prefix, after.isEmpty() ? "" : folder + after);
        return new ArchiveStore.Page(
                page.items().stream()
                        .map(item -> new ArchiveStore.Item(item.name().substring(folder.length()), item.bytes()))
                        .toList(),
                page.more());
    }

    @Override
    public void delete(String name) throws IOException {
        table.delete(folder + name);
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public void close() {
        table.close();
    }
}
