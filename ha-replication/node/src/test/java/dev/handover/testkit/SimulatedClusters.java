package dev.handover.testkit;

import dev.handover.TestEnvironment;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.internal.SimulatedProcess;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts clusters like {@link InMemoryCluster#simulate}, but in the simulator of a {@link Simulated} test, so that the
 * test's waits and threads work with them. Each node is a process, which {@code stop} ends with all its timers.
 */
public final class SimulatedClusters {

    private SimulatedClusters() {}

    public static <M extends StateMachine> InMemoryCluster<M> start(int nodes, Supplier<M> machines) {
        return start(nodes, machines, builder -> {});
    }

    public static <M extends StateMachine> InMemoryCluster<M> start(
            int nodes, Supplier<M> machines, Consumer<HaNode.Builder> settings) {
        if (!(TestEnvironment.current() instanceof SimulatedProcess test)) {
            throw new IllegalStateException("no simulation runs; annotate the test's class with @Simulated");
        }
        return InMemoryCluster.startOn(() -> SimulatedHosts.in(test.simulator()), nodes, machines, settings);
    }
}
