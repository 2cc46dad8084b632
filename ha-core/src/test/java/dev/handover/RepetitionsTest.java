package dev.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RepetitionsTest {

    @ParameterizedTest
    @CsvSource({"0, 20", "0.01, 20", "0.1, 100", "1, 1000", "2.5, 2500"})
    void shouldScaleButNeverRepeatLessThanTheGate(String scale, int expected) {
        assertThat(Repetitions.scaled(20, 1000, scale)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "0,5", "NaN"})
    void shouldRefuseAScaleThatIsNoNumber(String scale) {
        assertThatThrownBy(() -> Repetitions.scaled(20, 1000, scale))
                .hasMessageContaining("handover.test.scale is '" + scale + "'");
    }
}
