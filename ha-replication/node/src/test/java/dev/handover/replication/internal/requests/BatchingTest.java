package dev.handover.replication.internal.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A leader whose commits take half a millisecond, with several kinds of callers. */
class BatchingTest {
    private static final long STEP = 10_000;
    private static final long COMMIT = 500_000;

    private record Batch(long lastIndex, long committedNanos, int size) {}

    private final Batching batching = new Batching();
    private final PriorityQueue<Long> arrivals = new PriorityQueue<>();
    private final List<Long> waiting = new ArrayList<>();
    private final Deque<Batch> underWay = new ArrayDeque<>();
    private final Random random = new Random(1);
    private long now;
    private long commitIndex;
    private long lastIndex;
    private long waitedNanos;
    private int batches;
    private boolean syncs = true;
    private long commit = COMMIT;

    /** Runs for a second. Each answered caller returns within this time, or never if it is 0. */
    private void run(long returnNanos) {
        for (long end = now + 1_000_000_000; now < end; now += STEP) {
            while (!underWay.isEmpty() && underWay.peek().committedNanos <= now) {
                Batch batch = underWay.remove();
                commitIndex = batch.lastIndex;
                for (int i = 0; i < batch.size && returnNanos > 0; i++) {
                    arrivals.add(now + 1 + random.nextLong(returnNanos));
                }
            }
            while (!arrivals.isEmpty() && arrivals.peek() <= now) {
                arrivals.remove();
                waiting.add(now);
                batching.arrived(100);
            }
            if (!batching.waits(now, commitIndex, syncs) && !waiting.isEmpty()) {
                propose();
            }
        }
    }

    private void propose() {
        lastIndex += waiting.size();
        batching.sent();
        batching.appended(waiting.size(), lastIndex, now);
        underWay.add(new Batch(lastIndex, now + commit, waiting.size()));
        waiting.forEach(since -> waitedNanos += now - since);
        waiting.clear();
        batches++;
    }

    @Test
    void shouldLetOnlyManyCallersWaitWithoutSyncs() {
        syncs = false;
        commit = Distance.FAR_NANOS - STEP;
        arrivals.addAll(List.of(0L, 100_000L, 200_000L));
        run(200_000);
        assertThat(waitedNanos).isZero();

        arrivals.addAll(Collections.nCopies(20, now));
        batches = 0;
        long before = lastIndex;
        run(200_000);
        assertThat((lastIndex - before) / batches).isGreaterThanOrEqualTo(3);
    }

    @Test
    void shouldKeepSeveralBatchesOnTheirWayToDistantMembers() {
        syncs = false;
        commit = 2_000_000;
        for (long at = 0; at < 1_000_000_000; at += 100_000) {
            arrivals.add(at);
        }

        run(0);

        assertThat(batching.isFar()).isTrue();
        assertThat(waitedNanos / lastIndex).as("only until the first commit").isLessThan(STEP);
    }

    @Test
    void shouldLetOnlyAFewCallersBeginASecondBatch() {
        for (int index = 1; index <= 100; index++) { // each batch overlaps the previous one
            batching.arrived(100);
            assertThat(batching.hasFewCallers(Math.max(0, index - 2))).isTrue();
            batching.sent();
            batching.appended(1, index, 0);
        }
        for (int caller = 0; caller < 8; caller++) {
            batching.arrived(100);
        }
        assertThat(batching.hasFewCallers(99)).isFalse();
    }

    @Test
    void shouldNotTakeBusyProcessorsOrSyncsForDistance() {
        arrivals.add(0L);
        commit = 2_000_000;
        run(200_000);
        assertThat(batching.isFar()).isFalse();

        syncs = false;
        commit = 100_000;
        run(200_000);
        commit = 2_000_000;
        run(200_000);
        assertThat(batching.isFar()).isFalse();

        for (int window = 0; window < 2; window++) {
            now += Distance.WINDOW_NANOS;
            run(200_000);
        }
        assertThat(batching.isFar()).as("no commit is quick any more").isTrue();
    }

    @Test
    void shouldNeverLetASingleCallerWait() {
        arrivals.add(0L);
        run(200_000);
        assertThat(batches).isGreaterThan(1000);
        assertThat(waitedNanos).isZero();
    }

    @Test
    void shouldPutCallersThatWorkInALoopIntoOneBatch() {
        arrivals.addAll(List.of(0L, 200_000L, 400_000L));
        run(200_000);
        assertThat(lastIndex / (double) batches).isGreaterThan(2.95);
        assertThat(lastIndex).isGreaterThan(3 * 1_000_000_000L / (COMMIT + 200_000));
    }

    @Test
    void shouldRarelyWaitForCallersThatAreIndependent() {
        for (long at = 0; at < 1_000_000_000; at += (long) (random.nextExponential() * COMMIT / 4)) {
            arrivals.add(at);
        }
        run(0);
        // Half of the time is the average wait for the previous commit.
        assertThat(waitedNanos / lastIndex).isLessThan(COMMIT * 6 / 10);
    }

    @Test
    void shouldWaitForCallersAgainWhenTheyBeginToWorkInALoop() {
        shouldRarelyWaitForCallersThatAreIndependent();
        run(0);
        long before = lastIndex;
        batches = 0;
        arrivals.addAll(List.of(now, now + 200_000, now + 400_000));
        run(200_000);
        assertThat((lastIndex - before) / (double) batches).isGreaterThan(2.8);
    }

    @Test
    void shouldNotWaitLongForACommit() {
        batching.appended(1, 1, 0);
        batching.arrived(100);
        assertThat(batching.waits(Batching.LONGEST_NANOS - 1, 0, true)).isTrue();
        assertThat(batching.waits(Batching.LONGEST_NANOS, 0, true)).isFalse();
    }

    @Test
    void shouldNotLetManyCommandsOrBytesWait() {
        batching.appended(1, 1, 0);
        for (int i = 0; i < Batching.ENOUGH_COMMANDS; i++) {
            assertThat(batching.waits(0, 0, true)).isEqualTo(i > 0);
            batching.arrived(1);
        }
        assertThat(batching.waits(0, 0, true)).isFalse();

        batching.sent();
        batching.arrived(Batching.ENOUGH_BYTES);
        assertThat(batching.waits(0, 0, true)).isFalse();
    }
}
