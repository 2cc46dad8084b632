package dev.handover.continuity.internal.profile;

import dev.handover.Tier;
import dev.handover.continuity.internal.risk.HeapUse;
import dev.handover.harness.Program;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each collector of the running JDK, in a process that never asks for a collection. */
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class HeapMeterTest {
    @ParameterizedTest
    @ValueSource(strings = {"G1", "Serial", "Parallel", "Z", "Shenandoah"})
    void shouldShowALeakBeforeTheHeapIsFull(String collector) throws Exception {
        Program.of(
                        Program.JAVA,
                        "-Xms128m",
                        "-Xmx128m",
                        "-XX:+Use" + collector + "GC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Leak.class.getName(),
                        // these two collect long-lived objects only when their part of the heap is full
                        String.valueOf(!collector.equals("Serial") && !collector.equals("Parallel")))
                .succeed();
    }

    /** Leaks until the meter shows three quarters of the heap. The argument says whether it must be confirmed. */
    static final class Leak {
        private static final List<byte[]> KEPT = new ArrayList<>();
        static volatile byte[] garbage = {};

        private Leak() {}

        public static void main(String[] arguments) {
            HeapMeter meter = new HeapMeter();
            for (int step = 0; step < 2000; step++) {
                for (int i = 0; i < 4000; i++) {
                    garbage = new byte[1000];
                    if (i < 200 && KEPT.size() < 95_000) {
                        KEPT.add(new byte[1000]);
                    }
                }
                HeapUse use = meter.measure().orElseThrow();
                if (use.bytes() > 0.75 * use.maxBytes() && (use.collected() || !Boolean.parseBoolean(arguments[0]))) {
                    return;
                }
            }
            throw new AssertionError("the leak does not show: " + meter.measure());
        }
    }
}
