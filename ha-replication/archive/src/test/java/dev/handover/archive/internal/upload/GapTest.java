package dev.handover.archive.internal.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.FakeSource;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What nodes do and report when the log of one of them lacks entries that are not archived. */
class GapTest {
    private final MemoryStore store = new MemoryStore();
    private final List<HaEvent.Archive> events = new ArrayList<>();

    @Test
    void shouldNotReportEntriesAfterAGapBeforeTheirSnapshotIsArchived() throws IOException {
        FakeSource source = new FakeSource("a");
        GroupArchiver archiver = archiveTenEntries(source);
        shorten(source, 100);
        source.commit(20);

        archiver.step();

        assertThat(restorable()).containsExactly("0-10");
        assertThat(archiver.status().archivedIndex()).isEqualTo(10);
        assertThat(archiver.status().behind()).isEqualTo(110);

        archiver.maintenance().run();

        assertThat(restorable()).containsExactly("0-10", "100-120");
        assertThat(archiver.status().archivedIndex()).isEqualTo(120);
        assertThat(archiver.status().behind()).isZero();
    }

    @Test
    void shouldReportNothingAsArchivedBeforeTheFirstSnapshotOfAnOldGroup() {
        FakeSource source = new FakeSource("a");
        shorten(source, 100);

        GroupArchiver archiver = archiver(source);

        assertThat(archiver.status().archivedIndex()).isZero();
        assertThat(events).extracting(HaEvent.Archive::index).containsExactly(0L);
    }

    @Test
    void shouldNoticeTheGapOfAnotherNode() {
        FakeSource source = new FakeSource("a");
        GroupArchiver archiver = archiveTenEntries(source);
        FakeSource watching = new FakeSource("b");
        watching.inSync("b", "a");
        watching.commit(10);
        GroupArchiver watcher = archiver(watching);
        shorten(source, 100);
        source.commit(20);
        archiver.step();

        watching.commit(110);
        watching.inSync("b"); // so that it looks at the store at once
        watcher.step();

        assertThat(watcher.status().archivedIndex()).isEqualTo(10);
    }

    @Test
    void shouldLeaveTheEntriesThatItLacksToAnotherNode() throws IOException {
        FakeSource former = new FakeSource("c");
        GroupArchiver formerArchiver = archiveTenEntries(former);
        FakeSource returned = returnedWithSnapshot();
        GroupArchiver archiver = archiver(returned);
        archiver.step();

        former.commit(95);
        former.inSync("a", "b", "c");
        formerArchiver.step();
        archiver.step();
        archiver.hurry();
        archiver.step();

        assertThat(restorable()).containsExactly("0-120");
        assertThat(hasGap()).isFalse();
    }

    @Test
    void shouldContinueWithASnapshotIfNoOtherNodeUploadsInTime() throws IOException {
        archiveTenEntries(new FakeSource("c"));
        GroupArchiver archiver = archiver(returnedWithSnapshot());
        store.away = true;
        for (int i = 0; i < 20; i++) {
            archiver.step();
        }
        store.away = false;

        long waited = 0;
        for (int i = 0; i < 20 && !hasGap(); i++) {
            waited += archiver.step();
        }
        archiver.maintenance().run();

        assertThat(waited).isCloseTo(GapDelay.LONGEST_NANOS, withinPercentage(5));
        assertThat(restorable()).containsExactly("0-10", "100-100");
    }

    @Test
    void shouldNotWaitIfItWasInSyncAllTheTime() {
        FakeSource source = new FakeSource("b");
        source.inSync("a", "b", "c");
        GroupArchiver archiver = archiveTenEntries(source);
        shorten(source, 100);

        archiver.step();

        assertThat(hasGap()).isTrue();
    }

    @Test
    void shouldWaitIfItWasOutOfSyncBetweenTwoUploads() {
        FakeSource source = new FakeSource("b");
        source.inSync("a", "b", "c");
        GroupArchiver archiver = archiveTenEntries(source);
        shorten(source, 100);
        source.epoch += 2;

        archiver.step();

        assertThat(hasGap()).isFalse();
    }

    @Test
    void shouldNotWaitAfterTheOtherSiteHasLed() {
        archiveTenEntries(new FakeSource("c"));
        FakeSource source = returnedWithSnapshot();
        source.epoch += 2 * Configuration.EPOCHS_PER_TURN;

        archiver(source);

        assertThat(hasGap()).isTrue();
    }

    /** Returns the replica that has to upload, with the entries from 101 to 120. */
    private static FakeSource returnedWithSnapshot() {
        FakeSource source = new FakeSource("b");
        source.inSync("a", "b", "c");
        shorten(source, 100);
        source.commit(20);
        return source;
    }

    private boolean hasGap() {
        return events.stream().anyMatch(event -> event.step() == ArchiveStep.GAP);
    }

    private GroupArchiver archiver(FakeSource source) {
        GroupArchiver archiver = new GroupArchiver(
                source,
                ArchiveSettings.of(store),
                store,
                event -> events.add((HaEvent.Archive) event),
                new ArchiveResources(Environment.SYSTEM, () -> {}));
        archiver.step();
        archiver.hurry(); // what is committed is uploaded at once
        return archiver;
    }

    private GroupArchiver archiveTenEntries(FakeSource source) {
        GroupArchiver archiver = archiver(source);
        source.commit(10);
        archiver.step();
        return archiver;
    }

    /** Replaces the log up to an index by a snapshot. */
    private static void shorten(FakeSource source, int index) {
        source.commit(index - (int) source.commitIndex());
        source.snapshot();
        source.compact(index + 1);
    }

    private List<String> restorable() throws IOException {
        return ArchiveHistory.list(store, FakeSource.GROUP, FakeSource.LINEAGE).ranges().stream()
                .map(range -> range.from() + "-" + range.to())
                .toList();
    }
}
