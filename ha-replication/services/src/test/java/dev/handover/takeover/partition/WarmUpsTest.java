package dev.handover.takeover.partition;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarmUpsTest {
    private static final NodeId NODE = NodeId.of("a");

    private final WarmUps warmUps = new WarmUps(SECONDS.toNanos(15));

    private boolean isWarmingUpAt(int second, int inSync) {
        warmUps.update(SECONDS.toNanos(second), Set.of(NODE), Map.of(NODE, inSync), 4);
        return warmUps.isWarmingUp(NODE, SECONDS.toNanos(second));
    }

    @ParameterizedTest
    @CsvSource({"3,12", "5,20", "300,315"})
    void shouldWaitLongerForASlowerInstanceUpToTheLimit(int joined, int warm) {
        isWarmingUpAt(0, 1);

        assertThat(isWarmingUpAt(joined, 4)).isTrue();
        assertThat(isWarmingUpAt(warm - 1, 4)).isTrue();
        assertThat(isWarmingUpAt(warm, 4)).isFalse();
    }

    @Test
    void shouldJudgeEachProcessOnceAndIgnoreItsDowntime() {
        isWarmingUpAt(0, 1);
        assertThat(isWarmingUpAt(2, 4)).isFalse();
        isWarmingUpAt(10, 3);
        assertThat(isWarmingUpAt(20, 4)).as("back in sync").isFalse();

        warmUps.update(SECONDS.toNanos(30), Set.of(), Map.of(), 4);
        isWarmingUpAt(100, 0);

        assertThat(isWarmingUpAt(103, 4)).as("restarted").isTrue();
        assertThat(isWarmingUpAt(112, 4)).isFalse();
    }
}
