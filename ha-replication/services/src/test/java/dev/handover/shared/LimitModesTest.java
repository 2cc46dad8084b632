package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.RedundancyException;
import dev.handover.replication.Command;
import dev.handover.shared.LimitReporter.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
    private long now;
    private long commands;

    private final class Instance implements LimitReporter.Group {
        final long origin = -now - 12_345;
        final LimitReporter desk = new LimitReporter(this);
        final int rank;
        Mode mode;
        boolean confirmed = true;
        boolean hasRoom = true;
        int sent;

        Instance(Mode mode, int rank) {
            this.mode = mode;
            this.rank = rank;
        }

        SharedLimit limit(String name, long permits, Duration per) {
            return new SharedLimit(desk.bucket(name, permits, per.toNanos()), false);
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
                    : CompletableFuture.failedFuture(new RedundancyException("refused"));
        }

        @Override
        public Content.Limits limits() {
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
