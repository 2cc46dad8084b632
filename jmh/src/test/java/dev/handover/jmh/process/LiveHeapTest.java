package dev.handover.jmh.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tier.SYSTEM)
class LiveHeapTest {

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void shouldCountNoGarbageBesideAThreadInNativeCode(String collector) {
        assertThat(measure(collector).output()).contains("wrong in 0 of 20 rounds");
    }

    @Test
    void shouldNameTheOptionThatPreventsACollection() {
        Program.Result result = measure("-XX:+DisableExplicitGC");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("cannot measure the heap", "Run without -XX:+DisableExplicitGC");
    }

    private static Program.Result measure(String option) {
        return Program.of(Program.JAVA, option, "-Xmx128m", "-cp", System.getProperty("java.class.path"))
                .with(Measurer.class.getName())
                .run();
    }

    /** Releases an array in each round, and counts the rounds in which the measured heap does not shrink. */
    static final class Measurer {
        private static final int ROUNDS = 20;
        private static final int ARRAY_BYTES = 16 << 20;

        private Measurer() {}

        public static void main(String[] arguments) throws InterruptedException {
            CountDownLatch running = new CountDownLatch(1);
            Thread compressor = new Thread(() -> compress(running));
            compressor.setDaemon(true);
            compressor.start();
            running.await();
            List<byte[]> held = new ArrayList<>();
            int wrong = 0;
            for (int round = 0; round < ROUNDS; round++) {
                held.add(new byte[ARRAY_BYTES]);
                long with = LiveHeap.bytes();
                int released = held.remove(0).length;
                if (with - LiveHeap.bytes() < released / 2) {
                    wrong++;
                }
            }
            System.out.println("wrong in " + wrong + " of " + ROUNDS + " rounds");
        }

        /** Spends about half of its time in a critical section, as a thread does that reads a jar. */
        private static void compress(CountDownLatch running) {
            Deflater deflater = new Deflater();
            byte[] input = new byte[1 << 16];
            byte[] output = new byte[1 << 16];
            while (true) {
                long begun = System.nanoTime();
                deflater.reset();
                deflater.setInput(input);
                deflater.finish();
                deflater.deflate(output);
                running.countDown();
                long resumeAt = 2 * System.nanoTime() - begun;
                while (System.nanoTime() - resumeAt < 0) {
                    Thread.onSpinWait();
                }
            }
        }
    }
}
