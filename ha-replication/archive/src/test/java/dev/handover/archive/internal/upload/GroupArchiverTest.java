package dev.handover.archive.internal.upload;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.FakeSource;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveMemory;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.CompressionBudget;
import dev.handover.archive.internal.format.EntryReader;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What one node does for the archive of a group, step by step. */
class GroupArchiverTest {
    private final MemoryStore store = new MemoryStore();
    private final List<HaEvent.Archive> events = new ArrayList<>();
    private final AtomicLong clock = new AtomicLong(System.nanoTime());
    private ArchiveSettings settings = ArchiveSettings.of(store).withRetention(Duration.ofDays(30));

    private final ArchiveMemory memory = new ArchiveMemory(10_000);

    private GroupArchiver archiver(FakeSource source) {
        GroupArchiver archiver = new GroupArchiver(
                source,
                settings,
                store,
                event -> events.add((HaEvent.Archive) event),
                new ArchiveResources(Environment.SYSTEM, new CompressionBudget(Environment.SYSTEM), memory, () -> {}),
                clock::get);
        archiver.step();
        archiver.hurry(); // what is committed is uploaded at once
        return archiver;
    }

    private ArchiveHistory history() throws IOException {
        return ArchiveHistory.list(store, GROUP, LINEAGE);
    }

    private List<ArchiveStep> steps() {
        return events.stream().map(HaEvent.Archive::step).toList();
    }

    private void assertArchived(long first, long last) throws IOException {
        long next = first;
        for (Stored log : history().cover(first, last).orElseThrow()) {
            try (EntryReader in = new EntryReader(new ObjectReader(
                    log.name(),
                    store.get(log.name().toString()),
                    settings.keys().internals()))) {
                for (LogEntry entry = in.next(); entry != null; entry = in.next()) {
                    if (entry.index() == next) {
                        assertThat(new String(entry.payload(), StandardCharsets.UTF_8))
                                .isEqualTo(FakeSource.text(next));
                        next++;
                    }
                }
            }
        }
        assertThat(next).isEqualTo(last + 1);
    }

    @Test
    void shouldKeepTheLogOfAReplicaThatHasJustStarted() {
        FakeSource source = new FakeSource("a");
        source.commit(5);
        source.isStarting = true;
        GroupArchiver archiver = archiver(source);
        assertThat(archiver.neededFrom()).isEqualTo(1);

        source.isStarting = false;

        assertThat(archiver.neededFrom()).as("before the next step").isEqualTo(1);
    }

    @Test
    void shouldUploadItsLastEntriesWhenAnotherNodeBecomesResponsible() throws IOException {
        FakeSource source = new FakeSource("c");
        source.inSync("a", "c");
        GroupArchiver archiver = archiver(source);
        archiveInParts(source, archiver, 1);
        source.commit(4);

        source.inSync("a", "b", "c");
        archiver.step();

        assertArchived(1, 7);
        assertThat(archiver.status().uploads()).isFalse();
    }

    @Test
    void shouldNotCallTheArchiveCompleteWhileOutOfSync() {
        FakeSource source = new FakeSource("b");
        source.inSync("a", "b");
        GroupArchiver archiver = archiver(source);
        archiveInParts(source, archiver, 2);
        archiver.maintenance().run();
        archiver.step();
        assertThat(archiver.status().age()).isZero();

        source.inSync("a");

        assertThat(archiver.status().completeUntil()).isNull();
    }

    /** What can be restored, as {@code first-last}. */
    private void assertRanges(String... ranges) throws IOException {
        assertThat(history().ranges())
                .extracting(range -> range.from() + "-" + range.to())
                .containsExactly(ranges);
    }

    /** So many objects of three entries. */
    private static void archiveInParts(FakeSource source, GroupArchiver archiver, int parts) {
        for (int i = 0; i < parts; i++) {
            source.commit(3);
            archiver.step();
        }
    }

    private ArchiveManifest manifest() throws IOException {
        List<Stored> all = history().manifests();
        ArchiveName newest = all.get(all.size() - 1).name();
        try (ObjectReader in = new ObjectReader(
                newest, store.get(newest.toString()), settings.keys().internals())) {
            return ArchiveManifest.read(in);
        }
    }

    @Test
    void shouldArchiveWhatIsCommitted() throws IOException {
        FakeSource source = new FakeSource("a");
        source.commit(250);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        source.commit(7);
        archiver.step();
        assertArchived(1, 257);
        ArchiveStatus status = archiver.status();
        assertThat(status.uploads()).isTrue();
        assertThat(status.archivedIndex()).isEqualTo(257);
        assertThat(status.behind()).isZero();
        assertThat(status.completeUntil()).isNotNull();
        assertThat(status.problem()).isEmpty();
        assertThat(archiver.isIdle()).isTrue();
    }

