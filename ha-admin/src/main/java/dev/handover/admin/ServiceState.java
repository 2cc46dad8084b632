package dev.handover.admin;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.ops.internal.overview.ActionLog;
import dev.handover.ops.internal.overview.Changes;
import dev.handover.ops.internal.overview.FindingRows;
import dev.handover.ops.internal.overview.JobRows;
import dev.handover.ops.internal.overview.Questions;
import dev.handover.ops.internal.overview.Row;
import dev.handover.ops.internal.verdict.Finding;
import dev.handover.replication.internal.questions.OpsChannel;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What {@code status} knows of the application: its jobs from the store, and the rest from the nodes that have an
 * operations page.
 *
 * @param findings the present findings of those nodes
 * @param problem why the jobs or switches cannot be read; empty if they can
 */
record ServiceState(
        List<JobStatus> jobs,
        Set<String> removedGroups,
        Map<NodeId, List<Finding>> findings,
        List<Row> overview,
        List<BreakerSwitch> switches,
        String problem) {
    static final ServiceState NONE = new ServiceState(List.of(), Set.of(), Map.of(), List.of(), List.of(), "");

    /** Reads the jobs, the switches of breakers and the operators' actions. */
    static ServiceState read(ConfigurationStore store, List<Member> members) {
        JobBoard board = JobBoard.of(store.records(), members);
        List<JobStatus> jobs = List.of();
        List<Row> actions = List.of();
        List<BreakerSwitch> switches = List.of();
        String problem = "";
        try { // the switches come last, so that a damaged record of them hides nothing else
            jobs = Store.answer(board.refresh(), store);
            actions = Store.answer(new ActionLog(store.records()).read(), store);
            switches = Store.answer(GuardCommands.switches(store).read(), store);
        } catch (IOException e) {
            problem = Objects.toString(e.getMessage());
        }
        return new ServiceState(jobs, board.removedGroups(), Map.of(), actions, switches, problem);
    }

    /** Adds the answers of these nodes. */
    ServiceState asking(Nodes nodes, Collection<NodeId> answering) {
        Map<NodeId, List<Finding>> found = new TreeMap<>();
        List<Row> rows = new ArrayList<>();
        for (NodeId node : answering) {
            ask(nodes, node, Questions.REPORT).ifPresent(report -> found.put(node, FindingRows.decode(node, report)));
            if (rows.isEmpty() && found.containsKey(node)) {
                ask(nodes, node, Questions.OVERVIEW).ifPresent(rows::addAll);
            }
        }
        Map<String, String> hosts = hosts(rows);
        rows.addAll(overview);
        rows.addAll(JobRows.of(jobs, node -> hosts.getOrDefault(node.value(), node.value())));
        return new ServiceState(jobs, removedGroups, found, Changes.ordered(rows), switches, problem);
    }

    /** Returns the hosts of the nodes that run or have run, by their ids. */
    static Map<String, String> hosts(List<Row> overview) {
        Map<String, String> hosts = new TreeMap<>();
        for (String table : List.of("hosts", "instances")) {
            Row.select(overview, table).forEach(row -> hosts.put(row.text("node"), row.text("host")));
        }
        return hosts;
    }

    /** Returns nothing for a node without a page. The verdict then uses its profile. */
    private static Optional<List<Row>> ask(Nodes nodes, NodeId node, String question) {
        try {
            return Optional.of(
                    nodes.ask(node, OpsChannel.GROUP, AdminVerb.STATUS, Questions.of(question)).values().stream()
                            .map(Row::ofJson)
                            .toList());
        } catch (IOException | RefusedException e) {
            return Optional.empty();
        }
    }
}
