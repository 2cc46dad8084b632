package dev.handover.replication.internal.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Answers that differ in anything give another digest. */
class AnswerDigestTest {
    private static long digest(byte[]... answers) {
        AnswerDigest digest = new AnswerDigest();
        digest.begin();
        for (byte[] answer : answers) {
            digest.add(answer);
        }
        return digest.value();
    }

    @Test
    void shouldTellEveryBitAndLengthApart() {
        Set<Long> seen = new HashSet<>();
        int count = 0;
        for (int length = 0; length <= 100; length++) {
            byte[] answer = new byte[length];
            assertThat(seen.add(digest(answer))).as("zeros of length " + length).isTrue();
            count++;
            for (int bit = 0; bit < 8 * length; bit++) {
                answer[bit >> 3] ^= (byte) (1 << (bit & 7));
                seen.add(digest(answer));
                answer[bit >> 3] ^= (byte) (1 << (bit & 7));
                count++;
            }
        }
        assertThat(seen).hasSize(count);
    }

    @Test
    void shouldTellOrderAndRejectionsApart() {
        byte[] one = {1};
        byte[] two = {2};
        assertThat(digest(one, two)).isNotEqualTo(digest(two, one)).isNotEqualTo(digest(new byte[] {1, 2}));
        AnswerDigest rejected = new AnswerDigest();
        rejected.addRejection();
        assertThat(rejected.value()).isNotZero().isNotEqualTo(digest(new byte[0]));
        assertThat(digest(new byte[0], one)).isNotEqualTo(digest(one, new byte[0]));
    }
}
