package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.internal.Environment;
import dev.handover.shared.Request.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class KeyQueuesTest {
    private static final Key KEY = new Key("m", "k");
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final KeyQueues queues = new KeyQueues(Environment.SYSTEM);
    private int unguarded;

    /** Tries to increment a plain field on another thread, and returns how often it was allowed to. */
    private FutureTask<Integer> increment(int times, long nanos) {
        FutureTask<Integer> task = new FutureTask<>(() -> {
            int entered = 0;
            for (int i = 0; i < times; i++) {
                try {
                    if (queues.enter(KEY, nanos)) {
                        unguarded++;
                        entered++;
                    }
                } finally {
                    queues.leave(KEY);
                }
            }
            return entered;
        });
        new Thread(task).start();
        return task;
    }

    @Test
    void shouldKeepOthersOutUntilTheOutermostCallLeaves() throws Exception {
        assertThat(queues.enter(KEY, 0)).isTrue();
        assertThat(queues.enter(KEY, 0)).isTrue();
        queues.leave(KEY);
        assertThat(increment(1, 0).get()).isZero();
        queues.leave(KEY);
        assertThat(increment(1, 0).get()).isOne();
    }

    @Test
    void shouldLoseNoTurnWhileOtherCallsGiveUp() throws Exception {
        List<FutureTask<Integer>> tasks = new ArrayList<>();
        for (long nanos : new long[] {HOUR, HOUR, 0, 1000}) {
            tasks.add(increment(2000, nanos));
        }
        int entered = 0;
        for (FutureTask<Integer> task : tasks) {
            entered += task.get();
        }
        assertThat(unguarded).isEqualTo(entered).isGreaterThanOrEqualTo(4000);
        assertThat(queues.size()).isZero();
    }
}
