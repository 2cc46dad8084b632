package dev.handover.replication.site.internal;

import static dev.handover.Configuration.EPOCHS_PER_TURN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TurnsTest {
    @Test
    void shouldKeepTheTokensOfOneSite() {
        assertThat(Turns.firstToken(1)).isEqualTo(4_294_967_296L);
        assertThat(Turns.firstToken(999_999_999)).isEqualTo(999_999_999L << 32);
    }

    @Test
    void shouldLeaveRoomForTokensBetweenTheEpochsOfEveryTurn() {
        long before = Turns.firstToken(EPOCHS_PER_TURN - 1);
        for (long turn = 1; turn <= Turns.MAX_SWITCHES + 96; turn++) {
            for (long number : new long[] {0, 1, 1_000_000, 1_000_001, 2_000_000}) {
                long first = Turns.firstToken(turn * EPOCHS_PER_TURN + number);
                assertThat(first).as("turn %d, number %d", turn, number).isGreaterThan(before + 500_000_000);
                before = first;
            }
        }
    }

    @Test
    void shouldNeitherFallNorOverflowBeyondTheLimits() {
        assertThat(Turns.firstToken(2 * EPOCHS_PER_TURN - 1)).isLessThan(Turns.firstToken(2 * EPOCHS_PER_TURN));
        assertThat(Turns.firstToken(Long.MAX_VALUE)).isEqualTo(Turns.firstToken(4097 * EPOCHS_PER_TURN - 1));
    }
}
