package dev.handover.replication.simulator;

import java.util.function.LongFunction;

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

    /** The same in worlds whose followers have leases, two thirds of them with a spare member. */
    public static final class WithFollowerLeases {
        private WithFollowerLeases() {}

        /** Tries seeds until one fails. */
        public static String hunt(long seeds, long steps) {
            return MutantHunt.hunt(seeds, seed -> run(seed, steps));
        }

        static Simulation.Result run(long seed, long steps) {
            return Simulation.run(seed, steps, SimParameters.Weather.FOLLOWER_LEASES, false, seed % 3 > 0);
        }
    }

    /** Tries seeds until one fails. */
    public static String hunt(long seeds, long steps) {
        return hunt(seeds, steps, false);
    }

    private static String hunt(long seeds, long steps, boolean spare) {
        // the double loses and delays more answers than real voters do
        return hunt(seeds, seed -> Simulation.run(seed, steps, SimParameters.Weather.FOUL, false, spare));
    }

    private static String hunt(long seeds, LongFunction<Simulation.Result> world) {
        for (long seed = 1; seed <= seeds; seed++) {
            Simulation.Result result = world.apply(seed);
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
