package dev.handover.ops;

import dev.handover.internal.Environment;
import dev.handover.ops.internal.overview.ActionLog;
import dev.handover.ops.internal.overview.Row;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The operators' actions for the timeline. Those that the store has not accepted are offered again. Any thread. */
final class ActionHistory {
    /** Has failed if the store has no records. The actions then stay in memory. */
    private final CompletableFuture<ActionLog> log;

    private final List<Row> unsaved = new CopyOnWriteArrayList<>();
    private final Refresh saving;
    private volatile List<Row> stored = List.of();

    ActionHistory(HaNode node, Environment environment) {
        log = CompletableFuture.completedFuture(node).thenApply(HaNode::records).thenApply(ActionLog::new);
        saving = new Refresh(environment, Duration.ZERO, this::saveOldest);
    }

    void add(Row entry) {
        if (unsaved.size() >= ActionLog.KEPT) {
            unsaved.stream().findFirst().ifPresent(unsaved::remove);
        }
        unsaved.add(entry);
        save();
    }

    /** Tries to store what is not stored yet. */
    void save() {
        if (!unsaved.isEmpty()) {
            saving.demand();
        }
    }

    private CompletableFuture<?> saveOldest() {
        Row oldest = unsaved.stream().findFirst().orElse(null);
        return oldest == null
                ? CompletableFuture.completedFuture(true)
                : log.thenCompose(it -> it.append(oldest))
                        .thenCompose(saved -> read())
                        .thenRun(() -> unsaved.remove(oldest));
    }

    CompletableFuture<Void> read() {
        return log.thenCompose(ActionLog::read).thenAccept(rows -> stored = rows);
    }

    List<Row> rows() {
        return Stream.concat(unsaved.stream(), stored.stream()).toList();
    }
}
