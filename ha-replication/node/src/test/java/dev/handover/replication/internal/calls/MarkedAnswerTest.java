package dev.handover.replication.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.CommandRejectedException;
import dev.handover.HandoverException.Retry;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** An answer is the state machine's bytes, whatever they are, or a rejection. */
class MarkedAnswerTest {
    private static final byte[] REJECTION = MarkedAnswer.of(new CommandRejectedException("köln is no number"));

    @Test
    void shouldKeepOrdinaryAnswersAsTheyAre() {
        for (int length = 0; length < 40; length++) {
            byte[] answer = new byte[length];
            Arrays.fill(answer, (byte) length);
            assertThat(MarkedAnswer.of(answer)).isSameAs(answer);
            assertThat(MarkedAnswer.answer(answer)).isSameAs(answer);
            assertThat(MarkedAnswer.rejection(answer)).isNull();
        }
    }

    @Test
    void shouldGiveTheRejectionBackWithItsReason() {
        CommandRejectedException rejection = MarkedAnswer.rejection(REJECTION);
        assertThat(rejection).hasMessage("köln is no number");
        assertThat(rejection.retry()).isEqualTo(Retry.NEVER);
    }

    @Test
    void shouldGiveBackAnswersThatLookLikeRejections() {
        for (int length = 1; length <= REJECTION.length; length++) { // an echo, whole or cut
            byte[] answer = Arrays.copyOf(REJECTION, length);
            byte[] kept = MarkedAnswer.of(answer);
            assertThat(MarkedAnswer.rejection(kept)).isNull();
            assertThat(MarkedAnswer.answer(kept)).isEqualTo(answer);
        }
        byte[] twice = MarkedAnswer.of(MarkedAnswer.of(REJECTION));
        assertThat(MarkedAnswer.answer(MarkedAnswer.answer(twice))).isEqualTo(REJECTION);
    }

    @Test
    void shouldCutAVeryLongReason() {
        CommandRejectedException rejection =
                MarkedAnswer.rejection(MarkedAnswer.of(new CommandRejectedException("x".repeat(1 << 20))));
        assertThat(rejection).hasMessage("x".repeat(MarkedAnswer.MAX_REASON));
    }
}
