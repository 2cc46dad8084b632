package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedLimit;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedMap;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What locks, caches and rate limits do with write-through, also while the database is away. */
class DatabaseOutageTest {
    private static final Codec<String> TEXT = Codec.text(text -> text, text -> text);

    private final Pods pods = new Pods();
    private List<Pod> three;

    @BeforeEach
    void start() {
        three = pods.start(3);
        pods.pass(5);
    }

    @AfterEach
    void end() {
        pods.close();
    }

    private void cutDatabase() {
        three.forEach(pod -> pods.database.cut(pod.process));
    }

    /** Repeats the call for this time with this pause, and counts how often it returns true. */
    private static CompletableFuture<Integer> count(Pod pod, int seconds, int pauseMillis, Callable<Boolean> call) {
        return pod.begin(() -> {
            int count = 0;
            long end = pod.process.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            while (pod.process.nanoTime() - end < 0) {
                count += call.call() ? 1 : 0;
                pod.process.sleep(Duration.ofMillis(pauseMillis).toNanos());
            }
            return count;
        });
    }

    private <T> T await(CompletableFuture<T> future) {
        return pods.simulator.world().join(future);
    }

    @ParameterizedTest
    @CsvSource({"0, 25, false", "1, 7, false", "1, 9, true", "2, 12, true", "1, 22, true"})
    void shouldKeepALockValidDuringAndAfterTheOutage(int holder, int seconds, boolean killsLeader) {
        Pod owner = three.get(holder);
        Pod rival = three.get(holder == 1 ? 2 : 1);
        SharedLock lock = owner.call(() -> owner.shared.lock("job", Duration.ZERO));
        CompletableFuture<SharedLock> next = rival.begin(() -> rival.shared.lock("job", Duration.ofMinutes(5)));
        CompletableFuture<Integer> doubts = count(owner, seconds + 22, 200, () -> !lock.isValid());
        pods.pass(2);

        cutDatabase();
        pods.pass(seconds);
        pods.database.heal();
        if (killsLeader) {
            three.get(0).process.kill();
        }

        assertThat(await(doubts)).isZero();
        assertThat(next).isNotDone();
    }

