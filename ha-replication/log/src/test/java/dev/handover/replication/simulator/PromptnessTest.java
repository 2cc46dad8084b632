package dev.handover.replication.simulator;

import dev.handover.Repetitions;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change of the leader waits for messages, forces and the store, and never for a heartbeat: here those come seldom, and all else is quick. Clients write all the time. */
@Tag(Repetitions.TAG)
class PromptnessTest {
    @Test
    void shouldServeSoonAfterTheLeaderDied() {
        everyTime(false, PreferredLeaderStressTest::dies);
    }

    @Test
    void shouldServeSoonAfterTheLeaderOfAGroupWithASpareMemberDied() {
        everyTime(true, PreferredLeaderStressTest::dies);
    }

    @Test
    void shouldServeSoonAfterATransfer() {
        everyTime(false, PromptnessTest::transfers);
    }

    @Test
    void shouldServeSoonAfterATransferInAGroupWithASpareMember() {
        everyTime(true, PromptnessTest::transfers);
    }

    private static void transfers(Simulation world, SimReplica leader) {
        leader.transfer(null, world.parameters.options.failureTimeoutNanos());
    }

    private static void everyTime(boolean spare, BiConsumer<Simulation, SimReplica> change) {
        for (Simulation world : PreferredLeaderStressTest.worlds(
                8,
                spare,
                p -> p.replicas > 2
                        && p.options.heartbeatNanos() >= 12 * SimParameters.MILLI
                        && p.applyNanos <= SimParameters.MILLI / 4)) {
            long heartbeat = world.parameters.options.heartbeatNanos();
            for (int round = 0; round < 12; round++) {
                PreferredLeaderStressTest.prefer(world, null, false); // so that nobody lets others go first (R23)
                PreferredLeaderStressTest.until(
                        world,
                        "the group has a spare member",
                        8 * heartbeat,
                        () -> !spare || SpareStressTest.hasSpare(world));
                SimReplica leader = InSyncStressTest.leader(world);
                change.accept(world, leader);
                PreferredLeaderStressTest.until(
                        world,
                        "somebody else serves",
                        heartbeat * 2 / 3,
                        () -> InSyncStressTest.leader(world) != leader
                                && InSyncStressTest.leader(world).serves());
                PreferredLeaderStressTest.until(
                        world,
                        "a dead leader has left the in-sync set", // R26: only after the failover
                        heartbeat,
                        () -> leader.isRunning() || !InSyncStressTest.isWhole(world));
                leader.startIfDown();
                PreferredLeaderStressTest.isWholeSoon(world);
                world.runFor(5 * SimParameters.MILLI);
            }
        }
    }
}
