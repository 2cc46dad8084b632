package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.RedundancyException;
import dev.handover.Tier;
import dev.handover.replication.Command;
import dev.handover.shared.LimitReporter.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Rate limits in each state of an instance, and with changing numbers, in simulated time. */
class LimitModesTest {
    private static final long MILLI = 1_000_000;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final SharedMachine machine = new SharedMachine();
    private final TreeMap<Long, List<Runnable>> timers = new TreeMap<>();
    private final List<Instance> instances = new ArrayList<>();
    /** Reused, because the stack traces of a million refusals take many seconds. */
    private final RedundancyException refusal = new RedundancyException("refused");

    private long now;
    private long commands;

    private final class Instance implements BurstLedger.Group {
        final long origin = -now - 12_345;
        final LimitReporter desk = new LimitReporter(this);
        final BurstLedger ledger = new BurstLedger(this, desk);
        final int rank;
        Mode mode;
        boolean confirmed = true;
        boolean hasRoom = true;
        int sent;

        Instance(Mode mode, int rank) {
            this.mode = mode;
            this.rank = rank;
            instances.add(this);
        }

        SharedLimit limit(String name, long permits, Duration per) {
            return new SharedLimit(desk.bucket(name, permits, per.toNanos()), ledger);
        }

        @Override
        public long nanoTime() {
            return origin + now;
        }

        @Override
        public long timeMillis() {
            return 1 + now / MILLI;
        }

        @Override
        public void after(long nanos, Runnable task) {
            timers.computeIfAbsent(now + Math.max(1, nanos), time -> new ArrayList<>())
                    .add(task);
        }

        @Override
        public CompletableFuture<byte[]> send(Request.Use use) {
            sent++;
            return mode == Mode.REPORTING
                    ? CompletableFuture.completedFuture(
                            machine.apply(new Command(++commands, 1, timeMillis(), use.toBytes())))
                    : CompletableFuture.failedFuture(refusal);
        }

        @Override
        public CompletableFuture<?> apply(BurstReport report) {
            sent++;
            instances.forEach(instance -> instance.ledger.applying(report));
            machine.apply(new Command(++commands, 1, timeMillis(), new Request.UseBursts(report).toBytes()));
            instances.forEach(instance -> instance.desk.newest());
            return CompletableFuture.completedFuture(true);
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
            return new LimitReporter.Share(mode, 3, rank, origin);
        }

        @Override
        public boolean hasRoom() {
            return hasRoom;
        }

        @Override
        public void startConfirmations() {}

        @Override
        public boolean isConfirmed(long nanos) {
            return confirmed;
        }
    }

    private void pass(Duration time) {
        long end = now + time.toNanos();
        while (!timers.isEmpty() && timers.firstKey() <= end) {
            now = timers.firstKey();
            timers.remove(now).forEach(Runnable::run);
        }
        now = end;
    }

    /** Asks each limit for a permit 10,000 times during this time, and returns how many were given. */
    private long take(Duration time, List<SharedLimit> limits) {
        long given = 0;
        for (int i = 0; i < 10_000; i++) {
            given += limits.stream().filter(SharedLimit::tryAcquire).count();
            pass(time.dividedBy(10_000));
        }
        return given;
    }

    private List<SharedLimit> three(Mode mode, long permits, Duration per) {
        return List.of(0, 1, 2).stream()
                .map(rank -> new Instance(mode, rank).limit("l", permits, per))
                .toList();
    }

