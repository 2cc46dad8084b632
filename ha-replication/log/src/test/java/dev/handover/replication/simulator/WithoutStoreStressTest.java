package dev.handover.replication.simulator;

import static dev.handover.replication.simulator.InSyncStressTest.leader;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.isWholeSoon;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.until;
import static dev.handover.replication.simulator.PreferredLeaderStressTest.worlds;

import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.replication.protocol.internal.Event;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All followers replace a leader that is still serving (R31), under constant writes. The report is wrong here, so the
 * leader also goes on using the store. The invariants are checked after every step.
 */
@Tag(Repetitions.TAG)
class WithoutStoreStressTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceALeaderThatIsReportedToLackTheStore(boolean spare) {
        for (Simulation world : worlds(12, spare, parameters -> !spare || parameters.replicas > 2)) {
            long timeout = world.parameters.options.failureTimeoutNanos();
            for (int round = 0; round < 5; round++) {
                SimReplica old = leader(world);

                until(world, "another replica leads", 2 * timeout, () -> {
                    report(world, Set.of(old.node()));
                    return leader(world) != old;
                });

                report(world, Set.of());
                isWholeSoon(world);
                world.runFor(timeout);
            }
        }
    }

    private static void report(Simulation world, Set<NodeId> nodes) {
        world.replicas.forEach(replica -> replica.deliver(new Event.WithoutStore(nodes)));
    }
}
