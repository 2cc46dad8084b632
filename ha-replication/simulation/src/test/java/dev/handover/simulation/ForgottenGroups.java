package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** All copies are lost: "Begin a group again" of docs/operations/runbook.md. */
@SuppressWarnings("try") // periods and witnesses only have to be closed
final class ForgottenGroups implements Procedure {

    @Override
    public void run(World world) {
        Site site = world.leadingSite();
        Outages.prepareLogs(world);
        Mark mark = new Mark(world);
        boolean votesAreLost = world.random.nextInt(3) == 0;
        world.counts.add(votesAreLost ? "groups are forgotten by new voters" : "groups are forgotten");
        try (Period silence = world.disturbances.begin(Kind.SILENCE, site.machines);
                Period down = Outages.endAll(world, site)) {
            if (votesAreLost) {
                site.machines.forEach(machine -> Outages.replaceDisk(world, machine));
            }
            try (Witnesses witnesses = new Witnesses(world, site, votesAreLost)) {
                world.groups.forEach(group -> forget(world, site, group));
            }
            world.disturbances.begin(Kind.LOSS, site.machines).close();
            world.startInAnyOrder(site.machines);
            world.awaitInSync();
        }
        Instance any = site.running().get(0);
        world.groups.forEach(group ->
                mark.checkEpochAbove(group, any.node.status(group).orElseThrow().epoch()));
    }

    private static void forget(World world, Site site, GroupId group) {
        Shell shell = new Shell(world, Plan.pick(world.random, site.machines));
        List<InetSocketAddress> dial =
                site.machines.stream().map(Shell::addressOf).toList();
        Shell.Command<List<String>> command = session -> {
            try (ConfigurationStore store = session.connect()) {
                return GroupRemoval.plan(group, store, dial, Shell.TIMEOUT).carryOut(group.value());
            }
        };
        if (world.random.nextBoolean()) {
            long nanos = world.random.nextLong(1, 40 * world.plan.networkDelay().toNanos() + 8_000_000);
            shell.attempt(command, Duration.ofNanos(nanos));
        }
        shell.run(command);
        site.machines.forEach(machine -> Outages.giveUpCopy(world, machine, group));
    }
}
