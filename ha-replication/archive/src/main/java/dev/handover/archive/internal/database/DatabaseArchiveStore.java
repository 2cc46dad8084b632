package dev.handover.archive.internal.database;

import dev.handover.Registration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.database.ArchiveTable.Leftover;
import dev.handover.archive.internal.database.ArchiveTable.Part;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.ConnectionLife;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.JdbcSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * An archive in a table of the application's database. A small object is one row. A large one is stored in parts, whose
 * names no list shows:
 *
 * <pre>
 * ~UPLOAD          the first part. It is stored first, and gets the object's name when all others are stored
 * ~UPLOAD.NUMBER   the other parts
 * </pre>
 *
 * Parts are deleted only after the first one is gone. So an upload that is taken for abandoned can no longer be
 * completed, however late its process continues. Any thread.
 */
public final class DatabaseArchiveStore implements NewestStateStore, Environment.Holder {
    /** Fits a packet of 1 MiB, also if the driver escapes every byte. */
    public static final int PART_BYTES = 256 << 10;

    static final int LONGEST_NAME = 300;
    /** Sorts after all characters of names. */
    static final String HIDDEN = "~";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_./-]{1," + LONGEST_NAME + "}");
    private static final int PAGE = 1_000;
    private static final int PARTS_PER_DELETE = 32;
    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(2);

    private static final int MAX_UNCONFIRMED = 1_000;

    private final Environment environment;
    private final String cluster;
    private final ArchiveConnection connection;
    final ArchiveConnection spare;
    final TableProbe probe;
    /** Objects whose upload has failed, the oldest first. They may be visible although no standby has them. */
    private final Set<String> unconfirmed = new LinkedHashSet<>();

    private volatile @Nullable Registration reachability;
    private volatile long nextExpiryNanos;

    /** Creates the store, which connects for its first statement, and creates its table if that is missing. */
    public DatabaseArchiveStore(DataSource dataSource, String cluster) {
        this(new JdbcSource(dataSource), cluster, false);
    }

    /** @param readsStandbys true for a tool. A node must not continue from the outdated rows of a read-only server */
    public DatabaseArchiveStore(JdbcSource source, String cluster, boolean readsStandbys) {
        DataSource dataSource = source.dataSource();
        environment = Environment.ofHolder(dataSource);
        nextExpiryNanos = environment.nanoTime();
        this.cluster = cluster;
        connection = new ArchiveConnection(
                environment,
                JdbcArchiveTable.source(source, readsStandbys),
                new ConnectionLife(dataSource),
                cluster,
                null);
        spare = new ArchiveConnection(
                environment, JdbcArchiveTable.spareSource(source), new ConnectionLife(dataSource), cluster, connection);
        probe = new TableProbe(environment, connection);
        connection.start();
        spare.start();
    }

    /**
     * Returns the default archive of a disposable node. Its store keeps a connection until it is closed.
     *
     * @param configurations the node's store in the same database, which has priority for connections
     */
    public static ArchiveSettings settings(DatabaseStore configurations) {
        DatabaseArchiveStore store = new DatabaseArchiveStore(
                DatabaseRegisters.of(configurations).source(), configurations.cluster(), false);
        store.reachability = configurations.watchReachability(now -> {
            store.connection.storeAnswers(now.reachable());
            store.spare.storeAnswers(now.reachable());
        });
        return ArchiveSettings.of(store);
    }

    @Override
    public Environment environment() {
        return environment;
    }

    ArchiveConnection connection() {
        return connection;
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        check(name);
        byte[] first = content.readNBytes(PART_BYTES);
        byte[] second = first.length < PART_BYTES ? new byte[0] : content.readNBytes(PART_BYTES);
        boolean stored;
        try {
            stored = second.length == 0
                    ? connection.run(table -> table.insert(new Part(name, 0, 0, first.length, first)))
                    : putParts(name, first, second, content);
        } catch (IOException e) {
            doubt(name);
            throw e;
        }
        if (!stored && (select(name) == null || !confirm(name))) { // the caller relies on the other upload
            throw new IOException("the database has not stored " + name
                    + ": another statement was in the way, or parts of the object were removed meanwhile");
        }
        return stored;
    }

    private synchronized void doubt(String name) {
        unconfirmed.add(name);
        if (unconfirmed.size() > MAX_UNCONFIRMED) {
            unconfirmed.remove(unconfirmed.iterator().next());
        }
    }

    private synchronized boolean isInDoubt(String name) {
        return unconfirmed.contains(name);
    }

    private boolean confirm(String name) throws IOException {
        boolean exists = connection.run(table -> table.confirm(name));
        synchronized (this) {
            unconfirmed.remove(name);
        }
        return exists;
    }

    /** Returns when an object that was found is as safe as after an upload that has succeeded. */
    private void confirmIfInDoubt(String name) throws IOException {
        if (isInDoubt(name) && !confirm(name)) {
            throw new IOException(name + " was removed while its upload was confirmed");
        }
    }

    private boolean putParts(String name, byte[] first, byte[] second, InputStream rest) throws IOException {
        long upload = environment.randomUuid().getLeastSignificantBits(); // never 0
        insert(upload, 0, first);
        long bytes = first.length;
        int parts = 0;
        for (byte[] next = second; next.length > 0; next = readOrDiscard(rest, upload, parts)) {
            insert(upload, ++parts, next);
            bytes += next.length;
        }
        int laterParts = parts;
        long length = bytes;
        if (connection.run(table -> table.publish(nameOf(upload, 0), laterParts, name, length))) {
            return true;
        }
        discard(upload, parts);
        return false;
    }

    private void insert(long upload, int part, byte[] content) throws IOException {
        if (!connection.run(table -> table.insert(new Part(nameOf(upload, part), upload, part, 0, content)))) {
            throw new IOException("the database has not stored a part of an object: another statement was in the way");
        }
    }

    private byte[] readOrDiscard(InputStream content, long upload, int lastPart) throws IOException {
        try {
            return content.readNBytes(PART_BYTES);
        } catch (IOException e) {
            try {
                discard(upload, lastPart);
            } catch (IOException other) {
                e.addSuppressed(other);
            }
            throw e;
        }
    }

    /** Deletes the parts of an upload unless it was completed. */
    private void discard(long upload, int lastPart) throws IOException {
        if (connection.run(table -> table.delete(nameOf(upload, 0), upload))) {
            deleteParts(upload, lastPart);
        }
    }

    private void deleteParts(long upload, int lastPart) throws IOException {
        for (int part = 1; part <= lastPart; part += PARTS_PER_DELETE) {
            String first = nameOf(upload, part);
            String last = nameOf(upload, part + PARTS_PER_DELETE - 1);
            connection.run(table -> {
                table.deleteAll(first, last);
                return true;
            });
        }
    }

    private static String nameOf(long upload, int part) {
        HexFormat hex = HexFormat.of();
        return HIDDEN + hex.toHexDigits(upload) + (part == 0 ? "" : "." + hex.toHexDigits(part));
    }

    private @Nullable Part select(String name) throws IOException {
        return connection.run(table -> Optional.ofNullable(table.select(name))).orElse(null);
    }

    private static void check(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' is no name of an object; use up to " + LONGEST_NAME + " letters, digits and -_./");
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        check(name);
        Part first = select(name);
        if (first == null) {
            throw new NoSuchFileException(name);
        }
        confirmIfInDoubt(name);
        return new Content(first);
    }

    @Override
    public Page list(String prefix, String after) throws IOException {
        String from = after.compareTo(prefix) < 0 ? prefix : after + "!"; // sorts before all characters of names
        List<Item> items = connection.run(table -> table.list(from, prefix + HIDDEN, PAGE));
        for (Item item : items) {
            confirmIfInDoubt(item.name());
        }
        return new Page(items, items.size() == PAGE);
    }

    @Override
    public void delete(String name) throws IOException {
        check(name);
        if (connection.run(table -> table.delete(name, 0))) {
            return;
        }
        Part first = select(name);
        if (first != null && connection.run(table -> table.delete(name, first.upload()))) {
            deleteParts(first.upload(), (int) ((first.bytes() - 1) / PART_BYTES));
        }
    }

    @Override
    public void removeAbandoned() throws IOException {
        for (Leftover left : connection.run(table -> table.leftovers(HIDDEN, ABANDONED_MILLIS))) {
            if (left.hasFirstPart()) {
                discard(left.upload(), left.lastPart());
            } else {
                deleteParts(left.upload(), left.lastPart());
            }
        }
        if (environment.nanoTime() - nextExpiryNanos >= 0) {
            ExpiringFolders.removeExpired(this);
            nextExpiryNanos = environment.nanoTime() + TimeUnit.HOURS.toNanos(1);
        }
    }

    @Override
    public String location() {
        return "(table " + ArchiveTable.NAME + ", cluster " + cluster + ")";
    }

    @Override
    public void close() {
        Registration watch = reachability;
        if (watch != null) {
            watch.close();
        }
        connection.close();
        spare.close();
    }

    @Override
    public String toString() {
        return location();
    }

    /** An object that is being read, with one part in memory. Not thread-safe. */
    private final class Content extends InputStream {
        private final String name;
        private final long upload;
        private long left;
        private Part part;
        private int position;

        Content(Part first) {
            name = first.name();
            upload = first.upload();
            left = first.bytes();
            part = first;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) <= 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, bytes.length);
            if (length == 0 || left <= 0) {
                return length == 0 ? 0 : -1;
            }
            while (position == part.content().length) {
                Part next = select(nameOf(upload, part.part() + 1));
                if (next == null && select(name) != null) { // the first part is always deleted first
                    throw new DamagedObjectException(
                            name, "its row " + nameOf(upload, part.part() + 1) + " is missing");
                } else if (next == null) {
                    throw new NoSuchFileException(name, null, "it was deleted while it was read");
                }
                part = next;
                position = 0;
            }
            int count = Math.min(length, part.content().length - position);
            System.arraycopy(part.content(), position, bytes, from, count);
            position += count;
            left -= count;
            return count;
        }
    }
}
