package dev.handover.archive.internal.maintenance;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.FakeSource;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which other histories of a group are deleted when the retention of 30 days has passed, and which are reported. */
class OtherHistoriesTest {
    private static final UUID OLD = new UUID(3, 3);

    private final MemoryStore store = new MemoryStore();
    private final AtomicLong clock = new AtomicLong();
    private final FakeSource source = new FakeSource("a");
    private final List<HaEvent.Archive> events = new ArrayList<>();
    private ArchiveSettings settings = ArchiveSettings.of(store);
    private GroupArchiver archiver = archiver();

    private GroupArchiver archiver() {
        return new GroupArchiver(
                source,
                settings,
                store,
                event -> events.add((HaEvent.Archive) event),
                new ArchiveResources(Environment.SYSTEM, () -> {}),
                clock::get);
    }

    @BeforeEach
    void archiveAnOldHistory() throws IOException {
        store(OLD, 2);
    }

    private void store(UUID lineage, long epoch) throws IOException {
        store(lineage, epoch, 1);
    }

    private void store(UUID lineage, long epoch, long first) throws IOException {
        store(lineage, epoch, first, 1_000);
    }

    private void store(UUID lineage, long epoch, long first, long timeMillis) throws IOException {
        EntryWriter entries = new EntryWriter();
        for (long i = first; i < first + 5; i++) {
            entries.add(RestoreTestArchive.entry(i));
        }
        new ObjectWriter(Environment.SYSTEM, store, KeyRing.NONE, GROUP, lineage, NodeId.of("a"))
                .log(first, first + 4, epoch, timeMillis, entries);
    }

    private void commit() {
        source.commit(1);
        archiver.step();
        archiver.hurry();
        archiver.step();
    }

    /** With a manifest each day. */
    private void archiveFor(int days) {
        for (int i = 0; i < days; i++) {
            commit();
            archiver.maintenance().run();
            clock.addAndGet(Duration.ofDays(1).toNanos());
        }
    }

    private List<UUID> histories() throws IOException {
        return ArchiveHistory.list(store, GROUP).stream()
                .map(ArchiveHistory::lineage)
                .toList();
    }

    @Test
    void shouldDeleteAnOldHistoryAfterTheRetention() throws IOException {
        archiveFor(30);
        assertThat(histories()).containsExactly(LINEAGE, OLD);
        archiveFor(1);
        assertThat(histories()).containsExactly(LINEAGE);
    }

    @Test
    void shouldKeepOneThatMayBeYounger() throws IOException {
        store(new UUID(4, 4), 9);
        archiveFor(40);
        assertThat(histories()).containsExactly(new UUID(4, 4), LINEAGE);
    }

    @Test
    void shouldDeleteNothingBecauseOfAWrongClock() throws IOException {
        archiveFor(10);
        source.snapshot();
        archiver.maintenance().run();
        source.sleepDays(1_000);
        archiveFor(10);
        source.snapshot();
        archiveFor(5);
        assertThat(histories()).containsExactly(LINEAGE, OLD);
        assertThat(ArchiveHistory.list(store, GROUP, LINEAGE).ranges())
                .extracting(ArchiveHistory.Range::from)
                .containsExactly(0L);
    }

    /** The time between two nodes is not counted: nobody knows whether it was long. */
    @Test
    void shouldGoOnCountingOnAnotherNode() throws IOException {
        archiveFor(20);
        clock.addAndGet(Duration.ofDays(500).toNanos());
        archiver = archiver();
        archiveFor(11);
        assertThat(histories()).containsExactly(LINEAGE, OLD);
        archiveFor(3);
        assertThat(histories()).containsExactly(LINEAGE);
    }

    /** Production, seen from a copy that was restored from its archive and has its settings. */
    @Test
    void shouldNeverDeleteAHistoryToWhichObjectsAreAdded() throws IOException {
        archiveFor(1);
        store(OLD, 2, 6);
        archiveFor(400); // production may be switched off for long
        archiver = archiver();
        archiveFor(400);
        assertThat(histories()).containsExactly(LINEAGE, OLD);
        assertThat(ArchiveHistory.list(store, GROUP, OLD).coveredTo(1)).isEqualTo(10);
    }

    /** A living history without writes gets nothing but a manifest a day. */
    @Test
    void shouldWaitForTheNextManifestOfAQuietHistoryWhateverTheRetention() throws IOException {
        settings = settings.withRetention(Duration.ofMinutes(1));
        archiver = archiver();
        archiveFor(2);
        store.putIfAbsent(quietManifest(1), new ByteArrayInputStream(new byte[100]));
        archiveFor(20);
        assertThat(histories()).containsExactly(LINEAGE, OLD);
    }

    private static String quietManifest(long number) {
        return new ArchiveName(GROUP, OLD, ArchiveName.Kind.MANIFEST, number, number, 2, 1_000, "0123456789abcdef")
                .toString();
    }

