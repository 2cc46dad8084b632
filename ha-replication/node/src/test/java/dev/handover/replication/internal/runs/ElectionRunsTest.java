package dev.handover.replication.internal.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.TestEnvironment;
import dev.handover.replication.Simulated;
import dev.handover.replication.internal.runs.Move.Calls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Simulated
class ElectionRunsTest {
    private ElectionRuns runs;
    private Move ofColour;

    @BeforeEach
    void begin() {
        runs = new ElectionRuns(TestEnvironment.current(), () -> ofColour, () -> {});
    }

    private ElectionRuns.Run tick(String job) {
        return runs.begin(Calls.TICKS, job, false, () -> {});
    }

    private static void pass(long seconds) throws InterruptedException {
        TestEnvironment.current().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASE", "PREFERENCE", "BALANCE"})
    void shouldAdmitOtherRunsUntilThoseThatTheMoveFoundHaveReturned(Move move) {
        ElectionRuns.Run found = tick("billing");
        ofColour = move == Move.RELEASE ? move : null;
        assertThat(runs.delays(move, 0)).isTrue();
        ElectionRuns.Run neighbour = tick("poll");

        CompletableFuture<Void> stored = new CompletableFuture<>();
        found.closeAfter(stored);
        assertThat(tick("billing")).isNull();
        stored.complete(null);
        assertThat(runs.delays(move, 0)).isTrue();

        neighbour.close();
        assertThat(runs.delays(move, 0)).isFalse();
        assertThat(tick("poll")).isNull();
    }

    @Test
    void shouldKeepTheWaitOfAReleaseThatDoesNotAskAgain() throws InterruptedException {
        ElectionRuns.Run found = tick("billing");
        ofColour = Move.RELEASE;
        assertThat(runs.isFinishing()).isTrue();
        pass(10);
        ElectionRuns.Run neighbour = tick("poll");
        found.close();
        pass(10);

        assertThat(tick("billing")).isNull();
        neighbour.close();
        assertThat(runs.isFinishing()).isFalse();
        ofColour = null;
        assertThat(tick("billing")).isNotNull();
    }

    @Test
    void shouldNeitherAwaitNorAdmitTheRunsOfARejectedVersion() {
        tick("billing");
        ofColour = Move.REJECTION;
        assertThat(runs.delays(Move.PREFERENCE, 0)).isFalse();
        assertThat(tick("poll")).isNull();
    }

    @Test
    void shouldAdmitRunsAgainWhenAMoveIsGivenUp() throws InterruptedException {
        runs.delays(Move.PREFERENCE, 0);
        assertThat(runs.admits(Calls.TICKS)).isFalse();
        assertThat(runs.admits(Calls.SCHEDULED))
                .as("the application's call, which would be lost")
                .isTrue();
        pass(3);
        assertThat(runs.admits(Calls.TICKS)).isTrue();
    }

    @Test
    void shouldDelayBalancingForAnHour() throws InterruptedException {
        runs.begin(() -> {});
        for (int minute = 0; minute <= 60; minute++) {
            assertThat(runs.delays(Move.BALANCE, TimeUnit.MINUTES.toNanos(1))).isEqualTo(minute < 60);
            pass(60);
        }
    }
}
