package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.CommandRejectedException;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Real nodes of preview 10, the last release that records no outcomes, beside those of today. The application's new
 * version is mostly stricter: it rejects a number that the old one accepts. Where a test has a parameter for the
 * libraries of that version, preview 10 sets the standard that today's must meet.
 */
@Timeout(240)
@Tag(Tier.OLD_RELEASES)
class StricterUpgradeTest {
    // The smallest number that each version of the application accepts.
    private static final int LAX = -10;
    private static final int STRICT = 0;

    private static final int DISPUTED = -1;
    private static final int INVALID = -100;

    enum Library {
        PREVIEW_10,
        TODAY
    }

    private static ReleasedLibraries released;

    @TempDir
    Path directory;

    private final List<ValidatingInstance> started = new ArrayList<>();
    private final List<Integer> acknowledged = new ArrayList<>();
    private EmbeddedZooKeeper zooKeeper;

    @BeforeAll
    static void loadRelease() throws IOException {
        released = new ReleasedLibraries(new Release("preview-10"));
    }

    @AfterAll
    static void closeRelease() throws IOException {
        released.close();
    }

    @BeforeEach
    void startZooKeeper() throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(Await.LIMIT);
    }

    @AfterEach
    void close() {
        started.forEach(Instance::close);
        zooKeeper.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAStricterNodeFromBecomingReadyUnderAnOldLeader(Library library) throws Exception {
        ValidatingInstance a = ready("a", Library.PREVIEW_10, LAX);
        ValidatingInstance b = ready("b", Library.PREVIEW_10, LAX);
        write(a, 1, DISPUTED, 2);

        ValidatingInstance strict = start("c", library, STRICT);

        assertThatThrownBy(strict::awaitReady).hasMessageContaining("on node c rejects the command");
        assertThatThrownBy(strict::read).hasMessageContaining("on node c rejects the command");
        write(b, DISPUTED, 3);
        assertHaveEverything(a, b);
    }

    @Test
    void shouldLetOldNodesFollowRestoreASnapshotAndLeadAgain() throws Exception {
        ValidatingInstance leader = ready("a", Library.TODAY, STRICT);
        write(leader, 1);
        assertRejected(leader, INVALID);

        ValidatingInstance replaying = ready("b", Library.PREVIEW_10, LAX);
        assertThat(replaying.restores()).isZero();
        assertRejected(replaying, INVALID);
        // Each entry needs more than 32 bytes, so these fill more than a segment.
        write(replaying, IntStream.range(0, ValidatingNode.SEGMENT_BYTES / 32).toArray());
        assertHaveEverything(leader, replaying);

        leader.snapshot();
        write(leader, 2);
        leader.snapshot(); // the entries after the previous snapshot are always kept
        ValidatingInstance restoring = ready("c", Library.PREVIEW_10, LAX);
        assertThat(restoring.restores()).isOne();
        write(restoring, 3);
        assertHaveEverything(leader, replaying, restoring);

        leader.transferTo("c");
        assertThat(restoring.isLeader()).isTrue();
        write(leader, 4);
        assertHaveEverything(leader, replaying, restoring);

        leader.close();
        ValidatingInstance wayBack = ready("a", Library.PREVIEW_10, LAX);
        assertThat(wayBack.restores()).isOne();
        write(wayBack, DISPUTED);
        assertHaveEverything(wayBack, replaying, restoring);
        assertNoDifference();
    }

    @Test
    void shouldObeyRecordsAfterASnapshotThatAnOldFollowerHasTaken() throws Exception {
        ValidatingInstance leader = ready("a", Library.TODAY, STRICT);
        ValidatingInstance old = ready("b", Library.PREVIEW_10, LAX);
        write(leader, 1);
        assertHaveEverything(old);
        old.snapshot();
        old.close();

        ValidatingInstance upgraded = ready("b", Library.TODAY, LAX);
        assertThat(upgraded.restores()).isOne();
        write(leader, 2, 3); // the snapshot lacks the leader's mark, so only the record of 2 shows that it records
        assertRejected(leader, DISPUTED);
        write(upgraded, 4);

        assertHaveEverything(leader, upgraded);
        assertNoDifference();
    }

    @Test
    void shouldStopOnlyTheOldFollowerThatContradictsANewLeader() throws Exception {
        ValidatingInstance lax = ready("a", Library.PREVIEW_10, LAX);
        ValidatingInstance agreeing = ready("b", Library.PREVIEW_10, STRICT);
        ValidatingInstance leader = ready("c", Library.TODAY, STRICT);
        write(lax, 1);
        lax.transferTo("c");

        assertRejected(leader, DISPUTED);

        assertThat(awaitFault(lax)).contains("on node c rejects the command", "on node a accepts");
        write(agreeing, 2);
        assertHaveEverything(leader, agreeing);
        assertThat(leader.isLeader()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"PREVIEW_10, PREVIEW_10", "TODAY, PREVIEW_10", "TODAY, TODAY"})
    void shouldBringOldCommandsBackAfterAStricterNodeHasRunAlone(Library stricter, Library wayBack) throws Exception {
        ValidatingInstance a = ready("a", Library.PREVIEW_10, LAX);
        ValidatingInstance b = ready("b", Library.PREVIEW_10, LAX);
        write(a, 1, DISPUTED, 2);
        b.close();
        a.close();

        runAlone(ready("a", stricter, STRICT));

        assertHaveEverything(ready("a", wayBack, LAX), ready("b", Library.PREVIEW_10, LAX));
    }

    @ParameterizedTest
    @CsvSource({"PREVIEW_10, PREVIEW_10", "TODAY, PREVIEW_10", "TODAY, TODAY"})
    void shouldBringOldCommandsBackAfterAStricterDisposableInstanceHasRunAlone(Library stricter, Library wayBack)
            throws Exception {
        DataSource database = StoredDatabase.newDatabase();
        ValidatingInstance old = readyOn(database, Library.PREVIEW_10, LAX);
        write(old, 1, DISPUTED, 2);
        old.close();

        runAlone(readyOn(database, stricter, STRICT));

        assertHaveEverything(readyOn(database, wayBack, LAX));
    }

    /** Without a record or a second replica, nothing shows the stricter version that it lacks a command. */
    private void runAlone(ValidatingInstance strict) throws Exception {
        write(strict, 3);
        assertThat(strict.read()).containsExactly(1, 2, 3);
        strict.close();
    }

    @Test
    void shouldGiveWayToAnOldFollowerIfAStricterNodeLeadsBeforeItWasCompared() throws Exception {
        ValidatingInstance old = ready("a", Library.PREVIEW_10, LAX);
        write(old, 1, DISPUTED, 2);
        ValidatingInstance strict =
                new ValidatingNode("b", zooKeeper.connectString(), directory.resolve("b"), STRICT, false);
        started.add(strict);
        Await.until(
                "the stricter node is in sync and has replayed the log",
                () -> old.inSync().contains("b") && strict.applied().contains(2));

        old.transferTo("b");

        assertThat(awaitFault(strict)).contains("on node b rejects the command", "on node a accepts");
        assertThat(strict.differences()).as("its reports as the leader").isNotEmpty();
        Await.until("the old node leads again", old::isLeader);
        write(old, DISPUTED, 3);
        assertHaveEverything(old);
    }

    @Test
    void shouldReportNoDifferenceInAnUpgradeWithEqualRulesAndOnTheWayBack() throws Exception {
        List<ValidatingInstance> running = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            running.add(ready(name, Library.PREVIEW_10, LAX));
        }
        int written;
        try (CountingClient client = new CountingClient(List.copyOf(running))) {
            for (Library library : List.of(Library.TODAY, Library.PREVIEW_10)) {
                for (int i = 0; i < running.size(); i++) {
                    ValidatingInstance before = running.remove(0);
                    client.remove(before);
                    before.close();
                    ValidatingInstance next = ready(before.name(), library, LAX);
                    running.add(next);
                    client.add(next);
                    lead(next, running); // so that each release leads the other one
                    assertRejected(running.get(0), INVALID);
                    client.await(300);
                }
            }
            written = client.finish();
        }

        acknowledged.addAll(running.get(0).read());
        assertThat(acknowledged.stream().sorted().toList())
                .isEqualTo(IntStream.range(0, written).boxed().toList());
        assertHaveEverything(running.toArray(ValidatingInstance[]::new));
        assertNoDifference();
    }

    private static void lead(ValidatingInstance next, List<ValidatingInstance> running) throws Exception {
        Await.value(
                        "a leader",
                        () -> running.stream().filter(Instance::isLeader).toList(),
                        leaders -> leaders.size() == 1)
                .get(0)
                .transferTo(next.name());
    }

    private ValidatingInstance start(String name, Library library, int minimum) throws Exception {
        Path data = directory.resolve(name);
        ValidatingInstance instance = library == Library.TODAY
                ? new ValidatingNode(name, zooKeeper.connectString(), data, minimum)
                : released.startValidating(name, zooKeeper.connectString(), data, minimum);
        started.add(instance);
        return instance;
    }

    private ValidatingInstance ready(String name, Library library, int minimum) throws Exception {
        ValidatingInstance instance = start(name, library, minimum);
        instance.awaitReady();
        return instance;
    }

    private ValidatingInstance readyOn(DataSource database, Library library, int minimum) throws Exception {
        Path host = Files.createTempDirectory(directory, "host");
        ValidatingInstance instance = library == Library.TODAY
                ? new ValidatingNode(database, host, minimum)
                : released.startValidating(database, host, minimum);
        started.add(instance);
        instance.awaitReady();
        return instance;
    }

    private void write(Instance instance, int... numbers) throws Exception {
        for (int number : numbers) {
            Await.get(instance.submit(Numbers.command(number)));
            acknowledged.add(number);
        }
    }

    private static void assertRejected(Instance instance, int number) {
        assertThatThrownBy(() -> Await.get(instance.submit(Numbers.command(number))))
                .cause()
                .hasMessageContaining(number + " is too small")
                .extracting(cause -> cause.getClass().getName()) // each release has its own class
                .isEqualTo(CommandRejectedException.class.getName());
    }

    private static String awaitFault(ValidatingInstance instance) {
        return Await.value(instance.name() + " stops", instance::fault, Objects::nonNull);
    }

    private void assertHaveEverything(ValidatingInstance... instances) throws Exception {
        for (ValidatingInstance instance : instances) {
            assertThat(instance.read()).as(instance.name()).isEqualTo(acknowledged);
            assertThat(instance.fault()).as(instance.name()).isNull();
        }
    }

    private void assertNoDifference() {
        assertThat(started).flatMap(ValidatingInstance::differences).isEmpty();
    }
}