    /** From the log or from memory, which is too small now and then, and with a store that fails now and then. */
    @Test
    void shouldArchiveEveryEntryFromWhereverItIs() throws IOException {
        Random random = new Random(11);
        FakeSource source = new FakeSource("a");
        GroupArchiver archiver = archiver(source);
        long committed = 0;
        for (int i = 0; i < 400; i++) {
            int count = random.nextInt(10) == 0 ? 1_000 : random.nextInt(5);
            source.commit(count);
            committed += count;
            store.unreliable = random.nextInt(2) == 0;
            if (random.nextInt(3) > 0) {
                archiver.step();
            }
        }
        store.unreliable = false;
        for (int i = 0; i < 100 && !archiver.isFinished(); i++) {
            archiver.step();
        }
        assertArchived(1, committed);
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldStoreNothingBeforeThereIsSomethingToArchive() {
        GroupArchiver archiver = archiver(new FakeSource("a"));
        archiver.maintenance().run();
        archiver.maintenance().runDue();
        assertThat(store.objects).isEmpty();
        assertThat(archiver.maintenance().problem()).isEmpty();
    }

    /** A follower learns a little later than the clients what is committed. */
    @Test
    void shouldNotClaimThatEntriesAreArchivedThatMayBeCommittedByNow() {
        FakeSource source = new FakeSource("a");
        source.commit(10);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        source.uncommitted = 3;
        Instant before = Instant.now();
        archiver.step();
        assertThat(archiver.status().completeUntil()).isBefore(before);
        source.uncommitted = 0;
        source.commit(3);
        archiver.step();
        assertThat(archiver.status().completeUntil()).isAfterOrEqualTo(before);
    }

    @Test
    void shouldTellTheOldestStateAlsoWhenObjectsWereMerged() throws IOException {
        FakeSource source = new FakeSource("a");
        Instant begin = Instant.ofEpochMilli(source.timeMillis());
        GroupArchiver archiver = archiver(source);
        for (int i = 0; i < 20; i++) {
            source.commit(1);
            archiver.step();
            source.sleepDays(1);
        }
        archiver.maintenance().run();
        assertThat(history().logs()).hasSize(1);
        assertThat(archiver.status().restorableSince()).isEqualTo(begin);
        assertThat(RestoreHistory.list(store, GROUP).get(0).states().get(0).fromTime())
                .isEqualTo(begin);
    }

    @Test
    void shouldKnowHowMuchIsMissingOnlyWhereItUploads() {
        FakeSource watching = new FakeSource("a");
        watching.inSync("a", "b");
        watching.commit(10);
        GroupArchiver watcher = archiver(watching);
        assertThat(watcher.status().behind()).isNull();
        FakeSource uploading = new FakeSource("b");
        uploading.inSync("a", "b");
        uploading.commit(7);
        GroupArchiver uploader = archiver(uploading);
        assertThat(uploader.status().behind()).isEqualTo(7);
        uploader.step();
        assertThat(uploader.status().behind()).isZero();
    }

    /** While commands come all the time. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldKnowSoonThatAnotherNodeHasMadeANewGroupRestorable() throws Exception {
        FakeSource watching = new FakeSource("a");
        FakeSource uploading = new FakeSource("b");
        for (FakeSource one : List.of(watching, uploading)) {
            one.inSync("a", "b");
        }
        watching.commit(1);
        GroupArchiver watcher = archiver(watching); // before anything is archived
        assertThat(watcher.status().restorableSince()).isNull();
        GroupArchiver uploader = archiver(uploading);
        Await.until(() -> "known: " + watcher.status(), () -> {
            watching.commit(1);
            uploading.commit(1);
            uploader.step();
            watcher.step();
            ArchiveStatus status = watcher.status();
            return status.restorableSince() != null && status.completeUntil() != null;
        });
        assertThat(watcher.status().uploads()).isFalse();
    }

    @Test
    void shouldLetOneFollowerUploadAndTheLeaderOnlyIfThereIsNone() {
        FakeSource a = new FakeSource("a");
        FakeSource b = new FakeSource("b");
        FakeSource c = new FakeSource("c");
        List<FakeSource> sources = List.of(a, b, c);
        for (FakeSource source : sources) {
            source.inSync("a", "b", "c");
            source.commit(1);
        }
        List<GroupArchiver> archivers = sources.stream().map(this::archiver).toList();
        assertThat(archivers).extracting(one -> one.status().uploads()).containsExactly(false, true, false);
        sources.forEach(source -> source.inSync("a", "c")); // b has failed
        archivers.forEach(GroupArchiver::step);
        assertThat(archivers).extracting(one -> one.status().uploads()).containsExactly(false, false, true);
        sources.forEach(source -> source.inSync("a"));
        archivers.forEach(GroupArchiver::step);
        assertThat(archivers).extracting(one -> one.status().uploads()).containsExactly(true, false, false);
    }

    @Test
    void shouldContinueWhereAnotherNodeEnded() throws IOException {
        FakeSource first = new FakeSource("a");
        first.commit(100);
        archiver(first).step();
        FakeSource second = new FakeSource("b");
        second.commit(130);
        archiver(second).step();
        assertThat(history().logs())
                .extracting(log -> log.name().first() + "-" + log.name().last())
                .containsExactly("1-100", "101-130");
        assertArchived(1, 130);
    }

    @Test
    void shouldKnowWhatAnotherNodeHasArchivedAndMerged() throws IOException {
        FakeSource one = new FakeSource("a");
        one.commit(10);
        GroupArchiver first = archiver(one);
        first.step();
        one.inSync("a", "b"); // it leads, and the other one archives
        first.step();
        FakeSource other = new FakeSource("b");
        other.commit(10);
        GroupArchiver second = archiver(other);
        archiveInParts(other, second, 20);
        second.maintenance().run();
        assertThat(history().logs()).hasSize(1);
        one.commit(60);
        one.compact(50);
        one.snapshot();
        one.inSync("a");
        first.step();
        first.step();
        assertThat(history().logs()).hasSize(1);
        assertThat(steps()).doesNotContain(ArchiveStep.GAP);
    }

    @Test
    void shouldGoOnWhenTheStoreIsBack() throws IOException {
        FakeSource source = new FakeSource("a");
        source.commit(10);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        store.away = true;
        source.commit(10);
        archiver.step();
        assertThat(archiver.status().problem()).contains("the store is away");
        assertThat(archiver.status().behind()).isEqualTo(10);
        archiver.checkLag(System.nanoTime() + 2 * GroupArchiver.BEHIND_NANOS);
        store.away = false;
        archiver.step();
        archiver.checkLag(System.nanoTime());
        assertThat(archiver.status().problem()).isEmpty();
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.BEHIND, ArchiveStep.CAUGHT_UP);
        assertThat(events.get(1).detail()).contains("10 entries").contains("the store is away");
        assertArchived(1, 20);
    }

    @Test
    void shouldTellThatItIsBehindIfTheStoreHasNeverAnswered() throws IOException {
        FakeSource source = new FakeSource("a");
        source.commit(10);
        store.away = true;
        GroupArchiver archiver = archiver(source);
        archiver.checkLag(System.nanoTime() + 2 * GroupArchiver.BEHIND_NANOS);
        assertThat(steps()).containsExactly(ArchiveStep.BEHIND);
        assertThat(events.get(0).detail()).startsWith("nothing was archived").contains("the store is away");
        assertThat(archiver.status().age()).isNotNull();
        assertThat(archiver.status().completeUntil()).isNull();
        store.away = false;
        archiver.step();
        archiver.hurry();
        archiver.step();
        archiver.checkLag(System.nanoTime());
        assertThat(steps()).containsExactly(ArchiveStep.BEHIND, ArchiveStep.STARTED, ArchiveStep.CAUGHT_UP);
        assertArchived(1, 10);
    }

    @Test
    void shouldStoreNothingInPlainTextBesideEncryptedObjects() throws IOException {
        FakeSource source = new FakeSource("b");
        source.commit(10);
        UUID lineage = new UUID(9, 9);
        RestoreTestArchive encrypted = new RestoreTestArchive(
                ArchiveKeys.of("k:" + Base64.getEncoder().encodeToString(new byte[32])), lineage);
        store.objects.put(
                encrypted.log(1, 5).name().toString(),
                encrypted.objects.firstEntry().getValue());
        GroupArchiver archiver = archiver(source);
        archiver.step();
        archiver.step();
        assertThat(store.objects).hasSize(1);
        assertThat(steps()).containsExactly(ArchiveStep.BLOCKED);
        assertThat(events.get(0).detail()).contains("this node has no key", "Give it the keys of the other nodes");
    }

    /** It knows later than the leader, and its clients, what is committed. */
    @Test
    void shouldNotTakeWhatAFollowerHasReceivedForArchived() {
        FakeSource source = new FakeSource("a");
        source.commit(10);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        RestoreTestArchive.awaitNextMillisecond();
        Instant received = Instant.now();
        source.uncommitted = 1;
        archiver.checkLag(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
        assertThat(archiver.status().completeUntil()).isBefore(received);
    }

    @Test
    void shouldRememberWhyNothingIsStoredWhileTheStoreStillAnswers() throws IOException {
        FakeSource source = new FakeSource("a");
        source.commit(10);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        store.full = true;
        source.commit(10);
        archiver.step();
        for (int i = 0; i < 3; i++) {
            archiver.step(); // looks only, because what is new is not due yet
            assertThat(archiver.status().problem()).contains("the store is full");
        }
        store.full = false;
        archiver.hurry();
        archiver.step();
        archiver.step();
        assertThat(archiver.status().problem()).isEmpty();
        assertArchived(1, 20);
    }

    @Test
    void shouldContinueWithASnapshotBehindAGapAndShowTheGap() throws IOException {
        FakeSource source = new FakeSource("a");
        source.commit(10);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        store.away = true;
        source.commit(90);
        archiver.step();
        source.snapshot(); // at 100
        source.compact(80);
        store.away = false;
        source.commit(20);
        archiver.step();
        ArchiveStatus before = archiver.status();
        assertThat(before.restorableSince()).as("no snapshot yet").isNull();
        assertThat(archiver.isIdle()).isFalse();
        assertThat(steps()).endsWith(ArchiveStep.GAP);
        archiver.maintenance().run();
        archiver.step();
        assertThat(steps()).endsWith(ArchiveStep.GAP, ArchiveStep.SNAPSHOT);
        assertRanges("0-10", "100-120");
        assertThat(manifest().gaps())
                .extracting(gap -> gap.first() + "-" + gap.last())
                .containsExactly("11-100");
        assertThat(archiver.status().restorableSince()).isNotNull();
        assertThat(archiver.isIdle()).isTrue();
    }

    @Test
    void shouldBeginAnArchiveOfAnOldGroupWithASnapshot() throws IOException {
        FakeSource source = new FakeSource("a");
        source.commit(500);
        source.snapshot();
        source.compact(300);
        source.commit(5);
        GroupArchiver archiver = archiver(source);
        archiver.step();
        archiver.maintenance().run();
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.SNAPSHOT);
        assertRanges("500-505");
    }

    @Test
    void shouldMakeFewObjectsOutOfMany() throws IOException {
        FakeSource source = new FakeSource("a");
        GroupArchiver archiver = archiver(source);
        archiveInParts(source, archiver, 40);
        assertThat(history().logs()).hasSize(40);
        store.page = 7;
        archiver.maintenance().run();
        assertThat(archiver.maintenance().problem()).isEmpty();
        assertThat(history().logs()).hasSize(1);
        assertArchived(1, 120);
    }

    @Test
    void shouldKeepWhatEveryRestorePointOfTheRetentionNeeds() throws IOException {
        FakeSource source = new FakeSource("a");
        GroupArchiver archiver = archiver(source);
        for (int week = 0; week < 10; week++) {
            source.commit(10);
            archiver.step();
            source.snapshot();
            archiver.maintenance().run();
            source.sleepDays(7);
            clock.addAndGet(TimeUnit.DAYS.toNanos(7));
        }
        long newest = source.commitIndex();
        // the newest entry is of day 63, so that every state since day 33 has to be there: that begins with the
        // snapshot of day 28
        assertRanges("50-" + newest);
        assertThat(manifest().keptFrom()).isEqualTo(50);
        assertThat(history().manifests()).hasSize(3);
        assertThat(archiver.maintenance().problem()).isEmpty();
        assertArchived(51, newest);
    }

    @Test
    void shouldNotBeBehindWithinItsInterval() throws IOException {
        settings = settings.withInterval(Duration.ofMinutes(10));
        FakeSource source = new FakeSource("a");
        source.commit(10);
        store.away = true;
        GroupArchiver archiver = archiver(source);

        archiver.checkLag(System.nanoTime() + TimeUnit.MINUTES.toNanos(5));
        assertThat(steps()).isEmpty();
        archiver.checkLag(System.nanoTime() + TimeUnit.MINUTES.toNanos(11));
        assertThat(steps()).containsExactly(ArchiveStep.BEHIND);
        assertThat(archiver.status().interval()).hasMinutes(10);
    }
}
