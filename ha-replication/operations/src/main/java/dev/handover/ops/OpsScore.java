package dev.handover.ops;

import dev.handover.replication.NodeScore;
import java.util.Map;
import java.util.TreeMap;

/** Shows how slow this node is compared with the others, and why. */
final class OpsScore {
    /** The slowness from which a node becomes slow. */
    private static final double CLEARLY = 4;

    private static final String PASSING = "Slower than the others at the moment. It counts as slow only if that lasts.";

    private OpsScore() {}

    static OpsItem item(NodeScore score) {
        return new OpsItem(
                "speed",
                "this node",
                score.slow() ? OpsLevel.WARN : OpsLevel.OK,
                score.slow() ? "slow" : "not slow",
                new TreeMap<>(Map.of("times slower than others", score.slowness())),
                !score.slow() && score.slowness() >= CLEARLY ? PASSING : score.reason());
    }
}
