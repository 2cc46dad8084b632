package dev.handover.replication.internal.disposable;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.internal.disposable.NoticeWaits.Wait;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.DisposableGroup.Notice;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RestartRules.State;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A process continues the wait of its predecessors, but only where that is proven (D12). */
class NoticeWaitsTest {
    private static final GroupId GROUP = GroupId.of("billing");
    private static final long WAIT_SECONDS = 35;
    private static final State NOTICED = state(1, 7, new Notice(0, null));
    private static final State LED = state(1, 7, null);

    private final Simulator simulator = new Simulator(1);
    private final OneRecord record = new OneRecord();

    private static State state(long nonce, long number, Notice notice) {
        ReplicaId leader = new ReplicaId(NodeId.of("a"), new UUID(0, 1));
        Configuration led = new Configuration(
                new UUID(1, 1), 1, leader, List.of(leader), 1, 1, new UUID(9, nonce), "test", 0, List.of(), 0);
        return new State(
                new DisposableGroup(new byte[0], SECONDS.toNanos(30), 0, number, notice, 0, null, null),
                new VersionedConfiguration(led, 0));
    }

    private final class Waiter {
        final SimulatedProcess process = simulator.newProcess("waiter");
        final NoticeWaits waits = new NoticeWaits(process, record);
        Wait wait;

        Waiter(State first) {
            read(first);
            process.timers().every(250, MILLISECONDS, waits::advance);
        }

        void read(State now) {
            wait = waits.read(GROUP, now);
        }

        /** Lets a second pass, in which the record is read. */
        long secondsLeft() {
            pass(1);
            return Math.round(wait.leftNanos(SECONDS.toNanos(WAIT_SECONDS), process.nanoTime()) / 1e9) + 1;
        }
    }

    private void pass(int seconds) {
        simulator.sleep(Duration.ofSeconds(seconds));
    }

    /** The last write is about a second before the kill. */
    private void waitAndDie(int processes, int seconds) {
        List<Waiter> waiters =
                Stream.generate(() -> new Waiter(NOTICED)).limit(processes).toList();
        pass(seconds);
        waiters.forEach(one -> one.process.kill());
    }

    @AfterEach
    void close() {
        simulator.close();
    }

    @Test
    void shouldAddSuccessiveWaitsButNotParallelOnes() {
        waitAndDie(3, 11);
        pass(100);
        waitAndDie(3, 11);

        assertThat(new Waiter(NOTICED).secondsLeft()).isBetween(WAIT_SECONDS - 22, WAIT_SECONDS - 18);
    }

    @Test
    void shouldLeaveARunningLeaderTwoPollsToNoticeARollback() {
        waitAndDie(1, 60);

        assertThat(new Waiter(NOTICED).secondsLeft()).isEqualTo(5);
    }

    @Test
    void shouldNotContinueTheWaitForAnotherNoticeOrConfiguration() {
        waitAndDie(1, 21);

        assertThat(new Waiter(state(1, 8, new Notice(0, null))).secondsLeft()).isEqualTo(WAIT_SECONDS);
        assertThat(new Waiter(state(2, 7, new Notice(0, null))).secondsLeft()).isEqualTo(WAIT_SECONDS);
    }

    @Test
    void shouldNotTrustTheAgeOfANoticeThatHasComeBack() {
        waitAndDie(1, 21);
        Waiter sawItsAbsence = new Waiter(LED);
        Waiter sawTheRollback = new Waiter(NOTICED);
        sawTheRollback.waits.rolledBack();

        sawItsAbsence.read(NOTICED);
        sawTheRollback.read(NOTICED);
        pass(10);

        assertThat(sawItsAbsence.secondsLeft()).isEqualTo(WAIT_SECONDS - 10);
        assertThat(sawTheRollback.secondsLeft()).isEqualTo(WAIT_SECONDS - 11);
    }

    @Test
    void shouldRemoveTheAgeOfANoticeThatHasEnded() {
        Waiter waiter = new Waiter(NOTICED);
        pass(21);
        waiter.read(LED);
        pass(3);

        assertThat(new Waiter(NOTICED).secondsLeft()).isEqualTo(WAIT_SECONDS);
    }

    @Test
    void shouldIgnoreARecordOfAnotherFormat() {
        waitAndDie(1, 21);
        record.register.content()[0] = 2;

        assertThat(new Waiter(NOTICED).secondsLeft()).isEqualTo(WAIT_SECONDS);
    }

    @Test
    void shouldStopWritingForANoticeThatStays() {
        new Waiter(NOTICED);
        pass(80);
        int changes = record.changes;
        pass(60);

        assertThat(record.changes).isPositive().isEqualTo(changes);
    }

    private static final class OneRecord implements PolledRegisters {
        Register register = Register.NONE;
        int changes;

        @Override
        public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
            changes++;
            RegisterChange.Decision<T> decision = change.apply(register);
            register = decision.store() ? Register.of(changes, decision.content()) : register;
            return CompletableFuture.completedFuture(decision.result());
        }

        @Override
        public CompletableFuture<Register> read(String name) {
            return CompletableFuture.completedFuture(register);
        }

        @Override
        public Registration observe(String name, Observer observer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Registration observeForLease(String name, LeaseObserver observer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Registration watchRollbacks(Consumer<String> listener) {
            throw new UnsupportedOperationException();
        }
    }
}
