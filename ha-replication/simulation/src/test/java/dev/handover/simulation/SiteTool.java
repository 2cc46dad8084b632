package dev.handover.simulation;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The requests of {@code ha-admin site} to the nodes of one site. */
final class SiteTool {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(25);

    private final World world;
    private final Site site;
    private final ConfigurationStore store;
    private final AdminClient client;

    /** One run of the command. */
    interface Command {
        void run(SiteTool tool) throws IOException;
    }

    private SiteTool(World world, Site site, ConfigurationStore store, AdminClient client) {
        this.world = world;
        this.site = site;
        this.store = store;
        this.client = client;
    }

    /** Repeats the command until it succeeds, as the manual says. */
    static void repeat(World world, Site site, Command command) {
        Map<NodeId, InetSocketAddress> nodes = new TreeMap<>();
        site.machines.forEach(machine -> nodes.put(NodeId.of(machine.name), Shell.addressOf(machine)));
        new Shell(world, site.machines.get(0)).repeat(session -> {
            try (ConfigurationStore store = session.connect();
                    AdminClient client = new AdminClient(session.transport(), Shell.CLUSTER, nodes, TIMEOUT, null)) {
                command.run(new SiteTool(world, site, store, client));
                return true;
            }
        });
    }

    /** Returns the groups that this site follows, or those that it leads, by its configuration store. */
    private List<GroupId> groups(boolean follows) throws IOException {
        List<GroupId> found = new ArrayList<>();
        for (GroupId group : world.groups) {
            try {
                Configuration stored = Environment.ofHolder(store)
                        .get(store.read(group), 10, TimeUnit.SECONDS)
                        .orElseThrow()
                        .configuration();
                if (stored.followsOtherSite() == follows) {
                    found.add(group);
                }
            } catch (ExecutionException | TimeoutException | InterruptedException e) {
                throw new IOException("the voters do not answer", e);
            }
        }
        return found;
    }

    /** @param beforeRequest runs before the leader of each group is asked */
    void switchOver(Consumer<Machine> beforeRequest) throws IOException {
        for (GroupId group : groups(false)) {
            Machine leader = find(group, status -> status.get("role").equals(Role.LEADER.name()));
            beforeRequest.accept(leader);
            ask(leader, group, "switch");
        }
    }

    /** @param lostSince gets the earliest time that was shown for each group before it was taken over */
    void takeOver(Map<GroupId, Instant> lostSince) throws IOException {
        for (GroupId group : groups(true)) {
            Machine node =
                    find(group, status -> status.getOrDefault("fault", "").isEmpty());
            Map<String, String> plan = ask(node, group, "plan");
            lostSince.put(group, Instant.parse(plan.get("since")));
            ask(node, group, "take-over " + plan.get("lastIndex"));
        }
    }

    private Machine find(GroupId group, Predicate<Map<String, String>> wanted) throws IOException {
        for (Instance instance : world.shuffled(site.running())) {
            if (wanted.test(client.ask(NodeId.of(instance.machine.name), group, AdminVerb.STATUS, ""))) {
                return instance.machine;
            }
        }
        throw new IOException("no node of group " + group + " can be asked");
    }

    private Map<String, String> ask(Machine node, GroupId group, String request) throws IOException {
        Map<String, String> answer = client.ask(NodeId.of(node.name), group, AdminVerb.SITE, request, ANSWER);
        world.note("site " + request + " of " + group + " on " + node + ": " + answer);
        return answer;
    }
}
