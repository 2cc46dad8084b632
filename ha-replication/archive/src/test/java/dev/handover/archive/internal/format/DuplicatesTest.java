package dev.handover.archive.internal.format;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.FakeSource;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which of two objects with the same content is kept, also when one replaces the other in a key rotation. */
@Tag(Tier.SLOW)
class DuplicatesTest {
    private final MemoryStore store = new MemoryStore();
    private final FakeSource source = new FakeSource("a");

    /** Returns keys that are named by these numbers. */
    private static ArchiveKeys keys(int... numbers) {
        String[] keys = new String[numbers.length];
        for (int i = 0; i < numbers.length; i++) {
            byte[] bytes = new byte[32];
            bytes[0] = (byte) numbers[i];
            keys[i] = numbers[i] + ":" + Base64.getEncoder().encodeToString(bytes);
        }
        return ArchiveKeys.of(keys);
    }

    /** Returns the header of entries 1 to 10, or of an empty snapshot after them. Both are older than the retention. */
    private ArchiveHeader.Encoded header(Kind kind, long nonce, int generation) {
        long time = source.timeMillis();
        SnapshotInfo snapshot = kind == Kind.LOG
                ? null
                : new SnapshotInfo(new UUID(2, 2), new SnapshotPosition(10, 3, time), LINEAGE, null, 1, time, 0, 0);
        return new ArchiveHeader(
                        kind,
                        GROUP,
                        LINEAGE,
                        NodeId.of("a"),
                        kind == Kind.LOG ? 1 : 10,
                        10,
                        5,
                        time,
                        time,
                        time,
                        new UUID(0, nonce),
                        "0",
                        snapshot,
                        generation)
                .encode();
    }

    private ArchiveName store(ArchiveHeader.Encoded header) throws IOException {
        source.commit((int) (10 - source.commitIndex()));
        EntryWriter entries = new EntryWriter();
        for (long index = 1; index <= 10; index = entries.lastIndex() + 1) {
            source.read(index, 1 << 20).forEach(entries::add);
        }
        ObjectContent content = header.header().kind() == Kind.LOG
                ? entries.content()
                : ObjectContent.of(InputStream.nullInputStream());
        try (ObjectEncoder object = new ObjectEncoder(header, content, keys(0).internals(), CompressionBudget.NONE)) {
            store.putIfAbsent(header.name().toString(), object);
        }
        return header.name();
    }

    /** Starts a node with these keys, and lets it maintain the archive once. */
    private GroupArchiver maintain(ArchiveKeys keys) {
        GroupArchiver archiver = new GroupArchiver(
                source,
                ArchiveSettings.of(store).withKeys(keys),
                store,
                event -> {},
                new ArchiveResources(Environment.SYSTEM, () -> {}));
        archiver.step();
        archiver.maintenance().run();
        return archiver;
    }

    private List<ArchiveName> names(Kind kind) throws IOException {
        return ArchiveHistory.list(store, GROUP, LINEAGE).all().stream()
                .map(Stored::name)
                .filter(name -> name.kind() == kind)
                .toList();
    }

    private ArchiveHeader onlyHeader(Kind kind) throws IOException {
        List<ArchiveName> names = names(kind);
        assertThat(names).hasSize(1);
        try (ObjectReader in =
                new ObjectReader(names.get(0), store.get(names.get(0).toString()), KeyRing.NONE)) {
            return in.header();
        }
    }

    private void assertSound(ArchiveKeys keys) throws IOException {
        assertThat(ArchiveVerification.verify(store, keys, GROUP, progress -> {})
                        .problems())
                .isEmpty();
    }

    /** The nonces were searched for. Hardly any other header has a name that is preferred to theirs. */
    @ParameterizedTest
    @CsvSource({"LOG, 55415876, 000000", "SNAPSHOT, 80031922, ffffff"})
    void shouldReplaceAnObjectWithAnExtremeId(Kind kind, long nonce, String id) throws IOException {
        assertThat(store(header(kind, nonce, 0)).id()).startsWith(id);
        assertThat(maintain(keys(1, 0)).status().problem()).isEmpty();
        assertThat(onlyHeader(kind).keyId()).isEqualTo("1");
        assertThat(onlyHeader(kind).nonce()).isNotEqualTo(new UUID(0, nonce));
        assertSound(keys(1));
    }