    @Test
    void shouldGiveUpALockBeforeAnotherGetsItIfCutOffAtTheEndOfTheOutage() {
        Pod owner = three.get(1);
        Pod rival = three.get(2);
        SharedLock lock = owner.call(() -> owner.shared.lock("job", Duration.ZERO));
        CompletableFuture<SharedLock> next = rival.begin(() -> rival.shared.lock("job", Duration.ofMinutes(5)));
        pods.pass(1);
        cutDatabase();
        pods.pass(15);
        pods.database.heal();
        owner.cutOff(List.of(three.get(0), rival));
        pods.pass(1);

        assertThat(owner.call(lock::isValid)).isFalse();
        pods.pass(2);
        assertThat(next).isNotDone();
        pods.await(Duration.ofSeconds(15), "the rival gets the lock", next::isDone);
        assertThat(next.join().token()).isGreaterThan(lock.token());
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.SHARED_STATE, FeatureLevels.LONG_LEASE})
    void shouldRenewALockWithoutCommitsAtEachFeatureLevel(int level) {
        try (Pods others = new Pods()) {
            others.settings = builder -> builder.maxFeatureLevel(level);
            Pod owner = others.start(3).get(0);
            others.pass(5);
            SharedLock lock = owner.call(() -> owner.shared.lock("job", Duration.ZERO));

            others.database.lock(ArchiveTable.NAME, process -> true);
            others.pass(12);

            assertThat(owner.call(lock::isValid)).isTrue();
        }
    }

    @Test
    void shouldCoverACachedEntryByTheLeaseUnlessAWaitingCommandMayChangeIt() {
        Pod pod = three.get(1);
        SharedAccess access = pod.shared.internals();
        SharedMap<String, String> prices = pod.call(() -> pod.shared.cache("prices", TEXT, 1 << 20));
        pod.call(() -> prices.putIfAbsent("tea", "3.20"));
        cutDatabase();
        pod.call(() -> prices.async().remove("coffee"));
        pods.pass(20);

        assertThat(pod.call(() -> access.isCurrent(prices, "tea"))).isTrue();
        assertThat(pod.call(() -> access.isCurrent(prices, "coffee"))).isFalse();
        assertThat(pod.call(access::awaitConfirmation)).isTrue();
    }

    @Test
    void shouldNotCoverTheEntriesOfACacheWhoseClearingWaits() {
        Pod pod = three.get(1);
        SharedMap<String, String> pages = pod.call(() -> pod.shared.cache("pages", TEXT, 1 << 20));
        pod.call(() -> pages.putIfAbsent("home", "welcome"));
        cutDatabase();
        pod.call(() -> pages.async().clear());
        pods.pass(1);

        assertThat(pod.call(() -> pod.shared.internals().isCurrent(pages, "home")))
                .isFalse();
    }

    /** The reports fail, and their permits are soon refilled, so that nothing is left to report. */
    @ParameterizedTest
    @CsvSource({"20, true", "1, true", "20, false", "1, false"})
    void shouldGiveNoStrictPermitUntilTheDatabaseCountsThemAgain(int perSecond, boolean isLocked) {
        IntFunction<Integer> permitsIn = seconds -> three.stream()
                .map(pod -> count(pod, seconds, 10, () -> pod.shared
                        .limit("calls", perSecond, Duration.ofSeconds(1))
                        .strict()
                        .tryAcquire()))
                .toList()
                .stream()
                .mapToInt(this::await)
                .sum();
        assertThat(permitsIn.apply(2)).isPositive();

        if (isLocked) {
            pods.database.lock(ArchiveTable.NAME, process -> true);
        } else {
            cutDatabase();
        }
        assertThat(permitsIn.apply(2)).isLessThanOrEqualTo(3 + perSecond);
        assertThat(permitsIn.apply(15)).isZero();

        pods.database.unlock(ArchiveTable.NAME);
        pods.database.heal();
        pods.pass(10);
        assertThat(permitsIn.apply(4)).isGreaterThanOrEqualTo(2 * perSecond);
    }

    /** The pause between two reports still follows the number of senders before. */
    @Test
    void shouldNotTakeThePlannedPauseOfReportsForAnOutageWhenInstancesLeave() {
        List<Pod> leaving = pods.start(4);
        AtomicInteger users = new AtomicInteger();
        Function<Pod, Boolean> isDivided = pod -> pod.shared
                        .limit("api", 10, Duration.ofSeconds(1))
                        .forKey("user " + users.incrementAndGet())
                        .decide()
                        .remaining()
                < 9;
        List<CompletableFuture<Integer>> divided = three.stream()
                .map(pod -> count(pod, 12, 20, () -> isDivided.apply(pod)))
                .toList();
        leaving.stream()
                .map(pod -> count(pod, 5, 20, () -> isDivided.apply(pod)))
                .toList()
                .forEach(this::await);

        leaving.forEach(pod -> pod.begin(() -> {
            pod.node.close();
            return true;
        }));

        assertThat(divided.stream().mapToInt(this::await).sum()).isZero();
    }

    private int permitsInTenSeconds() {
        List<CompletableFuture<Integer>> counts = three.stream()
                .map(pod -> {
                    SharedLimit limit = pod.shared.limit("api", 100, Duration.ofSeconds(1));
                    AtomicInteger users = new AtomicInteger();
                    return count(pod, 10, 5, () -> {
                        limit.forKey("user " + users.incrementAndGet() % 50).tryAcquire();
                        return limit.tryAcquire();
                    });
                })
                .toList();
        return counts.stream().mapToInt(this::await).sum();
    }

    @Test
    void shouldReportPermitsTenTimesASecondAndKeepTheLimitWithoutTheDatabase() {
        long before = three.get(0).status(STATE).lastIndex();
        assertThat(permitsInTenSeconds()).isBetween(970, 1030);
        assertThat(three.get(0).status(STATE).lastIndex() - before).isLessThan(120);

        cutDatabase();
        assertThat(permitsInTenSeconds()).isBetween(900, 1045);
        pods.database.heal();
        pods.pass(5);
        assertThat(permitsInTenSeconds()).isBetween(900, 1030);
    }
}
