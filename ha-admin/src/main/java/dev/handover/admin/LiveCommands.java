package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Commands that running nodes carry out. */
final class LiveCommands {
    /** Longest wait until a snapshot is on the disk. */
    private static final Duration SNAPSHOT = Duration.ofMinutes(10);

    private static final Set<String> NUMBERS = Set.of("epoch", "pauseMillis", "snapshotIndex");
    private static final Set<String> LISTS = Set.of("inSync", "removed");

    private final ConfigurationStore store;
    private final Nodes.Access access;

    LiveCommands(Nodes.Access access) {
        this.access = access;
        store = access.store();
    }

    /** Adds the fields of a node's answer, converted to their types. */
    static CommandResult answer(CommandResult answer, Map<String, String> fields) {
        fields.forEach((name, value) -> answer.with(
                name, NUMBERS.contains(name) ? Long.valueOf(value) : LISTS.contains(name) ? list(value) : value));
        return answer;
    }

    /** Parses a list. Its items are names, which contain no commas. */
    private static List<String> list(String value) {
        String items = value.replaceAll("^\\[|]$", "");
        return items.isEmpty() ? List.of() : List.of(items.split(", ", -1));
    }

    /**
     * Returns the state that each announced replica of the group reports, by the name of its node. If a replica does
     * not answer, the field {@code problem} contains the reason.
     */
    Map<String, Map<String, String>> states(GroupId group) throws IOException {
        Map<String, Map<String, String>> states = new TreeMap<>();
        try (Nodes nodes = access.connect()) {
            for (Nodes.Status status : nodes.statuses(Set.of(group))) {
                String problem = status.problem();
                states.put(
                        status.member().node().value(), problem == null ? status.fields() : Map.of("problem", problem));
            }
        }
        return states;
    }

    /**
     * Transfers the leadership.
     *
     * @param target name of the next leader; empty for the best node
     */
    CommandResult transfer(GroupId group, String target) throws IOException, RefusedException {
        Configuration configuration = Store.configuration(store, group);
        if (!target.isEmpty() && configuration.isRemoved(NodeId.of(target))) {
            throw new RefusedException(
                    "node " + target + " was removed from group " + group + "; admit it and wait until it is in sync");
        }
        return ask(group, configuration.leader().node(), AdminVerb.TRANSFER, target);
    }

    /** Removes a node from the group, whether or not it is running. */
    CommandResult remove(GroupId group, NodeId member) throws IOException, RefusedException {
        Configuration configuration = Store.configuration(store, group);
        if (configuration.isRemoved(member)) {
            throw new RefusedException("node " + member + " is removed from group " + group + " already");
        }
        Set<NodeId> known = new TreeSet<>(Store.answer(store.startedNodes(group), store));
        configuration.inSync().stream().map(ReplicaId::node).forEach(known::add);
        if (!known.contains(member)) {
            throw new RefusedException("node " + member + " is not in group " + group
                    + ": it has never started with it. Check the name; known are " + known);
        }
        return change(group, configuration.leader().node(), AdminVerb.REMOVE, member);
    }

    /** Admits a node again that was removed. */
    CommandResult admit(GroupId group, NodeId member) throws IOException, RefusedException {
        Configuration configuration = Store.configuration(store, group);
        if (!configuration.isRemoved(member)) {
            throw new RefusedException("node " + member + " was not removed from group " + group + " (removed are "
                    + configuration.removed() + "): it may come as it is, start it and it joins by itself");
        }
        return change(group, configuration.leader().node(), AdminVerb.ADMIT, member);
    }

    CommandResult snapshot(GroupId group, NodeId node) throws IOException, RefusedException {
        try (Nodes nodes = access.connect()) {
            return answer(
                    new CommandResult().with("group", group).with("node", node),
                    nodes.ask(node, group, AdminVerb.SNAPSHOT, "", SNAPSHOT));
        }
    }

    /** Asks the leader for a change; the answer is about the member. */
    private CommandResult change(GroupId group, NodeId leader, AdminVerb verb, NodeId member)
            throws IOException, RefusedException {
        try (Nodes nodes = access.connect()) {
            return answer(
                    new CommandResult().with("group", group).with("node", member),
                    nodes.ask(leader, group, verb, member.value()));
        }
    }

    private CommandResult ask(GroupId group, NodeId node, AdminVerb verb, String argument)
            throws IOException, RefusedException {
        try (Nodes nodes = access.connect()) {
            return answer(
                    new CommandResult().with("group", group).with("node", node),
                    nodes.ask(node, group, verb, argument));
        }
    }
}
