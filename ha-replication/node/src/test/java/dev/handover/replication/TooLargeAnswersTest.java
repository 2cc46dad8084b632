package dev.handover.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.internal.calls.OversizedReply;
import dev.handover.replication.internal.node.AdminText;
import dev.handover.replication.protocol.internal.Message.Reply;
import dev.handover.replication.protocol.internal.Message.Status;
import org.junit.jupiter.api.Test;

class TooLargeAnswersTest {
    @Test
    void shouldReplaceAResultUnderAnotherTag() {
        long tag = 1L << 62 | 7;
        Reply original = new Reply(tag, Status.APPLIED, new byte[8], 12);

        Reply replacement = OversizedReply.of(original, 5);

        assertThat(replacement.tag()).isNotIn(tag, -1);
        assertThat(OversizedReply.is(original)).isFalse();
        assertThat(OversizedReply.tagOf(replacement)).isEqualTo(tag);
        assertThat(OversizedReply.exception("[g b]", replacement))
                .hasMessageContainingAll("was applied at index 12", "has 8 bytes", "at most 5");
    }

    @Test
    void shouldCutOnlyTheLongLinesOfAnAnswerToATool() {
        String status = "role=FAULTED\nfault=" + "\u20ac".repeat(20_000) + "\nfailedIndex=3";

        String fitted = AdminText.fitted(status, 10_000);

        assertThat(fitted.getBytes(UTF_8).length).isLessThanOrEqualTo(10_000);
        assertThat(fitted)
                .startsWith("role=FAULTED\nfault=\u20ac")
                .endsWith("see the node's log)\nfailedIndex=3")
                .contains("at most 10000");
        assertThat(AdminText.fitted(status, 100_000)).isSameAs(status);
    }
}
