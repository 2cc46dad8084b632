package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.OverloadedException;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.disposable.Pods.Pod;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An instance that is alone writes through to the database (L1 to L4). */
@Tag(Tier.SLOW)
class LoneInstanceTest {
    private static final Duration SOON = Duration.ofSeconds(5);

    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    private Pod next() {
        Pod pod = pods.begin();
        pods.await(SOON, "the next one serves", () -> pod.serves(STATE));
        return pod;
    }

    private static long count(Pod pod) {
        return pod.call(() -> pod.shared.counter("c").add(1));
    }

    private List<String> entryRows() {
        return pods.database.rowNames(ArchiveTable.NAME, "shop").stream()
                .filter(name -> name.startsWith("~w/") && !name.contains(".m.") && !name.contains(".n."))
                .toList();
    }

    @Test
    void shouldLoseNothingHoweverOftenItIsKilled() {
        Pod pod = pods.start(1).get(0);
        long expected = 0;
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 5; i++) {
                assertThat(count(pod)).isEqualTo(++expected);
                pods.simulator.sleep(Duration.ofMillis(round * 40L));
            }
            assertThat(count(pod)).isEqualTo(++expected);
            pod.process.kill();
            pod = next();
        }

        assertThat(count(pod)).isEqualTo(++expected);
        assertThat(pods.restarts).isEmpty();
        pods.awaitServing(pod, Duration.ofSeconds(15));
        assertThat(pod.node.continuity().knownIncidents())
                .flatExtracting(Incident::troubles)
                .extracting(Trouble::kind)
                .as("outages, but no loss of writes")
                .containsOnly(Trouble.Kind.LEADER_LOST);
    }

    @Test
    void shouldLoseNothingWhenThreeAreKilledTwoSecondsApart() {
        List<Pod> three = pods.start(3);
        long expected = 0;
        for (Pod victim : three) {
            for (int i = 0; i < 20; i++) {
                pods.simulator.sleep(Duration.ofMillis(100));
                assertThat(count(three.get(2))).isEqualTo(++expected);
            }
            victim.process.kill();
        }

        assertThat(count(next())).isEqualTo(++expected);
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldKeepTheEntriesIfTheSuccessorIsKilledAtAnyStatement() {
        for (int statements = 0; statements < 40; statements += 3) {
            try (Pods own = new Pods()) {
                Pod first = own.start(1).get(0);
                first.put("k", "acknowledged");
                first.process.kill();
                Pod second = own.begin();
                own.simulator.sleep(Duration.ofSeconds(3));
                int[] left = {statements};
                own.database.afterStatement(() -> {
                    if (left[0]-- == 0) {
                        own.database.cut(second.process);
                    }
                });
                own.await(Duration.ofSeconds(60), "it is cut off", () -> left[0] < 0);
                second.process.kill();

                Pod third = own.begin();
                own.await(Duration.ofSeconds(6), "the third serves", () -> third.serves(STATE));
                assertThat(third.get("k")).isEqualTo("acknowledged");
            }
        }
    }

    @Test
    void shouldKeepValuesThatNeedSeveralRows() {
        Pod first = pods.start(1).get(0);
        String large = "x".repeat(3 * DatabaseArchiveStore.PART_BYTES);
        first.put("k", large);
        first.process.kill();

        assertThat(next().get("k")).isEqualTo(large);
    }

    @Test
    void shouldLoseNothingAtAStopThatCannotCompleteTheArchive() {
        Pod only = pods.start(1).get(0);
        pods.pass(2);
        pods.database.refuseLargeObjects("error 1093");
        byte[] noise = new byte[500_000];
        new Random(1).nextBytes(noise);
        String value = Base64.getEncoder().encodeToString(noise);
        only.put("k", value);

        only.stop();

        assertThat(next().get("k")).isEqualTo(value);
    }

    @Test
    void shouldShareOneStatementAmongCallersAndDeleteWhatIsArchived() {
        Pod pod = pods.start(1).get(0);
        count(pod);
        pods.pass(3); // the start of the archive uses the same table
        pods.database.latency(Duration.ofMillis(5), Duration.ofMillis(5));
        long before = pods.database.statements(ArchiveTable.NAME);

        IntStream.range(0, 16)
                .mapToObj(i -> pod.begin(() -> pod.shared.counter("c").add(1)))
                .toList()
                .forEach(pods.simulator.world()::join);

        assertThat(pods.database.statements(ArchiveTable.NAME) - before).isBetween(1L, 4L);
        assertThat(entryRows()).isNotEmpty();
        pods.pass(3);
        assertThat(entryRows()).isEmpty();
    }

    @Test
    void shouldNotAskTheDatabaseWhileItHasAPartner() {
        pods.writesThrough = false;
        Pod pod = pods.start(2).get(0);
        pods.pass(3);
        pods.database.stop();
        pods.pass(20);

        assertThat(count(pod)).isEqualTo(1);
        assertThat(entryRows()).isEmpty();
    }

    @Test
    void shouldAcknowledgeNothingWhileTheTableIsLockedAndSayWhy() {
        Pod pod = pods.start(1).get(0);
        count(pod);
        pods.database.lock(ArchiveTable.NAME, process -> true);

        CompletableFuture<Long> waiting =
                pod.begin(() -> pod.shared.counter("c").add(1));
        pods.pass(4);

        assertThat(waiting).isNotDone();
        assertThat(pod.status(STATE).stalled()).contains("must be stored", ArchiveTable.NAME);
        assertThatThrownBy(() -> count(pod)).hasCauseInstanceOf(OverloadedException.class);
        assertThat(pod.get("k")).as("reads go on").isNull();
        assertThat(pod.status(JOB).stalled()).isNull();
        pods.database.unlock(ArchiveTable.NAME);
        pods.pass(2);
        assertThat(count(pod)).isEqualTo(3);
        assertThat(pod.status(STATE).stalled()).isNull();
    }

    @Test
    void shouldAnswerNoReadOnceAnotherMayHaveReplacedIt() {
        Pod old = pods.start(1).get(0);
        old.put("k", "old");
        pods.database.cut(old.process);
        pods.network.cutOneWay(old.host, "pod-1");
        pods.network.cutOneWay("pod-1", old.host);
        Pod next = next();
        next.put("k", "new");

        CompletableFuture<String> read = old.begin(() -> old.shared.map("m").get("k"));
        pods.pass(1);
        assertThat(read).isNotDone();
        pods.database.mend(old.process);
        pods.network.heal();

        pods.await(Duration.ofSeconds(10), "it follows", () -> old.status(STATE).role() == Role.FOLLOWER);
        assertThat(read.exceptionally(failure -> "new").join()).isEqualTo("new");
        assertThat(old.get("k")).isEqualTo("new");
    }

    @Test
    void shouldLeaveALockTakenUntilItsOwnerCannotTrustIt() {
        Pod old = pods.start(1).get(0);
        long token =
                old.call(() -> old.shared.tryLock("l", Duration.ofSeconds(1)).token());
        pods.database.cut(old.process);
        pods.network.cutOneWay(old.host, "pod-1");
        pods.network.cutOneWay("pod-1", old.host);
        Pod next = next();
        long began = pods.simulator.nowNanos();

        long later =
                next.call(() -> next.shared.tryLock("l", Duration.ofSeconds(30)).token());

        assertThat(Duration.ofNanos(pods.simulator.nowNanos() - began)).isGreaterThan(Duration.ofSeconds(9));
        assertThat(later).isGreaterThan(token);
    }

    @Test
    void shouldEncryptItsRowsWithTheKeysOfTheArchive() throws Exception {
        ArchiveKeys keys = ArchiveKeys.of("k1:" + Base64.getEncoder().encodeToString(new byte[32]));
        pods.settings = builder -> builder.archive(ArchiveSettings.of(new DatabaseArchiveStore(
                        pods.database.dataSource(pods.all.get(pods.all.size() - 1).process), "shop"))
                .withKeys(keys));
        Pod first = pods.start(1).get(0);
        first.put("k", "a secret value");
        first.process.kill();

        assertThat(entryRows()).isNotEmpty();
        assertThat(pods.database.table(ArchiveTable.NAME, "shop").values())
                .noneMatch(row -> new String(row.content(), StandardCharsets.ISO_8859_1).contains("a secret value"));
        assertThat(next().get("k")).isEqualTo("a secret value");
    }
}
