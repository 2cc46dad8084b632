package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.ops.internal.overview.Questions;
import dev.handover.ops.internal.overview.Row;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** The latest reports of the connected nodes. They arrive also without the store. Any thread. */
final class PeerReports {
    private static final Logger LOG = Loggers.of(PeerReports.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(7);

    private record Report(List<Row> rows, long askedNanos) {}

    private final HaNode node;
    private final Environment environment;
    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

    PeerReports(HaNode node, Environment environment) {
        this.node = node;
        this.environment = environment;
    }

    /** Asks all nodes. The result completes within three seconds, and never fails. */
    CompletableFuture<Void> refresh() {
        List<NodeId> peers = node.internals().connected();
        reports.keySet().retainAll(peers);
        return CompletableFuture.allOf(peers.stream().map(this::ask).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> ask(NodeId peer) {
        long now = environment.nanoTime();
        return node.internals()
                .operations()
                .ask(peer, Questions.of(Questions.REPORT), TIMEOUT)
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

    /** Returns the reports that are at most some seconds old. */
    SortedMap<NodeId, List<Row>> current() {
        SortedMap<NodeId, List<Row>> current = new TreeMap<>();
        for (NodeId peer : node.internals().connected()) {
            Report report = reports.get(peer);
            if (report != null && environment.nanoTime() - report.askedNanos() < VALID_NANOS) {
                current.put(peer, report.rows());
            }
        }
        return current;
    }
}
