package dev.handover.simulation;

import dev.handover.NodeId;
import dev.handover.replication.HaNode;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.transport.Transport;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Nodes are started by mistake. Each start is refused with its cause, and changes nothing on the disk. */
@SuppressWarnings("try") // periods and witnesses only have to be closed
final class RefusedStarts implements Procedure {

    private World world;

    @Override
    public void run(World world) {
        this.world = world;
        world.awaitInSync();
        List<Machine> two = world.shuffled(world.leadingSite().machines).subList(0, 2);
        Machine one = two.get(0);
        Machine other = two.get(1);
        try (Period silence = world.disturbances.begin(Kind.SILENCE, two)) {
            switch (world.random.nextInt(3)) {
                case 0 -> {
                    Outages.end(world, two, Outages.anyEnding(world));
                    refuse("swapped disks", one, one.name, other.disk, " node " + other + ", not ");
                    refuse("swapped disks", other, other.name, one.disk, " node " + one + ", not ");
                }
                case 1 -> {
                    Outages.end(world, List.of(one), Outages.anyEnding(world));
                    String id = world.random.nextBoolean() ? other.name : "x";
                    refuse("wrong id", one, id, one.disk, " node " + one + ", not ");
                }
                default -> {
                    Outages.end(world, List.of(one), Outages.anyEnding(world));
                    refuseAtAddressInUse(one);
                }
            }
            world.startInAnyOrder(two);
        }
        world.awaitInSync();
    }

    private void refuseAtAddressInUse(Machine machine) {
        SimulatedProcess occupant = machine.newProcess("other");
        occupant.newThread("main", () -> {
                    try {
                        Transport transport = world.network.transport(occupant, machine.host, Machine.PORT);
                        new AdminClient(transport, "another", Map.of(), Shell.TIMEOUT, null);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .start();
        world.sleep(20);
        refuse("address in use", machine, machine.name, machine.disk, "cannot listen");
        occupant.kill();
    }

    private void refuse(String mistake, Machine machine, String id, SimulatedDisk disk, String cause) {
        world.note(mistake + ": " + machine + " starts as " + id);
        world.counts.add(mistake);
        Shell shell = new Shell(world, machine);
        Map<String, Integer> before = shell.run(session -> contents(session.process.mount(disk)));
        Shell.Exit<HaNode> exit = shell.attempt(session -> {
            HaNode.Builder builder = HaNode.builder(NodeId.of(id))
                    .voters(Site.addresses(machine.site.voters))
                    .transport(world.network.transport(session.process, machine.host, Machine.PORT))
                    .dataDirectory(session.process.mount(disk).resolve(Machine.DATA));
            world.plan.apply(builder);
            return builder.start();
        });
        Map<String, Integer> after = shell.run(session -> contents(session.process.mount(disk)));
        world.check(after.equals(before), () -> mistake + ": the start has changed " + before + " to " + after);
        world.check(exit.says(cause), () -> mistake + " is not refused with '" + cause + "': " + exit.failure());
    }

    /** Returns a hash of each file. */
    private static Map<String, Integer> contents(Path root) throws IOException {
        Map<String, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                hashes.put(file.toString(), Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
