package dev.handover.jmh.cluster;

import java.util.Arrays;

/** What {@link FaultBenchmark} does to one replica. */
enum Fault {
    KILLED("killed", "follower killed"),
    SHORT_PAUSE("paused-300ms", "follower paused 300 ms"),
    LONG_PAUSE("paused-5s", "follower paused 5 s"),
    CUT_OFF("cut-off", "follower cut off"),
    SLOW_FOLLOWER("slow-follower", "follower's disk 20 x slower"),
    SLOW_LEADER("slow-leader", "leader's disk 20 x slower");

    /** A slow disk takes this many times as long. */
    static final int SLOWER = 20;

    private static final int SHORT_PAUSE_MILLIS = 300;
    private static final int LONG_PAUSE_MILLIS = 5000;
    /** Gaps count for this long after the end of a fault, so that the return of the follower is included. */
    private static final int AFTER_MILLIS = 400;

    private final String option;
    private final String title;

    Fault(String option, String title) {
        this.option = option;
        this.title = title;
    }

    static Fault named(String name) {
        return Arrays.stream(values())
                .filter(fault -> fault.option.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("fault '" + name + "' is unknown; take one of "
                        + Arrays.stream(values()).map(fault -> fault.option).toList()));
    }

    String title() {
        return title;
    }

    /** Returns how long this fault of a follower lasts. */
    int millis(int chosenMillis) {
        return switch (this) {
            case SHORT_PAUSE -> SHORT_PAUSE_MILLIS;
            case LONG_PAUSE -> LONG_PAUSE_MILLIS;
            default -> chosenMillis;
        };
    }

    /** Returns how long gaps count. Short faults have the same window, so that one without a fault serves them all. */
    int windowMillis(int chosenMillis) {
        return Math.max(millis(chosenMillis), Math.max(chosenMillis, SHORT_PAUSE_MILLIS)) + AFTER_MILLIS;
    }
}
