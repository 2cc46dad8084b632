package dev.handover.replication.internal.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.internal.releases.CheckMessage.Question;
import dev.handover.replication.internal.releases.CheckMessage.Verdict;
import dev.handover.replication.internal.releases.CheckMessage.Veto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CheckMessageTest {
    @Test
    void shouldKeepItsFormat() {
        assertThat(hex(new Question(7, List.of(new byte[] {9}))))
                .isEqualTo("01" + "0000000000000007" + "0001" + "0000000109");
        assertThat(hex(new Verdict(7, Veto.WAIVED, new Build("a", "b"), Map.of(3, "c"))))
                .isEqualTo("02" + "0000000000000007" + "01" + "000161" + "000162" + "0001" + "0003000163");
        Verdict partly = new Verdict(7, Veto.WAIVED, new Build("a", "b"), Map.of(3, "c"), Map.of(3, new byte[] {9}));
        assertThat(hex(CheckMessage.decode(partly.encode().data())))
                .as("the last release ignores the known parts, and refuses the command")
                .isEqualTo(hex(new Verdict(7, Veto.WAIVED, new Build("a", "b"), Map.of(3, "c"))) + "0001"
                        + "00030000000109");
    }

    @Test
    void shouldReadWhatItWritesAndSurviveAnyDamage() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            CheckMessage message = any(random);
            byte[] bytes = message.encode().data();

            assertThat(hex(CheckMessage.decode(Arrays.copyOf(bytes, bytes.length + random.nextInt(3)))))
                    .isEqualTo(hex(message));
            assertThat(CheckMessage.decode(Arrays.copyOf(bytes, random.nextInt(bytes.length))))
                    .isNull();

            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            CheckMessage damaged = CheckMessage.decode(bytes);
            if (damaged != null) {
                assertThat(hex(CheckMessage.decode(damaged.encode().data()))).isEqualTo(hex(damaged));
            }
        }
    }

    private static CheckMessage any(Random random) {
        List<byte[]> commands = new ArrayList<>();
        Map<Integer, String> refusals = new TreeMap<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            byte[] command = new byte[random.nextInt(9)];
            random.nextBytes(command);
            commands.add(command);
            refusals.put(random.nextInt(CheckMessage.MAX_COMMANDS), "no " + (char) random.nextInt());
        }
        return random.nextBoolean()
                ? new Question(random.nextLong(), commands)
                : new Verdict(random.nextLong(), Veto.values()[random.nextInt(3)], new Build("0a", "1"), refusals);
    }

    private static String hex(CheckMessage message) {
        return HexFormat.of().formatHex(message.encode().data());
    }
}
