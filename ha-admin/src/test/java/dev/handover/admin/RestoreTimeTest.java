package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTimeTest {
    private static final Instant TIME = Instant.parse("2026-12-01T10:15:00Z");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-01T10:15Z",
                "2026-12-01t10:15:00.000000000z",
                "2026-12-01T11:15:00.000+01:00",
                "2026-12-01T11:15+01",
                "2026-12-01 10:15 UTC",
                " 2026-12-01 10:15:00 GMT ",
                "2026-12-01 11:15:00 +0100",
                "2026-12-01 11:15:00,000 +01:00",
                "2026-12-01 06:45:00 -0330",
                "2026-12-01, 11:15:00 GMT+1",
                "2026-12-01 15:45:00 UTC+5:30"
            })
    void shouldTakeEachFormOfATime(String text) {
        assertThat(RestoreTime.parse(text, TIME)).isEqualTo(TIME);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-12-01 10:15:00, has no time zone",
        "2026-12-01T10:16Z, is in the future",
        "2026-11-31T10:15Z, neither an index nor a time",
        "2026-12-01 10:15 +2500, neither an index nor a time",
        "12/1/2026 10:15 UTC, neither an index nor a time"
    })
    void shouldRefuseWhatIsNoCertainTime(String text, String reason) {
        assertThatThrownBy(() -> RestoreTime.parse(text, TIME)).hasMessageContainingAll(text, reason);
    }
}
