package dev.handover.replication.explorer;

/** Runs inside the class loader of a mutant. */
public final class ExplorerHunt {
    /** Selects all scenarios without a spare member. */
    static final long WITHOUT_SPARE = -1;

    /** Selects all scenarios with a spare member. */
    static final long WITH_SPARE = -2;

    private ExplorerHunt() {}

    /**
     * Searches one scenario after the other until one shows a violation.
     *
     * @param maxStates of each
     * @param scenario number of the only one; or {@link #WITHOUT_SPARE} or {@link #WITH_SPARE}
     */
    public static String hunt(long maxStates, long scenario) {
        String early = scenario < 0 ? search(maxStates / 8, scenario) : ""; // most violations are near the start
        return early.isEmpty() ? search(maxStates, scenario) : early;
    }

    private static String search(long maxStates, long scenario) {
        for (int i = 0; i < Scenario.ALL.size(); i++) {
            if (scenario >= 0 ? scenario != i : Scenario.ALL.get(i).hasSpare() != (scenario == WITH_SPARE)) {
                continue;
            }
            Explorer.Result result = new Explorer(Scenario.ALL.get(i), Integer.MAX_VALUE, (int) maxStates, 1e6).run();
            if (result.violation() != null) {
                String message = result.violation();
                return String.format(
                        "%s, step %d, %d states, %.1f s, %s",
                        result.scenario(),
                        result.depth() + 1,
                        result.states(),
                        result.seconds(),
                        message.length() <= 250 ? message : message.substring(0, 250) + "...");
            }
        }
        return "";
    }
}
