package dev.handover.continuity.internal.profile;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.coordination.VersionedRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProfileCodecTest {
    private static final NodeId A = NodeId.of("a");
    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");

    private static Profile profile(String text, List<Risk> risks, Map<String, String> parts) {
        return new Profile(
                A,
                false,
                NOW,
                NOW.plusSeconds(1),
                text,
                "v" + text,
                "h" + text,
                "m" + text,
                "z" + text,
                "a" + text,
                "d" + text,
                List.of(GroupId.of("g"), GroupId.of("h")),
                300,
                "s" + text,
                true,
                "o" + text,
                risks,
                new TreeMap<>(parts));
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(30); i > 0; i--) {
            text.append(
                    random.nextBoolean() ? "\"\\\n\r{}, ".charAt(random.nextInt(8)) : (char) random.nextInt(1 << 16));
        }
        return text.toString();
    }

    @Test
    void shouldReadWhatItWritesAndSurviveDamage() {
        Random random = new Random(45);
        for (int i = 0; i < 300; i++) {
            Risk risk = new Risk(
                    Risk.Kind.values()[i % Risk.Kind.values().length],
                    Risk.Severity.values()[i % 3],
                    text(random),
                    text(random),
                    text(random),
                    i % 2 == 0 ? null : NOW);
            Profile profile = profile(text(random), List.of(risk), Map.of("part", text(random)));

            byte[] stored = ProfileCodec.encode(profile, name -> fail(name + " was left out"));
            assertThat(ProfileCodec.decode(stored)).isEqualTo(profile);

            stored[random.nextInt(stored.length)] = (byte) random.nextInt();
            VersionedRecord damaged = new VersionedRecord(Arrays.copyOf(stored, random.nextInt(2 * stored.length)), 0);
            ClusterReader.decoded(A, damaged)
                    .ifPresent(read -> assertThat(read.node()).isEqualTo(A));
        }
    }

    @Test
    void shouldIgnoreWhatALaterReleaseAdds() {
        Profile read = ProfileCodec.decode(
                """
                {"node":"a","started":1,"written":2,"host":"h","planet":"mars"}
                {"forecast":{"nested":[1.5]}}
                {"risk":"meteor","severity":"fatal","subject":"s","problem":"p","remedy":"r","odds":3}
                """
                        .getBytes(US_ASCII));

        assertThat(read.host()).isEqualTo("h");
        assertThat(read.risks()).containsExactly(new Risk(Risk.Kind.OTHER, Risk.Severity.WARNING, "s", "p", "r"));
    }

    @Test
    void shouldLeaveOutTheLargestPartOfAProfileThatIsTooLarge() {
        List<String> leftOut = new ArrayList<>();
        Map<String, String> parts = Map.of("large", "x".repeat(ProfileCodec.MAX_BYTES), "small", "y");

        byte[] stored = ProfileCodec.encode(profile("\u00e4".repeat(100_000), List.of(), parts), leftOut::add);

        assertThat(stored.length).isLessThanOrEqualTo(ProfileCodec.MAX_BYTES);
        assertThat(leftOut).containsExactly("part large");
        assertThat(ProfileCodec.decode(stored).parts()).containsOnlyKeys("small");
    }
}
