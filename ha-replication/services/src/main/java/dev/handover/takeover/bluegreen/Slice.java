package dev.handover.takeover.bluegreen;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * The work of one signal in a few seconds. Latencies are the numbers of {@link TrafficSample}'s buckets.
 *
 * @param index position in time, which the instances of a switch have in common
 * @param tail the 95th percentile
 */
record Slice(int index, Outcomes outcomes, int median, int tail) {
    /** Number of latest slices that most rules judge. A bake time has at least that many. */
    static final int WINDOW = 12;

    private static final Duration LONGEST = Duration.ofSeconds(5);

    /** Returns the length of a slice in that bake time. */
    static long nanosIn(Duration bakeTime) {
        return Math.max(1, Math.min(LONGEST.toNanos(), bakeTime.toNanos() / WINDOW));
    }

    /** Returns Base64 of seven variable-length numbers for each slice, so that all signals fit into one record. */
    static String encode(List<Slice> slices) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Slice slice : slices) {
            Outcomes counts = slice.outcomes;
            write(bytes, slice.index, counts.succeeded(), counts.redirected(), counts.refused(), counts.failed());
            write(bytes, slice.median, slice.tail);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static void write(ByteArrayOutputStream bytes, long... numbers) {
        for (long number : numbers) {
            long rest = number;
            for (; rest > 0x7f; rest >>>= 7) {
                bytes.write((int) (rest | 0x80));
            }
            bytes.write((int) rest);
        }
    }

    static List<Slice> decode(String text) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
        List<Slice> slices = new ArrayList<>();
        while (bytes.hasRemaining()) {
            slices.add(new Slice(
                    read(bytes),
                    new Outcomes(read(bytes), read(bytes), read(bytes), read(bytes)),
                    read(bytes),
                    read(bytes)));
        }
        return slices;
    }

    private static int read(ByteBuffer bytes) {
        int number = 0;
        for (int shift = 0; bytes.hasRemaining(); shift += 7) {
            byte next = bytes.get();
            number |= (next & 0x7f) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("a slice is cut off after " + bytes.position() + " bytes");
    }
}
