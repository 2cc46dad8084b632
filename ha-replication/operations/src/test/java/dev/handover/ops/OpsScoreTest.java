package dev.handover.ops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.NodeScore;
import org.junit.jupiter.api.Test;

class OpsScoreTest {
    @Test
    void shouldExplainAHighScoreOfANodeThatIsNotSlow() {
        OpsItem item = OpsScore.item(new NodeScore(6, false, ""));
        assertThat(item.level()).isEqualTo(OpsLevel.OK);
        assertThat(item.detail()).contains("only if that lasts");
        assertThat(OpsScore.item(new NodeScore(3.9, false, "")).detail()).isEmpty();
        assertThat(OpsScore.item(new NodeScore(6, true, "the disk")).detail()).isEqualTo("the disk");
    }
}
