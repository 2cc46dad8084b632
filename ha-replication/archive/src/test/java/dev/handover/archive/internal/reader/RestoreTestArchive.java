package dev.handover.archive.internal.reader;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveAge;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveManifest.Gap;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** An archive in memory, with the log of a group whose entry i is the command "ci", of second i of the log's time. */
public final class RestoreTestArchive implements ArchiveStore {
    public static final GroupId GROUP = GroupId.of("orders");
    /** Log time of index 0. */
    public static final long BEGIN_MILLIS = 1_700_000_000_000L;

    public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    public final UUID lineage;
    public final List<Stored> stored = new ArrayList<>();
    /** Called with the name of each object that is to be read; may throw. */
    public Failure beforeGet = name -> {};
    /** Called before each list; may throw. */
    public volatile Away beforeList = () -> {};

    private final ArchiveKeys keys;
    private final ObjectWriter writer;
    /** From this entry on, another cluster has other commands. */
    private long ownFrom = Long.MAX_VALUE;
    /** By how much those are later. */
    public long shiftMillis;

    /** What happens in the store. */
    @FunctionalInterface
    public interface Failure {
        void happen(String name) throws IOException;
    }

    /** Whether the store answers. */
    @FunctionalInterface
    public interface Away {
        void happen() throws IOException;
    }

    public RestoreTestArchive(ArchiveKeys keys) {
        this(keys, new UUID(1, 1));
    }

    public RestoreTestArchive(ArchiveKeys keys, UUID lineage) {
        this.keys = keys;
        this.lineage = lineage;
        writer = new ObjectWriter(TestEnvironment.current(), this, keys.internals(), GROUP, lineage, NodeId.of("b"));
    }

    /** Objects are told apart by the millisecond in which they were made. */
    public static void awaitNextMillisecond() {
        long now = TestEnvironment.current().currentTimeMillis();
        Await.until("the next millisecond", () -> TestEnvironment.current().currentTimeMillis() > now);
    }

    /** Of which a new epoch begins with every tenth entry. */
    public static LogEntry entry(long index) {
        return index % 10 == 1
                ? LogEntry.barrier(index, epoch(index), time(index))
                : new LogEntry(
                        index,
                        epoch(index),
                        time(index),
                        LogEntry.Kind.COMMAND,
                        0,
                        0,
                        0,
                        ("c" + index).getBytes(StandardCharsets.US_ASCII));
    }

    static long epoch(long index) {
        return 1 + (index - 1) / 10;
    }

    public static long time(long index) {
        return BEGIN_MILLIS + 1000 * index;
    }

    /** The commands up to an entry, as the state machine of the tests has them. */
    public static List<String> commands(long index) {
        List<String> commands = new ArrayList<>();
        for (long i = 1; i <= index; i++) {
            if (i % 10 != 1) {
                commands.add("c" + i);
            }
        }
        return commands;
    }

    /** What is archived from now on has commands of its own from this entry on. */
    public RestoreTestArchive ownFrom(long index) {
        ownFrom = index;
        return this;
    }

    private LogEntry entryOf(long index) {
        LogEntry entry = entry(index);
        return index < ownFrom
                ? entry
                : new LogEntry(
                        index,
                        entry.epoch(),
                        entry.timestamp() + shiftMillis,
                        entry.kind(),
                        0,
                        0,
                        0,
                        ("own " + lineage).getBytes(StandardCharsets.US_ASCII));
    }

    public Stored log(long first, long last) throws IOException {
        EntryWriter entries = new EntryWriter();
        for (long i = first; i <= last; i++) {
            entries.add(entryOf(i));
        }
        return remember(writer.log(first, last, epoch(last), time(last), entries));
    }

    /** Stores one command of this epoch. */
    Stored command(long index, long epoch) throws IOException {
        EntryWriter entries = new EntryWriter();
        entries.add(new LogEntry(index, epoch, time(index), LogEntry.Kind.COMMAND, 0, 0, 0, new byte[1]));
        return remember(writer.log(index, index, epoch, time(index), entries));
    }

    /** As a node writes it: no sessions, then the commands, one in each line. */
    public Stored snapshot(long index) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(1);
        out.writeInt(5); // a section with one piece: format 1 and no sessions
        out.writeByte(1);
        out.writeInt(0);
        out.writeInt(0);
        byte[] state = String.join("\n", commands(index)).getBytes(StandardCharsets.US_ASCII);
        if (state.length > 0) {
            out.writeInt(state.length);
            out.write(state);
        }
        out.writeInt(0);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.toByteArray());
        SnapshotInfo info = new SnapshotInfo(
                UUID.randomUUID(),
                new SnapshotPosition(index, epoch(index), time(index)),
                lineage,
                null,
                2,
                time(index),
                bytes.size(),
                (int) checksum.getValue());
        return remember(writer.snapshot(info, null, new ByteArrayInputStream(bytes.toByteArray())));
    }

    /** Lists everything that was stored here so far. */
    public Stored manifest(long number, long keptFrom, Gap... gaps) throws IOException {
        List<Item> items = stored.stream()
                .filter(one -> one.name().kind() != ArchiveName.Kind.MANIFEST)
                .map(one -> new Item(one.name().toString(), one.bytes()))
                .toList();
        long last = stored.stream().mapToLong(one -> one.name().last()).max().orElse(0);
        return remember(writer.manifest(
                number,
                epoch(last),
                time(last),
                new ArchiveManifest(last, keptFrom, items, List.of(gaps), List.of(), ArchiveAge.NEW, List.of(), "")));
    }

    /** One that says for how long the history has been archived, after merging has left only what is stored now. */
    public Stored manifestOfAge(Duration age) throws IOException {
        return remember(writer.manifest(
                1,
                1,
                1,
                new ArchiveManifest(
                        1,
                        0,
                        List.of(),
                        List.of(),
                        List.of(),
                        new ArchiveAge(age.toMillis(), List.of()),
                        List.of(),
                        "")));
    }

    private Stored remember(Stored object) {
        stored.add(object);
        return object;
    }

    public ArchiveKeys keys() {
        return keys;
    }

    public void change(Stored object, Consumer<byte[]> change) {
        byte[] bytes = objects.get(object.name().toString()).clone();
        change.accept(bytes);
        objects.put(object.name().toString(), bytes);
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        return objects.putIfAbsent(name, content.readAllBytes()) == null;
    }

    @Override
    public InputStream get(String name) throws IOException {
        beforeGet.happen(name);
        byte[] content = objects.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(content);
    }

    /** In small pages. */
    @Override
    public Page list(String prefix, String after) throws IOException {
        beforeList.happen();
        List<Item> items = new ArrayList<>();
        for (String name : objects.tailMap(after, false).keySet()) {
            if (name.startsWith(prefix)) {
                items.add(new Item(name, objects.get(name).length));
            }
            if (items.size() == 3) {
                return new Page(items, true);
            }
        }
        return new Page(Collections.unmodifiableList(items), false);
    }

    @Override
    public void delete(String name) {
        objects.remove(name);
    }
}
