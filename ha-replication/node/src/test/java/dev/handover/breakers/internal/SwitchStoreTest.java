package dev.handover.breakers.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.Repetitions;
import dev.handover.coordination.VersionedRecord;
import dev.handover.guard.internal.BreakerSwitch;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SwitchStoreTest {
    private static final Instant NOW = Instant.parse("2027-01-04T08:00:00Z");
    private static final Map<Character, Integer> SECONDS = Map.of('s', 1, 'm', 60, 'h', 3600, 'd', 86_400);

    private final SplittableRandom random = new SplittableRandom(Repetitions.seed());

    private String text(String alphabet) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(6), 0, alphabet.length()).forEach(at -> text.append(alphabet.charAt(at)));
        return text.toString();
    }

    private BreakerSwitch anySwitch() {
        String odd = "a \"\\\n\r{},<ü\u2028\ud83d";
        String duration = random.nextBoolean() ? null : random.nextInt(1, 10_000) + "d";
        return SwitchStore.begin(text(odd), random.nextBoolean(), duration, text(odd), NOW.plusNanos(random.nextInt()));
    }

    private static List<BreakerSwitch> decode(byte[] content) {
        return SwitchStore.decode(Optional.of(new VersionedRecord(content, 0)));
    }

    @Test
    void shouldReadWhatItWritesAndNameTheRemedyForDamage() {
        for (int i = 0; i < 2000; i++) {
            List<BreakerSwitch> all =
                    Stream.generate(this::anySwitch).limit(random.nextInt(4)).toList();
            byte[] content = SwitchStore.encode(all, "nonce");
            assertThat(decode(content)).isEqualTo(all);

            byte[] damaged = Arrays.copyOf(content, 1 + random.nextInt(content.length));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            Throwable failure = catchThrowable(() -> decode(damaged));
            if (failure != null) {
                assertThat(failure).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("replaces it");
            }
        }
    }

    @Test
    void shouldReadADurationOrNameIt() {
        for (int i = 0; i < 2000; i++) {
            int amount = random.nextInt(1, 10_000);
            char unit = "smhd".charAt(random.nextInt(4));
            assertThat(SwitchStore.begin("a", true, amount + "" + unit, "ada", NOW)
                            .until())
                    .isEqualTo(NOW.plusSeconds((long) amount * SECONDS.get(unit)));

            String any = text("019-. smhdx");
            try {
                assertThat(SwitchStore.begin("a", true, any, "ada", NOW).until())
                        .isBetween(NOW.plusSeconds(1), NOW.plus(Duration.ofDays(9999)));
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContainingAll("'" + any + "'", "30m");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "30", "0m", "-1m", "10000s", "1.5h", "30 m", "PT30M", "500ms"})
    void shouldRefuseAnUnclearDuration(String duration) {
        assertThatIllegalArgumentException().isThrownBy(() -> SwitchStore.begin("a", true, duration, "ada", NOW));
    }
}