    @Test
    void shouldDeleteAnEndedHistoryAWeekAfterAShortRetention() throws IOException {
        settings = settings.withRetention(Duration.ofMinutes(1));
        archiver = archiver();
        archiveFor(7);
        assertThat(histories()).containsExactly(LINEAGE, OLD);
        archiveFor(1);
        assertThat(histories()).containsExactly(LINEAGE);
    }

    private List<ArchiveStep> steps() {
        return events.stream().map(HaEvent.Archive::step).toList();
    }

    private void pass(Duration time) {
        for (long left = time.toSeconds(); left > 0; left -= 5) {
            clock.addAndGet(Duration.ofSeconds(5).toNanos());
            if (archiver.maintenance().isDue(clock.get(), 1)) {
                archiver.maintenance().runDue();
            }
        }
    }

    @Test
    void shouldReportAnotherClusterThatArchivesInTheSamePlace() throws IOException {
        commit();
        pass(Duration.ofMinutes(1));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED);
        store(OLD, 2, 6);
        pass(Duration.ofSeconds(20));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
        assertThat(events.get(1).detail())
                .contains("another cluster archives a group orders in the same place")
                .contains(OLD.toString())
                .contains("Give one of the two clusters an archive of its own");
        assertThat(archiver.status().shared()).isEqualTo(events.get(1).detail());
        assertThat(archiver.status().problem()).isEqualTo(events.get(1).detail());
        pass(Duration.ofMinutes(70));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED, ArchiveStep.UNSHARED);
        assertThat(archiver.status().shared()).isEmpty();
    }

    private void beginAsDisposableInstance() {
        source.isDisposable = true;
        commit();
        pass(Duration.ofMinutes(1));
    }

    @Test
    void shouldNotReportWhatAFormerInstanceAddsLate() throws IOException {
        beginAsDisposableInstance();
        store(OLD, 2, 6);
        store.putIfAbsent(quietManifest(1), new ByteArrayInputStream(new byte[100]));
        pass(Duration.ofMinutes(2));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED);

        store(OLD, 2, 11, System.currentTimeMillis());
        pass(Duration.ofSeconds(20));
        assertThat(steps()).as("after a new write").containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
    }

    @Test
    void shouldNotReportItsSuccessorsWhileItIsCutOff() throws IOException {
        beginAsDisposableInstance();
        source.isCutOff = true;
        source.storedLineage = new UUID(4, 4);
        store(source.storedLineage, 9);
        pass(Duration.ofMinutes(2));
        source.isCutOff = false;
        pass(Duration.ofMinutes(2));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED);
    }

    @Test
    void shouldReportAnIdleCopyWhenItsOwnDatabaseAnswersAgain() throws IOException {
        beginAsDisposableInstance();
        source.isCutOff = true;
        store(new UUID(4, 4), 9);
        pass(Duration.ofMinutes(2));
        source.isCutOff = false;
        pass(Duration.ofMinutes(2));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
    }

    /** With write-through, the successor of a lone leader keeps the history. */
    @Test
    void shouldReportLaterEntriesOfItsHistoryOnlyWhenItsDatabaseAnswers() throws IOException {
        beginAsDisposableInstance();
        source.isCutOff = true;
        store(LINEAGE, 6, 2);
        pass(Duration.ofMinutes(3));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED);

        source.isCutOff = false;
        pass(Duration.ofMinutes(3));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
    }

    @Test
    void shouldKeepReportingACopyWhileItsDatabaseDoesNotAnswer() throws IOException {
        beginAsDisposableInstance();
        store(LINEAGE, 5, 2);
        pass(Duration.ofMinutes(3));
        source.isCutOff = true;
        pass(Duration.ofMinutes(3));
        source.knowsNoLeader = true;
        pass(Duration.ofMinutes(3));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
        assertThat(archiver.status().shared()).contains("entries up to 6");

        source.knowsNoLeader = false;
        source.isCutOff = false;
        source.commit(10);
        pass(Duration.ofMinutes(3));
        assertThat(steps()).as("when the copy is no longer ahead").contains(ArchiveStep.UNSHARED);
    }

    /** That of a cluster that was set up with copied settings. */
    @Test
    void shouldReportAHistoryThatBegins() throws IOException {
        commit();
        pass(Duration.ofMinutes(20));
        store(new UUID(4, 4), 1);
        pass(Duration.ofMinutes(1));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
    }

    /**
     * A machine's image was copied with everything, also ZooKeeper's data, so that both clusters have the same history.
     */
    @Test
    void shouldReportACopyWithTheSameHistory() throws IOException {
        commit();
        pass(Duration.ofMinutes(2));
        store(LINEAGE, 3, 2);
        pass(Duration.ofMinutes(2));
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SHARED);
        assertThat(events.get(1).detail())
                .contains("entries up to 6, and this cluster only up to 1", "Give the copy an archive of its own");
    }
}
