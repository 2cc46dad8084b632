package dev.handover.archive.internal.database;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore.Item;
import dev.handover.archive.internal.database.ArchiveTable.Part;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.LogObjects;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the archive's table in which a leader that writes through keeps its mark and its newest entries. No
 * list of the archive shows them. Numbers have 16 hexadecimal digits, and the names
 * sort in the order in which the rows apply:
 *
 * <pre>
 * ~w/GROUP/EPOCH.FIRST.PREVIOUS_EPOCH.NONCE.PART   a part of a log object, with the entries from FIRST on
 * ~w/GROUP/EPOCH.m.LOG_ID                          the mark of a leader that knows this configuration
 * ~w/GROUP/EPOCH.n.NONCE                           the mark of a replica that proposes it
 * ~w/GROUP/0.p.RANDOM                              a probe, which is deleted at once or with the earlier epochs
 *
 * mark: u8 format 1, u128 lineage, u8 has entries, i64 index, i64 epoch of that entry, i32 CRC32C
 * </pre>
 *
 * Batches can overlap, and begin with the same entry. Their {@code NONCE} then differs. Any thread.
 */
public final class WriteThroughRows {
    private static final HexFormat HEX = HexFormat.of();
    private static final String ROOT = DatabaseArchiveStore.HIDDEN + "w/";
    private static final int DIGITS = 16;
    private static final byte FORMAT = 1;
    private static final int MARK_BYTES = 38;
    private static final int PAGE = 1_000;
    private static final Pattern FIRST_PART = Pattern.compile("([0-7][0-9a-f]{15}\\.){3}[0-9a-f]{16}\\.0{16}");

    /**
     * Says that a leader knows its configuration, and has the store lease that this gives it.
     *
     * @param hasEntries whether it writes its entries through
     * @param index every log that is as recent as this entry has all that was acknowledged before the mark
     */
    public record Mark(boolean hasEntries, long index, long indexEpoch) {}

    /** A change of the table that does not block, and may be repeated. */
    public interface Change extends Supplier<CompletableFuture<Boolean>> {}

    private final DatabaseArchiveStore store;
    private final ArchiveConnection connection;
    private final KeyRing keys;
    private final GroupId group;
    private final String prefix;

    /** @param archive one whose store is a {@link DatabaseArchiveStore} */
    public WriteThroughRows(ArchiveSettings archive, GroupId group) {
        store = (DatabaseArchiveStore) archive.store();
        connection = store.connection();
        keys = archive.keys().internals();
        this.group = group;
        prefix = ROOT + group + "/";
    }

    // ---- the leader

    /** Returns the time since the table has last answered on a connection that waits for it. */
    public long silentNanos() {
        long spareNanos = store.spare.isBusy() ? store.spare.silentNanos() : 0;
        return store.spare.isBusy() && !connection.isBusy()
                ? spareNanos
                : Math.max(spareNanos, connection.silentNanos());
    }

    /** Returns whether two statements can be under way. */
    public boolean hasTwoConnections() {
        return store.spare.isConnected();
    }

    /** L7: returns whether this node has just committed to the table. If that is unknown, it begins to find out. */
    public boolean canStore() {
        return store.probe.canStore(
                prefix + HEX.toHexDigits(0L) + ".p." + store.environment().randomUuid());
    }

    /** Returns the change that stores the mark of this configuration's leader. */
    public Change mark(Configuration led, Mark mark) {
        return insertion(List.of(markRow(leaderName(led.epoch(), led), led, mark)));
    }

    /** Stores that mark again if it is missing or damaged (L8). Completes with whether it was. */
    public CompletableFuture<Boolean> repairMark(Configuration led, Mark mark) {
        Part row = markRow(leaderName(led.epoch(), led), led, mark);
        return connection.submit(table -> {
            Part found = table.select(row.name());
            if (found != null && Arrays.equals(found.content(), row.content())) {
                return false;
            }
            table.deleteAll(row.name(), row.name());
            table.store(List.of(row));
            return true;
        });
    }

    /** Returns the change that stores a mark which counts only if this proposal is stored. */
    public Change markProposal(Configuration proposed, Mark mark) {
        return insertion(List.of(markRow(proposalName(proposed), proposed, mark)));
    }

