package dev.handover.replication.internal.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.replication.internal.comparison.Checkpoints.Checkpoint;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.context.WantedVersions.View;
import dev.handover.replication.protocol.internal.Message;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ComparisonMessageTest {
    @Test
    void shouldKeepItsFormat() {
        assertThat(hex(new Ruling(1, 2, true, "a", "b", List.of(NodeId.of("c")))))
                .isEqualTo("%016x%016x01000161000162".formatted(1, 2) + "0001000163");
        List<Checkpoint> points = List.of(new Checkpoint(9, 10, OptionalLong.of(11)));
        assertThat(hex(new Report(
                        1,
                        2,
                        3,
                        new MachineRelease("a", "b", "c"),
                        new View(4, 2),
                        5,
                        6,
                        7,
                        BitSet.valueOf(new byte[] {8}),
                        points)))
                .isEqualTo("%016x%08x%016x000161000162000163%08x02".formatted(1, 2, 3, 4)
                        + "%016x%016x%016x000108".formatted(5, 6, 7)
                        + "01%016x%016x01%016x".formatted(9, 10, 11));
    }

    @Test
    void shouldIgnoreTheDigestsOfAnEarlierRelease() {
        assertThat(decode(new byte[25], 255)).isNull();
    }

    @Test
    void shouldReadWhatItWritesAndSurviveAnyDamage() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            ComparisonMessage message = any(random);
            Message.Reply reply = message.encode().replies().get(0);
            byte[] bytes = reply.result();
            assertThat(decode(Arrays.copyOf(bytes, bytes.length + random.nextInt(3)), reply.index()))
                    .isEqualTo(message);
            assertThat(decode(Arrays.copyOf(bytes, random.nextInt(bytes.length)), reply.index()))
                    .isNull();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            ComparisonMessage damaged = decode(bytes, reply.index());
            if (damaged != null) {
                assertThat(ComparisonMessage.decode(damaged.encode().replies().get(0)))
                        .isEqualTo(damaged);
            }
        }
    }

    private static ComparisonMessage any(Random random) {
        String text = "é" + (char) random.nextInt();
        if (random.nextBoolean()) {
            return new Ruling(
                    random.nextLong(), random.nextLong(), random.nextBoolean(), text, "", List.of(NodeId.of("a")));
        }
        List<Checkpoint> points = random.longs(random.nextInt(4))
                .mapToObj(index -> new Checkpoint(
                        index,
                        random.nextLong(),
                        random.longs(random.nextInt(2)).findAny()))
                .toList();
        BitSet rejections = BitSet.valueOf(random.longs(random.nextInt(3)).toArray());
        return new Report(
                random.nextLong(),
                1,
                2,
                new MachineRelease(text, "", "x"),
                new View(random.nextInt(), 1),
                3,
                4,
                5,
                rejections,
                points);
    }

    private static ComparisonMessage decode(byte[] bytes, long kind) {
        return ComparisonMessage.decode(new Message.Reply(ComparisonMessage.TAG, Message.Status.APPLIED, bytes, kind));
    }

    private static String hex(ComparisonMessage message) {
        return HexFormat.of().formatHex(message.encode().replies().get(0).result());
    }
}
