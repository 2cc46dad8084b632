package dev.handover.jmh.turns;

import dev.handover.jmh.process.CommandLine;

/**
 * The durations of a comparison.
 *
 * @param warmSeconds longest warm-up of each system, spread over all rows
 * @param rounds number of measured slices of each system in each row
 */
public record Schedule(int warmSeconds, int rounds, int sliceMillis) {
    /** The JIT compilers of all processes of a system rest below this share of a core. */
    static final int RESTING_PERCENT = 5;

    /** Takes the options {@code --warm}, {@code --rounds} and {@code --slice}. */
    public static Schedule parse(CommandLine line, int warmSeconds, int rounds) {
        return new Schedule(
                line.number("--warm", warmSeconds, 0, 3600),
                line.number("--rounds", rounds, 0, 1000),
                line.number("--slice", 1000, 100, 60_000));
    }

    /** Returns this schedule with enough rounds to measure each system for that time in each row. */
    public Schedule lasting(int seconds) {
        return new Schedule(warmSeconds, (seconds * 1000 + sliceMillis - 1) / sliceMillis, sliceMillis);
    }

    String text() {
        return "Each system warms up until its JIT compilers take less than " + RESTING_PERCENT
                + " % of a core, for at most " + warmSeconds + " s. Then the systems take turns in slices of "
                + sliceMillis + " ms, in " + rounds + " rounds.";
    }
}
