package dev.handover.testkit;

import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Nodes in a simulator, each with a process, a disk and an address of its own. */
final class SimulatedHosts implements Hosts {

    private static final int PORT = 7101;
    private static final Duration NETWORK_DELAY = Duration.ofNanos(250_000);

    /** Small files, which are quick to create and to verify. */
    private static final StorageOptions STORAGE = new StorageOptions(256 << 10, 0);

    private final Simulator simulator;
    private final boolean ownsSimulator;
    private final SimulatedNetwork network;
    private final Map<String, SimulatedDisk> disks = new HashMap<>();
    private final Map<String, SimulatedProcess> processes = new HashMap<>();

    private SimulatedHosts(Simulator simulator, boolean ownsSimulator) {
        this.simulator = simulator;
        this.ownsSimulator = ownsSimulator;
        network = new SimulatedNetwork(simulator, NETWORK_DELAY);
    }

    /** Returns hosts with a simulator of their own. */
    static SimulatedHosts withSeed(long seed) {
        return new SimulatedHosts(new Simulator(seed), true);
    }

    /** Returns hosts in a simulator that the caller closes. */
    static SimulatedHosts in(Simulator simulator) {
        return new SimulatedHosts(simulator, false);
    }

    @Override
    public Environment environment() {
        return simulator.world();
    }

    @Override
    public Environment equip(String node, HaNode.Builder builder) {
        SimulatedProcess process = simulator.newProcess(node);
        process.failForAssertionsInCallbacks();
        processes.put(node, process);
        SimulatedDisk disk = disks.computeIfAbsent(node, any -> new SimulatedDisk());
        builder.transport(network.transport(process, node, PORT))
                .dataDirectory(process.mount(disk).resolve("data"))
                .storage(STORAGE);
        return process;
    }

    @Override
    public void ended(String node) {
        Objects.requireNonNull(processes.remove(node)).kill();
        Objects.requireNonNull(disks.get(node)).losePower(simulator.world().random());
    }

    @Override
    public Runnable pause(HaNode node) {
        SimulatedProcess process =
                Objects.requireNonNull(processes.get(node.id().value()));
        process.pause();
        return process::resume;
    }

    @Override
    public void cut(String one, String other) {
        network.cutOneWay(one, other);
        network.cutOneWay(other, one);
    }

    @Override
    public void heal() {
        network.heal();
    }

    @Override
    public AssertionError failure(String what, @Nullable Throwable cause) {
        return new AssertionError(simulator.describe(what), cause);
    }

    @Override
    public void close() {
        if (ownsSimulator) {
            simulator.close();
        }
    }
}
