package dev.handover.takeover.bluegreen;

import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.internal.Environment;
import dev.handover.takeover.bluegreen.TestService.One;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that ask an instance of the colour that is live, as far as that instance knows. */
final class TestClients {
    final Queue<String> failures = new ConcurrentLinkedQueue<>();
    final AtomicLong served = new AtomicLong();
    final AtomicLong longestNanos = new AtomicLong();

    private final Environment environment = TestEnvironment.current();
    private final TestService service;
    private final List<TestThread<Void>> threads = new ArrayList<>();
    private volatile boolean stopped;

    TestClients(TestService service) {
        this.service = service;
    }

    /** Starts clients that pause before each request. Each ends at its first failure, unless it tolerates them. */
    void start(int count, Duration pause, boolean toleratesFailures) {
        for (int i = 0; i < count; i++) {
            int client = i;
            threads.add(TestThread.run(() -> run(client, pause, toleratesFailures)));
        }
    }

    private void run(int client, Duration pause, boolean toleratesFailures) throws InterruptedException {
        while (!stopped) {
            environment.sleep(pause.toNanos());
            long start = environment.nanoTime();
            try {
                live(client).serve(client);
                served.incrementAndGet();
                longestNanos.accumulateAndGet(environment.nanoTime() - start, Math::max);
            } catch (Exception e) {
                failures.add(String.valueOf(e));
                if (!toleratesFailures) {
                    return;
                }
            }
        }
    }

    private One live(int client) {
        List<One> live = service.instances.values().stream()
                .filter(one -> one.blueGreen.isLive())
                .toList();
        return live.isEmpty() ? service.any() : live.get(client % live.size());
    }

    /** Waits until all clients have ended. */
    void stop() throws Exception {
        stopped = true;
        for (TestThread<Void> thread : threads) {
            thread.get();
        }
    }
}
