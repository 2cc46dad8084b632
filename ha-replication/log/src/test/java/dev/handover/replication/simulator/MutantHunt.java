package dev.handover.replication.simulator;

/** Runs inside the class loader of a mutant. */
public final class MutantHunt {
    private MutantHunt() {}

    /** The same in worlds whose processes want a spare member. */
    public static final class WithSpare {
        private WithSpare() {}

        /** Tries seeds until one fails. */
        public static String hunt(long seeds, long steps) {
            return MutantHunt.hunt(seeds, steps, true);
        }
    }

    /** Tries seeds until one fails. */
    public static String hunt(long seeds, long steps) {
        return hunt(seeds, steps, false);
    }

    private static String hunt(long seeds, long steps, boolean spare) {
        for (long seed = 1; seed <= seeds; seed++) {
            // the double loses and delays more answers than real voters do
            Simulation.Result result = Simulation.run(seed, steps, SimParameters.Weather.FOUL, false, spare);
            if (result.failure() != null) {
                String message =
                        result.failure().getMessage().lines().findFirst().orElse("");
                return String.format(
                        "seed %d, step %d, %s",
                        seed, result.steps(), message.length() <= 110 ? message : message.substring(0, 110) + "...");
            }
        }
        return "";
    }
}
