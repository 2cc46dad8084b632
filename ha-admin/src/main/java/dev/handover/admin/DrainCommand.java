package dev.handover.admin;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Makes a node give up the leadership of all its groups, as before a planned restart, and allows it to lead again. */
final class DrainCommand {
    /**
     * Longest time for all transfers. It allows for a transfer that someone else has started, and for groups that are
     * added in the meantime.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ConfigurationStore store;
    private final Nodes.Access access;
    private final Environment environment;

    DrainCommand(Nodes.Access access) {
        this.access = access;
        store = access.store();
        environment = Environment.ofHolder(store);
    }

    /** Transfers the leadership of all groups that the node leads, and prevents it from getting any. */
    ExitCode drain(NodeId node, Output output) throws IOException, RefusedException {
        try (Nodes nodes = access.connect()) {
            Set<GroupId> groups = new TreeSet<>(nodes.member(node).logs().keySet());
            if (!groups.isEmpty()) {
                nodes.ask(node, groups.iterator().next(), AdminVerb.DRAIN, "");
            }
            Map<GroupId, Map<String, String>> results = new TreeMap<>();
            long deadline = environment.nanoTime() + TIMEOUT.toNanos();
            Map<GroupId, NodeId> leaders = leaders(groups);
            Set<GroupId> led = led(node, leaders);
            while (!led.isEmpty()) {
                for (GroupId group : led) {
                    results.put(group, transfer(nodes, node, group));
                }
                leaders = leaders(groups);
                led = led(node, leaders);
                if (environment.nanoTime() - deadline >= 0
                        || led.stream().noneMatch(group -> isElsewhere(nodes, node, group))) {
                    break;
                }
                Pause.sleep(environment, PAUSE, "interrupted; the node may be draining");
            }
            List<CommandResult> answers = new ArrayList<>();
            for (GroupId group : groups) {
                answers.add(describe(node, group, leaders.get(group), results.get(group)));
            }
            output.print(new CommandResult().with("node", node).with("groups", answers));
            if (!led.isEmpty()) {
                output.complain("node " + node + " still leads " + led
                        + "; it gives them away by itself as soon as another node can lead them");
            } else if (!groups.isEmpty()) {
                output.say("Node " + node + " leads nothing, and is given nothing until it is restarted, or until"
                        + " 'drain " + node + " --resume'.");
            }
            return led.isEmpty() ? ExitCode.DONE : ExitCode.PROBLEMS;
        }
    }

    /** Allows the node to lead again. */
    ExitCode resume(NodeId node, Output output) throws IOException, RefusedException {
        try (Nodes nodes = access.connect()) {
            Set<GroupId> groups = nodes.member(node).logs().keySet();
            if (!groups.isEmpty()) {
                nodes.ask(node, groups.iterator().next(), AdminVerb.RESUME, "");
            }
            output.print(new CommandResult().with("node", node).with("draining", false));
            return ExitCode.DONE;
        }
    }

    private Map<GroupId, NodeId> leaders(Set<GroupId> groups) throws IOException {
        Map<GroupId, NodeId> leaders = new TreeMap<>();
        Store.configurations(store, groups)
                .forEach((group, stored) -> leaders.put(group, stored.leader().node()));
        return leaders;
    }

    private static Set<GroupId> led(NodeId node, Map<GroupId, NodeId> leaders) {
        Set<GroupId> led = new TreeSet<>(leaders.keySet());
        led.removeIf(group -> !node.equals(leaders.get(group)));
        return led;
    }

    /** Returns the fields of the node's answer, or the reason why it still leads. */
    private static Map<String, String> transfer(Nodes nodes, NodeId node, GroupId group) {
        try {
            return nodes.ask(node, group, AdminVerb.TRANSFER, "");
        } catch (RefusedException | IOException e) {
            return Map.of("reason", Objects.toString(e.getMessage()));
        }
    }

    /** Returns whether another running node has joined the group and may be able to lead it soon. */
    private static boolean isElsewhere(Nodes nodes, NodeId node, GroupId group) {
        return nodes.members().stream()
                .anyMatch(member -> !member.node().equals(node) && member.logs().containsKey(group));
    }

    private static CommandResult describe(
            NodeId node, GroupId group, @Nullable NodeId leader, @Nullable Map<String, String> transfer) {
        if (transfer == null) {
            return CommandResult.inWords(group + ": not led by " + node)
                    .with("group", group)
                    .with("result", "notLed")
                    .with("leader", leader);
        }
        boolean leads = node.equals(leader);
        String reason = transfer.get("reason");
        CommandResult answer = CommandResult.inWords(
                        leads
                                ? group + ": still led by " + node + ": " + reason
                                : group + ": transferred to " + leader
                                        + (reason == null
                                                ? ", callers waited " + transfer.get("pauseMillis") + " ms"
                                                : ""))
                .with("group", group)
                .with("result", leads ? "stillLed" : "transferred")
                .with("leader", leader);
        return reason == null
                ? answer.with("pauseMillis", Long.valueOf(transfer.getOrDefault("pauseMillis", "0")))
                : leads ? answer.with("reason", reason) : answer;
    }
}
