package dev.handover.simulation;

import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** The cluster and the settings of one seed. */
record Plan(
        int nodesWithoutVote,
        Duration failureTimeout,
        Duration commandTimeout,
        int minInSync,
        boolean leases,
        boolean frequentSnapshots,
        Duration networkDelay,
        Duration busy,
        Duration faultTime) {

    static Plan draw(RandomGenerator random) {
        return new Plan(
                pick(random, List.of(0, 0, 1, 1, 2)),
                Duration.ofMillis(pick(random, List.of(200, 500, 500, 1000))),
                Duration.ofSeconds(pick(random, List.of(2, 5, 5, 20))),
                pick(random, List.of(1, 1, 1, 2, 2, 3)),
                random.nextInt(5) == 0,
                random.nextBoolean(),
                Duration.ofNanos(pick(random, List.of(50_000, 300_000, 2_000_000))),
                Duration.ofMillis(pick(random, List.of(0, 1, 5))),
                Duration.ofSeconds(pick(random, List.of(4, 8, 16))));
    }

    static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void apply(HaNode.Builder builder) {
        builder.failureTimeout(failureTimeout)
                .commandTimeout(commandTimeout)
                .sessionTimeout(commandTimeout.multipliedBy(8))
                .minInSync(minInSync)
                .storage(new StorageOptions(64 << 10, 0));
        if (leases) {
            builder.readLeases(failureTimeout.dividedBy(2));
        }
        if (frequentSnapshots) {
            builder.snapshotBytes(8 << 10).snapshotMarginEntries(10).snapshotMarginBytes(2 << 10);
        }
    }
}
