package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three voters with shared state and the default settings, which nothing calls. */
class IdleClusterTest {

    private final Simulator simulator = new Simulator(1);
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final List<SharedState> states = new ArrayList<>();

    @BeforeEach
    void start() {
        SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(250_000));
        for (String name : List.of("a", "b", "c")) {
            SimulatedProcess process = simulator.newProcess(name);
            HaNode node = HaNode.builder(NodeId.of(name))
                    .voters("a=a:1,b=b:1,c=c:1")
                    .transport(network.transport(process, name, 1))
                    .dataDirectory(process.mount(new SimulatedDisk()).resolve("data"))
                    .start();
            StateMachine machine = SharedState.stateMachine();
            states.add(SharedState.of(node.join(GroupId.of("shared"), machine), machine));
            processes.add(process);
        }
        states.forEach(state -> state.counter("starts").add(1));
        simulator.sleep(Duration.ofMinutes(1));
    }

    @AfterEach
    void close() {
        simulator.close();
    }

    private int threads() {
        return processes.stream().mapToInt(SimulatedProcess::threads).sum();
    }

    @Test
    void shouldNeitherWorkMuchNorGatherTimers() {
        int threads = threads();
        long steps = simulator.steps();

        simulator.sleep(Duration.ofMinutes(20));

        assertThat((simulator.steps() - steps) / 1200).as("steps in a second").isLessThan(400);
        assertThat(threads()).isLessThanOrEqualTo(threads + 10);
        assertThat(states.get(2).counter("starts").get()).isEqualTo(3);
    }
}
