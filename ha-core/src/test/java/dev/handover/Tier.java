package dev.handover;

/**
 * Tags that move a test out of the first tier, {@code mvn verify}. A class whose name ends in {@code IT} is a system
 * test without a tag. See docs/internals/testing.md.
 *
 * <p>Maven builds two modules at a time. These properties change how tests run:
 *
 * <ul>
 *   <li>{@code handover.test.jvms}: JVMs that run a module's test classes in parallel; {@code handover.test.first.jvms}
 *       in the first tier.
 *   <li>{@code handover.test.processors}: processors that they see. The default is eight, because users have more than
 *       the build. With {@code -Plong} it is the real number.
 *   <li>{@code handover.test.scale}: the factor for seeds and {@link Repetitions} with {@code -Plong}.
 *   <li>{@code handover.test.options}: further options of these JVMs.
 *   <li>{@code junit.jupiter.extensions.autodetection.enabled=true}: each test that waits for 100 ms or more of real
 *       time prints {@code REAL WAIT}. The first tier should have at most 100 of them.
 * </ul>
 */
public final class Tier {

    /** Runs with {@code -Pchecks}, or when {@code -Dtest} names it: needs only a JDK, but takes seconds. */
    public static final String SLOW = "slow";

    /** Runs with {@code -Psystem}: needs more than a JDK, or waits for real timers for seconds. */
    public static final String SYSTEM = "system";

    /** Runs only with {@code -Pextended}: a variant of a behaviour that the gate already tests. */
    public static final String EXTENDED = "extended";

    /** Runs with {@code -Plong}, which is nightly and no part of the verdict on a commit. */
    public static final String LONG = "long";

    /** Runs only with {@code -Pmatrix}: needs Wine. */
    public static final String WINDOWS = "windows";

    /** Runs only with {@code -Pmatrix}: uses other versions of Spring Boot than the build. */
    public static final String SPRING_VERSIONS = "spring-versions";

    /** Runs only with {@code -Pmatrix}: runs several ZooKeeper servers. */
    public static final String ENSEMBLES = "ensembles";

    /** Runs only with {@code -Pmatrix}: runs Kafka or RabbitMQ. */
    public static final String BROKERS = "brokers";

    /** Runs only with {@code -Pmatrix}: opens the data of all releases, or is a slow upgrade from the last one. */
    public static final String OLD_RELEASES = "old-releases";

    /** A test of the gate that builds or reads the last release, and so needs the git history. */
    public static final String BUILT_RELEASE = "built-release";

    private Tier() {}

    /** Returns whether Maven runs the long tier or the soak test, which search for faults with fresh seeds. */
    public static boolean isLong() {
        return LONG.equals(System.getProperty("handover.test.tier"));
    }

    /** Returns whether Maven runs the matrix tier. */
    public static boolean isMatrix() {
        return "matrix".equals(System.getProperty("handover.test.tier"));
    }

    /** Returns whether Maven runs the first tier or the slow tests. Returns false in an IDE. */
    public static boolean isFirst() {
        return "first".equals(System.getProperty("handover.test.tier"));
    }
}