    /** Copies the entries, and returns the change that stores them. */
    public Change entries(Configuration led, Effect.WriteThrough batch) throws IOException {
        EntryWriter writer = new EntryWriter();
        batch.entries().forEach(writer::add);
        byte[] object;
        try (InputStream in = LogObjects.encode(store.environment(), keys, group, led, writer)) {
            object = in.readAllBytes();
        }
        String name = before(led.epoch(), writer.firstIndex()) + "." + HEX.toHexDigits(batch.previousEpoch()) + "."
                + HEX.toHexDigits(led.nonce().getLeastSignificantBits() + writer.lastIndex()) + ".";
        List<Part> parts = new ArrayList<>();
        for (int from = 0; from < object.length; from += DatabaseArchiveStore.PART_BYTES) {
            int number = parts.size();
            byte[] content =
                    Arrays.copyOfRange(object, from, Math.min(object.length, from + DatabaseArchiveStore.PART_BYTES));
            parts.add(new Part(
                    name + HEX.toHexDigits((long) number), 0, number, number == 0 ? object.length : 0, content));
        }
        return insertion(parts);
    }

    /** Each part is a request of its own, so that a large entry is not taken for a silent connection. */
    private Change insertion(List<Part> parts) {
        return () -> {
            CompletableFuture<Boolean> all = insert(parts.get(0));
            for (Part part : parts.subList(1, parts.size())) {
                all = all.thenCompose(done -> insert(part));
            }
            return all;
        };
    }

    private CompletableFuture<Boolean> insert(Part part) {
        return connection.write(part, store.spare);
    }

    /**
     * Deletes this epoch's entries that begin in a range. With {@code fromIndex} 0, all rows of earlier epochs are
     * deleted, too.
     */
    public CompletableFuture<Boolean> delete(long epoch, long fromIndex, long toIndex) {
        return connection.submit(table -> {
            table.deleteAll(fromIndex == 0 ? prefix : before(epoch, fromIndex), before(epoch, toIndex + 1));
            return true;
        });
    }

    // ---- its successor

    /**
     * Returns the mark that counts for a configuration whose leader writes through; null if it has none. With one
     * member, the mark of the previous epoch counts, too, if it has the same leader, which has then written through all
     * the time. Blocks.
     */
    public @Nullable Mark markOf(Configuration stored) throws IOException {
        List<String> names = new ArrayList<>();
        if (WriteThroughIds.always(stored.leader())) {
            // L5: the oldest comes first. A later leader's can name entries that were neither stored nor acknowledged.
            names.addAll(leaderNames(WriteThroughIds.unbrokenSince(stored), stored.epoch()));
        }
        names.addAll(List.of(
                proposalName(stored), leaderName(stored.epoch(), stored), leaderName(stored.epoch() - 1, stored)));
        return firstMark(names, stored);
    }

    /**
     * L4: returns whether a mark shows that no leader has the long store lease. Where earlier leaders can have it, only
     * one of the stored configuration does: until its leader knows that, they can serve without the database. Blocks.
     */
    public boolean showsShortLease(Configuration stored) throws IOException {
        if (!WriteThroughIds.hasShortLease(stored)) {
            return false;
        }
        return stored.featureLevel() < FeatureLevels.LONG_LEASE
                ? markOf(stored) != null
                : firstMark(List.of(proposalName(stored), leaderName(stored.epoch(), stored)), stored) != null;
    }

    private @Nullable Mark firstMark(List<String> names, Configuration stored) throws IOException {
        for (String name : names) {
            Optional<Part> row = connection.run(table -> Optional.ofNullable(table.select(name)));
            if (row.isPresent()) {
                return read(row.get().content(), stored.lineage());
            }
        }
        return null;
    }

    /** Returns the names of the leaders' marks from one epoch on, and before another. */
    private List<String> leaderNames(long fromEpoch, long beforeEpoch) throws IOException {
        return list(connection, prefix + HEX.toHexDigits(fromEpoch), prefix + HEX.toHexDigits(beforeEpoch)).stream()
                .map(Item::name)
                .filter(name -> name.startsWith(".m.", prefix.length() + DIGITS))
                .toList();
    }

    /** Returns the groups that have a batch. A new one may have nothing else yet. Blocks. */
    public static List<GroupId> groups(DatabaseArchiveStore store) throws IOException {
        return list(store.connection(), ROOT, ROOT + DatabaseArchiveStore.HIDDEN).stream()
                .map(item -> item.name().split("/", -1))
                .filter(folders ->
                        folders.length == 3 && FIRST_PART.matcher(folders[2]).matches())
                .map(folders -> GroupId.of(folders[1]))
                .distinct()
                .toList();
    }

    private static List<Item> list(ArchiveConnection connection, String first, String before) throws IOException {
        List<Item> all = new ArrayList<>();
        List<Item> page;
        do {
            String from = all.isEmpty() ? first : all.get(all.size() - 1).name() + "!";
            page = connection.run(table -> table.list(from, before, PAGE));
            all.addAll(page);
        } while (page.size() == PAGE);
        return all;
    }

