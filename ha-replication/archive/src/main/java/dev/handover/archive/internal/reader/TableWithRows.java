package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.format.ArchiveHeader;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.LogObjects;
import dev.handover.archive.internal.reader.RowLog.Piece;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The database's table as restores and tools read it. The entries of the {@link RowLog} appear as further log objects,
 * so that no reader can leave out an acknowledged write. Missing rows appear as a hole, and a damaged one as a damaged
 * object. The last entries may be uncommitted, so a node never compares its own log with this view. Any thread.
 */
public final class TableWithRows implements NewestStateStore, Environment.Holder {
    private static final long OBJECT_BYTES = 1 << 20;

    private interface Content {
        InputStream open() throws IOException;
    }

    private final DatabaseArchiveStore table;
    private final ArchiveKeys keys;
    /** The objects that were made of rows, by their names. */
    private final Map<String, Content> listed = new ConcurrentHashMap<>();

    private TableWithRows(DatabaseArchiveStore table, ArchiveKeys keys) {
        this.table = table;
        this.keys = keys;
    }

    /** Returns the view of the database's table, and any other store as it is. */
    public static ArchiveStore of(ArchiveStore store, ArchiveKeys keys) {
        return store instanceof DatabaseArchiveStore table ? new TableWithRows(table, keys) : store;
    }

    /** Does the same as {@link #of}, and limits the time of each operation. */
    public static TimeLimitedStore reading(ArchiveStore store, ArchiveKeys keys) {
        return TimeLimitedStore.of(of(store, keys));
    }

    /** Adds the rows if a group or a history is listed as a whole. */
    @Override
    public Page list(String prefix, String after) throws IOException {
        if (!prefix.matches("[^_/][^/]*/([0-9a-f-]{36}/)?")) {
            return table.list(prefix, after);
        }
        GroupId group = GroupId.of(prefix.substring(0, prefix.indexOf('/')));
        RowLog rows = new RowLog(new WriteThroughRows(ArchiveSettings.of(table).withKeys(keys), group), null);
        List<Item> items = ArchiveHistory.items(table, ArchiveName.prefix(group), "");
        List<ArchiveHistory> histories = ArchiveHistory.of(group, items);
        Set<UUID> lineages = new LinkedHashSet<>(rows.lineages());
        if (!histories.isEmpty()) {
            lineages.add(histories.get(0).lineage()); // its only row may be damaged
        }
        for (UUID lineage : lineages) {
            ArchiveHistory history = histories.stream()
                    .filter(one -> one.lineage().equals(lineage))
                    .findAny()
                    .orElseGet(() -> new ArchiveHistory(group, lineage));
            items.addAll(objectsAfter(history, rows));
        }
        items.removeIf(item -> !item.name().startsWith(prefix) || item.name().compareTo(after) <= 0);
        items.sort(Comparator.comparing(Item::name));
        return new Page(items, false);
    }

    private List<Item> objectsAfter(ArchiveHistory history, RowLog rows) throws IOException {
        List<Range> ranges = history.ranges();
        long end = ranges.isEmpty()
                ? history.archivedTo()
                : ranges.get(ranges.size() - 1).to();
        long epoch;
        try {
            RestoreObjects objects = new RestoreObjects(table, keys, bytes -> {});
            epoch = end == 0 ? 0 : new RestorePoint(history, end, 0).epoch(objects);
        } catch (IOException e) {
            if (!ArchivedState.isDamage(e)) {
                throw e;
            }
            // Rows may follow, so the state before them must not seem to be the newest.
            return rows.sound(history.lineage()).isEmpty()
                    ? List.of()
                    : List.of(unreadable(history, end + 1, end + 1, history.newestMillis(), e));
        }
        RowLog.Tail tail = rows.after(history.lineage(), end, epoch);
        List<Item> items = new ArrayList<>();
        List<Piece> run = new ArrayList<>();
        long bytes = 0;
        long millis = history.newestMillis();
        for (Piece piece : tail.pieces()) {
            if (!run.isEmpty()
                    && (bytes >= OBJECT_BYTES
                            || piece.first() > run.get(run.size() - 1).last() + 1)) {
                items.add(object(rows, List.copyOf(run), bytes));
                run.clear();
                bytes = 0;
            }
            run.add(piece);
            bytes += piece.bytes();
            millis = piece.last() <= tail.endIndex() ? piece.millisAt(piece.last()) : millis;
        }
        if (!run.isEmpty()) {
            items.add(object(rows, run, bytes));
        }
        RowLog.Needed needed = tail.needed();
        if (needed != null) {
            long first = tail.endIndex() + 1;
            long last = tail.pieces().stream()
                    .mapToLong(piece -> piece.first() - 1)
                    .filter(index -> index >= first)
                    .findFirst()
                    .orElse(first);
            items.add(unreadable(history, first, last, millis, needed.damage()));
        }
        return items;
    }

    private Item object(RowLog rows, List<Piece> pieces, long bytes) {
        Piece first = pieces.get(0);
        Piece last = pieces.get(pieces.size() - 1);
        ArchiveHeader stored = last.header();
        ArchiveHeader.Encoded header = new ArchiveHeader(
                        ArchiveName.Kind.LOG,
                        stored.group(),
                        stored.lineage(),
                        stored.node(),
                        first.first(),
                        last.last(),
                        stored.epoch(),
                        Math.max(0, last.millisAt(last.last())),
                        Math.max(0, first.millisAt(first.first())),
                        stored.createdAtMillis(),
                        stored.nonce(),
                        "",
                        null,
                        0)
                .encode();
        listed.put(header.name().toString(), () -> {
            EntryWriter entries = new EntryWriter();
            rows.copy(pieces, batch -> batch.entries().forEach(entries::add));
            return LogObjects.encode(header, entries);
        });
        return new Item(header.name().toString(), bytes);
    }

    private Item unreadable(ArchiveHistory of, long first, long last, long millis, IOException damage) {
        String name = new ArchiveName(
                        of.group(), of.lineage(), ArchiveName.Kind.LOG, first, last, of.epoch(), millis, "0".repeat(16))
                .toString();
        listed.put(name, () -> {
            throw damage;
        });
        return new Item(name, 0);
    }

    @Override
    public InputStream get(String name) throws IOException {
        Content content = listed.get(name);
        return content == null ? table.get(name) : content.open();
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        return table.putIfAbsent(name, content);
    }

    @Override
    public void delete(String name) throws IOException {
        table.delete(name);
    }

    @Override
    public Environment environment() {
        return table.environment();
    }

    @Override
    public String location() {
        return table.location();
    }

    @Override
    public void close() {
        table.close();
    }

    @Override
    public String toString() {
        return location();
    }
}
