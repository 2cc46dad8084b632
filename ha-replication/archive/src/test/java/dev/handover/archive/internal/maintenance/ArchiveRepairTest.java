package dev.handover.archive.internal.maintenance;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.FakeSource;
import dev.handover.archive.MemoryStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What becomes of an archive whose objects are deleted or changed. */
class ArchiveRepairTest {
    private static final Duration RETENTION = Duration.ofDays(30);

    private final MemoryStore store = new MemoryStore();
    private final List<HaEvent.Archive> events = new ArrayList<>();
    private final AtomicLong clock = new AtomicLong();
    private final FakeSource source = new FakeSource("a");
    private final GroupArchiver archiver = archiver(source, ArchiveKeys.none());

    private GroupArchiver archiver(FakeSource replica, ArchiveKeys keys) {
        return new GroupArchiver(
                replica,
                ArchiveSettings.of(store).withRetention(RETENTION).withKeys(keys),
                store,
                event -> events.add((HaEvent.Archive) event),
                new ArchiveResources(Environment.SYSTEM, () -> {}),
                clock::get);
    }

    /** Stores an object for each portion, and a manifest. */
    private void archive(int portions) {
        archive(archiver, source, portions);
    }

    private void archive(GroupArchiver one, FakeSource replica, int portions) {
        for (int i = 0; i < portions; i++) {
            replica.commit(10);
            one.step();
            one.hurry();
            one.step();
        }
        one.maintenance().run();
    }

    private void pass(Duration time) {
        clock.addAndGet(time.toNanos());
    }

    /** As often as a node does it. */
    private void lookFor(Duration time) {
        for (long left = time.toMinutes(); left > 0; left--) {
            pass(Duration.ofMinutes(1));
            if (archiver.maintenance().isDue(clock.get(), 1)) {
                archiver.maintenance().runDue();
            }
        }
    }

    private ArchiveHistory history() throws IOException {
        return ArchiveHistory.list(store, GROUP, LINEAGE);
    }

    private List<ArchiveVerification.Problem> problems() throws IOException {
        return ArchiveVerification.verify(store, ArchiveKeys.none(), GROUP, progress -> {})
                .problems();
    }

    private List<ArchiveStep> steps() {
        return events.stream().map(HaEvent.Archive::step).toList();
    }

    private static void flip(byte[] bytes) {
        bytes[bytes.length - 6] ^= 1;
    }

