package dev.handover.archive.internal.format;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A snapshot that hardly shrinks must not keep writes waiting for the processor. */
class CompressionBudgetTest {
    private static final int BLOCKS = 60;
    private static final long STEP_NANOS = 10_000_000;

    private final AtomicLong nanos = new AtomicLong();

    /** Shrinks by a quarter. */
    private static byte[] noise() {
        byte[] bytes = new byte[BLOCKS * BlockCodec.MAX / 4 * 3];
        new Random(1).nextBytes(bytes);
        return Base64.getEncoder().encode(bytes);
    }

    /** Returns the stored share of the content, if compressing a block takes one step of the clock. */
    private double shareOf(byte[] content, long storeNanosPerBlock) throws IOException {
        CompressionBudget budget = new CompressionBudget(() -> nanos.addAndGet(STEP_NANOS), STEP_NANOS, true);
        ArchiveHeader header = new ArchiveHeader(
                ArchiveName.Kind.LOG,
                GroupId.of("g"),
                new UUID(1, 1),
                NodeId.of("a"),
                1,
                1,
                1,
                0,
                0,
                0,
                new UUID(2, 2),
                "",
                null,
                0);
        long stored = 0;
        try (InputStream object = new ObjectEncoder(
                header.encode(), ObjectContent.of(new ByteArrayInputStream(content)), KeyRing.NONE, budget)) {
            for (int read = 1; read > 0; stored += read) {
                read = object.readNBytes(BlockCodec.MAX / 2).length;
                nanos.addAndGet(storeNanosPerBlock);
            }
        }
        return (double) stored / content.length;
    }

    @Test
    void shouldCompressAllThatShrinksWell() throws IOException {
        assertThat(shareOf("tea,".repeat(BLOCKS * BlockCodec.MAX / 4).getBytes(US_ASCII), 0))
                .isLessThan(0.01);
    }

    @Test
    void shouldCompressWhatShrinksWellAfterNoise() throws IOException {
        byte[] half = noise();
        Arrays.fill(half, half.length / 2, half.length, (byte) 't');

        assertThat(shareOf(half, 0)).isBetween(0.45, 0.51);
    }

    @Test
    void shouldHardlyCompressNoiseForAFastStore() throws IOException {
        assertThat(shareOf(noise(), 0)).isGreaterThan(0.95);
    }

    @Test
    void shouldCompressNoiseForASlowStore() throws IOException {
        assertThat(shareOf(noise(), 20 * STEP_NANOS)).isLessThan(0.8);
    }
}
