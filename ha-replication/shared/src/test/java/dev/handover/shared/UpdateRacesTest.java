package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.Repetitions;
import dev.handover.TestThread;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Threads of the system can meet between any two statements, and those of a simulation only where they wait. */
@Timeout(120)
@Tag(Repetitions.TAG)
class UpdateRacesTest {
    private static final int CALLS = Repetitions.of(60, 5000);

    private final Set<Long> results = ConcurrentHashMap.newKeySet();
    private final AtomicInteger unknown = new AtomicInteger();

    @Test
    void shouldApplyEachCallOnceWhileOthersAreInterrupted() throws Exception {
        try (InMemoryCluster<StateMachine> cluster = InMemoryCluster.start(1, SharedState::stateMachine)) {
            SharedState state = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
            SharedMap<String, String> map = state.map("m");
            map.put("k", "0");
            List<TestThread<Void>> threads = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                int interruptedEvery = i < 2 ? 3 : Integer.MAX_VALUE;
                threads.add(TestThread.run(() -> {
                    for (int call = 1; call <= CALLS; call++) {
                        increment(map, call % interruptedEvery == 0);
                    }
                }));
            }
            for (TestThread<Void> thread : threads) {
                thread.result().get();
            }

            assertThat(results).hasSizeGreaterThanOrEqualTo(7 * CALLS);
            assertThat(Integer.parseInt(map.get("k"))).isBetween(results.size(), results.size() + unknown.get());
            Await.until("no key takes memory", () -> state.updates().keysInUse() == 0);
        }
    }

    private void increment(SharedMap<String, String> map, boolean isInterrupted) {
        try {
            String result = map.compute("k", old -> {
                if (isInterrupted) {
                    Thread.currentThread().interrupt();
                }
                return String.valueOf(Long.parseLong(old) + 1);
            });
            assertThat(results.add(Long.valueOf(result)))
                    .as("is new: %s", result)
                    .isTrue();
        } catch (HandoverException e) {
            assertThat(isInterrupted).as(e.toString()).isTrue();
            unknown.addAndGet(e.retry() == HandoverException.Retry.MAY_APPLY_TWICE ? 1 : 0);
        }
        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
    }
}
