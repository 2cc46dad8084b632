package dev.handover.archive.internal.upload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.FakeSource;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The archive of nodes that come and go, in a store that keeps only the newest state. */
class DisposableArchiveTest {
    private static final UUID NEXT = UUID.fromString("6f1c2f3e-0000-4000-8000-000000000002");

    private static final class Store extends MemoryStore implements NewestStateStore {
        /** Happens once, while a node waits for a list. */
        Runnable meanwhile = () -> {};

        @Override
        public Page list(String prefix, String after) throws IOException {
            Runnable once = meanwhile;
            meanwhile = () -> {};
            once.run();
            return super.list(prefix, after);
        }
    }

    private final Store store = new Store();
    private final List<ArchiveStep> steps = new ArrayList<>();

    @Test
    void shouldCompleteTheArchiveFromTheLog() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        source.commit(5);

        assertThat(archiver.complete(15)).isTrue();
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-15");
        assertThat(archiver.complete(16)).as("not committed").isFalse();
    }

    @Test
    void shouldCompleteTheArchiveWithASnapshot() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        shorten(source, 100);
        source.commit(5);

        assertThat(archiver.complete(105)).isTrue();
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10", "100-105");
    }

    @Test
    void shouldNotTrustItsMemoryWhenItCompletes() throws IOException {
        GroupArchiver archiver = archiver(source("a", 10));
        store.objects.clear();

        assertThat(archiver.complete(10)).isTrue();
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10");
    }

    /** The instance was cut off from everything, and its peers answer sooner than the store. */
    @Test
    void shouldNotUploadEntriesOfTheNextHistoryToThePreviousOne() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        archiver.verify();
        store.meanwhile = () -> followNextHistory(source);

        archiver.step();
        archiver.step();

        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10");
        assertThat(restorable(NEXT)).containsExactly("0-15");
    }

    @Test
    void shouldNotCompleteAHistoryWithEntriesOfTheNextOne() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        store.meanwhile = () -> followNextHistory(source);

        assertThat(archiver.complete(15)).isFalse();
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10");
    }

    @Test
    void shouldArchiveTheNextHistoryIfItStopsBeforeItsNextStep() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        followNextHistory(source);

        archiver.finish();
        archiver.step();

        assertThat(archiver.isFinished()).isTrue();
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10");
        assertThat(restorable(NEXT)).containsExactly("0-15");
    }

    @Test
    void shouldWaitForTheNextHistoryAlthoughThePreviousOneWasAsLong() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        source.lineage = NEXT;
        source.epoch = 9;

        assertThat(archiver.finish()).as("there is something to wait for").isTrue();
        archiver.step();

        assertThat(archiver.isFinished()).isTrue();
        assertThat(restorable(NEXT)).containsExactly("0-10");
    }

    private static void followNextHistory(FakeSource source) {
        source.lineage = NEXT;
        source.epoch = 9;
        source.commit(5);
    }

    @Test
    void shouldKeepFewObjectsAlthoughEachUploaderIsReplacedSoon() throws IOException {
        FakeSource source = source("a", 1);
        int most = 0;
        for (int node = 0; node < 40; node++) {
            GroupArchiver archiver = archiver(source);
            archiver.maintenance().run();
            for (int second = 0; second < 5; second++) {
                source.commit(1);
                archiver.step();
            }
            most = Math.max(most, store.objects.size());
        }

        assertThat(most).isLessThan(25);
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-201");
    }

    @Test
    void shouldKeepOnlyTheNewestSnapshotAndTheLogBehindIt() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        for (int i = 0; i < 3; i++) {
            source.snapshot();
            source.commit(10);
            archiver.step();
            archiver.maintenance().run();
        }

        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("30-40");
        assertThat(store.objects).hasSize(2);
    }

    @Test
    void shouldCompactABusyGroupAtOnceAndCheckAnIdleOneLater() {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        archiver.maintenance().run();
        long soon = Environment.SYSTEM.nanoTime() + TimeUnit.SECONDS.toNanos(5);
        assertThat(archiver.maintenance().isDue(soon, 1)).isFalse();
        assertThat(archiver.maintenance().isDue(soon + TimeUnit.SECONDS.toNanos(6), 1))
                .as("the check for damage")
                .isTrue();

        for (int i = 0; i < 64; i++) {
            source.commit(1);
            archiver.step();
        }

        assertThat(archiver.maintenance().isDue(soon, 1)).isTrue();
    }

    @Test
    void shouldArchiveAHistoryThatBeginsInPlaceAndThenRemoveTheEarlierOne() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        shorten(source, 10);
        source.commit(5);
        beginNextHistory(source);
        assertThat(archiver.isOutdated()).isTrue();

        archiver.step();
        archiver.maintenance().run();

        assertThat(restorable(NEXT)).containsExactly("10-15");
        assertThat(restorable(FakeSource.LINEAGE)).isEmpty();
    }

    @Test
    void shouldKeepTheEarlierHistoryUntilThePresentOneHasAllThatItInherited() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        source.uncommitted = 5;
        beginNextHistory(source);
        archiver.step();
        archiver.maintenance().run();
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10");

        source.uncommitted = 0;
        source.commit(5);
        archiver.step();
        archiver.maintenance().run();

        assertThat(restorable(FakeSource.LINEAGE)).isEmpty();
    }

    @Test
    void shouldRemoveNoOtherHistoryIfTheStoredConfigurationHasAnotherLineage() throws IOException {
        FakeSource present = source("b", 3);
        present.lineage = NEXT;
        archiver(present);
        FakeSource late = source("a", 10);
        late.epoch += 1_000; // as after a restored backup
        late.storedLineage = NEXT;

        archiver(late).maintenance().run();

        assertThat(restorable(NEXT)).containsExactly("0-3");
    }

    @Test
    void shouldKeepTheOlderStatesOfAHistoryThatWasReplaced() throws IOException {
        FakeSource late = source("a", 10);
        GroupArchiver archiver = archiver(late);
        late.storedLineage = NEXT;
        late.commit(5);
        late.snapshot();

        archiver.maintenance().run();

        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-10", "15-15");
    }

    @Test
    void shouldUploadAfterAChangeWhatTheNextUploaderLacks() throws IOException {
        FakeSource leader = source("a", 10);
        GroupArchiver archiver = archiver(leader);
        leader.inSync("a", "b");
        archiver.step();
        leader.commit(5);
        leader.inSync("a", "c");
        leader.epoch++;

        archiver.step();

        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-15");
    }

    @Test
    void shouldContinueWithASnapshotWithinASecondIfNoOtherNodeUploads() throws IOException {
        archiver(source("c", 10));
        FakeSource joined = source("b", 10);
        joined.inSync("a", "b");
        shorten(joined, 100);
        joined.commit(5);
        GroupArchiver archiver = archiver(joined);

        long waited = 0;
        for (long wait = 0; archiver.maintenance().isRestorable(); wait = archiver.step()) {
            waited += wait;
        }
        archiver.maintenance().run();

        assertThat(waited).isLessThan(TimeUnit.SECONDS.toNanos(1));
        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("100-105");
        assertThat(steps).doesNotContain(ArchiveStep.GAP);
    }

    @Test
    void shouldCloseTheHoleOfARollbackFromTheLog() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        rollBackAndUploadMore(source, archiver);

        archiver.rolledBack();
        assertThat(archiver.isOutdated()).isTrue();
        archiver.step();

        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("0-30");
    }

    @Test
    void shouldCloseTheHoleOfARollbackWithASnapshot() throws IOException {
        FakeSource source = source("a", 10);
        GroupArchiver archiver = archiver(source);
        rollBackAndUploadMore(source, archiver);
        shorten(source, 30);

        archiver.rolledBack();
        archiver.step();
        assertThat(archiver.maintenance().isDue(Environment.SYSTEM.nanoTime(), 1))
                .isTrue();
        archiver.maintenance().run();

        assertThat(restorable(FakeSource.LINEAGE)).containsExactly("30-30");
    }

    /** Leaves the archive without the entries from 11 to 20. */
    private void rollBackAndUploadMore(FakeSource source, GroupArchiver archiver) {
        archiver.maintenance().run();
        Map<String, byte[]> backup = new TreeMap<>(store.objects);
        source.commit(10);
        archiver.step();
        store.objects.keySet().retainAll(backup.keySet());
        source.commit(10);
        archiver.step();
    }

    private static void beginNextHistory(FakeSource source) {
        source.lineage = NEXT;
        source.epoch += 100;
    }

    private static FakeSource source(String node, int entries) {
        FakeSource source = new FakeSource(node);
        source.isDisposable = true;
        source.commit(entries);
        return source;
    }

    private GroupArchiver archiver(FakeSource source) {
        GroupArchiver archiver = new GroupArchiver(
                source,
                ArchiveSettings.of(store),
                store,
                event -> steps.add(((HaEvent.Archive) event).step()),
                new ArchiveResources(Environment.SYSTEM, () -> {}));
        archiver.step();
        archiver.hurry(); // what is committed is uploaded at once
        return archiver;
    }

    private static void shorten(FakeSource source, int index) {
        source.commit(index - (int) source.commitIndex());
        source.snapshot();
        source.compact(index + 1);
    }

    private List<String> restorable(UUID lineage) throws IOException {
        return ArchiveHistory.list(store, FakeSource.GROUP, lineage).ranges().stream()
                .map(range -> range.from() + "-" + range.to())
                .toList();
    }
}
