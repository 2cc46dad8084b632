package dev.handover.shared;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.internal.Environment;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.shared.internal.locks.JobLocks;
import dev.handover.shared.internal.locks.JobLocks.Run;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The locks behind ShedLock, at the feature level of the last release, with wall clocks that are hours apart. */
@Timeout(120)
@Simulated
class JobLocksTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Environment environment = TestEnvironment.current();
    private InMemoryCluster<StateMachine> cluster;
    private JobLocks one;
    private JobLocks two;
    private JobLocks three;

    @BeforeEach
    void start() {
        startAt(3);
    }

    private void startAt(int featureLevel) {
        AtomicInteger started = new AtomicInteger();
        cluster = SimulatedClusters.start(
                3, () -> SharedState.stateMachine(new HeapBudget(environment, 1 << 20)), builder -> {
                    long aheadMillis = started.getAndIncrement() % 3 * 2 * HOUR.toMillis();
                    TestNodes.clock(builder, () -> environment.currentTimeMillis() + aheadMillis)
                            .commandTimeout(ofSeconds(2))
                            .maxFeatureLevel(featureLevel);
                });
        cluster.transfer("node-1");
        cluster.nodes().forEach(node -> on(node).counter("wait for the start").get());
        one = new JobLocks(on("node-1"));
        two = new JobLocks(on("node-2"));
        three = new JobLocks(on("node-3"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private SharedState on(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    private static boolean isFree(JobLocks locks) {
        Run run = locks.tryLock("job", HOUR, ZERO);
        if (run != null) {
            run.release();
        }
        return run != null;
    }

    private void assertLockedFor(Duration time) throws InterruptedException {
        long begun = environment.nanoTime();
        assertThat(isFree(three)).isFalse();
        cluster.sleep(time.minusMillis(300).minusNanos(environment.nanoTime() - begun));
        assertThat(isFree(three)).isFalse();
        cluster.sleep(ofMillis(600));
        assertThat(isFree(three)).isTrue();
    }

    @Test
    void shouldLockUntilTheReleaseAndLeaveNothingBehind() {
        Run run = two.tryLock("job", HOUR, ZERO);
        long index = cluster.log("node-1").status().lastIndex();
        assertThat(List.of(one, two, three)).noneMatch(JobLocksTest::isFree);
        assertThat(cluster.log("node-1").status().lastIndex())
                .as("a locked job costs no write")
                .isEqualTo(index);

        Thread.currentThread().interrupt();
        run.release();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(List.of(two, three, one)).allMatch(JobLocksTest::isFree);
        assertThat(on("node-1").status().totalMaps()).isZero();
    }

    @Test
    void shouldStayWithItsRunWhenTheStateIsCleared() {
        cluster.close();
        startAt(4); // for clearing a map
        Run run = two.tryLock("job", HOUR, HOUR);

        on("node-1").clear();
        assertThat(isFree(three)).as("while the job runs").isFalse();

        run.release();
        on("node-1").clear();
        assertThat(isFree(three)).as("for the next test").isTrue();
    }

    @Test
    void shouldStayLockedForTheLongestTimeIfTheHolderIsSilent() throws Exception {
        two.tryLock("job", ofSeconds(30), ZERO);
        cluster.isolate("node-2");

        assertLockedFor(ofSeconds(30));
    }

    @Test
    void shouldStayLockedForTheShortestTimeIfTheHolderDiesAsTheLeader() throws Exception {
        one.tryLock("job", HOUR, ofSeconds(5)).release();
        cluster.kill("node-1");

        assertLockedFor(ofSeconds(5));
    }

    @Test
    void shouldNeitherFreeNorExtendTheLockOfTheNextRun() throws Exception {
        Run late = two.tryLock("job", ofSeconds(1), ZERO);
        cluster.sleep(ofSeconds(2));
        assertThat(two.tryLock("job", ofSeconds(3), ZERO)).isNotNull();

        assertThat(late.extend(HOUR, HOUR)).isFalse();
        late.release();

        assertLockedFor(ofSeconds(3));
    }

    @Test
    void shouldReplaceBothTimesWhenItExtends() throws Exception {
        Run run = two.tryLock("job", ofSeconds(1), ZERO);
        assertThat(run.extend(HOUR, HOUR)).isTrue();
        cluster.sleep(ofSeconds(2));
        assertThat(run.extend(ofSeconds(3), ZERO)).isTrue();
        assertLockedFor(ofSeconds(3));

        run = two.tryLock("job", HOUR, ZERO);
        assertThat(run.extend(HOUR, ofSeconds(2))).isTrue();
        run.release();
        assertLockedFor(ofSeconds(2));
    }

    @Test
    void shouldRemoveWhatAFailedReleaseHasLeftAtTheNextAttempt() throws Exception {
        Run run = two.tryLock("job", HOUR, ZERO);
        cluster.isolate("node-2");
        run.release();
        assertThatThrownBy(() -> isFree(two)).isInstanceOf(HandoverException.class);
        cluster.heal();
        cluster.awaitInSync();

        assertThat(isFree(two)).isTrue();
    }

    @Test
    void shouldKeepAndReleaseALockWhoseExtensionHasFailed() {
        Run run = two.tryLock("job", HOUR, ZERO);
        cluster.isolate("node-2");
        assertThatThrownBy(() -> run.extend(HOUR, ZERO)).isInstanceOf(HandoverException.class);
        cluster.heal();
        cluster.awaitInSync();

        assertThat(isFree(two)).isFalse();
        assertThat(run.extend(HOUR, ZERO)).isTrue();
        run.release();
        assertThat(isFree(three)).isTrue();
    }

    @Test
    void shouldRepeatAnExtensionWhileTheLockLasts() throws Exception {
        Run run = two.tryLock("job", ofSeconds(30), ZERO);
        cluster.isolate("node-2");
        CompletableFuture<Boolean> extended = extendOnThread(run);
        cluster.sleep(ofSeconds(10));
        cluster.heal();

        assertThat(Await.get(extended)).isTrue();
        cluster.sleep(ofSeconds(60));
        assertThat(isFree(three)).isFalse();
        run.release();
        assertThat(isFree(three)).isTrue();
    }

    @Test
    void shouldGiveUpAnExtensionWhenTheLockHasEnded() {
        Run run = two.tryLock("job", ofSeconds(10), ZERO);
        cluster.isolate("node-2");

        assertThatThrownBy(() -> run.extendInTime(HOUR, ZERO)).isInstanceOf(HandoverException.class);
    }

    @Test
    void shouldFreeALockThatIsReleasedDuringItsExtension() throws Exception {
        Run run = two.tryLock("job", HOUR, ZERO);
        cluster.isolate("node-2");
        CompletableFuture<Boolean> extended = extendOnThread(run);
        cluster.sleep(ofSeconds(1));
        run.release();
        cluster.heal();

        assertThat(Await.get(extended)).isFalse();
        assertThat(isFree(three)).isTrue();
    }

    private CompletableFuture<Boolean> extendOnThread(Run run) {
        CompletableFuture<Boolean> extended = environment.newFuture();
        environment
                .newThread("keep-alive", () -> extended.complete(run.extendInTime(HOUR, ZERO)))
                .start();
        return extended;
    }

    @Test
    void shouldLockAndExtendWhileTheStateIsFull() {
        Run run = two.tryLock("job", HOUR, ZERO);
        SharedMap<String, String> filler = on("node-1").map("filler");
        for (int size = 100_000; size > 0; size /= 10) {
            String value = "x".repeat(size);
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            filler.put(value.length() + "/" + i, value);
                        }
                    })
                    .isInstanceOf(OverloadedException.class);
        }

        assertThat(filler.putIfAbsent("100000/0", "y".repeat(200_000))).startsWith("x");
        assertThatThrownBy(() -> Await.get(filler.async().put("later", "x".repeat(1000))))
                .hasStackTraceContaining("is full");
        assertThat(three.tryLock("other", HOUR, HOUR)).isNotNull();
        assertThat(run.extend(HOUR, ZERO)).isTrue();
        run.release();
        assertThat(isFree(three)).isTrue();
    }

    /** The leader is cut off again and again, so that calls end with unknown outcomes. */
    @Test
    void shouldNeverRunAJobTwiceAtATime() throws Exception {
        AtomicBoolean ends = new AtomicBoolean();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        List<TestThread<Void>> schedulers = new ArrayList<>();
        for (JobLocks locks : List.of(one, one, two, two, three, three)) {
            schedulers.add(TestThread.run(() -> {
                while (!ends.get()) {
                    runOnce(locks, running, runs);
                    cluster.sleep(ofMillis(environment.random().nextInt(2) * 40L + 1));
                }
            }));
        }
        for (int i = 0; i < 3; i++) {
            int before = runs.get();
            cluster.isolate(cluster.leader());
            cluster.sleep(ofSeconds(3));
            cluster.heal();
            cluster.awaitInSync();
            cluster.await("the job runs again", () -> runs.get() > before + 10);
        }
        ends.set(true);
        for (TestThread<Void> scheduler : schedulers) {
            scheduler.get();
        }
    }

    private void runOnce(JobLocks locks, AtomicInteger running, AtomicInteger runs) throws InterruptedException {
        Run run;
        try {
            run = locks.tryLock("job", HOUR, ZERO);
        } catch (HandoverException e) {
            return;
        }
        if (run == null) {
            return;
        }
        try {
            assertThat(running.incrementAndGet()).isOne();
            assertThat(run.extend(HOUR, ZERO)).isTrue();
            cluster.sleep(ofMillis(20));
            runs.incrementAndGet();
        } catch (HandoverException e) {
            assertThat(running).hasValue(1);
        } finally {
            running.decrementAndGet();
            run.release();
        }
    }
}