    private List<SharedLimit> threeForKey(Mode mode) {
        return three(mode, 100, SECOND).stream()
                .map(limit -> limit.withBurst(30).forKey("ann"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN, 0, 0", "FOLLOWING, 1020, 1031", "REFUSING, 1020, 1031", "REPORTING, 1020, 1035"})
    void shouldGiveAKeyItsRateAndItsBurstInEveryMode(Mode mode, long least, long most) {
        assertThat(take(Duration.ofSeconds(10), threeForKey(mode))).isBetween(least, most);
        assertThat(instances).allMatch(instance -> instance.sent > 0 == (mode == Mode.REPORTING));
        pass(SECOND);
        assertThat(instances).allMatch(instance -> instance.ledger.bytes() == 0);
        assertThat(timers).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REPORTING", "REFUSING", "FOLLOWING"})
    @Tag(Tier.SLOW)
    @Tag(Tier.EXTENDED)
    void shouldGrantAfterTheNamedWaitInEveryMode(Mode mode) {
        SharedLimit plain = new Instance(mode, 2).limit("l", 7, HOUR);
        for (SharedLimit limit : List.of(plain, plain.withBurst(9), plain.forKey("ann"))) {
            for (int permits : new int[] {1, 1, 2, 5, 1}) {
                SharedLimit.Decision decision = limit.decide(permits);
                while (decision.granted()) {
                    decision = limit.decide(permits);
                }
                pass(decision.retryAfter().minusMillis(100));
                assertThat(limit.tryAcquire(permits)).as("%s, too early", limit).isFalse();
                pass(Duration.ofMillis(100));
                assertThat(limit.tryAcquire(permits)).as("%s", limit).isTrue();
            }
        }
    }

    @Test
    void shouldDivideOnAFollowingSiteWhatTheLeadingOneLeavesOfAKey() {
        SharedLimit leading = threeForKey(Mode.REPORTING).get(0);
        List<SharedLimit> following = threeForKey(Mode.FOLLOWING);
        long given = 0;
        for (int millis = 0; millis < 10_000; millis++) {
            if (millis % 20 == 0) {
                assertThat(leading.tryAcquire()).isTrue();
            }
            given += following.stream().filter(SharedLimit::tryAcquire).count();
            pass(Duration.ofMillis(1));
        }
        assertThat(given).isBetween(490L, 540L);
    }

    @Test
    void shouldNotChargeAKeyAfterATakeOverForWhatWasRefilledBefore() {
        List<SharedLimit> limits = threeForKey(Mode.FOLLOWING);
        take(Duration.ofMinutes(1), limits);
        instances.forEach(instance -> instance.mode = Mode.REPORTING);
        assertThat(take(Duration.ofSeconds(10), limits)).isBetween(990L, 1035L);
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveAKeyAStrictPermitOnlyWithAConfirmedCopyAndReports(Mode mode) {
        Instance instance = new Instance(mode, 0);
        SharedLimit strict = instance.limit("l", 1, HOUR).strict().forKey("ann");
        instance.confirmed = false;
        assertThat(strict.decide()).isEqualTo(new SharedLimit.Decision(false, 0, SECOND));
        instance.confirmed = true;
        assertThat(strict.tryAcquire()).isEqualTo(mode == Mode.REPORTING);
    }

    @Test
    void shouldRefillAKeyAtTheRateOfNewNumbers() {
        Instance instance = new Instance(Mode.REPORTING, 0);
        assertThat(instance.limit("l", 10, DAY).forKey("ann").tryAcquire(10)).isTrue();
        pass(SECOND);
        SharedLimit raised = instance.limit("l", 10, SECOND).forKey("ann");
        SharedLimit.Decision refused = raised.decide();
        assertThat(refused.retryAfter()).isBetween(Duration.ofMillis(90), Duration.ofMillis(100));
        pass(refused.retryAfter());
        assertThat(raised.tryAcquire()).isTrue();
        pass(Duration.ofMillis(20));

        SharedLimit lowered = instance.limit("l", 2, HOUR).forKey("ann");
        assertThat(take(Duration.ofMinutes(59), List.of(lowered))).isOne();
    }

    @Test
    void shouldDeductAtMostTwentyBursts() {
        List<SharedLimit> many = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            many.add(new Instance(Mode.REPORTING, 0).limit("l", 1, HOUR).forKey("ann"));
        }
        assertThat(many).allMatch(SharedLimit::tryAcquire);
        pass(SECOND);
        assertThat(many.get(0).decide().retryAfter()).isBetween(HOUR.multipliedBy(19), HOUR.multipliedBy(20));
    }

    @Test
    void shouldGiveNothingBeforeTheInstanceWasInSync() {
        assertThat(take(SECOND, three(Mode.UNKNOWN, 100, SECOND))).isZero();
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWING, 100, 990, 1010", "REFUSING, 100, 990, 1010", "FOLLOWING, 1, 9, 10", "REFUSING, 1, 9, 10"})
    void shouldHoldFromTheFirstMomentWithoutReports(Mode mode, long permits, long least, long most) {
        assertThat(take(Duration.ofSeconds(10), three(mode, permits, SECOND))).isBetween(least, most);
    }

    @Test
    void shouldDivideOnAFollowingSiteWhatTheLeadingOneLeaves() {
        SharedLimit leading = new Instance(Mode.REPORTING, 0).limit("l", 100, SECOND);
        List<SharedLimit> following = three(Mode.FOLLOWING, 100, SECOND);
        take(Duration.ofSeconds(10), following);
        long given = 0;
        for (int millis = 0; millis < 10_000; millis++) {
            if (millis % 20 == 0) {
                assertThat(leading.tryAcquire()).isTrue();
            }
            given += following.stream().filter(SharedLimit::tryAcquire).count();
            pass(Duration.ofMillis(1));
        }
        assertThat(given).isBetween(450L, 510L);
    }

    @Test
    void shouldSendNothingOnAFollowingSiteAndGoOnAfterATakeOver() {
        Instance instance = new Instance(Mode.FOLLOWING, 0);
        List<SharedLimit> limit = List.of(instance.limit("l", 1, SECOND));
        take(Duration.ofMinutes(1), limit);
        assertThat(instance.sent).isZero();
        instance.mode = Mode.REPORTING;
        assertThat(take(Duration.ofSeconds(10), limit)).isBetween(7L, 10L);
    }

    @Test
    void shouldRestOnAFollowingSiteWhenNoLimitIsUsedUp() {
        assertThat(new Instance(Mode.FOLLOWING, 0).limit("l", 1, SECOND).tryAcquire())
                .isTrue();
        pass(Duration.ofSeconds(4));
        assertThat(timers).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveAStrictPermitOnlyWithAConfirmedCopyAndReports(Mode mode) {
        Instance instance = new Instance(mode, 0);
        SharedLimit strict = instance.limit("l", 1, HOUR).strict();
        instance.confirmed = false;
        assertThat(strict.tryAcquire()).isFalse();
        instance.confirmed = true;
        assertThat(strict.tryAcquire()).isEqualTo(mode == Mode.REPORTING);
    }

    @ParameterizedTest
    @CsvSource({"100, 1, 10, 890, 1010", "10, 60, 600, 98, 100"})
    void shouldApplyAHigherLimitAtOnce(long permits, long perSeconds, long seconds, long least, long most) {
        assertThat(new Instance(Mode.REPORTING, 0).limit("l", 1, DAY).tryAcquire())
                .isTrue();
        pass(SECOND);
        List<SharedLimit> raised = three(Mode.REPORTING, permits, Duration.ofSeconds(perSeconds));
        assertThat(take(Duration.ofSeconds(seconds), raised.subList(0, 1))).isBetween(least, most);
    }

    @Test
    void shouldApplyALowerLimitAtOnce() {
        take(SECOND, three(Mode.REPORTING, 1000, SECOND));
        List<SharedLimit> lowered = three(Mode.REPORTING, 1, HOUR);
        assertThat(take(Duration.ofMinutes(59), lowered.subList(0, 1))).isOne();
        assertThat(lowered.get(1).tryAcquire()).isFalse();
    }

    @Test
    void shouldNotTakeItsOwnUptimeForTheTimeOfTheLimits() {
        SharedLimit old = new Instance(Mode.REPORTING, 0).limit("l", 1, DAY);
        pass(DAY.multipliedBy(10));
        assertThat(new Instance(Mode.REPORTING, 1).limit("l", 1, DAY).tryAcquire())
                .isTrue();
        pass(HOUR);
        assertThat(old.tryAcquire()).isFalse();
        pass(DAY);
        assertThat(old.tryAcquire()).isTrue();
    }

    @Test
    void shouldRefuseANewLimitWithoutMemoryUntilAnOldOneCanBeForgotten() {
        Instance instance = new Instance(Mode.REPORTING, 0);
        assertThat(instance.limit("old", 1, SECOND).tryAcquire()).isTrue();
        pass(SECOND.multipliedBy(2));
        instance.hasRoom = false;
        assertThat(instance.limit("new", 1, SECOND).tryAcquire()).isFalse();
        assertThat(instance.limit("old", 1, SECOND).tryAcquire()).isTrue();
        pass(HOUR);
        assertThat(instance.limit("new", 1, SECOND).tryAcquire()).isTrue();
        pass(SECOND);
        assertThat(machine.content().limits().all().size()).isOne();
    }
}
