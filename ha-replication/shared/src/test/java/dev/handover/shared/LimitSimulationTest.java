package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.Command;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rate limits on several instances in simulated time, so that a busy machine cannot change the result. */
class LimitSimulationTest {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000 * MICRO;
    private static final long SECOND = 1_000 * MILLI;
    private static final long RATE = 2_000;

    private record Event(long at, long number, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Deque<Long> given = new ArrayDeque<>();
    private final List<Instance> instances = new ArrayList<>();
    private UnaryOperator<SharedLimit> form = plain -> plain;
    private long rate = RATE;
    private boolean writesThrough;
    /** Too few permits do not count before this time. */
    private long warmUpNanos;

    private SplittableRandom random;
    private long now;
    private long number;
    private long commands;
    private long lastApplied;
    private long awayFrom = Long.MAX_VALUE;
    private long awayUntil;

    private void at(long time, Runnable task) {
        events.add(new Event(time, number++, task));
    }

    /** An instance whose clock shows another time, and is a little fast or slow. */
    private final class Instance implements BurstLedger.Group {
        final SharedMachine machine = new SharedMachine();
        final long origin = random.nextLong(1L << 50);
        final double speed = 1 + (random.nextDouble() - 0.5) / 10_000;
        final LimitReporter reporter = new LimitReporter(this);
        final BurstLedger ledger = new BurstLedger(this, reporter);
        final SharedLimit limit = form.apply(new SharedLimit(reporter.bucket("l", rate, SECOND), ledger));
        long calls;

        Instance() {
            machine.beforeBursts(ledger::applying);
            machine.listen(reporter::newest);
        }

        @Override
        public boolean writesThrough() {
            return writesThrough;
        }

        @Override
        public long nanoTime() {
            return origin + (long) (now * speed);
        }

        @Override
        public long timeMillis() {
            return 1 + now / MILLI;
        }

        @Override
        public void after(long nanos, Runnable task) {
            at(now + Math.max(0, nanos) + 50 * MICRO, task);
        }

        @Override
        public CompletableFuture<byte[]> send(Request.Use use) {
            return submit(use);
        }

        @Override
        public CompletableFuture<?> apply(BurstReport report) {
            return submit(new Request.UseBursts(report));
        }

        private CompletableFuture<byte[]> submit(Request use) {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            long sent = now >= awayFrom && now < awayUntil ? awayUntil : now;
            long arrives = Math.max(lastApplied + 1, sent + random.nextLong(200 * MICRO, 3 * MILLI));
            lastApplied = arrives;
            at(arrives, () -> {
                Command command = new Command(++commands, 1, timeMillis(), use.toBytes());
                for (Instance instance : instances) { // in order, and each a little later
                    byte[] result = instance.machine.apply(command);
                    if (instance == this) {
                        at(now + random.nextLong(MILLI), () -> answer.complete(result));
                    }
                }
            });
            return answer;
        }

        @Override
        public boolean countsBursts() {
            return true;
        }

        @Override
        public long freeBytes() {
            return 1 << 30;
        }

        @Override
        public long reserveBytes() {
            return 0;
        }

        @Override
        public LimitTable limits() {
            return machine.content().limits();
        }

        @Override
        public LimitReporter.Share share(long nanos) {
            return new LimitReporter.Share(LimitReporter.Mode.REPORTING, instances.size(), 0, origin);
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public void startConfirmations() {}

        @Override
        public boolean isConfirmed(long nanos) {
            return true;
        }

        /** Calls again and again, with random pauses. */
        void load(long until, long pauseNanos) {
            if (limit.tryAcquire()) {
                given.add(now);
                calls++;
            }
            if (now < until) {
                at(now + random.nextLong(2 * pauseNanos), () -> load(until, pauseNanos));
            }
        }
    }

    @Test
    void shouldKeepTheLimitWithinOnePerCentInEveryTenSeconds() {
        checkAccuracy(10);
    }

    /** The burst is half of the one per cent. */
    @Test
    void shouldKeepTheLimitOfAKeyWithinOnePerCent() {
        form = plain -> plain.withBurst(100).forKey("ann");
        checkAccuracy(2);
    }

    /** The least and the most permits in ten seconds, as parts of the limit. */
    private record Range(double least, double most) {}

    private void begin(long seed, int count) {
        random = new SplittableRandom(seed);
        events.clear();
        given.clear();
        instances.clear();
        now = 0;
        commands = 0;
        lastApplied = 0;
        for (int i = 0; i < count; i++) {
            instances.add(new Instance());
        }
    }

    private Range run(long end) {
        while (!events.isEmpty()) {
            Event next = events.poll();
            now = next.at;
            next.task.run();
        }
        double least = Double.MAX_VALUE;
        double most = 0;
        List<Long> times = List.copyOf(given);
        int first = 0;
        for (int last = 0; last < times.size(); last++) {
            while (times.get(last) - times.get(first) > 10 * SECOND) {
                first++;
            }
            double part = (last - first + 1) / (10.0 * rate);
            most = Math.max(most, part);
            if (times.get(last) > warmUpNanos + 10 * SECOND && times.get(last) < end) {
                least = Math.min(least, part);
            }
        }
        return new Range(least, most);
    }

    /** The first instance is flooded from the start, and the others begin at that time with that pause. */
    private Range runWithWriteThrough(int count, long othersFrom, long pauseNanos) {
        writesThrough = true;
        rate = 500;
        begin(count, count);
        long end = 25 * SECOND;
        at(0, () -> instances.get(0).load(end, MILLI));
        instances.subList(1, count).forEach(other -> at(othersFrom, () -> other.load(end, pauseNanos)));
        Range range = run(end);
        assertThat(commands).as("reports").isLessThan(11 * now / SECOND + 2 * count);
        return range;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 10, 20})
    void shouldSendTenReportsASecondWithWriteThroughAndKeepTheLimitWithinOnePerCent(int count) {
        for (UnaryOperator<SharedLimit> kind : List.<UnaryOperator<SharedLimit>>of(
                plain -> plain, plain -> plain.withBurst(25).forKey("ann"))) {
            form = kind;
            for (long othersFrom : new long[] {0, 12 * SECOND}) {
                Range range = runWithWriteThrough(count, othersFrom, MILLI);
                assertThat(range.most).as("others from %d", othersFrom).isLessThan(1.01);
                assertThat(range.least).as("others from %d", othersFrom).isGreaterThan(1 - 0.015 * count);
            }
        }
    }

    @Test
    void shouldGiveTheRestOfTheLimitToABusyInstanceWithWriteThrough() {
        warmUpNanos = 2 * SECOND; // it begins with a third
        Range range = runWithWriteThrough(3, 0, 30 * MILLI);

        assertThat(range.least).isGreaterThan(0.97);
        assertThat(instances.get(1).calls).as("wants 33 a second").isGreaterThan(400);
        assertThat(range.most).isLessThan(1.01);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 20})
    void shouldGiveMostOfTheLimitToALoneBusyInstanceWithWriteThrough(int count) {
        Range range = runWithWriteThrough(count, 26 * SECOND, MILLI);

        assertThat(range.least).isGreaterThan(0.95);
        assertThat(range.most).isLessThan(1.01);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 20})
    void shouldGrantCallsBelowTheLimitAndKeepItInALaterFloodWithWriteThrough(int count) {
        writesThrough = true;
        rate = 500;
        begin(count, count);
        for (Instance instance : instances) {
            at(random.nextLong(SECOND), () -> instance.load(20 * SECOND, 2 * count * SECOND / rate));
            at(20 * SECOND, () -> instance.load(35 * SECOND, 2 * MILLI));
        }

        assertThat(run(35 * SECOND).most).isLessThan(1.01);
        assertThat(given.stream().filter(time -> time / (10 * SECOND) == 1).count())
                .as("half the limit is wanted")
                .isGreaterThan(5 * rate * 95 / 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 20})
    void shouldKeepTheLimitWhileLoadsComeAndGoWithWriteThrough(int count) {
        writesThrough = true;
        rate = 500;
        double most = 0;
        for (int seed = 0; seed < 5; seed++) {
            begin(seed, count);
            for (long from = 0; from < 32 * SECOND; from += 8 * SECOND) {
                long until = from + 8 * SECOND;
                for (Instance instance : instances) {
                    long pause = count * (random.nextBoolean() ? MILLI / 2 : 10 * MILLI);
                    if (random.nextInt(3) > 0) {
                        at(from + random.nextLong(100 * MILLI), () -> instance.load(until, pause));
                    }
                }
            }
            most = Math.max(most, run(32 * SECOND).most);
        }

        assertThat(most).isLessThan(1.01);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5, 10, 20})
    void shouldExceedASmallLimitByAtMostTwoPermitsForEachInstanceWithWriteThrough(int count) {
        writesThrough = true;
        rate = 20;
        for (int seed = 0; seed < 20; seed++) {
            begin(seed, count);
            for (Instance instance : instances) {
                at(random.nextLong(15 * SECOND), () -> instance.load(30 * SECOND, 20 * MILLI));
            }

            assertThat(run(30 * SECOND).most).as("seed %d", seed).isBetween(0.9, 1.01 + 2.0 * count / (10 * rate));
        }
    }

    @Test
    void shouldSendAtMostTwentyReportsASecondInAFloodOfKeys() {
        writesThrough = true;
        begin(1, 1);
        for (int key = 0; key < 30_000; key++) {
            instances.get(0).limit.forKey("key " + key).tryAcquire();
        }
        at(SECOND / 2, () -> assertThat(commands).isBetween(9L, 11L));

        run(SECOND);

        assertThat(instances.get(0).ledger.bytes()).isZero();
    }

    private void checkAccuracy(int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            begin(seed, 3);
            long end = 25 * SECOND;
            awayFrom = random.nextLong(8 * SECOND, 12 * SECOND); // a leader is killed, and its instance with it
            awayUntil = awayFrom + random.nextLong(20 * MILLI, 150 * MILLI);
            at(0, () -> instances.get(0).load(awayFrom, 200 * MICRO)); // far too many calls
            at(random.nextLong(SECOND), () -> instances.get(1).load(end, 10 * MILLI)); // a few
            at(random.nextLong(SECOND), () -> instances.get(2).load(end, 100 * MICRO));
            Range range = run(end);
            assertThat(instances.get(1).calls)
                    .as("seed %d: wants 100 a second", seed)
                    .isGreaterThan(500);
            assertThat(range.least).isGreaterThan(0.99);
            assertThat(range.most).isLessThan(1.01);
        }
    }
}
