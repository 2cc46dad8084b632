package dev.handover.simulation;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.simulation.Disturbances.Kind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** "The last copy" of docs/operations/disks.md, steps 2 to 4, while all nodes are stopped and witnesses run. */
final class RecoveryByForce {

    private record Copy(Machine machine, long lastEpoch, long lastIndex) {}

    private final World world;
    private final Site site;
    private final Mark mark;
    private final boolean storeWasLost;
    private final boolean restoredBackup;

    RecoveryByForce(World world, Mark mark, boolean storeWasLost, boolean restoredBackup) {
        this.world = world;
        this.mark = mark;
        this.storeWasLost = storeWasLost;
        this.restoredBackup = restoredBackup;
        site = world.leadingSite();
    }

    /** Begins a new history of each group, unless the tool finds that the old one can continue. */
    void recoverAll() {
        world.groups.forEach(this::recover);
    }

    private void recover(GroupId group) {
        List<Copy> copies = copiesOf(group);
        Machine best = copies.stream()
                .max(Comparator.comparing(Copy::lastEpoch).thenComparing(Copy::lastIndex))
                .orElseThrow()
                .machine();
        world.note("force-recover " + group + " on " + best + "; copies: " + copies);
        List<Machine> others =
                Outages.without(copies.stream().map(Copy::machine).toList(), List.of(best));
        Shell shell = new Shell(world, best);
        Shell.Command<Configuration> command = session -> forceRecover(session, group, best, others);
        if (world.random.nextBoolean()) {
            long nanos = world.random.nextLong(1, 40 * world.plan.networkDelay().toNanos() + 8_000_000);
            Shell.Exit<Configuration> first = shell.attempt(command, Duration.ofNanos(nanos));
            world.counts.add(first.value() == null ? "force-recover is interrupted" : "force-recover runs twice");
        }
        Shell.Exit<Configuration> exit = shell.attempt(command);
        if (exit.says("a killed node stays announced")) {
            world.sleep(12_000);
            exit = shell.attempt(command);
        }
        if (exit.says("takes over by itself") && !storeWasLost && !restoredBackup) {
            world.counts.add("force-recover is not needed");
            return;
        }
        mark.checkEpochAbove(group, exit.orFail().epoch());
        world.counts.add("recovered by force");
        world.disturbances.begin(Kind.LOSS, site.machines).close();
        Outages.without(site.machines, List.of(best)).forEach(other -> Outages.giveUpCopy(world, other, group));
    }

    /** {@code ha-admin log verify} on each machine. */
    private List<Copy> copiesOf(GroupId group) {
        List<Copy> copies = new ArrayList<>();
        for (Machine machine : world.shuffled(site.machines)) {
            Shell.Exit<Copy> exit = new Shell(world, machine).attempt(session -> {
                try (OfflineLog log = OfflineLog.read(session.data.resolve(group.value()))) {
                    return new Copy(machine, log.lastEpoch(), log.lastIndex());
                }
            });
            if (exit.failure() == null) {
                copies.add(exit.value());
            }
        }
        return copies;
    }

    private Configuration forceRecover(Shell.Session session, GroupId group, Machine chosen, List<Machine> others)
            throws IOException, RecoveryRefusedException {
        Path directory = session.data.resolve(group.value());
        List<Path> copies = others.stream()
                .map(other -> session.dataOf(other).resolve(group.value()))
                .toList();
        List<InetSocketAddress> dial = Outages.without(site.machines, List.of(chosen)).stream()
                .map(Shell::addressOf)
                .toList();
        try (ConfigurationStore store = session.connect();
                ForcedRecovery recovery = restoredBackup
                        ? ForcedRecovery.planFromBackup(directory, store, storeWasLost, copies, dial, Shell.TIMEOUT)
                        : ForcedRecovery.plan(directory, store, storeWasLost, copies, dial, Shell.TIMEOUT)) {
            return recovery.carryOut(group.value());
        }
    }
}
