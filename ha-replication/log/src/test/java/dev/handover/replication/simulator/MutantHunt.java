package dev.handover.replication.simulator;

/** Runs inside the class loader of a mutant. */
public final class MutantHunt {
    private MutantHunt() {}

    /** The same in worlds whose processes want a spare member. */
    public static final class WithSpare {
        private WithSpare() {}

        /** Returns the failure of this seed; empty if it passes. */
        public static String hunt(long seed, long steps) {
            return MutantHunt.hunt(seed, steps, true);
        }
    }

    /** The same in worlds whose followers have leases, two thirds of them with a spare member. */
    public static final class WithFollowerLeases {
        private WithFollowerLeases() {}

        /** Returns the failure of this seed; empty if it passes. */
        public static String hunt(long seed, long steps) {
            return failureOf(run(seed, steps));
        }

        static Simulation.Result run(long seed, long steps) {
            return Simulation.run(seed, steps, SimParameters.Weather.FOLLOWER_LEASES, false, seed % 3 > 0);
        }
    }

    /** Returns the failure of this seed; empty if it passes. */
    public static String hunt(long seed, long steps) {
        return hunt(seed, steps, false);
    }

    private static String hunt(long seed, long steps, boolean spare) {
        // the double loses and delays more answers than real voters do
        return failureOf(Simulation.run(seed, steps, SimParameters.Weather.FOUL, false, spare));
    }

    private static String failureOf(Simulation.Result result) {
        if (result.failure() == null) {
            return "";
        }
        String message = result.failure().getMessage().lines().findFirst().orElse("");
        return String.format(
                "seed %d, step %d, %s",
                result.seed(), result.steps(), message.length() <= 110 ? message : message.substring(0, 110) + "...");
    }
}
