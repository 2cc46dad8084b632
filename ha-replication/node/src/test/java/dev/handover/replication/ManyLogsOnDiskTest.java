package dev.handover.replication;

import static dev.handover.replication.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.OverloadedException;
import dev.handover.Repetitions;
import dev.handover.ReplicaFaultedException;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.internal.disk.JournaledLogs;
import dev.handover.replication.internal.disk.NodeJournal;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.FaultyDisk;
import dev.handover.replication.storage.internal.FaultyDisk.Operation;
import dev.handover.replication.storage.internal.JournalProbe;
import dev.handover.replication.storage.internal.Journals;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Many logs of a node on real files, whose ends are forced together in a journal: nothing acknowledged is lost,
 * whatever happens.
 */
@Timeout(90)
@Tag(Tier.SYSTEM)
class ManyLogsOnDiskTest {
    private static final int GROUPS = 12;
    private static final String EIO = "Input/output error";
    private static final String JOURNALS = ".journal";
    private static final String SEGMENTS = ".segment";
    private static final long JOURNAL_BYTES = 16 << 20;
    /** Each lap has room for a frame of the greatest length, and for some smaller ones. */
    private static final long SMALL_JOURNAL_BYTES = 2 * ((4 << 20) + (256 << 10));

    @TempDir
    Path directory;

    private TestCluster cluster = new TestCluster();
    private final List<ManyLogs> nodes = new ArrayList<>();

    @BeforeEach
    void onDisk() {
        cluster.onDisk = directory;
    }

    @AfterEach
    void close() {
        cluster.disks.values().forEach(disk -> {
            disk.heal();
            disk.letGo();
        });
        nodes.forEach(ManyLogs::close);
        cluster.close();
    }

    private ManyLogs node(String name, int groups, long journalBytes) throws Exception {
        ManyLogs node = new ManyLogs(cluster, name, groups, journalBytes);
        nodes.add(node);
        return node.start();
    }

    private static boolean isFaulted(ManyLogs.Group group) {
        return group.log().status().role() == Role.FAULTED;
    }

    @Test
    void shouldShareTheMemoryToHoldBackAmongTheLogs() {
        assertThat(JournaledLogs.maxHeldBack(0)).isEqualTo(256 << 10);
        assertThat(JournaledLogs.maxHeldBack(256)).isEqualTo(256 << 10);
        assertThat(JournaledLogs.maxHeldBack(512)).isEqualTo(128 << 10);
        assertThat(JournaledLogs.maxHeldBack(10_000)).isEqualTo(64 << 10);
    }

    @Test
    void shouldForceManyLogsTogetherUnderLoad() throws Exception {
        ManyLogs a = node("a", GROUPS, JOURNAL_BYTES);
        a.load();
        UUID journal = a.awaitJournal(null);
        assertThat(JournalProbe.journals(a.home())).containsExactly(JournalProbe.file(a.home(), journal));
        int segments = a.disk().forces(SEGMENTS);
        int together = a.disk().forces(JOURNALS);
        a.awaitMore(10_000);
        together = a.disk().forces(JOURNALS) - together;
        segments = a.disk().forces(SEGMENTS) - segments;
        a.finish();
        assertThat(together).as("forces of the journal").isGreaterThan(20);
        assertThat(segments)
                .as("forces of segments, beside %s of the journal, which would have been up to %s", together, GROUPS)
                .isLessThan(together * GROUPS / 4);
        for (ManyLogs.Group group : a.groups) {
            assertThat(group.failure()).isNull();
            assertThat(group.nothingIsLost()).isEqualTo(group.acknowledged());
        }
    }

    /** For each of all logs whether it is sparse. */
    private static List<Boolean> files(ManyLogs node) {
        return node.groups.stream()
                .flatMap(group -> JournalProbe.segments(group.directory()).stream())
                .toList();
    }

    /** Long commands, so that the logs come to their next files soon. */
    private ManyLogs busy(long room) throws Exception {
        ManyLogs a = node("a", GROUPS, JOURNAL_BYTES);
        a.disk().room(room);
        a.groups.forEach(group -> group.fillers(50));
        a.load();
        a.awaitJournal(null);
        return a;
    }

