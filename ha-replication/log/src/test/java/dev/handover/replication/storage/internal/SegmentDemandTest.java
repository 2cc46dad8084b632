package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SegmentDemandTest {
    private static final long SECOND = 1_000_000_000;

    private final SegmentDemand demand = new SegmentDemand();

    private void begin(int count, long nowNanos) {
        for (int i = 0; i < count; i++) {
            demand.begun(nowNanos);
        }
    }

    @Test
    void shouldKeepAsManyAsWereBegunSinceTheLastRelease() {
        begin(5, 0);
        assertThat(demand.released(5, 100 * SECOND)).isEqualTo(6);
        begin(2, 200 * SECOND);
        assertThat(demand.released(5, 300 * SECOND)).isEqualTo(3);
    }

    @Test
    void shouldKeepThemAllIfTheyAreReleasedInParts() {
        begin(12, 0);
        assertThat(demand.released(8, SECOND)).isEqualTo(13);
        begin(1, 2 * SECOND);
        assertThat(demand.released(0, 3 * SECOND)).isEqualTo(14);
        assertThat(demand.released(4, 4 * SECOND)).isEqualTo(14);
        assertThat(demand.released(1, 21 * SECOND)).as("12 are forgotten").isEqualTo(2);
    }
}
