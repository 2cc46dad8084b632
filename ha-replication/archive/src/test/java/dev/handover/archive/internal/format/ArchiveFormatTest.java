package dev.handover.archive.internal.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.LogEntry.Kind;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was written is read again, and nothing else is taken for it. */
class ArchiveFormatTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final UUID LINEAGE = UUID.fromString("6f1c2f3e-0000-4000-8000-000000000001");

    private final MemoryStore store = new MemoryStore();
    private final Random random = new Random(7);

    private static String key(String name, int seed) {
        byte[] bytes = new byte[32];
        new Random(seed).nextBytes(bytes);
        return name + ":" + Base64.getEncoder().encodeToString(bytes);
    }

    private ObjectWriter writer(ArchiveKeys keys) {
        return new ObjectWriter(Environment.SYSTEM, store, keys.internals(), GROUP, LINEAGE, NodeId.of("a"));
    }

    private List<LogEntry> entries(long first, int count) {
        List<LogEntry> entries = new ArrayList<>();
        long epoch = 1;
        long timestamp = 1_700_000_000_000L;
        for (long index = first; index < first + count; index++) {
            epoch += random.nextInt(20) == 0 ? 3 : 0;
            timestamp += random.nextInt(3) == 0 ? random.nextInt(5) : 0;
            int kind = random.nextInt(12);
            byte[] payload = new byte[kind == 0 ? 300_000 : random.nextInt(40)];
            random.nextBytes(payload);
            Arrays.fill(payload, 0, payload.length / 2, (byte) 7);
            entries.add(
                    switch (kind) {
                        case 1 -> LogEntry.barrier(index, epoch, timestamp, payload);
                        case 2 -> new LogEntry(index, epoch, timestamp, Kind.OPEN_SESSION, 0, 0, 0, new byte[0]);
                        case 3 -> new LogEntry(index, epoch, timestamp, Kind.COMMAND, 0, 0, 0, payload);
                        default ->
                            new LogEntry(
                                    index,
                                    epoch,
                                    timestamp,
                                    Kind.COMMAND,
                                    1 + random.nextInt(3),
                                    random.nextInt(2) == 0 ? index : random.nextLong() >>> 1,
                                    random.nextInt(4) == 0 ? random.nextLong() >>> 1 : index,
                                    payload);
                    });
        }
        return entries;
    }

    private Stored store(List<LogEntry> entries, ArchiveKeys keys) throws IOException {
        EntryWriter content = new EntryWriter();
        entries.forEach(content::add);
        LogEntry last = entries.get(entries.size() - 1);
        return writer(keys).log(entries.get(0).index(), last.index(), last.epoch(), last.timestamp(), content);
    }

    private List<LogEntry> read(ArchiveName name, byte[] object, ArchiveKeys keys) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        try (EntryReader reader =
                new EntryReader(new ObjectReader(name, new ByteArrayInputStream(object), keys.internals()))) {
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private static void assertSame(List<LogEntry> found, List<LogEntry> expected) {
        assertThat(found).hasSameSizeAs(expected);
        for (int i = 0; i < found.size(); i++) {
            assertThat(found.get(i).index()).isEqualTo(expected.get(i).index());
            assertThat(found.get(i).head()).isEqualTo(expected.get(i).head());
            assertThat(found.get(i).sequence()).isEqualTo(expected.get(i).sequence());
            assertThat(found.get(i).payload()).isEqualTo(expected.get(i).payload());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadTheEntriesThatWereWritten(boolean encrypted) throws IOException {
        ArchiveKeys keys = encrypted ? ArchiveKeys.of(key("one", 1)) : ArchiveKeys.none();
        for (int count : new int[] {1, 2, 50, 400}) {
            List<LogEntry> entries = entries(1 + random.nextInt(1_000), count);
            Stored stored = store(entries, keys);
            byte[] object = store.objects.get(stored.name().toString());
            assertThat(stored.bytes()).isEqualTo(object.length);
            assertThat(ArchiveName.parse(stored.name().toString())).contains(stored.name());
            assertSame(read(stored.name(), object, keys), entries);
        }
    }

    @Test
    void shouldStoreLogAsItIsIfItComesFast() throws IOException {
        List<LogEntry> entries = List.of(LogEntry.barrier(1, 1, 1, new byte[600_000]));
        EntryWriter content = new EntryWriter();
        entries.forEach(content::add);
        Stored compressed = writer(ArchiveKeys.none()).log(1, 1, 1, 1, content, false);
        Stored asItIs = writer(ArchiveKeys.none()).log(1, 1, 1, 1, content, true);
        assertThat(compressed.bytes()).isLessThan(10_000);
        assertThat(asItIs.bytes()).isGreaterThan(600_000);
        assertSame(read(asItIs.name(), store.objects.get(asItIs.name().toString()), ArchiveKeys.none()), entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFindEveryFlippedBitAndEveryCut(boolean encrypted) throws IOException {
        ArchiveKeys keys = encrypted ? ArchiveKeys.of(key("one", 1)) : ArchiveKeys.none();
        Stored stored = store(entries(5, 40), keys);
        byte[] object = store.objects.get(stored.name().toString());
        for (int i = 0; i < 300; i++) {
            int place = i < 150 ? i : random.nextInt(object.length);
            byte[] flipped = object.clone();
            flipped[place] ^= (byte) (1 << random.nextInt(8));
            assertDamaged(stored.name(), flipped);
            assertDamaged(stored.name(), Arrays.copyOf(object, random.nextInt(object.length)));
        }
        assertDamaged(stored.name(), Arrays.copyOf(object, object.length + 1));
    }

    private void assertDamaged(ArchiveName name, byte[] object) {
        assertThatThrownBy(
                        () -> { // without a key
                            try (ObjectReader reader =
                                    new ObjectReader(name, new ByteArrayInputStream(object), KeyRing.NONE)) {
                                reader.verifyRest();
                            }
                        })
                .isInstanceOf(DamagedObjectException.class)
                .hasMessageContaining(name.toString());
    }

    @Test
    void shouldNameAnObjectThatIsAnother() throws IOException {
        Stored one = store(entries(1, 10), ArchiveKeys.none());
        Stored other = store(entries(1, 10), ArchiveKeys.none());
        assertThat(one.name().id()).isNotEqualTo(other.name().id());
        assertThatThrownBy(() -> read(one.name(), store.objects.get(other.name().toString()), ArchiveKeys.none()))
                .isInstanceOf(DamagedObjectException.class)
                .hasMessageContaining(one.name().toString())
                .hasMessageContaining("another object, whose name is " + other.name());
    }

    @Test
    void shouldReadWithOldKeysAndSayWhichKeyIsMissing() throws IOException {
        List<LogEntry> entries = entries(1, 10);
        Stored old = store(entries, ArchiveKeys.of(key("old", 1)));
        byte[] object = store.objects.get(old.name().toString());
        ArchiveKeys rotated = ArchiveKeys.of(key("new", 2), key("old", 1));
        assertSame(read(old.name(), object, rotated), entries);
        Stored next = store(entries, rotated);
        assertSame(
                read(next.name(), store.objects.get(next.name().toString()), ArchiveKeys.of(key("new", 2))), entries);
        assertThatThrownBy(() -> read(old.name(), object, ArchiveKeys.of(key("new", 2))))
                .hasMessageContaining("encrypted with the key 'old', which was not given");
        assertThatThrownBy(() -> read(old.name(), object, ArchiveKeys.of(key("old", 3))))
                .hasMessageContaining("the key 'old' does not decrypt it");
    }

    @Test
    void shouldHideContentThatIsEncrypted() throws IOException {
        byte[] secret = "a secret that is long enough to be found".getBytes(java.nio.charset.StandardCharsets.UTF_8);
        List<LogEntry> entries = List.of(new LogEntry(1, 1, 1, Kind.COMMAND, 0, 0, 0, secret));
        String open = text(store(entries, ArchiveKeys.none()));
        String hidden = text(store(entries, ArchiveKeys.of(key("one", 1))));
        assertThat(open).contains("a secret that is long enough");
        assertThat(hidden).doesNotContain("secret");
    }

    private String text(Stored stored) {
        return new String(store.objects.get(stored.name().toString()), java.nio.charset.StandardCharsets.ISO_8859_1);
    }

    @Test
    void shouldRefuseMalformedKeysWithoutRepeatingThem() {
        assertThatThrownBy(() -> ArchiveKeys.of("AAAAsecret")).hasMessageContaining("NAME:KEY");
        assertThatThrownBy(() -> ArchiveKeys.of("a:secret!"))
                .hasMessageContaining("not in Base64")
                .hasMessageNotContaining("secret!")
                .hasNoCause();
        assertThatThrownBy(() -> ArchiveKeys.of("a:AAAA")).hasMessageContaining("has 3 bytes, and AES-256 needs 32");
        assertThatThrownBy(() -> ArchiveKeys.of(key("a", 1), key("a", 2))).hasMessageContaining("two keys");
    }

    @Test
    void shouldKeepWhatIsKnownOfASnapshot() throws IOException {
        SnapshotInfo info = new SnapshotInfo(
                UUID.randomUUID(), new SnapshotPosition(70, 3, 1_700_000_000_000L), LINEAGE, null, 2, 5, 300_000, 17);
        byte[] content = new byte[300_000];
        random.nextBytes(content);
        Stored stored = writer(ArchiveKeys.none()).snapshot(info, null, new ByteArrayInputStream(content));
        try (ObjectReader reader =
                new ObjectReader(stored.name(), store.get(stored.name().toString()), KeyRing.NONE)) {
            assertThat(reader.header().snapshot()).isEqualTo(info);
            assertThat(reader.readAllBytes()).isEqualTo(content);
        }
    }

    @Test
    void shouldTellWhatCanBeRestored() throws IOException {
        log(1, 10);
        log(11, 20);
        log(15, 25);
        log(101, 110); // entries from 26 on were never archived
        snapshot(20);
        snapshot(100);
        store.page = 2;
        ArchiveHistory history = ArchiveHistory.list(store, GROUP).get(0);
        assertThat(history.ranges()).extracting(Range::from).containsExactly(0L, 100L);
        assertThat(history.ranges()).extracting(Range::to).containsExactly(25L, 110L);
        assertThat(history.cover(21, 25).orElseThrow())
                .extracting(one -> one.name().first())
                .containsExactly(15L);
        assertThat(history.cover(1, 25).orElseThrow())
                .extracting(one -> one.name().first())
                .containsExactly(1L, 11L, 15L);
        assertThat(history.cover(21, 26)).isEmpty();
        assertThat(history.cover(90, 105)).isEmpty();
        assertThat(history.coveredTo(1)).isEqualTo(25);
        assertThat(history.archivedTo()).isEqualTo(110);
    }

    private void log(long first, long last) throws IOException {
        store(entries(first, (int) (last - first + 1)), ArchiveKeys.none());
    }

    private void snapshot(long index) throws IOException {
        SnapshotInfo info =
                new SnapshotInfo(UUID.randomUUID(), new SnapshotPosition(index, 1, 1), LINEAGE, null, 1, 1, 1, 0);
        writer(ArchiveKeys.none()).snapshot(info, null, new ByteArrayInputStream(new byte[1]));
    }
}
