package dev.handover.archive.internal.database;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Deletes folders of the archive's table when their time is over. Each has an empty object {@code
 * _expires/MILLIS/FOLDER}, which is written before the folder and deleted after it. Blocks; any thread.
 */
final class ExpiringFolders {
    private static final String MARKS = "_expires/";

    /** The underscore keeps the folders of groups out. */
    private static final Pattern MARK = Pattern.compile(MARKS + "([0-9]{1,18})/(_.+)");

    private ExpiringFolders() {}

    /** Sets the end of a folder, whose name has no final slash. */
    static void expire(ArchiveStore table, String folder, Duration after) throws IOException {
        long millis = Environment.ofHolder(table).currentTimeMillis() + after.toMillis();
        table.putIfAbsent(MARKS + millis + "/" + folder, InputStream.nullInputStream());
    }

    /** Deletes a folder before its time. */
    static void remove(ArchiveStore table, String folder) throws IOException {
        removeIf(table, mark -> mark.group(2).equals(folder));
    }

    static void removeExpired(ArchiveStore table) throws IOException {
        long nowMillis = Environment.ofHolder(table).currentTimeMillis();
        removeIf(table, mark -> Long.parseLong(mark.group(1)) <= nowMillis);
    }

    private static void removeIf(ArchiveStore table, Predicate<Matcher> isDue) throws IOException {
        for (ArchiveStore.Item item : ArchiveHistory.items(table, MARKS, "")) {
            Matcher mark = MARK.matcher(item.name());
            if (mark.matches() && isDue.test(mark)) {
                for (ArchiveStore.Item object : ArchiveHistory.items(table, mark.group(2) + "/", "")) {
                    table.delete(object.name());
                }
                table.delete(item.name());
            }
        }
    }
}