    /** No header has a name that is preferred to these. */
    @ParameterizedTest
    @CsvSource({"LOG, 0000000000000000, 0", "LOG, 0000000000000000, 200", "SNAPSHOT, ffffffffffffffff, 0"})
    void shouldBeginTheNextGenerationAfterTheBestPossibleName(Kind kind, String id, int generation) throws IOException {
        ArchiveName old = store(header(kind, 1, generation));
        ArchiveName best =
                new ArchiveName(GROUP, LINEAGE, kind, old.first(), old.last(), old.epoch(), old.timeMillis(), id);
        KeyRing keys = keys(1, 0).internals();
        ArchiveName renewed;
        try (ObjectReader in = new ObjectReader(old, store.get(old.toString()), keys)) {
            renewed = new ObjectWriter(Environment.SYSTEM, store, keys, GROUP, LINEAGE, NodeId.of("b"))
                    .again(best, in)
                    .name();
        }
        maintain(keys(1, 0));
        assertThat(names(kind)).containsExactly(renewed);
        assertThat(onlyHeader(kind).generation()).isEqualTo(generation + 1);
        assertSound(keys(1));
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG", "SNAPSHOT"})
    @Tag(Tier.SYSTEM)
    void shouldReplaceAnObjectInEveryRotation(Kind kind) throws IOException {
        store(header(kind, 1, 0));
        for (int key = 1; key <= 200; key++) {
            assertThat(maintain(keys(key, key - 1)).status().problem()).isEmpty();
            assertThat(onlyHeader(kind).keyId()).isEqualTo(String.valueOf(key));
        }
        assertThat(onlyHeader(kind).generation()).isPositive();
        assertSound(keys(200, 199, 198));
    }

    /** Returns two headers. The first one has the preferred name, and generation 0. */
    private List<ArchiveHeader.Encoded> pair(Kind kind, int generationOfSecond) {
        ArchiveHeader.Encoded first = header(kind, 1, 0);
        ArchiveHeader.Encoded second = Stream.iterate(2, nonce -> nonce + 1)
                .map(nonce -> header(kind, nonce, generationOfSecond))
                .filter(one -> one.name().id().compareTo(first.name().id()) > 0 == (kind == Kind.LOG))
                .findFirst()
                .orElseThrow();
        return List.of(first, second);
    }

    /** A node may have ended before it deleted the object that it had replaced. */
    @ParameterizedTest
    @CsvSource({"LOG, 0, 0", "SNAPSHOT, 0, 0", "LOG, 1, 1", "SNAPSHOT, 1, 1"})
    void shouldKeepTheHigherGenerationAndThenThePreferredName(Kind kind, int generation, int kept) throws IOException {
        List<ArchiveHeader.Encoded> pair = pair(kind, generation);
        store(pair.get(0));
        store(pair.get(1));
        maintain(keys(0));
        assertThat(names(kind)).containsExactly(pair.get(kept).name());
        assertSound(keys(0));
    }

    /** Another node may be able to read both, and delete the other one. */
    @ParameterizedTest
    @CsvSource({"LOG, 0", "SNAPSHOT, 0", "LOG, 1", "SNAPSHOT, 1"})
    void shouldKeepBothWhileOneCannotBeRead(Kind kind, int cold) throws IOException {
        List<ArchiveHeader.Encoded> pair = pair(kind, 1);
        store(pair.get(0));
        store(pair.get(1));
        store.cold.add(pair.get(cold).name().toString());
        maintain(keys(0));
        assertThat(names(kind)).hasSize(2);
    }

    @Test
    void shouldKeepTheDuplicateOfADamagedSnapshot() throws IOException {
        List<ArchiveHeader.Encoded> pair = pair(Kind.SNAPSHOT, 0);
        String preferred = store(pair.get(0)).toString();
        GroupArchiver archiver = maintain(keys(0));
        store(pair.get(1));
        store.objects.put(preferred, new byte[3]);
        archiver.maintenance().run();
        assertThat(names(Kind.SNAPSHOT)).containsExactly(pair.get(1).name());
        assertSound(keys(0));
    }
}
