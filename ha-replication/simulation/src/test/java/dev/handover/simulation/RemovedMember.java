package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A node is removed from a group, alive or dead, stays out, and is admitted again. */
@SuppressWarnings("try") // periods and witnesses only have to be closed
final class RemovedMember implements Procedure {

    private World world;
    private GroupId group;
    private Machine member;

    @Override
    public void run(World world) {
        this.world = world;
        Outages.prepareLogs(world);
        Site site = world.leadingSite();
        group = Plan.pick(world.random, List.copyOf(world.groups));
        member = Plan.pick(world.random, Outages.without(site.machines, List.of(leader())));
        try (Period silence = world.disturbances.begin(Kind.SILENCE, List.of(member))) {
            if (world.random.nextBoolean()) {
                Outages.end(world, List.of(member), Outages.anyEnding(world));
            }
            Shell.Exit<Map<String, String>> removal = ask(AdminVerb.REMOVE);
            boolean tooFew = site.machines.size() <= world.plan.minInSync();
            if (!tooFew && removal.says("bring another replica in sync first")) {
                // A proposal from before the last fault has been stored meanwhile, and has removed another node.
                awaitOthersInSync();
                removal = ask(AdminVerb.REMOVE);
            }
            if (removal.failure() != null && tooFew) {
                world.counts.add("a removal is refused");
            } else {
                removal.orFail();
                world.counts.add("a member is removed");
                checkStaysOut();
                ask(AdminVerb.ADMIT).orFail();
            }
            member.start();
            world.awaitInSync();
        }
    }

    private void awaitOthersInSync() {
        world.await(World.RECOVERY, () -> "the others are in sync:" + world.describe(), () -> {
            GroupStatus status = leader().instance().node.status(group).orElseThrow();
            long others = Stream.concat(Stream.of(status.self().node()), ReplicaLimits.heirs(status).stream())
                    .filter(node -> !node.value().equals(member.name))
                    .count();
            return others == member.site.machines.size() - 1;
        });
    }

    private void checkStaysOut() {
        if (world.random.nextBoolean()) {
            member.stop();
            if (world.random.nextBoolean()) {
                Outages.giveUpCopy(world, member, group);
            }
        }
        member.start();
        world.sleep(500);
        boolean othersCanServe = member.site.machines.size() > world.plan.minInSync();
        if (othersCanServe && world.random.nextBoolean()) {
            Machine leader = leader();
            leader.kill();
            world.sleep(world.random.nextInt(1000));
            RollingRestart.startUntilReady(world, leader);
        }
        world.sleep(1500);
        GroupStatus status = leader().instance().node.status(group).orElseThrow();
        world.check(
                status.configuration().inSync().stream()
                        .noneMatch(replica -> replica.node().value().equals(member.name)),
                () -> "the removed node " + member + " is in sync: " + status);
    }

    private Machine leader() {
        Supplier<Optional<Instance>> leader = () -> world.leadingSite().running().stream()
                .filter(instance -> instance.node.status(group).orElseThrow().role() == Role.LEADER)
                .findAny();
        world.await(World.RECOVERY, () -> group + " has a leader:" + world.describe(), () -> leader.get()
                .isPresent());
        return leader.get().orElseThrow().machine;
    }

    private Shell.Exit<Map<String, String>> ask(AdminVerb verb) {
        Machine leader = leader();
        NodeId id = NodeId.of(leader.name);
        world.note(verb + " " + member + " in " + group);
        return new Shell(world, leader).attempt(session -> {
            try (AdminClient client = new AdminClient(
                    session.transport(), Shell.CLUSTER, Map.of(id, Shell.addressOf(leader)), Shell.TIMEOUT, null)) {
                return client.ask(id, group, verb, member.name);
            }
        });
    }
}
