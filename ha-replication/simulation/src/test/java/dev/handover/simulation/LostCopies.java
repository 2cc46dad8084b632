package dev.handover.simulation;

import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Most copies are lost, but not the votes: "The last copy" and "Restore a backup" of docs/operations/disks.md. */
@SuppressWarnings("try") // periods and witnesses only have to be closed
final class LostCopies implements Procedure {

    private World world;
    private Site site;

    @Override
    public void run(World world) {
        this.world = world;
        site = world.leadingSite();
        Outages.prepareLogs(world);
        Mark mark = new Mark(world);
        boolean fromBackup = world.random.nextInt(3) == 0;
        world.counts.add(fromBackup ? "a backup is restored" : "the last copies");
        List<Machine> kept = world.shuffled(site.machines).subList(0, fromBackup ? 1 : 1 + world.random.nextInt(2));
        try (Period silence = world.disturbances.begin(Kind.SILENCE, site.machines);
                Period down = world.disturbances.begin(Kind.ALL_DOWN, site.machines)) {
            Machine first = kept.get(0);
            if (fromBackup || world.random.nextBoolean()) {
                first.stop();
            }
            SimulatedDisk backup = first.disk.copy();
            if (fromBackup) {
                RollingRestart.startUntilReady(world, first);
            }
            world.sleep(world.random.nextInt(2000));
            mark.noteEpochs();
            Outages.endAll(world, site).close();
            lose(fromBackup ? site.machines : Outages.without(site.machines, kept));
            if (world.random.nextBoolean()) {
                startInVain(mark);
            }
            if (fromBackup) {
                restore(first, backup);
            }
            try (Witnesses witnesses = new Witnesses(world, site, false)) {
                new RecoveryByForce(world, mark, false, fromBackup).recoverAll();
            }
            world.startInAnyOrder(site.machines);
            world.awaitInSync();
        }
        mark.checkKept();
    }

    /** The first machine may lose its whole disk. The others keep their votes. */
    private void lose(List<Machine> machines) {
        for (Machine machine : machines) {
            if (machine == machines.get(0) && world.random.nextBoolean()) {
                Outages.replaceDisk(world, machine);
            } else {
                deleteAllButVote(machine);
            }
        }
    }

    private void deleteAllButVote(Machine machine) {
        world.groups.forEach(group -> Outages.giveUpCopy(world, machine, group));
        machine.disk.deleteRecursively(Machine.DATA + "/_journal");
    }

    /** The nodes are started before the operator looks. The workloads would notice a history that lacks something. */
    private void startInVain(Mark mark) {
        world.counts.add("start without the last copy");
        site.machines.forEach(machine -> machine.mayFail = true);
        world.startInAnyOrder(site.machines);
        world.sleep(3000);
        mark.noteEpochs();
        Outages.end(world, site.machines, Outages.Ending.STOP);
        site.machines.forEach(machine -> machine.mayFail = false);
    }

    private void restore(Machine machine, SimulatedDisk backup) {
        deleteAllButVote(machine);
        backup.deleteRecursively(Outages.VOTE);
        new Shell(world, machine).run(session -> {
            Path from = session.process.mount(backup).resolve(Machine.DATA);
            try (Stream<Path> files = Files.walk(from)) {
                for (Path file : files.toList()) {
                    Path to = session.data.resolve(from.relativize(file).toString());
                    if (Files.isDirectory(file)) {
                        Files.createDirectories(to);
                    } else {
                        Files.write(to, Files.readAllBytes(file));
                    }
                    sync(to);
                    sync(to.getParent());
                }
            }
            return true;
        });
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
