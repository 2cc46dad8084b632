package dev.handover.testkit.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulatorTest {

    private final Simulator simulator = new Simulator(1);
    private final SimulatedProcess process = simulator.newProcess("p");
    private final List<String> seen = new ArrayList<>();

    @FunctionalInterface
    private interface Blocking {
        void run() throws Exception;
    }

    @AfterEach
    void close() {
        simulator.close();
    }

    private ManagedThread start(String name, Blocking task) {
        ManagedThread thread = process.newThread(name, () -> {
            try {
                task.run();
            } catch (Exception e) {
                seen.add(name + " " + e.getClass().getSimpleName());
            }
        });
        thread.start();
        return thread;
    }

    private long seconds() {
        return simulator.nowNanos() / 1_000_000_000;
    }

    @Test
    void shouldLetTimePassOnlyWhileTheTestWaits() {
        CompletableFuture<String> future = process.newFuture();
        process.timers().after(1800, SECONDS, () -> future.complete("late"));

        assertThatThrownBy(() -> future.get(10, SECONDS)).isInstanceOf(TimeoutException.class);
        assertThat(seconds()).isEqualTo(10);
        assertThat(future.thenApply(String::length).join()).isEqualTo(4);
        assertThat(process.now())
                .isBetween(Simulator.BEGINNING.plusSeconds(1800), Simulator.BEGINNING.plusSeconds(1801));
    }

    @Test
    void shouldOrderThreadsByTheSeedAlone() {
        assertThat(order(7)).isEqualTo(order(7)).isNotEqualTo(order(8));
    }

    private static List<Integer> order(long seed) {
        List<Integer> order = new ArrayList<>();
        try (Simulator other = new Simulator(seed)) {
            for (int i = 0; i < 20; i++) {
                int number = i;
                other.world().timers().execute(() -> {
                    other.sleep(Duration.ofMillis(1));
                    order.add(number);
                });
            }
            other.sleep(Duration.ofSeconds(1));
        }
        return order;
    }

    @Test
    void shouldMeasureWaitsByTheClockOfTheProcess() throws Exception {
        SimulatedProcess slow = simulator.newProcess("slow", 0.5);
        long before = slow.nanoTime();

        slow.sleep(SECONDS.toNanos(10));

        assertThat(seconds()).isEqualTo(20);
        assertThat(Duration.ofNanos(slow.nanoTime() - before).toSeconds()).isEqualTo(10);
    }

    @Test
    void shouldReleaseAMonitorWhileAThreadWaitsOnIt() throws Exception {
        Object monitor = new Object();
        for (String name : List.of("one", "other")) {
            start(name, () -> {
                synchronized (monitor) {
                    process.waitOn(monitor, Environment.FOREVER);
                    seen.add(name + " at " + seconds());
                }
            });
        }
        simulator.sleep(Duration.ofSeconds(3));

        synchronized (monitor) {
            process.wakeAll(monitor);
            process.waitOn(monitor, SECONDS.toNanos(1));
        }

        assertThat(seen).containsExactlyInAnyOrder("one at 3", "other at 3");
    }

    @Test
    void shouldInterruptAndUnparkThroughTheThreadsOfTheSystem() {
        List<Thread> threads = new ArrayList<>();
        start("sleeper", () -> {
            threads.add(Thread.currentThread());
            process.park(Environment.FOREVER);
            seen.add("unparked at " + seconds());
            process.sleep(SECONDS.toNanos(100));
        });
        simulator.sleep(Duration.ofSeconds(1));

        process.unpark(threads.get(0));
        simulator.sleep(Duration.ofSeconds(1));
        threads.get(0).interrupt();
        simulator.sleep(Duration.ofSeconds(1));

        assertThat(seen).containsExactly("unparked at 1", "sleeper InterruptedException");
    }

    @Test
    void shouldHoldAPausedProcessAndUnwindAKilledOne() {
        process.timers().every(1, SECONDS, () -> seen.add("tick " + seconds()));
        start("waiter", () -> {
            try {
                process.sleep(Environment.FOREVER);
            } finally {
                seen.add("unwound");
            }
        });
        simulator.sleep(Duration.ofMillis(1500));

        process.pause();
        simulator.sleep(Duration.ofSeconds(5));
        process.resume();
        simulator.sleep(Duration.ofMillis(100));
        process.kill();
        simulator.sleep(Duration.ofSeconds(5));

        assertThat(seen).containsExactly("tick 0", "tick 1", "tick 6", "unwound");
        assertThat(process.threads()).isZero();
    }

    @Test
    void shouldKeepTheOrderAndTheBoundOfAPool() throws Exception {
        ExecutorService pool = process.newPool("pool", 2, Duration.ofSeconds(1));
        for (int i = 0; i < 5; i++) {
            int number = i;
            pool.execute(() -> {
                seen.add(number + " at " + seconds());
                simulator.sleep(Duration.ofSeconds(1));
            });
        }
        pool.shutdown();

        assertThat(pool.awaitTermination(10, SECONDS)).isTrue();
        assertThat(seen).containsExactly("0 at 0", "1 at 0", "2 at 1", "3 at 1", "4 at 2");
    }

    @Test
    void shouldForgetTheTimerOfACompletedFuture() {
        process.timers().orTimeout(process.<String>newFuture(), 1, SECONDS).complete("in time");

        assertThat(process.threads()).isZero();
    }

    @Test
    void shouldLetTimePassForAThreadThatOnlyReadsTheClock() {
        long end = process.nanoTime() + MILLISECONDS.toNanos(50);
        while (process.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }

        assertThat(simulator.nowNanos()).isBetween(MILLISECONDS.toNanos(50), MILLISECONDS.toNanos(70));
    }

    @Test
    void shouldFailTheTestWithTheSeedWhenAnotherThreadFails() {
        start("checker", () -> assertThat(1).isEqualTo(2));

        assertThatThrownBy(() -> simulator.sleep(Duration.ofSeconds(1)))
                .hasMessageContainingAll("thread checker of p", "seed 1")
                .hasCauseInstanceOf(AssertionError.class);
    }

    @Test
    void shouldFailAWaitThatNeverEnds() {
        assertThatThrownBy(() -> process.newFuture().join()).hasMessageContainingAll("PT1H in vain", "seed 1");
    }

    @Test
    void shouldRefuseAThreadOfTheSystemAndFailTheTestEvenIfThatThreadSwallowsIt() {
        CompletableFuture<Void> foreign =
                CompletableFuture.runAsync(() -> process.timers().execute(() -> {}), task -> new Thread(task).start());
        while (!foreign.isDone()) {
            Thread.onSpinWait(); // a thread that waits could have handed the test over
        }

        assertThatThrownBy(foreign::join).hasMessageContainingAll("does not belong to the simulation", "runOnEachNode");
        assertThatThrownBy(() -> simulator.sleep(Duration.ofSeconds(1))).hasMessageContaining("does not belong");
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldShowAThreadThatWaitsForRealTimeInALoop() {
        start("job", () -> {
            while (true) {
                new CountDownLatch(1).await(100, MILLISECONDS);
                process.sleep(1000);
            }
        });

        assertThatThrownBy(() -> simulator.sleep(Duration.ofSeconds(1))).hasMessageContaining("'job' waits outside");
    }

    @Test
    void shouldLeaveNoThreadOfTheSystem() {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            start("waiter", () -> {
                threads.add(Thread.currentThread());
                process.sleep(Environment.FOREVER);
            });
        }
        simulator.sleep(Duration.ofSeconds(1));

        simulator.close();

        assertThat(threads).hasSize(5).doesNotHaveDuplicates();
        Await.until("the threads end", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldShowWhereAThreadWaitsOutsideOfTheSimulation() {
        CountDownLatch never = new CountDownLatch(1);
        start("job", never::await);

        assertThatThrownBy(() -> simulator.sleep(Duration.ofSeconds(1)))
                .hasMessageContainingAll("seed 1", "'job' waits outside", "InMemoryCluster.sleep")
                .hasStackTraceContaining("CountDownLatch.await");
    }
}
