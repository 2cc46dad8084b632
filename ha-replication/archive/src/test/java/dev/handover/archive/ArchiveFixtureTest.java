package dev.handover.archive;

import static dev.handover.archive.FakeSource.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.EntryReader;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a release with format 1 has archived is read by all later ones. */
class ArchiveFixtureTest {
    private static final Path FIXTURES = Path.of("src/test/resources/archive-format-1");
    private static final ArchiveKeys KEYS = ArchiveKeys.of("fixture:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=");

    /** Made the fixtures; a change of the format gets a directory of its own, and these stay. */
    public static void main(String[] arguments) throws IOException {
        for (String name : new String[] {"plain", "encrypted"}) {
            FakeSource source = new FakeSource("a");
            source.commit(5);
            source.snapshot();
            source.compact(3);
            source.commit(5);
            Path directory = Files.createDirectories(FIXTURES.resolve(name));
            ArchiveSettings settings = ArchiveSettings.of(FileArchiveStore.open(directory))
                    .withKeys(name.equals("plain") ? ArchiveKeys.none() : KEYS);
            GroupArchiver archiver = new GroupArchiver(
                    source,
                    settings,
                    settings.store(),
                    event -> {},
                    new ArchiveResources(Environment.SYSTEM, () -> {}));
            archiver.step();
            archiver.hurry();
            archiver.step();
            archiver.maintenance().run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted"})
    void shouldReadTheFixture(String name) throws IOException {
        ArchiveStore store = FileArchiveStore.open(FIXTURES.resolve(name));
        ArchiveHistory history = ArchiveHistory.list(store, GROUP).get(0);
        assertThat(history.ranges()).extracting(Range::from).containsExactly(5L);
        assertThat(history.ranges()).extracting(Range::to).containsExactly(10L);

        Stored snapshot = history.snapshots().get(5L);
        try (ObjectReader in = open(store, snapshot)) {
            assertThat(in.header().snapshot().position().epoch()).isEqualTo(3);
            assertThat(in.readAllBytes()).isEqualTo(new byte[1_000]);
        }
        long next = 6;
        try (EntryReader in = new EntryReader(open(store, history.logs().get(0)))) {
            for (LogEntry entry = in.next(); entry != null; entry = in.next()) {
                assertThat(entry.index()).isEqualTo(next);
                assertThat(new String(entry.payload(), StandardCharsets.UTF_8)).isEqualTo(FakeSource.text(next));
                next++;
            }
        }
        assertThat(next).isEqualTo(11);
        try (ObjectReader in = open(store, history.manifests().get(0))) {
            ArchiveManifest manifest = ArchiveManifest.read(in);
            assertThat(manifest.archivedTo()).isEqualTo(10);
            assertThat(manifest.items())
                    .extracting(ArchiveStore.Item::name)
                    .containsExactly(
                            snapshot.name().toString(),
                            history.logs().get(0).name().toString());
        }
    }

    private static ObjectReader open(ArchiveStore store, Stored object) throws IOException {
        return new ObjectReader(object.name(), store.get(object.name().toString()), KEYS.internals());
    }
}