    @Test
    void shouldStoreNothingWhileNothingIsWrong() throws IOException {
        archive(5);
        var before = new TreeMap<>(store.objects);
        lookFor(Duration.ofMinutes(10));
        assertThat(store.objects.keySet()).isEqualTo(before.keySet());
        archive(2);
        assertThat(history().manifests()).hasSize(2);
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldArchiveAgainWhatWasDeletedOrChangedWithinTwoMinutes() throws IOException {
        archive(5);
        for (int harm = 0; harm < 4; harm++) {
            events.clear();
            Stored object = history().logs().get(harm);
            String name = object.name().toString();
            byte[] bytes = store.objects.get(name);
            switch (harm) {
                case 0 -> store.objects.remove(name);
                case 1 -> flip(bytes);
                case 2 -> store.objects.put(name, Arrays.copyOf(bytes, bytes.length / 2));
                default -> store.objects.put(name, new byte[bytes.length]);
            }
            lookFor(Duration.ofMinutes(2));
            assertThat(steps()).as("harm %s", harm).containsExactly(ArchiveStep.DAMAGED, ArchiveStep.CAUGHT_UP);
            assertThat(events.get(0).detail()).contains(name).contains(harm == 0 ? "is missing" : "is damaged");
            assertThat(problems()).as("harm %s", harm).isEmpty();
            assertThat(history().ranges()).containsExactly(history().ranges().get(0));
            assertThat(history().ranges().get(0).to()).isEqualTo(50);
            assertThat(store.objects).doesNotContainKey(name);
            assertThat(archiver.status().problem()).isEmpty();
            pass(Duration.ofDays(1));
        }
    }

    /** What no manifest lists yet. */
    @Test
    void shouldNoticeThatAYoungObjectIsGone() throws IOException {
        archive(2);
        source.commit(5);
        archiver.step();
        store.objects.remove(history().logs().get(2).name().toString());
        lookFor(Duration.ofMinutes(1));
        assertThat(steps()).endsWith(ArchiveStep.DAMAGED, ArchiveStep.CAUGHT_UP);
        assertThat(history().ranges()).extracting(Range::to).containsExactly(25L);
    }

    @Test
    void shouldShowDamageUntilItIsRepaired() throws IOException {
        archive(3);
        store.objects.remove(history().logs().get(1).name().toString());
        store.full = true;
        lookFor(Duration.ofMinutes(2));
        assertThat(archiver.status().problem()).contains("the store is full");
        assertThat(archiver.status().damaged()).isEqualTo(1);
        store.full = false;
        lookFor(Duration.ofMinutes(10));
        assertThat(archiver.status().problem()).isEmpty();
        assertThat(archiver.status().damaged()).isZero();
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldArchiveANewSnapshotWhenTheEntriesAreGoneHereToo() throws IOException {
        archive(5);
        source.snapshot(); // at 50
        source.compact(41);
        archive(1);
        Stored lost = history().logs().get(2); // 21 to 30, or all if they were merged
        store.objects.remove(lost.name().toString());
        lookFor(Duration.ofMinutes(1));
        assertThat(steps()).containsSubsequence(ArchiveStep.DAMAGED, ArchiveStep.SNAPSHOT, ArchiveStep.GAP);
        assertThat(history().ranges()).extracting(Range::from).containsExactly(0L, 50L);
        assertThat(history().ranges()).extracting(Range::to).containsExactly(20L, 60L);
        ArchiveStatus status = archiver.status();
        assertThat(status.restorableSince()).isNotNull();
        assertThat(status.damaged()).isEqualTo(1);
        assertThat(status.problem()).contains(lost.name().toString()).contains("could not be replaced");
        assertThat(problems()).hasSize(1);

        FakeSource other = new FakeSource("b"); // whose operator sees it, too
        other.commit(60);
        other.inSync("a", "b", "c");
        FakeSource third = new FakeSource("c");
        third.commit(60);
        third.inSync("a", "b", "c");
        GroupArchiver watcher = archiver(third, ArchiveKeys.none());
        watcher.step();
        watcher.maintenance().runDue();
        assertThat(watcher.status().uploads()).isFalse();
        assertThat(watcher.status().problem()).contains(lost.name().toString());

        events.clear();
        pass(Duration.ofDays(2));
        archiver.maintenance().run();
        assertThat(archiver.status().problem()).isEmpty();
        assertThat(steps()).isEmpty();
    }

    @Test
    void shouldArchiveEverythingThatItHasWhenTheStoreWasEmptied() throws IOException {
        archive(5);
        source.snapshot();
        source.compact(31);
        archive(1);
        store.objects.clear();
        lookFor(Duration.ofMinutes(2));
        assertThat(history().ranges()).extracting(Range::from).containsExactly(50L);
        assertThat(history().ranges()).extracting(Range::to).containsExactly(60L);
        assertThat(steps()).contains(ArchiveStep.DAMAGED);
    }

    /** Whatever happens to one object or several, the newest state can be restored again, and nothing else is lost. */
    @Test
    void shouldHealWhateverHappensToObjects() throws IOException {
        archive(4);
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            if (random.nextInt(5) == 0) {
                source.snapshot();
                source.compact(Math.max(source.firstIndex(), source.commitIndex() - 60));
            }
            archive(1 + random.nextInt(3));
            for (int harms = 1 + random.nextInt(3); harms > 0; harms--) {
                List<String> names = new ArrayList<>(store.objects.keySet());
                String name = names.get(random.nextInt(names.size()));
                if (random.nextBoolean()) {
                    store.objects.remove(name);
                } else {
                    byte[] bytes = store.objects.get(name);
                    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                }
            }
            pass(Duration.ofDays(2));
            lookFor(Duration.ofMinutes(4));
            List<Range> ranges = history().ranges();
            assertThat(ranges.get(ranges.size() - 1).to()).as("seed %s", seed).isEqualTo(source.commitIndex());
            assertThat(archiver.maintenance().isRestorable())
                    .as("seed %s", seed)
                    .isTrue();
            if (source.firstIndex() == 1) {
                assertThat(problems()).as("seed %s", seed).isEmpty();
                assertThat(ranges).as("seed %s", seed).hasSize(1);
            }
        }
    }

    private static ArchiveKeys keys(String name, int content) {
        byte[] key = new byte[32];
        key[0] = (byte) content;
        return ArchiveKeys.of(name + ":" + Base64.getEncoder().encodeToString(key));
    }

    private static FakeSource replica(String node, int commands) {
        FakeSource replica = new FakeSource(node);
        replica.commit(commands);
        return replica;
    }

    @Test
    void shouldUploadNothingWithAnotherKeyOfTheSameName() {
        archive(archiver(source, keys("k", 0)), source, 3);
        var before = new TreeMap<>(store.objects);
        events.clear();
        FakeSource other = replica("b", 30);
        GroupArchiver confused = archiver(other, keys("k", 1));
        for (int i = 0; i < 3; i++) {
            other.commit(10);
            confused.step();
            pass(Duration.ofHours(1));
            confused.maintenance().runDue();
        }
        assertThat(store.objects.keySet()).isEqualTo(before.keySet());
        assertThat(confused.status().uploads()).isFalse();
        assertThat(confused.status().problem()).contains("another key 'k' than this node has");
        assertThat(steps()).containsExactly(ArchiveStep.BLOCKED);
        assertThat(events.get(0).detail())
                .contains("the key of the other nodes")
                .contains("a new name");

        GroupArchiver renamed = archiver(other, keys("k2", 1));
        archive(renamed, other, 1);
        assertThat(renamed.status().uploads()).isTrue();
    }

    /** As an earlier release has left it. */
    @Test
    void shouldReplaceWhatWasEncryptedWithAnotherKeyOfTheSameName() throws IOException {
        ArchiveKeys right = keys("k", 0);
        archive(archiver(source, right), source, 3);
        FakeSource wrong = replica("b", 50);
        ObjectWriter objects = new ObjectWriter(
                Environment.SYSTEM,
                store,
                keys("k", 1).internals(),
                GROUP,
                LINEAGE,
                wrong.self().node());
        EntryWriter entries = new EntryWriter();
        wrong.read(31, 1 << 20).forEach(entries::add);
        Stored unreadable = objects.log(31, 50, 5, wrong.timeMillis(), entries);
        events.clear();

        FakeSource third = replica("c", 50);
        GroupArchiver healer = archiver(third, right);
        archive(healer, third, 1);
        for (int i = 0; i < 3; i++) {
            pass(Duration.ofMinutes(1));
            healer.maintenance().runDue();
        }
        assertThat(steps()).containsExactly(ArchiveStep.STARTED, ArchiveStep.DAMAGED, ArchiveStep.CAUGHT_UP);
        assertThat(events.get(1).detail())
                .contains(unreadable.name().toString())
                .contains("is encrypted with another key 'k' than the rest of the archive");
        assertThat(store.objects).doesNotContainKey(unreadable.name().toString());
        assertThat(history().coveredTo(1)).isEqualTo(60);
        assertThat(ArchiveVerification.verify(store, right, GROUP, progress -> {})
                        .problems())
                .isEmpty();
        assertThat(healer.status().problem()).isEmpty();
    }

    @Test
    void shouldWarnOnceThatAnOldKeyIsMissing() {
        archive(archiver(source, keys("2026-12", 0)), source, 3);
        Logger logger = (Logger) LoggerFactory.getLogger("dev.handover");
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.addAppender(appender);
        try {
            FakeSource watching = replica("b", 30);
            watching.inSync("b", "c");
            for (FakeSource one : List.of(source, watching)) {
                GroupArchiver restarted = archiver(one, keys("2027-01", 1));
                for (int i = 0; i < 3; i++) {
                    restarted.step();
                    restarted.maintenance().runDue();
                    pass(Duration.ofMinutes(1));
                }
                assertThat(appender.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .singleElement(STRING)
                        .contains("[" + one.self().node() + " orders]")
                        .contains("the key '2026-12', which this node does not have");
                appender.list.clear();
            }
        } finally {
            logger.detachAppender(appender);
        }
    }

    /** A wrong key makes every object unreadable, but none of them damaged. */
    @Test
    void shouldDeleteNothingWhenTheKeyIsWrong() {
        ArchiveKeys right = keys("k", 0);
        ArchiveKeys wrong = keys("k", 1);
        archive(archiver(source, right), source, 20);
        var before = new TreeMap<>(store.objects);
        GroupArchiver confused = archiver(source, wrong);
        confused.step();
        for (int i = 0; i < 10; i++) {
            pass(Duration.ofHours(1));
            confused.maintenance().runDue();
        }
        assertThat(store.objects).containsAllEntriesOf(before);
        assertThat(confused.status().problem()).contains("is encrypted with another key 'k' than this node has");
    }

    @Test
    void shouldFindChangedManifestsAndWriteANewOne() throws IOException {
        archive(3);
        String name = history().manifests().get(0).name().toString();
        flip(store.objects.get(name));
        lookFor(Duration.ofMinutes(1));
        assertThat(store.objects).doesNotContainKey(name);
        assertThat(history().manifests()).hasSize(1);
        assertThat(history().all()).extracting(one -> one.name().kind()).contains(Kind.MANIFEST);
        assertThat(problems()).isEmpty();
    }
}
