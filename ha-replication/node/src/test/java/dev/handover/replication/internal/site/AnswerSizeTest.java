package dev.handover.replication.internal.site;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnswerSizeTest {
    private static final long MILLI = 1_000_000;

    private final AnswerSize size = new AnswerSize();
    private long now;

    /** Sends an answer over a link, and returns the milliseconds until the next question. */
    private long send(long bytes, long bytesPerSecond, long roundTripMillis) {
        size.sent(bytes, now);
        long millis = roundTripMillis + bytes * 1000 / bytesPerSecond;
        now += millis * MILLI;
        return millis;
    }

    @ParameterizedTest
    @CsvSource({"100000, 80", "250000, 300", "1000000, 80", "4000000, 1"})
    void shouldFillASlowLinkWithoutKeepingReportsWaiting(long bytesPerSecond, long roundTripMillis) {
        for (int i = 0; i < 10; i++) {
            send(size.next(now), bytesPerSecond, roundTripMillis);
        }
        assertThat(send(size.next(now), bytesPerSecond, roundTripMillis)).isBetween(650L, 850L);
    }

    @Test
    void shouldFollowALinkThatBecomesSlowAndFastAgain() {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 8; i++) {
                send(size.next(now), 100_000_000, 80);
            }
            assertThat(size.next(now)).isEqualTo(AnswerSize.MAX_BYTES);

            send(AnswerSize.MAX_BYTES, 10_000, 80);
            assertThat(size.next(now)).isEqualTo(AnswerSize.MIN_BYTES);
        }
    }

    @Test
    void shouldLearnNothingFromSmallAnswers() {
        send(100, 100_000_000, 80);
        assertThat(size.next(now)).isEqualTo(AnswerSize.FIRST_BYTES);
        send(100, 100_000_000, 5000);
        assertThat(size.next(now)).isEqualTo(AnswerSize.FIRST_BYTES);
    }
}
