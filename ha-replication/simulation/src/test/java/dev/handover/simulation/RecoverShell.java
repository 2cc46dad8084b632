package dev.handover.simulation;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreProgress;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.ClusterRecovery;
import dev.handover.replication.internal.recover.Operator;
import dev.handover.replication.internal.recover.RecoveryChoices;
import dev.handover.replication.internal.recover.RecoverySettings;
import dev.handover.replication.recovery.internal.PortProbe;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.testkit.internal.SimulatedProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** {@code ha-admin recover} on several machines at the same time, each with its own disk only. */
final class RecoverShell {
    /** The end of the command on one machine. */
    record Exit(boolean isDone, String text) {}

    private final World world;
    private final Site site;
    private final List<Machine> machines;
    private final RecoveryChoices choices;

    /** The other machines of the site are declared lost. */
    RecoverShell(World world, List<Machine> machines, boolean rolledBack) {
        this.world = world;
        this.machines = machines;
        site = world.leadingSite();
        String archive = site.archive == null ? "" : "volume";
        choices = new RecoveryChoices(archive, "", List.of(), null, rolledBack, false, false, false);
    }

    /** Runs the command everywhere until it ends. */
    List<Exit> run() {
        return run(null, 0);
    }

    /**
     * Runs the command, and kills it on the victim before this change of its disk, and then on the other machines.
     *
     * @param victim null for none
     */
    List<Exit> run(Machine victim, int change) {
        List<SimulatedProcess> processes = new ArrayList<>();
        List<CompletableFuture<Exit>> exits = new ArrayList<>();
        for (Machine machine : world.shuffled(machines)) {
            world.network.switchOn(machine.host);
            SimulatedProcess process = machine.newProcess(machine.name + ".sh");
            processes.add(process);
            process.shared(PortProbe.class, any -> (address, millis) -> world.network.connect(machine.host, address));
            CompletableFuture<Exit> exit = world.simulator.world().newFuture();
            exits.add(exit);
            process.whenKilled(() -> exit.complete(new Exit(false, "killed")));
            if (machine == victim) {
                int[] left = {change};
                machine.disk.beforeChange(() -> {
                    if (left[0]-- == 0) {
                        process.kill();
                    }
                });
            }
            process.newThread("main", () -> exit.complete(exitOf(machine, process)))
                    .start();
            world.sleep(world.random.nextInt(300));
        }
        world.await(
                Duration.ofMinutes(3),
                () -> "the commands end: " + exits,
                () -> exits.stream().allMatch(CompletableFuture::isDone)
                        || processes.stream().anyMatch(process -> !process.isAlive()));
        world.sleep(world.random.nextInt(200));
        processes.forEach(SimulatedProcess::kill);
        if (victim != null) {
            victim.disk.beforeChange(null);
        }
        List<Exit> ends = exits.stream().map(CompletableFuture::join).toList();
        world.note("recover: " + ends);
        return ends;
    }

    private Exit exitOf(Machine machine, SimulatedProcess process) {
        SortedSet<NodeId> all = new TreeSet<>();
        SortedSet<NodeId> lost = new TreeSet<>();
        site.machines.forEach(one -> all.add(NodeId.of(one.name)));
        Outages.without(site.machines, machines).forEach(one -> lost.add(NodeId.of(one.name)));
        boolean hasVoters = world.store == Store.VOTERS;
        try (ConfigurationStore service =
                hasVoters ? null : new DatabaseStore(world.platform.database.dataSource(process), Shell.CLUSTER)) {
            RecoverySettings settings = new RecoverySettings(
                    new TreeMap<>(Map.of(
                            NodeId.of(machine.name), process.mount(machine.disk).resolve(Machine.DATA))),
                    hasVoters ? Voters.parse(Site.addresses(site.voters)) : null,
                    service,
                    Shell.CLUSTER,
                    all,
                    lost,
                    List.of(),
                    Duration.ofSeconds(30));
            return new Exit(
                    true,
                    ClusterRecovery.run(settings, choices, new Terminal(machine, process))
                            .text());
        } catch (IOException e) {
            return new Exit(false, e.getMessage());
        }
    }

    private final class Terminal implements Operator {
        private final Machine machine;
        private final SimulatedProcess process;

        Terminal(Machine machine, SimulatedProcess process) {
            this.machine = machine;
            this.process = process;
        }

        @Override
        public void say(String remark) {
            world.note(machine + ": " + remark);
        }

        @Override
        public boolean confirms() {
            return true;
        }

        @Override
        public Transport transport(InetSocketAddress address) {
            return world.network.transport(
                    process,
                    machine.host,
                    address == null ? 32_768 + process.random().nextInt(1 << 14) : address.getPort());
        }

        @Override
        public ArchiveStore archive(String place) throws IOException {
            return site.archive.open(process);
        }

        @Override
        public ArchiveKeys keys() {
            return site.archive.keys;
        }

        @Override
        public Consumer<RestoreProgress> progress() {
            return progress -> {};
        }
    }
}