    /** Takes the batches that are read. */
    @FunctionalInterface
    public interface Reader {
        void take(StoredBatch batch) throws IOException;
    }

    /** Reads all batches in the order in which they apply, except those whose last parts are not stored. Blocks. */
    public void readAll(Reader reader) throws IOException {
        read(prefix, prefix + DatabaseArchiveStore.HIDDEN, reader);
    }

    /** Does the same as {@link #readAll} for the batches from one to another. */
    public void read(StoredBatch.Name first, StoredBatch.Name last, Reader reader) throws IOException {
        read(first.row(), batchOf(last.row()) + DatabaseArchiveStore.HIDDEN, reader);
    }

    /** Reads about one part's size with each statement, which a slow database answers in time. */
    private void read(String from, String before, Reader reader) throws IOException {
        List<Item> items = list(connection, from, before);
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        Part first = null;
        for (int next = 0; next < items.size(); ) {
            String pageFrom = items.get(next).name();
            for (long bytes = 0; bytes < DatabaseArchiveStore.PART_BYTES && next < items.size(); next++) {
                long listed = items.get(next).bytes(); // only a first part has a length
                bytes += listed <= 0 ? DatabaseArchiveStore.PART_BYTES : listed;
            }
            String pageBefore = items.get(next - 1).name() + "!";
            for (Part row : connection.run(table -> table.selectAll(pageFrom, pageBefore, Integer.MAX_VALUE))) {
                if (FIRST_PART.matcher(row.name().substring(prefix.length())).matches()) {
                    first = row;
                    object.reset();
                }
                if (first != null && row.name().startsWith(batchOf(first.name()))) {
                    object.writeBytes(row.content());
                    if (row.content().length != DatabaseArchiveStore.PART_BYTES || object.size() >= first.bytes()) {
                        reader.take(decode(first.name(), object.toByteArray()));
                        first = null;
                    }
                }
            }
        }
    }

    private static String batchOf(String row) {
        return row.substring(0, row.length() - DIGITS);
    }

    private StoredBatch decode(String row, byte[] object) throws IOException {
        StoredBatch.Name name = new StoredBatch.Name(row, field(row, 0), field(row, 1), field(row, 2), field(row, 3));
        try {
            LogObjects.Decoded found = LogObjects.decode(row, object, keys);
            if (found.header().epoch() == name.epoch() && found.header().first() == name.firstIndex()) {
                return new StoredBatch.Sound(name, found.header(), found.entries());
            }
            return new StoredBatch.Damaged(name, null, new DamagedObjectException(row, "it has other entries"));
        } catch (DamagedObjectException e) {
            return new StoredBatch.Damaged(name, LogObjects.header(object), new DamagedObjectException(row, e.what()));
        }
    }

    private long field(String row, int number) {
        int from = prefix.length() + number * (DIGITS + 1);
        return HexFormat.fromHexDigitsToLong(row, from, from + DIGITS);
    }

    // ---- the format

    private String before(long epoch, long index) {
        return prefix + HEX.toHexDigits(epoch) + "." + HEX.toHexDigits(index);
    }

    private String leaderName(long epoch, Configuration configuration) {
        return prefix + HEX.toHexDigits(epoch) + ".m." + configuration.leader().logId();
    }

    private String proposalName(Configuration configuration) {
        return prefix + HEX.toHexDigits(configuration.epoch()) + ".n." + configuration.nonce();
    }

    private static Part markRow(String name, Configuration configuration, Mark mark) {
        ByteBuffer out = ByteBuffer.allocate(MARK_BYTES)
                .put(FORMAT)
                .putLong(configuration.lineage().getMostSignificantBits())
                .putLong(configuration.lineage().getLeastSignificantBits())
                .put((byte) (mark.hasEntries ? 1 : 0))
                .putLong(mark.index)
                .putLong(mark.indexEpoch);
        out.putInt(checksum(out.array()));
        return new Part(name, 0, 0, MARK_BYTES, out.array());
    }

    /** A mark that is damaged, or of a later release, is none. The successor then waits for the long lease. */
    private static @Nullable Mark read(byte[] content, UUID lineage) {
        ByteBuffer in = ByteBuffer.wrap(content);
        boolean isValid = content.length == MARK_BYTES
                && in.getInt(MARK_BYTES - Integer.BYTES) == checksum(content)
                && in.get() == FORMAT
                && lineage.equals(new UUID(in.getLong(), in.getLong()));
        return isValid ? new Mark(in.get() == 1, in.getLong(), in.getLong()) : null;
    }

    private static int checksum(byte[] mark) {
        CRC32C crc = new CRC32C();
        crc.update(mark, 0, MARK_BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }
}
