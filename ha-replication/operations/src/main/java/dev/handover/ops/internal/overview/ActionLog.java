package dev.handover.ops.internal.overview;

import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The last actions of operators, in one record of the configuration store, where they outlast all instances. */
public record ActionLog(RecordStore records) {
    /** Number of actions that are kept. */
    public static final int KEPT = 20;

    private static final Logger LOG = Loggers.of(ActionLog.class);
    private static final String NAME = "operator-actions";
    private static final int MAX_TEXT = 400;

    /** Returns an action as a row of the table {@code changes}. */
    public static Row entry(Instant at, String user, String text, boolean done) {
        return Changes.change(at, done ? "ok" : "warn", "operator", cut(text)).with("user", cut(user));
    }

    private static String cut(String whole) {
        String text = Passwords.masked(whole);
        return text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "…" : text;
    }

    /** Returns the actions, and the restores in the cluster's history. */
    public CompletableFuture<List<Row>> read() {
        return record().read().thenCombine(records.read(ClusterHistory.RECORD), (actions, cluster) -> Stream.concat(
                        actions.stream(), restores(cluster).stream())
                .toList());
    }

    private static List<Row> restores(Optional<VersionedRecord> stored) {
        try {
            return stored.isEmpty()
                    ? List.of()
                    : ClusterHistory.decode(stored.get().content()).restores().stream()
                            .map(one -> Changes.change(one.at(), "warn", "restore", cut(one.text()))
                                    .with("user", cut(one.user())))
                            .toList();
        } catch (IOException e) {
            LOG.warn("the timeline lacks the restores: {}", e.getMessage());
            return List.of();
        }
    }

    /** Stores the entry, unless it is there already. Fails with an {@link IOException} if that is not confirmed. */
    public CompletableFuture<Row> append(Row entry) {
        return record().add(List.of(entry)).thenApply(added -> entry);
    }

    private RowRecord record() {
        return new RowRecord(records, NAME, KEPT);
    }
}
