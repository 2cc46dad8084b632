package dev.handover;

/**
 * The part of a simulation's seeds that one tier runs. The first tier takes a few, and the system tier continues after
 * them. The test has the tag {@value Repetitions#SAMPLED}.
 *
 * @param first the lowest seed, which is a fresh one in the long tier
 */
public record SeedRange(long first, long count) {

    /**
     * Returns the seeds of the current tier.
     *
     * @param property a system property that overrides the number, and starts at the first seed
     * @param sample number of seeds in the first tier
     * @param ordinary number in the first and the system tier together
     * @param all number in the long tier, at a scale of 1; no scale takes it below {@code ordinary}
     */
    public static SeedRange of(String property, int sample, int ordinary, int all) {
        long start = Repetitions.firstSeed();
        Long requested = Long.getLong(property);
        if (requested != null) {
            return new SeedRange(start, requested);
        }
        if (Boolean.getBoolean("handover.test.long")) {
            return new SeedRange(start, Repetitions.of(ordinary, all));
        }
        int offset = Repetitions.of(0, sample, 0);
        return new SeedRange(start + offset, Repetitions.of(sample, ordinary, all) - offset);
    }
}
