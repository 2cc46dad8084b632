package dev.handover.simulation;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.protocol.internal.ReplicaLimit;
import dev.handover.replication.protocol.internal.SpareSetting.Wish;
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
        Duration faultTime,
        int replicas,
        boolean followerLeases,
        Wish spare) {

    /**
     * Disposable instances, and every fourth seed with voters, limit the in-sync set. That takes no random number, so
     * that the other worlds stay the same. Neither do the leases of followers, which three of five worlds with leases
     * have, and all with {@code -Dnodes.leases=true}.
     */
    static Plan draw(RandomGenerator random, long seed) {
        boolean isDisposable = Store.of(seed) == Store.DISPOSABLE;
        int replicas = !isDisposable && seed % 4 != 2 ? ReplicaLimit.NONE : Math.floorMod(seed, 8) == 2 ? 2 : 3;
        boolean allLeases = Boolean.getBoolean("nodes.leases");
        return new Plan(
                pick(random, List.of(0, 0, 1, 1, 2)),
                Duration.ofMillis(pick(random, List.of(200, 500, 500, 1000))),
                Duration.ofSeconds(pick(random, List.of(2, 5, 5, 20))),
                pick(random, isDisposable ? List.of(1, 1, 1, 1, 2) : List.of(1, 1, 1, 2, 2, 3)),
                random.nextInt(5) == 0 || allLeases,
                random.nextBoolean(),
                Duration.ofNanos(pick(random, List.of(50_000, 300_000, 2_000_000))),
                Duration.ofMillis(pick(random, List.of(0, 1, 5))),
                Duration.ofSeconds(pick(random, List.of(4, 8, 16))),
                Integer.getInteger("nodes.replicas", replicas),
                allLeases || Math.floorMod(seed, 5) < 3,
                isDisposable ? Wish.NEVER : Wish.IN_NEW_GROUPS);
    }

    /** Returns this plan with the copies and reads of a topology. */
    Plan with(Topology topology) {
        return new Plan(
                Math.max(1, nodesWithoutVote),
                failureTimeout,
                commandTimeout,
                topology.copies().minInSync(),
                topology.reads() != Topology.Reads.ROUND_TRIP,
                frequentSnapshots,
                networkDelay,
                busy,
                faultTime,
                topology.copies().limit(),
                topology.reads() == Topology.Reads.FOLLOWER_LEASES,
                topology.copies().spare());
    }

    /** Returns this plan with three nodes, few snapshots and no random faults, for a state that needs much memory. */
    Plan smallest() {
        return new Plan(
                0,
                failureTimeout,
                commandTimeout,
                minInSync,
                leases,
                false,
                networkDelay,
                busy,
                Duration.ZERO,
                replicas,
                followerLeases,
                spare);
    }

    /** Returns this plan with only the faults of its procedure, which may remove machines. */
    Plan withoutFaults() {
        return new Plan(
                0,
                failureTimeout,
                commandTimeout,
                1,
                leases,
                frequentSnapshots,
                networkDelay,
                busy,
                Duration.ZERO,
                replicas,
                followerLeases,
                spare);
    }

    static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns how many of these nodes are in sync when all is well. */
    int members(int nodes) {
        return Math.min(nodes, Math.max(replicas, minInSync));
    }

    void apply(HaNode.Builder builder) {
        if (failureTimeout.toMillis() != 500) { // the default grows on slow nodes (R34)
            builder.failureTimeout(failureTimeout);
        }
        builder.commandTimeout(commandTimeout)
                .sessionTimeout(commandTimeout.multipliedBy(8))
                .minInSync(minInSync)
                .storage(new StorageOptions(64 << 10, 0));
        if (replicas != ReplicaLimit.NONE) {
            builder.replicas(Math.max(replicas, minInSync));
        }
        if (spare != Wish.IN_NEW_GROUPS) {
            builder.spare(spare == Wish.ALWAYS ? 1 : 0);
        }
        if (leases) {
            builder.readLeases(failureTimeout.dividedBy(2)).followerReadLeases(followerLeases);
        } else if (!followerLeases) { // the others keep the default, which has leases on disposable nodes
            builder.readLeases(Duration.ZERO);
        }
        if (frequentSnapshots) {
            builder.snapshotBytes(8 << 10).snapshotMarginEntries(10).snapshotMarginBytes(2 << 10);
        }
    }
}
