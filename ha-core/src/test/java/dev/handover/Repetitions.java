package dev.handover;

/**
 * How often a test repeats something: a few times in its own tier, and more often with {@code mvn verify -Plong}. A test
 * that calls {@link #of(int, int)} has the tag {@value #TAG}, so that it runs in both.
 */
public final class Repetitions {

    public static final String TAG = "repeated";

    /** The tag of a test that runs in all three tiers, with a {@link SeedRange} or {@link SampledTries}. */
    public static final String SAMPLED = "sampled";

    private Repetitions() {}

    /**
     * Returns {@code ordinary} outside the long tier. There it returns {@code all} times the property {@code
     * handover.test.scale}, but never less than {@code ordinary}.
     */
    public static int of(int ordinary, int all) {
        return Boolean.getBoolean("handover.test.long")
                ? scaled(ordinary, all, System.getProperty("handover.test.scale", "0.1"))
                : ordinary;
    }

    static int scaled(int ordinary, int all, String scale) {
        if (!scale.matches("\\d+(\\.\\d+)?")) {
            throw new IllegalArgumentException("handover.test.scale is '" + scale + "'; use a number such as 0.1 or 2");
        }
        return Math.max(ordinary, Math.toIntExact(Math.round(all * Double.parseDouble(scale))));
    }

    /**
     * Returns the number for the first tier, the system tier or the long one. The test has the tag {@value #SAMPLED}.
     */
    public static int of(int first, int system, int all) {
        return of(Tier.SYSTEM.equals(System.getProperty("handover.test.tier")) ? system : first, all);
    }

    /**
     * Returns the seed of a random test: {@code -Dseed} if given, a fresh one in the long tier, and otherwise 1. So
     * every other tier judges a commit with the same seeds each time.
     */
    public static long seed() {
        long seed = Long.getLong("seed", Tier.isLong() ? System.nanoTime() : 1);
        System.out.println("-Dseed=" + seed);
        return seed;
    }

    /** Returns the first of several consecutive seeds. It follows {@link #seed}, and is never negative. */
    public static long firstSeed() {
        return Math.floorMod(seed(), 1L << 40);
    }
}
