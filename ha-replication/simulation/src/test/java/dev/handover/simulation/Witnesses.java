package dev.handover.simulation;

import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.voters.internal.VoterStore;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.testkit.internal.SimulatedProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** "Run voters without the application" of docs/operations/voters.md. */
final class Witnesses implements AutoCloseable {

    private final World world;
    private final Map<SimulatedProcess, HaNode> nodes = new LinkedHashMap<>();

    /** Starts a witness in place of each voter, and waits until all vote. */
    Witnesses(World world, Site site, boolean newStore) {
        this.world = world;
        world.note(newStore ? "witnesses with a new store" : "witnesses");
        for (Machine machine : world.shuffled(site.voters)) {
            world.network.switchOn(machine.host);
            SimulatedProcess process = machine.newProcess(machine.name + ".w");
            process.newThread("main", () -> nodes.put(process, start(machine, process, newStore)))
                    .start();
            world.sleep(world.random.nextInt(200));
        }
        world.await(
                World.RECOVERY,
                () -> "all witnesses vote: " + statuses(),
                () -> nodes.size() == site.voters.size()
                        && statuses().stream()
                                .allMatch(status -> status.missing().isEmpty()));
    }

    private List<VoterStatus> statuses() {
        return nodes.values().stream()
                .map(node -> node.voterStatus().orElseThrow())
                .toList();
    }

    /** Does what the class {@code Witness} of ha-netty does. */
    private HaNode start(Machine machine, SimulatedProcess process, boolean newStore) {
        NodeId id = NodeId.of(machine.name);
        Path data = process.mount(machine.disk).resolve(Machine.DATA);
        Voters voters = Voters.parse(Site.addresses(machine.site.voters));
        try {
            return HaNode.builder(id)
                    .configurationStore(VoterStore.prepare(id, voters, data, newStore))
                    .transport(world.network.transport(process, machine.host, Machine.PORT))
                    .dataDirectory(data)
                    .recordFailovers(false)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the witnesses with SIGTERM or SIGKILL. */
    @Override
    public void close() {
        nodes.forEach((process, node) -> {
            boolean orderly = world.random.nextBoolean();
            process.newThread("stop", () -> {
                        if (orderly) {
                            node.close();
                        }
                        process.kill();
                    })
                    .start();
        });
        world.await(World.RECOVERY, () -> "the witnesses end", () -> nodes.keySet().stream()
                .noneMatch(SimulatedProcess::isAlive));
    }
}
