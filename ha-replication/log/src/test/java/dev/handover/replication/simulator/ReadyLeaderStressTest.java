package dev.handover.replication.simulator;

import static dev.handover.replication.simulator.InSyncStressTest.leader;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.dies;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.isWholeSoon;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.until;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.worlds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.replication.protocol.internal.Event;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Who leads when a state machine has much to apply or stands still, and when a replica is being stopped (R7, R18, R23),
 * in worlds in which nothing goes wrong but what the test does; clients write all the time.
 */
@Tag(Repetitions.TAG)
class ReadyLeaderStressTest {
    private static long timeout(Simulation world) {
        return world.parameters.options.failureTimeoutNanos();
    }

    /** What has stood still can catch up with the others. */
    private static boolean isQuick(SimParameters parameters) {
        return parameters.applyNanos <= 100 * SimParameters.MICRO;
    }

    private static List<Simulation> pairs() {
        return worlds(3, p -> p.replicas == 2 && p.minInSync == 1 && isQuick(p));
    }

    private static List<Simulation> more() {
        return worlds(3, p -> p.replicas > 2 && isQuick(p));
    }

    private static SimReplica follower(Simulation world, int which) {
        return world.replicas.get((leader(world).index() + which) % world.replicas.size());
    }

    /** It has much to apply from soon on, and for so many time-outs. */
    private static void standsStill(Simulation world, SimReplica one, int timeouts) {
        one.shell().standStillFor(timeouts * timeout(world));
        world.runFor(2 * timeout(world));
    }

    @Test
    void shouldLeaveTheGroupToTheOtherOneThatDiesWhileThisOneStops() {
        for (Simulation world : pairs()) {
            SimReplica stopping = leader(world);
            SimReplica other = follower(world, 1);
            stopping.deliver(new Event.PrepareStop());
            until(world, "the other one leads", 4 * timeout(world), other::serves);
            dies(world, other);
            world.runFor(6 * timeout(world));
            stopping.stop();
            until(world, "it has left", 40 * timeout(world), () -> !stopping.isRunning());
            other.startIfDown();
            until(world, "the other one leads again", 20 * timeout(world), other::serves);
        }
    }

    @Test
    void shouldHandOverWhileItStopsAsSoonAsTheOtherOneIsInSync() {
        for (Simulation world : pairs()) {
            SimReplica stopping = leader(world);
            SimReplica other = follower(world, 1);
            dies(world, other);
            until(world, "it is alone", 4 * timeout(world), () -> !InSyncStressTest.isWhole(world));
            stopping.deliver(new Event.PrepareStop());
            other.startIfDown();
            until(world, "the other one leads", 10 * timeout(world), other::serves);
        }
    }

    @Test
    void shouldBeTakenOverByOneThatIsReady() {
        for (Simulation world : more()) {
            SimReplica leader = leader(world);
            SimReplica busy = follower(world, 1); // whose turn it would be
            standsStill(world, busy, 12);
            dies(world, leader);
            until(world, "somebody else leads", 4 * timeout(world), () -> leader(world) != leader);
            assertThat(leader(world).node()).as("seed %d", world.seed()).isNotEqualTo(busy.node());
        }
    }

    @Test
    void shouldHandOverToOneThatIsReady() {
        for (Simulation world : more()) {
            for (int round = 0; round < 4; round++) {
                SimReplica leader = leader(world);
                SimReplica busy = follower(world, 1 + round % (world.replicas.size() - 1));
                standsStill(world, busy, 6);
                leader.transfer(null, 4 * timeout(world));
                until(world, "somebody else leads", 4 * timeout(world), () -> leader(world) != leader);
                assertThat(leader(world).node()).as("seed %d", world.seed()).isNotEqualTo(busy.node());
                world.runFor(8 * timeout(world));
                isWholeSoon(world);
            }
        }
    }

    @Test
    void shouldLeadOnUntilTheOnlyOtherOneIsReady() {
        for (Simulation world : pairs()) {
            SimReplica leader = leader(world);
            SimReplica busy = follower(world, 1);
            standsStill(world, busy, 6);
            leader.transfer(null, 20 * timeout(world));
            world.runFor(3 * timeout(world));
            assertThat(leader(world).node())
                    .as("seed %d: too early", world.seed())
                    .isEqualTo(leader.node());
            until(world, "the other one leads", 16 * timeout(world), busy::serves);
        }
    }

    @Test
    void shouldBeLedByOneWhoseStateMachineGoesOn() {
        for (Simulation world : worlds(3, ReadyLeaderStressTest::isQuick)) {
            SimReplica still = leader(world);
            still.shell().standStillFor(40 * timeout(world));
            until(world, "another one leads", 5 * timeout(world), () -> leader(world) != still);
        }
    }

    /** A command that takes long takes long everywhere. */
    @Test
    void shouldLeadOnWhenAllStateMachinesStandStill() {
        for (Simulation world : worlds(3, ReadyLeaderStressTest::isQuick)) {
            long epoch = world.register.epoch();
            world.replicas.forEach(one -> one.shell().standStillFor(20 * timeout(world)));
            world.runFor(18 * timeout(world));
            assertThat(world.register.epoch()).as("seed %d", world.seed()).isEqualTo(epoch);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldChangeMoreAndMoreSeldomWhenEveryLeaderStandsStillAtFirst() {
        for (Simulation world : worlds(2, p -> p.replicas == 2 && isQuick(p))) {
            int changes = 0;
            SimReplica last = null;
            for (long end = world.now() + 300 * timeout(world); world.now() < end; ) {
                world.runFor(timeout(world) / 4);
                SimReplica now = leader(world);
                if (now != last && now.serves()) {
                    changes++;
                    now.shell().standStillFor(6 * timeout(world));
                    last = now;
                }
            }
            assertThat(changes).as("seed %d", world.seed()).isBetween(2, 12);
        }
    }
}
