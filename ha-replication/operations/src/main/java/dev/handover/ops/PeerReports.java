package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.ops.internal.overview.Questions;
import dev.handover.ops.internal.overview.Row;
import dev.handover.replication.HaNode;
import dev.handover.replication.register.internal.RegisterGroups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The latest reports of the connected nodes. They arrive also without the store. Any thread. */
final class PeerReports {
    private static final Logger LOG = Loggers.of(PeerReports.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(7);

    private static final String ENDED = "ended";

    private record Report(List<Row> rows, long askedNanos) {}

    private final HaNode node;
    private final Environment environment;
    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

    /** The nodes that have not answered the last question in time. */
    private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();

    PeerReports(HaNode node, Environment environment) {
        this.node = node;
        this.environment = environment;
    }

    /** Asks all nodes. The result completes within three seconds, and never fails. */
    CompletableFuture<Void> refresh() {
        List<NodeId> peers = node.internals().connected();
        reports.keySet().retainAll(peers);
        silent.retainAll(node.members().stream().map(Member::node).toList());
        return CompletableFuture.allOf(peers.stream().map(this::ask).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> ask(NodeId peer) {
        long now = environment.nanoTime();
        return node.internals()
                .operations()
                .ask(peer, Questions.of(Questions.REPORT), TIMEOUT)
                .whenComplete((text, failure) -> {
                    if (failure != null && RegisterGroups.cause(failure) instanceof TimeoutException) {
                        silent.add(peer);
                    } else {
                        silent.remove(peer);
                    }
                })
                .thenAccept(text -> reports.merge(
                        peer,
                        new Report(Row.decode(text), now),
                        (old, next) -> old.askedNanos() - now > 0 ? old : next))
                .exceptionally(failure -> {
                    // The verdict then uses that node's profile, and the overview shows that it does not report.
                    LOG.debug("{}: no report from {}: {}", node.id(), peer, failure.getMessage());
                    return null;
                });
    }

    Set<NodeId> silent() {
        return Set.copyOf(silent);
    }

    /** Returns the announced nodes whose end this one has seen, for its own report. */
    List<Row> ended() {
        return node.members().stream()
                .filter(member -> node.internals().hasEnded(member.node()))
                .map(member -> new Row(ENDED).with("node", member.node()))
                .toList();
    }

    /** Returns the announced nodes without those that have ended, which the store lists for some more seconds. */
    List<Member> members() {
        List<NodeId> connected = node.internals().connected();
        Set<String> ended = Stream.concat(Stream.of(ended()), current().values().stream())
                .flatMap(report -> Row.select(report, ENDED).stream())
                .map(row -> row.text("node"))
                .collect(Collectors.toSet());
        return node.members().stream()
                .filter(member -> !ended.contains(member.node().value())
                        || member.node().equals(node.id())
                        || connected.contains(member.node()))
                .toList();
    }

    /** Returns the reports that are at most some seconds old. */
    SortedMap<NodeId, List<Row>> current() {
        SortedMap<NodeId, List<Row>> current = new TreeMap<>();
        for (NodeId peer : node.internals().connected()) {
            Report report = reports.get(peer);
            if (report != null
                    && !silent.contains(peer)
                    && environment.nanoTime() - report.askedNanos() < VALID_NANOS) {
                current.put(peer, report.rows());
            }
        }
        return current;
    }
}
