package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.guard.Guard;
import dev.handover.guard.ServiceStatus;
import dev.handover.guard.ServiceStatus.State;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** The clock is moved by hand, and a check runs when the test says so. */
class DatabaseProbeTest {
    private static final String GOOD = "jdbc:h2:mem:";
    private static final String GONE = "jdbc:h2:mem:gone;IFEXISTS=TRUE;PASSWORD=secret";

    private final JdbcDataSource source = new JdbcDataSource();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private long nanos;
    private final DatabaseProbe probe = new DatabaseProbe(source, "billing", () -> nanos, checks::add);

    private ServiceStatus after(int seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        return probe.status(true);
    }

    private ServiceStatus check(String url) {
        source.setURL(url);
        after(1);
        checks.remove().run();
        return after(0);
    }

    @Test
    void shouldBeDownAfterTwoFailuresInARowAndShowNoMessageOfTheDriver() {
        assertThat(check(GOOD).state()).isEqualTo(State.UP);
        assertThat(check(GONE).state()).isEqualTo(State.UP);
        assertThat(check(GOOD).state()).isEqualTo(State.UP);
        assertThat(check(GONE).state()).isEqualTo(State.UP);
        assertThat(check(GONE).state()).isEqualTo(State.DOWN);
        assertThat(after(0).detail()).matches("it does not answer: \\w+Exception \\d+");
        assertThat(check(GOOD).state()).isEqualTo(State.UP);
        assertThat(after(31).state()).isEqualTo(State.UNKNOWN);
    }

    @Test
    void shouldBeDownWhileChecksHangAndOccupyFewThreads() {
        source.setURL(GOOD);
        assertThat(after(0).state()).isEqualTo(State.UNKNOWN);
        assertThat(after(4).state()).isEqualTo(State.UNKNOWN);
        for (int i = 0; i < 100; i++) {
            assertThat(after(1).state()).isEqualTo(State.DOWN);
        }
        assertThat(checks).hasSize(4);

        checks.remove().run();
        assertThat(after(0).state()).isEqualTo(State.UP);
    }

    @Test
    void shouldNotBeDownWhileTransactionsHaveAllConnections() {
        after(0);
        for (int i = 0; i < 100; i++) {
            probe.answered();
            assertThat(after(1).state()).isEqualTo(State.UP);
        }
    }

    @Test
    void shouldCheckLessOftenIfItIsNotCritical() {
        source.setURL(GOOD);
        int made = 0;
        for (int second = 0; second < 60; second++, nanos += TimeUnit.SECONDS.toNanos(1)) {
            probe.status(false);
            for (; !checks.isEmpty(); made++) {
                checks.remove().run();
            }
        }
        assertThat(made).isEqualTo(12);
    }

    @Test
    void shouldFollowTheGuardOfTheFence() {
        source.setURL(GOOD);
        Guard guard = Guard.named("database").critical().build();
        JdbcFence plain = new JdbcFence(source, "billing");
        guard.circuitBreaker().orElseThrow().transitionToForcedOpenState();

        assertThat(plain.isCritical()).isFalse();
        assertThat(plain.critical().rerunningWork(2).isCritical()).isTrue();
        assertThat(plain.guardedBy(guard).isCritical()).isTrue();
        assertThat(plain.guardedBy(guard).serviceStatus().state()).isEqualTo(State.DOWN);
    }
}
