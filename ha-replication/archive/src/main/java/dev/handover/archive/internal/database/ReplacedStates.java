package dev.handover.archive.internal.database;

import dev.handover.archive.ArchiveStore;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.io.InputStream;

/**
 * The states that restores have replaced. They are in the archive's table, under names that no group can have, so no
 * node reads or deletes them. Closing it closes the table. Any thread.
 */
public final class ReplacedStates implements ArchiveStore, Environment.Holder {
    /** The name of this archive on a command line. */
    public static final String LOCATION = "replaced";

    /** The name of the archive for what a restore from {@link #LOCATION} has replaced. */
    public static final String UNDONE = "undone";

    private final ArchiveStore table;
    private final String location;
    private final String folder;

    public ReplacedStates(ArchiveStore table, String location) {
        this.table = table;
        this.location = location;
        folder = "_" + location + "/";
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