    @Test
    void shouldNotWriteFilesInAdvanceWhileTheDiskHasPlentyOfRoomAndRefuseCommandsBeforeItIsFull() throws Exception {
        ManyLogs a = busy(64L << 30);
        Await.until("files without room of their own", () -> Collections.frequency(files(a), true) > GROUPS);
        a.disk().room(60 << 20);
        Await.until("all are refused", () -> a.groups.stream().allMatch(group -> group.failure() != null));
        a.finish();
        for (ManyLogs.Group group : a.groups) {
            assertThat(group.failure())
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContaining("and the reserve of 0 do not fit")
                    .hasMessageContaining(a.home().toString());
            assertThat(isFaulted(group)).isFalse();
            group.nothingIsLost();
        }
        a.disk().room(64L << 30);
        for (ManyLogs.Group group : a.groups) {
            Await.until("it goes on by itself", () -> group.log()
                    .submit(TestCluster.bytes("1000000 again"))
                    .handle((answer, reason) -> {
                        if (reason != null) {
                            assertThat(reason).isInstanceOf(OverloadedException.class);
                        }
                        return reason == null;
                    })
                    .join());
        }
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldWriteFilesInAdvanceWhereTheDiskHasLittleRoom() throws Exception {
        ManyLogs a = busy(1000 << 20);
        int before = files(a).size();
        Await.until("new files", () -> files(a).size() > before + 2 * GROUPS);
        assertThat(files(a)).doesNotContain(true);
        a.finish();
        a.nothingIsLost();
    }

    @Test
    void shouldHaveAllThatWasAcknowledgedWhenTheNodeWasKilledAndNoJournalAfterAnOrderlyEnd() throws Exception {
        ManyLogs a = node("a", GROUPS, 0);
        UUID journal = null;
        for (int round = 0; round < 3; round++) {
            a.load();
            journal = a.awaitJournal(journal);
            a.awaitMore(2000);
            a.crash();
            assertThat(a.dependents()).isGreaterThanOrEqualTo(JournaledLogs.MANY);
            a.start();
            a.nothingIsLost();
            assertThat(a.dependents()).as("opened, and written to the segments").isZero();
        }
        a.load();
        a.awaitJournal(journal);
        a.awaitMore(2000);
        a.node().close();
        a.stop();
        assertThat(a.dependents()).isZero();
        assertThat(JournalProbe.journals(a.home())).isEmpty();
        assertThat(JournalProbe.isFree(a.home())).isTrue();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldDependOnNoJournalSoonAfterTheLastCommand() throws Exception {
        ManyLogs a = node("a", GROUPS, JOURNAL_BYTES);
        a.load();
        UUID journal = a.awaitJournal(null);
        a.finish();
        Await.until("no log depends on the journal", () -> a.dependents() == 0);
        a.load();
        assertThat(a.awaitJournal(null)).as("the same one is used again").isEqualTo(journal);
        a.finish();
        Await.until("no log depends on the journal", () -> a.dependents() == 0);
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldLoseNothingWhenTheJournalIsDeletedWhileItIsUsed() throws Exception {
        ManyLogs a = node("a", GROUPS, 0); // on the real disk
        a.load();
        UUID journal = a.awaitJournal(null);
        Files.delete(JournalProbe.file(a.home(), journal));
        a.awaitJournal(journal); // another one
        a.awaitMore(1000);
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldLoseNothingOverManyLaps() throws Exception {
        ManyLogs a = node("a", GROUPS, SMALL_JOURNAL_BYTES);
        UUID journal = null;
        for (int round = 1; round <= 2; round++) {
            a.load();
            journal = a.awaitJournal(journal);
            Path file = JournalProbe.file(a.home(), journal);
            int laps = 3 * round;
            Await.until("several laps", () -> JournalProbe.lap(file) > laps);
            a.awaitMore(1000); // in the midst of one
            a.crash();
            assertThat(a.dependents()).isGreaterThanOrEqualTo(JournaledLogs.MANY);
            a.start();
            a.nothingIsLost();
        }
    }

    /**
     * All at its end, they would keep everybody waiting. A log writes so little in a lap here that it has no other
     * reason to be forced.
     */
    @Test
    void shouldForceTheSegmentsBeforeTheLapIsOver() throws Exception {
        int groups = 2 * GROUPS;
        ManyLogs a = node("a", groups, SMALL_JOURNAL_BYTES);
        a.load();
        Path file = JournalProbe.file(a.home(), a.awaitJournal(null));
        Await.until("all depend on it", () -> a.dependents() == groups);
        long next = JournalProbe.lap(file) + 1;
        Await.until("another lap", () -> JournalProbe.lap(file) >= next);
        a.disk().stall(SEGMENTS, Operation.FORCE);
        Await.until("those of many logs are forced", () -> {
            List<String> threads = a.disk().waiting(SEGMENTS);
            boolean many =
                    threads.stream().filter(name -> name.contains("-disk")).count() > groups / 2;
            if (!many && !threads.isEmpty()) {
                a.disk().letOneGo(SEGMENTS); // a segment that is over, or being made
            }
            return many;
        });
        long lap = JournalProbe.lap(file);
        int more = a.disk().forces(JOURNALS) + 2;
        a.disk().letGo();
        Await.until("other frames", () -> a.disk().forces(JOURNALS) >= more);
        assertThat(JournalProbe.lap(file)).isEqualTo(lap);
        a.finish();
        a.nothingIsLost();
    }

    @Test
    void shouldEndTheGroupsOfAFrameWhoseForceFailsAndNoOthers() throws Exception {
        int attempt = 0;
        while (!endsTheGroupsOfAFrame("a" + attempt)) {
            close(); // otherwise the next node joins the groups of this one
            nodes.clear();
            cluster = new TestCluster();
            onDisk();
            attempt++;
            assertThat(attempt)
                    .as("only seals have failed, after pauses of 20 ms")
                    .isLessThan(5);
        }
    }

    /** False if there was a pause in the load just then, and it was the seal that failed, which ends nobody. */
    private boolean endsTheGroupsOfAFrame(String name) throws Exception {
        ManyLogs a = node(name, 2 * GROUPS, JOURNAL_BYTES);
        List<ManyLogs.Group> some = a.groups.subList(0, GROUPS);
        List<ManyLogs.Group> others = a.groups.subList(GROUPS, 2 * GROUPS);
        a.load(some);
        UUID journal = a.awaitJournal(null);
        a.disk().fail(JOURNALS, EIO, Operation.FORCE);
        Await.until("the force fails", () -> a.disk().failed() > 0);
        a.disk().heal();
        int enough = a.acknowledgements() + 2000;
        Await.until(
                "some end, or all go on",
                () -> a.acknowledgements() >= enough || some.stream().anyMatch(ManyLogsOnDiskTest::isFaulted));
        a.finish();
        if (some.stream().noneMatch(ManyLogsOnDiskTest::isFaulted)) {
            return false;
        }
        assertThat(a.disk().failed()).as("nothing was tried again").isEqualTo(1);
        List<ManyLogs.Group> ended =
                some.stream().filter(ManyLogsOnDiskTest::isFaulted).toList();
        for (ManyLogs.Group group : some) {
            if (ended.contains(group)) {
                isRefused(group, JOURNALS + " failed: " + EIO);
            } else {
                assertThat(group.failure()).isNull();
            }
        }

        a.load(others);
        assertThat(a.awaitJournal(journal)).isNotEqualTo(journal);
        assertThat(JournalProbe.file(a.home(), journal))
                .as("those that ended depend on it")
                .exists();
        for (ManyLogs.Group group : ended) {
            assertThat(group.journal()).isEqualTo(journal);
            group.log().close();
            group.join();
            group.nothingIsLost();
        }
        a.finish();
        assertThat(others).allMatch(group -> group.failure() == null);
        a.crash();
        a.start();
        a.nothingIsLost();
        return true;
    }

    /** The one that the logs of the node depend on, and this one, too. */
    private static UUID awaitJournalOf(ManyLogs node, ManyLogs.Group group) throws Exception {
        UUID journal = node.awaitJournal(null);
        Await.until("it depends on it, too", () -> journal.equals(group.journal()));
        return journal;
    }

    /**
     * Its write takes the device's time, and more where a segment begins: for many logs at once that would keep all
     * waiting for seconds.
     */
    @Test
    void shouldForceTheFrameOfTheOthersWhileOneIsWrittenToItsSegment() throws Exception {
        ManyLogs a = node("a", GROUPS, JOURNAL_BYTES);
        ManyLogs.Group large = a.groups.get(3);
        a.load();
        awaitJournalOf(a, large);
        a.disk().stall(JOURNALS, Operation.FORCE);
        a.disk().stall(SEGMENTS, Operation.WRITE);
        large.fillers(1000); // nothing of that length is held back

        Await.until("both at the same time", () -> {
            if (a.disk().waiting(SEGMENTS).isEmpty()) {
                a.disk().letOneGo(JOURNALS);
                return false;
            }
            boolean both = !a.disk().waiting(JOURNALS).isEmpty();
            if (!both) { // perhaps nobody else had anything to force
                a.disk().letOneGo(SEGMENTS);
            }
            return both;
        });

        a.disk().letGo();
        a.awaitMore(1000);
        a.finish();
        for (ManyLogs.Group group : a.groups) {
            assertThat(group.failure()).isNull();
            assertThat(group.nothingIsLost()).isEqualTo(group.acknowledged());
        }
    }

    private static void isRefused(ManyLogs.Group group, String why) {
        assertThatThrownBy(
                        () -> group.log().submit(TestCluster.bytes("0 refused")).get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(ReplicaFaultedException.class)
                .hasMessageContaining(why);
    }

    private static void fail(ManyLogs node, ManyLogs.Group victim, Operation operation) {
        node.disk()
                .fail(
                        path -> path.startsWith(victim.directory().toAbsolutePath())
                                && path.toString().endsWith(SEGMENTS),
                        EIO,
                        operation);
    }

    @Test
    void shouldKeepWhatAFailedGroupHasInTheJournalUntilTheNodeIsRestarted() throws Exception {
        ManyLogs a = node("a", GROUPS, SMALL_JOURNAL_BYTES);
        ManyLogs.Group victim = a.groups.get(3);
        a.load();
        UUID journal = awaitJournalOf(a, victim);
        fail(a, victim, Operation.WRITE);
        Await.until("the write fails", () -> isFaulted(victim));
        UUID next = a.awaitJournal(journal);
        long lap = JournalProbe.lap(JournalProbe.file(a.home(), journal));
        Await.until("several laps", () -> JournalProbe.lap(JournalProbe.file(a.home(), next)) > 3);
        a.finish();
        assertThat(a.groups.stream().filter(group -> group.failure() != null)).containsExactly(victim);
        isRefused(victim, SEGMENTS + " failed: " + EIO);
        assertThat(victim.journal()).isEqualTo(journal);
        assertThat(JournalProbe.lap(JournalProbe.file(a.home(), journal)))
                .as("never written again")
                .isEqualTo(lap);
        a.disk().heal();
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldHaveAllThatWasAcknowledgedWhenAFailedGroupIsJoinedAgainUnderLoad() throws Exception {
        ManyLogs a = node("a", GROUPS, SMALL_JOURNAL_BYTES);
        a.load();
        UUID journal = null;
        for (int round = 0; round < 3; round++) {
            ManyLogs.Group victim = a.groups.get(round);
            journal = a.awaitJournal(journal);
            UUID present = journal;
            Await.until("it depends on it, too", () -> present.equals(victim.journal()));
            fail(a, victim, Operation.WRITE);
            Await.until("the write fails", () -> isFaulted(victim) && victim.failure() != null);
            a.disk().heal();
            assertThat(victim.journal()).isEqualTo(journal);
            victim.log().close();
            victim.join();
            victim.nothingIsLost();
        }
        a.awaitJournal(journal);
        a.finish();
        assertThat(a.groups).allMatch(group -> group.failure() == null);
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldEndOnlyTheGroupsWhoseOwnForceFailsWhileTheJournalIsForced() throws Exception {
        ManyLogs a = node("a", GROUPS + 4, JOURNAL_BYTES);
        List<ManyLogs.Group> victims = a.groups.subList(0, 4);
        List<ManyLogs.Group> others = a.groups.subList(4, a.groups.size());
        a.load();
        UUID journal = a.awaitJournal(null);
        Await.until("all depend on it", () -> a.groups.stream().allMatch(each -> journal.equals(each.journal())));
        victims.forEach(each -> each.fillers(850)); // too long to be held back: forced for themselves
        Await.until("a helper forces the journal", () -> hang(a));
        victims.forEach(victim -> fail(a, victim, Operation.FORCE));
        a.disk().letGo(SEGMENTS);
        Await.until("a force fails", () -> a.disk().failed() > 0);
        assertThat(isSoon(() -> victims.stream().anyMatch(ManyLogsOnDiskTest::isFaulted)))
                .as("the journal is retired while it is forced for others")
                .isFalse();
        a.disk().letGo();
        Await.until("told then", () -> victims.stream().anyMatch(ManyLogsOnDiskTest::isFaulted));
        int enough = a.acknowledgements() + 2000;
        Await.until(
                "the others go on, or end",
                () -> a.acknowledgements() >= enough || others.stream().anyMatch(ManyLogsOnDiskTest::isFaulted));
        assertThat(others).noneMatch(ManyLogsOnDiskTest::isFaulted);
        a.awaitJournal(journal);
        a.disk().heal();
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    /**
     * In the same round as a log that is forced for itself. Which thread takes what is a matter of chance: if it is not
     * so, all go on.
     */
    private static boolean hang(ManyLogs node) {
        FaultyDisk disk = node.disk();
        disk.stallForcesFrom(".*-disk-[0-9]+", JOURNALS, SEGMENTS); // in nearly all rounds, the disk thread is first
        Await.until("a helper takes the journal", () -> !disk.waiting(JOURNALS).isEmpty());
        if (isSoon(() -> !disk.waiting(SEGMENTS).isEmpty())) {
            return true;
        }
        disk.letGo();
        return false;
    }

    private static boolean isSoon(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            Thread.onSpinWait();
        }
        return true;
    }

    private void shouldForceEachLogForItself(ManyLogs a, String why) throws Exception {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(NodeJournal.class);
        lines.start();
        logger.addAppender(lines);
        try {
            a.start();
            a.load();
            a.awaitMore(3000);
            Await.until("it is told", () -> !lines.list.isEmpty());
            a.awaitMore(3000);
            a.finish();
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).singleElement().satisfies(line -> {
            assertThat(line.getLevel()).isEqualTo(Level.WARN);
            assertThat(line.getFormattedMessage()).contains("each log needs its own fsync", why);
        });
        assertThat(a.dependents()).isZero();
        assertThat(a.groups).allMatch(group -> group.failure() == null);
        a.crash();
        a.start();
        a.nothingIsLost();
    }

    @Test
    void shouldForceEachLogForItselfWhereThereIsNoRoomForAJournal() throws Exception {
        ManyLogs a = new ManyLogs(cluster, "a", GROUPS, 1L << 60);
        nodes.add(a);
        shouldForceEachLogForItself(a, "do not fit");
        assertThat(JournalProbe.journals(a.home())).isEmpty();
    }

    @Test
    void shouldForceEachLogForItselfWhereSomebodyElseWritesJournals() throws Exception {
        ManyLogs a = new ManyLogs(cluster, "a", GROUPS, JOURNAL_BYTES);
        nodes.add(a);
        try (Journals others = a.disk().journals(a.home(), ManyLogs.OPTIONS, JOURNAL_BYTES)) {
            others.create().close();
            shouldForceEachLogForItself(a, "is open in this process already");
            assertThat(JournalProbe.journals(a.home())).hasSize(1);
        }
    }

    private static boolean makesAJournal() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().endsWith("-disk-journal"));
    }

    @Test
    void shouldLeaveNothingBehindWhenItIsClosedWhileAJournalIsMade() throws Exception {
        ManyLogs a = node("a", GROUPS, JOURNAL_BYTES);
        a.disk().stall(JOURNALS, Operation.WRITE);
        a.load();
        Await.until("the journal is being made", () -> a.disk().waiting() > 0);
        assertThat(makesAJournal()).isTrue();
        assertThat(JournalProbe.isFree(a.home())).isFalse();
        a.finish();
        Thread closer = new Thread(a::close, "closer");
        closer.start();
        Await.until("the disk thread comes to its end", () -> JournalProbe.isFree(a.home()));
        a.disk().letGo();
        closer.join(20_000);
        assertThat(closer.isAlive()).isFalse();
        Await.until("no journal is being made", () -> !makesAJournal());
        assertThat(JournalProbe.journals(a.home())).isEmpty();

        a.start();
        a.load();
        a.awaitJournal(null);
        a.finish();
        a.nothingIsLost();
    }

    @Test
    void shouldBringAFollowerThatWasKilledBackInSyncUnderLoad() throws Exception {
        ManyLogs a = node("a", GROUPS, 0);
        ManyLogs b = node("b", GROUPS, 0);
        UUID journal = null;
        a.load();
        for (int round = 0; round < 2; round++) {
            journal = b.awaitJournal(journal);
            a.awaitMore(1000);
            TestNodes.crash(b.node());
            assertThat(b.dependents()).isGreaterThanOrEqualTo(JournaledLogs.MANY);
            b.start();
        }
        a.awaitMore(1000);
        a.finish();
        for (int i = 0; i < GROUPS; i++) {
            b.groups.get(i).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            assertThat(a.groups.get(i).failure()).isNull();
            assertThat(b.groups.get(i).nothingIsLost())
                    .isEqualTo(a.groups.get(i).nothingIsLost());
        }
    }

    @Test
    @Tag(Repetitions.TAG)
    void shouldHaveAllThatWasAcknowledgedWhenTheProcessWasKilled() throws Exception {
        for (int round = 0; round < Repetitions.of(1, 3); round++) {
            cluster.onDisk = directory.resolve("round" + round);
            ManyLogs files = new ManyLogs(cluster, "a", GROUPS, 0);
            List<List<Long>> told = killChild(files, 3000 + 500 * round);
            assertThat(files.dependents()).isGreaterThanOrEqualTo(JournaledLogs.MANY);
            for (ManyLogs.Group group : files.groups) {
                List<Long> found = commands(group);
                assertThat(found)
                        .as("%s in order, without a gap", group.id)
                        .isEqualTo(Stream.iterate(1L, number -> number + 1)
                                .limit(found.size())
                                .toList());
                List<Long> acknowledged = told.get(group.number);
                assertThat(found).hasSizeGreaterThanOrEqualTo(acknowledged.size());
                assertThat(found.subList(0, acknowledged.size())).isEqualTo(acknowledged);
            }
        }
    }

    /** Per group, what was acknowledged before it was killed. */
    private static List<List<Long>> killChild(ManyLogs files, int enough) throws Exception {
        List<List<Long>> told = new ArrayList<>();
        files.groups.forEach(group -> told.add(new ArrayList<>()));
        Path data = files.home().getParent();
        try (Child child = Program.java(LoadedNode.class)
                .with(data.toString())
                .errorsTo(data.resolveSibling("node.log"))
                .start()) {
            for (int count = 0; count < enough; count++) {
                child.nextLine();
            }
            Await.until("many logs depend on the journal", () -> files.dependents() >= JournaledLogs.MANY);
            assertThat(child.isAlive()).as("%s", child).isTrue();
            child.kill();
            for (String line : child.lines()) {
                String[] words = line.split(" ");
                told.get(Integer.parseInt(words[0])).add(Long.parseLong(words[1]));
            }
        }
        return told;
    }

    private static List<Long> commands(ManyLogs.Group group) throws IOException {
        List<Long> found = new ArrayList<>();
        try (SegmentedLog log = SegmentedLog.open(group.directory(), group.id, NodeId.of("a"), ManyLogs.OPTIONS)) {
            assertThat(log.damage()).isEmpty();
            long last = log.recovered().lastIndex();
            for (long next = 1; next <= last; ) {
                for (LogEntry entry : log.read(next, last, 100_000)) {
                    if (entry.isCommand()) {
                        found.add(ManyLogs.number(entry.payload()));
                    }
                    next++;
                }
            }
        }
        return found;
    }

    /** A node under load until it is killed, or who has started it is gone; tells what is acknowledged. */
    static final class LoadedNode {
        private LoadedNode() {}

        public static void main(String[] arguments) throws Exception {
            PrintStream told = System.out;
            System.setOut(System.err); // for what is logged
            try (TestCluster cluster = new TestCluster()) {
                cluster.onDisk = Path.of(arguments[0]);
                ManyLogs node = new ManyLogs(
                        cluster, "a", GROUPS, 0, (group, number) -> told.print(group + " " + number + "\n"));
                node.start().load();
                assertThat(System.in.read()).as("end of the input").isEqualTo(-1);
            }
            Runtime.getRuntime().halt(0);
        }
    }
}
