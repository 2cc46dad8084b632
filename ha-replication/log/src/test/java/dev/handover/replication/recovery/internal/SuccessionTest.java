package dev.handover.replication.recovery.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SuccessionTest {
    private static final UUID FIRST = UUID.fromString("0f0c6f0e-1111-8222-bfff-ffffffffffff");
    private static final UUID STRANGER = UUID.fromString("91aa6f0e-1111-4222-8000-000000000001");

    @Test
    void shouldReplaceOnlyEarlierIdsOfTheSameFamily() {
        UUID second = Succession.after(FIRST, 1, STRANGER);
        UUID third = Succession.after(second, 2, FIRST);

        assertThat(Succession.replaces(third, FIRST) && Succession.replaces(third, second))
                .isTrue();
        assertThat(Succession.replaces(second, third)).isFalse();
        assertThat(Succession.replaces(FIRST, second)).isFalse();
        assertThat(Succession.replaces(third, STRANGER)).isFalse();
        assertThat(Succession.replaces(Succession.after(third, 2, STRANGER), third))
                .isFalse();
        assertThat(third.version()).as("decides about the spare replica").isEqualTo(FIRST.version());
    }

    @Test
    void shouldRiseWithAnyClock() {
        assertThat(Succession.nextGeneration(7, Instant.parse("2026-01-01T00:01:00Z")))
                .isEqualTo(60);
        assertThat(Succession.nextGeneration(7, Instant.EPOCH)).isEqualTo(8);
        assertThat(Succession.nextGeneration(7, Instant.parse("2200-01-01T00:00:00Z")))
                .isEqualTo(8);
    }
}
