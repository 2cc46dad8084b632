package dev.handover;

/**
 * Tags that move a test out of the first tier, {@code mvn verify}. A class whose name ends in {@code IT} is a system
 * test without a tag. See docs/testing.md.
 */
public final class Tier {

    /** Runs with {@code -Psystem}: needs more than a JDK, or waits for real timers for seconds. */
    public static final String SYSTEM = "system";

    /** Runs with {@code -Plong}: has fresh seeds, runs for minutes, or has bounds in milliseconds. */
    public static final String LONG = "long";

    private Tier() {}

    /** Returns whether Maven runs the first tier. Returns false in an IDE, where any test can run. */
    public static boolean isFirst() {
        return "first".equals(System.getProperty("handover.test.tier"));
    }
}
