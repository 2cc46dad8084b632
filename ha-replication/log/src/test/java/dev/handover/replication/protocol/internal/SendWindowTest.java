package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R35: how many commands of 20 KB a sender may have in flight. */
class SendWindowTest {
    private static final int BYTES = 20_000;
    private static final int CALLERS = 200;
    private static final int LEAST = 25;

    private final SendWindow window = new SendWindow();
    private long now;

    /** Sends what fits, and returns how many that were. */
    private int roundTrip(int commands, long millis) {
        int sent = 0;
        while (sent < commands && window.hasRoomFor(BYTES, now)) {
            window.sent(BYTES);
            sent++;
        }
        long sentNanos = now;
        now += millis * 1_000_000;
        for (int i = 0; i < sent; i++) {
            window.answered(BYTES, sentNanos, now);
        }
        return sent;
    }

    @ParameterizedTest
    @CsvSource({"150, " + CALLERS, "290, " + CALLERS, "400, " + LEAST})
    void shouldOpenAgainAfterTheDatabaseHasBecomeSomewhatSlower(int millis, int expected) {
        roundTrip(1, 1);

        for (int i = 0; i < 5; i++) {
            roundTrip(CALLERS, millis);
        }

        assertThat(roundTrip(CALLERS, millis)).isEqualTo(expected);
    }

    @Test
    void shouldNotGrowBeforeItWasFullEvenIfTheClockIsNegative() {
        now = Long.MIN_VALUE / 2;

        for (int i = 0; i < 100; i++) {
            roundTrip(10, 1);
        }

        assertThat(roundTrip(CALLERS, 1)).isEqualTo(LEAST);
    }
}
