package dev.handover.replication.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the spare member is for (R5): no caller waits for one follower of three, whether it returns in time or is removed
 * and admitted again. Nothing else goes wrong in these worlds, and clients write all the time.
 */
@Tag(Repetitions.TAG)
class SpareStressTest {
    /** A new epoch takes two syncs and one exchange of messages. No world has a heartbeat below 4 ms. */
    private static final long LONGEST_STALL = 2 * SimParameters.MILLI;

    private interface Trouble {
        void strike(Simulation world, SimReplica follower, long nanos);
    }

    static boolean hasSpare(Simulation world) {
        SimReplica leader = InSyncStressTest.leader(world);
        return leader.serves() && leader.core().status().configuration().commitsWithoutOne();
    }

    /** Strikes one follower for half a failure timeout, and then for two. */
    private static InSyncStressTest.Course course(Simulation world, Trouble trouble) {
        long timeout = world.parameters.options.failureTimeoutNanos();
        SimReplica follower = InSyncStressTest.follower(world);
        BiConsumer<Simulation, Integer> twice = (same, round) -> {
            PreferredLeaderStressTest.prefer(world, null, false);
            if (round == 1 || round == 7) {
                trouble.strike(world, follower, round == 1 ? timeout / 2 : 2 * timeout);
            }
        };
        return InSyncStressTest.course(world, 16, twice);
    }

    private static void delaysNoCaller(Trouble trouble) {
        for (Simulation world : PreferredLeaderStressTest.worlds(4, true, p -> p.replicas == 3)) {
            long timeout = world.parameters.options.failureTimeoutNanos();
            PreferredLeaderStressTest.until(world, "the group has a spare member", timeout, () -> hasSpare(world));
            SimReplica leader = InSyncStressTest.leader(world);

            InSyncStressTest.Course course = course(world, trouble);

            assertThat(course.longestStallNanos()).as("seed %d", world.seed()).isLessThan(LONGEST_STALL);
            assertThat(course.epochs()).as("it was removed and admitted").isBetween(2L, 4L);
            assertThat(InSyncStressTest.leader(world)).isSameAs(leader);
            assertThat(hasSpare(world)).isTrue();
        }
    }

    private static void pauses(Simulation world, SimReplica follower, long nanos) {
        follower.pause(nanos);
    }

    @Test
    void shouldNotWaitForAFollowerThatPauses() {
        delaysNoCaller(SpareStressTest::pauses);
    }

    @Test
    void shouldNotWaitForAFollowerThatIsCutOff() {
        delaysNoCaller((world, follower, nanos) -> {
            for (SimReplica each : world.replicas) {
                world.network.cut(follower, each, nanos);
                world.network.cut(each, follower, nanos);
            }
        });
    }

    @Test
    void shouldNotWaitForAFollowerThatIsKilled() {
        delaysNoCaller(Simulation::restart);
    }

    @Test
    void shouldNotWaitForAFollowerWhoseDiskStalls() {
        delaysNoCaller((world, follower, nanos) -> follower.disk().stallFor(nanos));
    }

    @Test
    void shouldWaitInTheSameWorldWithoutASpareMember() {
        for (Simulation world : PreferredLeaderStressTest.worlds(1, p -> p.replicas == 3)) {
            assertThat(course(world, SpareStressTest::pauses).longestStallNanos())
                    .isGreaterThan(world.parameters.options.heartbeatNanos());
        }
    }
}
