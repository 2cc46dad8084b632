package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.continuity.Trouble;
import dev.handover.disposable.Pods.Pod;
import dev.handover.event.HaEvent;
import dev.handover.replication.database.internal.Row;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without write-through, all in-sync replicas are killed or cut off, or the database fails (D1 to D4). */
@Tag(Tier.SLOW)
class AllGoneTest {
    /** The short lease of 5 s, its margins, and some seconds to notice. */
    private static final Duration RESTART = Duration.ofSeconds(22);

    private final Pods pods = new Pods();

    @BeforeEach
    void shortenTheLease() {
        pods.writesThrough = false;
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(5));
    }

    @AfterEach
    void end() {
        pods.close();
    }

    @Test
    void shouldContinueFromTheArchiveAfterTheDefaultLeaseAndReportTheLoss() {
        pods.settings = builder -> {};
        List<Pod> old = pods.start(3);
        long token = old.get(0).token();
        Instant before = pods.simulator.world().now().minusMillis(1);
        old.get(0).put("k", "archived");
        pods.pass(2);
        old.forEach(pod -> pod.process.kill());

        List<Pod> next = List.of(pods.begin(), pods.begin());
        pods.pass(32);
        assertFalse(next.stream().anyMatch(pod -> pod.serves(STATE) || pod.serves(JOB)), pods::toString);
        next.forEach(pod -> pods.awaitServing(pod, Duration.ofSeconds(14)));

        assertEquals("archived", next.get(1).get("k"));
        assertTrue(next.get(0).token() > token);
        assertEquals(List.of(STATE), pods.restarts.stream().map(HaEvent::group).toList());
        assertTrue(pods.restarts.get(0).restoredTo().isAfter(before), pods.restarts::toString);
        pods.pass(3);
        assertTrue(next.get(0).node.continuity().knownIncidents().stream()
                .flatMap(incident -> incident.troubles().stream())
                .anyMatch(trouble -> trouble.kind() == Trouble.Kind.RESTARTED
                        && trouble.detail().contains("continues with its state of")));
    }

    @Test
    void shouldWaitOnlyOnceIfTheApplicationJoinsItsGroupsInTurn() {
        pods.start(2);
        pods.killAll();
        pods.joinsInTurn = true;

        pods.awaitServing(pods.begin(), Duration.ofSeconds(1));
    }

    @Test
    void shouldTellCallersWhenTheGroupReturns() {
        pods.start(2);
        pods.killAll();
        Pod next = pods.begin();
        pods.pass(2);

        String refusal = assertThrows(
                        CompletionException.class,
                        () -> next.call(() -> next.node
                                .log(STATE)
                                .orElseThrow()
                                .awaitReady(Duration.ofSeconds(1))
                                .join()))
                .getCause()
                .getMessage();

        assertTrue(refusal.contains("continues by itself from its most recent copy in about 14 s"), refusal);
        pods.pass(2);
        assertTrue(next.status(JOB).leaderless().contains("continues by itself"), pods::toString);
    }

    @Test
    void shouldContinueFromAStandbyThatHasMoreThanTheArchiveAndKeepTheOtherStandby() {
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(5)).replicas(2);
        List<Pod> four = pods.start(4);
        pods.pass(2);
        pods.database.lock(ArchiveTable.NAME, any -> true);
        four.get(2).put("k", "not archived");
        pods.pass(1);
        four.subList(0, 2).forEach(member -> member.process.kill());
        pods.database.unlock(ArchiveTable.NAME);
        Pod newcomer = pods.begin();

        pods.await(RESTART, "the restart", () -> !pods.restarts.isEmpty());

        assertNotEquals(newcomer.node.id(), pods.restarts.get(0).node());
        for (Pod pod : List.of(four.get(2), four.get(3), newcomer)) {
            assertEquals(
                    "not archived",
                    pods.awaitServing(pod, Duration.ofSeconds(3)).get("k"));
            pod.put(pod.host, "written");
        }
    }

    @Test
    void shouldStopALeaderThatIsCutOffBeforeTheNextOneBeginsAndRefuseItsReturn() {
        List<Pod> pair = pods.start(2);
        Pod old = pair.get(0);
        old.put("k", "archived");
        pods.pass(2);
        for (Pod member : pair) {
            pods.database.cut(member.process);
            pods.network.cutOneWay(member.host, "pod-2");
            pods.network.cutOneWay("pod-2", member.host);
        }
        old.put("k", "lost");

        Pod next = pods.begin();

        pods.pass(5);
        assertNull(old.call(() -> old.node.leadership(JOB.value()).confirmed(Duration.ofMillis(200))));
        assertFalse(next.serves(JOB));
        assertThrows(CompletionException.class, () -> old.get("k"));
        assertEquals("archived", pods.awaitServing(next, RESTART).get("k"));

        pods.network.heal();
        pods.database.heal();
        pods.await(Duration.ofSeconds(10), "the fault", () -> old.status(STATE).role() == Role.FAULTED);
        assertTrue(old.status(STATE).fault().contains("Restart the instance"), old.status(STATE)::toString);
        assertEquals("archived", next.get("k"));
    }

    @Test
    void shouldLetAnOldInstanceFollowIfTheNewHistoryHasAllThatItApplied() {
        Pod old = pods.start(2).get(0);
        old.put("k", "archived");
        pods.pass(2);
        pods.all.get(1).process.kill();
        old.process.pause();
        Pod next = pods.awaitServing(pods.begin(), RESTART);
        next.put("k", "new");

        old.process.resume();

        pods.await(Duration.ofSeconds(10), "the return", () -> old.status(STATE).role() == Role.FOLLOWER);
        assertEquals("new", old.get("k"));
        old.put("k", "newer");
        assertEquals("newer", next.get("k"));
    }

    @Test
    void shouldKeepServingBesideAnInstanceThatReachesOnlyTheDatabase() {
        Pod member = pods.start(1).get(0);
        pods.network.cutOneWay(member.host, "pod-1");
        pods.network.cutOneWay("pod-1", member.host);
        Pod stranded = pods.begin();

        for (int second = 0; second < 40; second++) {
            member.put("k", "second " + second);
            pods.pass(1);
        }

        assertFalse(stranded.serves(STATE) || stranded.serves(JOB));
        assertEquals(List.of(), pods.restarts);
    }

    @Test
    void shouldServeWithinTheLeaseAndContinueWhenTheDatabaseReturns() {
        List<Pod> two = pods.start(2);
        pods.database.freeze();
        pods.pass(2);
        two.get(1).put("k", "within the lease");
        pods.pass(12);
        assertThrows(CompletionException.class, () -> two.get(1).get("k"));
        assertTrue(two.get(0).status(STATE).stalled().contains("store lease has ended"), pods::toString);

        pods.database.thaw();

        assertEquals("within the lease", two.get(1).get("k"));
        assertEquals(List.of(), pods.restarts);
    }

    @Test
    void shouldContinueWithEverythingAfterTheDatabaseWasRestored() {
        Pod first = pods.start(1).get(0);
        SimulatedDatabase.Backup backup = pods.database.backup();
        List<Pod> later = pods.start(2);
        first.stop();
        later.get(0).put("k", "after the backup");
        long token = later.get(0).token();
        pods.pass(3);

        pods.database.restore(backup);
        Pod newcomer = pods.begin();
        pods.await(RESTART, "the restart", () -> !pods.restarts.isEmpty());

        for (Pod pod : List.of(later.get(0), later.get(1), newcomer)) {
            assertEquals(
                    "after the backup",
                    pods.awaitServing(pod, Duration.ofSeconds(5)).get("k"));
        }
        assertTrue(newcomer.token() > token);
        assertTrue(pods.restarts.get(0).cause().contains("database was restored"), pods.restarts::toString);
        pods.all.subList(1, 4).forEach(Pod::stop);
        assertEquals("after the backup", pods.start(1).get(0).get("k"));
    }

    @Test
    void shouldContinueAfterTheTablesWereDropped() {
        List<Pod> two = pods.start(2);
        two.get(0).put("k", "v");
        pods.pass(3);

        pods.database.dropTables();

        pods.await(RESTART.plusSeconds(15), "the restart", () -> !pods.restarts.isEmpty());
        assertEquals("v", two.get(1).get("k"));
    }

    @Test
    void shouldNotCommitInTheNewHistoryWhatALaterLeaderHadReplaced() throws IOException {
        Pod former = pods.start(1).get(0);
        Pod later = pods.start(1).get(0);
        former.put("k", "committed");
        pods.pass(2);
        Map<String, Row> rows = pods.database.table(ArchiveTable.NAME, "shop");
        Map<String, Row> archived = new TreeMap<>(rows);
        former.cutOff(List.of(later));
        assertThrows(CompletionException.class, () -> former.put("k", "replaced"));
        assertEquals("committed", later.get("k"));
        later.process.kill();
        rows.keySet().retainAll(archived.keySet());

        pods.database.mend(former.process);
        pods.await(RESTART.multipliedBy(2), "the restart", () -> !pods.restarts.isEmpty());

        assertEquals("committed", pods.awaitServing(former, RESTART).get("k"));
    }

    @Test
    void shouldUseTheEarlierHistoryIfOnlyTheSnapshotOfTheNewOneWasArchived() throws IOException {
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(5)).snapshotBytes(4 << 10);
        Pod first = pods.start(1).get(0);
        first.put("large", "x".repeat(5000));
        pods.start(1); // it archives the snapshot
        first.put("k", "v");
        pods.pass(2);
        pods.all.forEach(pod -> pod.process.kill());
        Map<String, Row> rows = pods.database.table(ArchiveTable.NAME, "shop");
        Map<String, Row> earlier = new TreeMap<>(rows);
        Pod next = pods.awaitServing(pods.begin(), RESTART);
        pods.pass(2);
        next.process.kill();

        rows.keySet().removeIf(name -> name.contains("/log/") || name.startsWith("~w/state/"));
        assertTrue(rows.keySet().stream().anyMatch(name -> name.contains("/snapshot/") && !earlier.containsKey(name)));
        rows.putAll(earlier);

        assertEquals("v", pods.awaitServing(pods.begin(), RESTART).get("k"));
    }

    @Test
    void shouldUseTheEarlierHistoryIfTheNewOneWasKilledBeforeItWasArchived() {
        Pod first = pods.start(2).get(0);
        first.put("k", "v");
        pods.pass(2);
        pods.killAll();
        Pod second = pods.begin();
        second.node.events().subscribe(event -> {
            if (event instanceof HaEvent.HistoryRestarted) {
                pods.database.cut(second.process);
            }
        });
        pods.await(RESTART, "the restart", () -> !pods.restarts.isEmpty());
        second.process.kill();

        assertEquals("v", pods.awaitServing(pods.begin(), RESTART).get("k"));
    }
}
