package dev.handover.jmh.turns;

import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.util.List;

/** What the processes of one system have used until a moment. */
public record Usage(long nanos, long processorMillis, long compilerMillis) {
    public static Usage of(List<ProcessStats> processes) throws IOException {
        long compilers = 0;
        for (ProcessStats process : processes) {
            compilers += process.compilerMillis();
        }
        return new Usage(System.nanoTime(), processorMillis(processes), compilers);
    }

    static long processorMillis(List<ProcessStats> processes) throws IOException {
        long sum = 0;
        for (ProcessStats process : processes) {
            sum += process.processorMillis();
        }
        return sum;
    }

    /** Returns what was used between an earlier moment and this one. */
    public Usage since(Usage earlier) {
        return new Usage(
                nanos - earlier.nanos,
                processorMillis - earlier.processorMillis,
                compilerMillis - earlier.compilerMillis);
    }

    /** Returns the processor time without that of the JIT compilers. */
    public long workMillis() {
        return Math.max(0, processorMillis - compilerMillis); // both are rounded to ticks
    }

    /** Returns a processor time as a percentage of the time that has passed. */
    public double percentOfACore(long millis) {
        return millis * 1e8 / nanos;
    }
}
