package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.OverloadedException;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The database answers, but needs many seconds for the state. The archive keeps up, or writes slow down (D6). */
class SlowDatabaseTest {
    private static final int BYTES_PER_SECOND = 500_000;
    /** Together, they take 12 s or more. */
    private static final int DOCUMENTS = 80;

    private static final Duration LAST_SECONDS = Duration.ofMillis(2300);

    private final Pods pods = new Pods();
    /** When each number of the counter was acknowledged. */
    private final NavigableMap<Long, Long> counted = new TreeMap<>();

    @BeforeEach
    void acknowledgeFromMemory() {
        pods.writesThrough = false;
    }

    @AfterEach
    void end() {
        pods.close();
    }

    private static String document(int number) {
        byte[] noise = new byte[75_000];
        new Random(number).nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }

    private void count(Pod pod) {
        counted.put(pod.call(() -> pod.shared.counter("c").add(1)), pods.simulator.nowNanos());
    }

    private void countFor(Pod pod, int seconds) {
        for (int i = 0; i < 5 * seconds; i++) {
            pods.simulator.sleep(Duration.ofMillis(200));
            count(pod);
        }
    }

    private void load(Pod pod) {
        for (int i = 0; i < DOCUMENTS; i++) {
            pod.put("d" + i, document(i));
            count(pod);
        }
    }

    private List<Pod> slowPair() {
        pods.database.bandwidth(BYTES_PER_SECOND);
        return pods.start(2);
    }

    private Pod next() {
        Pod pod = pods.begin();
        pods.await(Duration.ofSeconds(70), "the next one serves", () -> pod.serves(STATE));
        return pod;
    }

    /** Returns the time in which the numbers were acknowledged that this instance lacks, and forgets them. */
    private Duration lostOn(Pod pod) {
        NavigableMap<Long, Long> lost =
                counted.tailMap(pod.call(() -> pod.shared.counter("c").get()), false);
        long nanos = lost.isEmpty()
                ? 0
                : 1 + lost.lastEntry().getValue() - lost.firstEntry().getValue();
        lost.clear();
        return Duration.ofNanos(nanos);
    }

    private List<String> rows() {
        return pods.database.rowNames(ArchiveTable.NAME, "shop");
    }

    /** Leaves a state in the table that the next history has to copy. */
    private void loadAndCrash(boolean withSnapshot) {
        Pod first = pods.start(2).get(0);
        load(first);
        pods.pass(3);
        pods.killAll();
        pods.settings = builder -> builder.snapshotBytes(withSnapshot ? 7 << 20 : 64 << 20);
        pods.database.bandwidth(BYTES_PER_SECOND);
    }

    @Test
    void shouldLoseOnlyTheLastSecondsWhenAllAreKilledAfterABulkLoad() {
        Pod follower = slowPair().get(1);
        load(follower);
        countFor(follower, 3);
        pods.killAll();

        assertThat(lostOn(next())).isLessThan(LAST_SECONDS);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLoseNothingWhenAllStopAfterABulkLoad() {
        List<Pod> two = slowPair();
        load(two.get(0));
        two.stream().map(Pod::beginStop).toList().forEach(pods.simulator.world()::join);

        assertThat(lostOn(next())).isZero();
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLoseNothingWhenTheLastIsKilledAfterABulkLoad() {
        List<Pod> two = slowPair();
        load(two.get(0));
        two.get(1).process.kill();
        countFor(two.get(0), 3);
        pods.killAll();

        assertThat(lostOn(next())).isZero();
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLoseNothingOfABulkLoadThatIsWrittenThrough() {
        pods.writesThrough = true;
        load(slowPair().get(1));
        pods.killAll();

        assertThat(lostOn(next())).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag(Tier.SYSTEM)
    void shouldRefuseWhatTheDatabaseCannotTakeOfOneBurst(int caller) {
        Pod pod = slowPair().get(caller);
        countFor(pod, 8); // until the follower has taken the uploads over
        List<Throwable> refusals = new ArrayList<>();
        List<Integer> acknowledged = new ArrayList<>();
        List<CompletableFuture<Boolean>> calls = IntStream.range(0, DOCUMENTS)
                .mapToObj(i -> pod.begin(() -> {
                            pod.shared.map("m").put("d" + i, document(i));
                            return acknowledged.add(i);
                        })
                        .exceptionally(refusals::add))
                .toList();
        pods.simulator.sleep(Duration.ofMillis(200));
        assertThat(acknowledged)
                .as("one window, and one forwarded message more")
                .hasSizeBetween(10, 15);
        calls.forEach(pods.simulator.world()::join);
        pods.pass(3);
        pods.killAll();

        Pod next = next();
        assertThat(acknowledged).isNotEmpty().allMatch(i -> document(i).equals(next.get("d" + i)));
        assertThat(refusals).isNotEmpty().allSatisfy(refusal -> assertThat(refusal)
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("database"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldWriteOnWhileTheDatabaseIsAwayAndUploadAllOfThatAtAStop() {
        List<Pod> two = slowPair();
        pods.database.stop();
        assertThat(pods.timeOf(() -> load(two.get(0)))).isLessThan(Duration.ofSeconds(4));
        pods.database.start();

        assertThat(pods.timeOf(() -> two.forEach(Pod::stop))).isBetween(Duration.ofSeconds(11), Duration.ofSeconds(22));

        assertThat(lostOn(next())).isZero();
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldHardlySlowWritesDownForAFastDatabase() {
        Pod leader = pods.start(2).get(0);

        assertThat(pods.timeOf(() -> load(leader))).isLessThan(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SYSTEM)
    void shouldBuildEachNewHistoryOnTheStateThatIsThere(boolean withSnapshot) {
        loadAndCrash(withSnapshot);
        for (int crash = 0; crash < 2; crash++) {
            Pod leader = next();
            assertThat(lostOn(leader)).isLessThan(LAST_SECONDS);
            next();
            assertThat(pods.timeOf(() -> countFor(leader, 5)))
                    .as("no write waits for the copy")
                    .isLessThan(Duration.ofSeconds(6));
            pods.killAll();
        }
        Pod last = next();
        assertThat(lostOn(last)).isLessThan(LAST_SECONDS);
        assertThat(last.get("d0")).isEqualTo(document(0));

        String own = STATE + "/" + last.status(STATE).configuration().lineage();
        pods.await(Duration.ofSeconds(30), "earlier histories and links are deleted", () -> rows().stream()
                .filter(name -> name.startsWith(STATE + "/"))
                .allMatch(name -> name.startsWith(own)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SYSTEM)
    void shouldLoseNothingWhenTheOnlyInstanceOfANewHistoryEnds(boolean isKilled) {
        loadAndCrash(true);
        Pod only = next();
        countFor(only, 2);
        if (!isKilled) {
            only.stop();
        }
        pods.killAll();

        assertThat(lostOn(next())).isZero();
        assertThat(pods.restarts).hasSize(1);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLeaveASnapshotToTheNodeThatBecomesResponsible() {
        loadAndCrash(true);
        next();
        pods.pass(2);
        next();
        pods.pass(6);

        assertThat(rows())
                .as("unfinished uploads")
                .filteredOn(name -> name.matches("~\\p{XDigit}{16}"))
                .hasSize(1);
    }
}
