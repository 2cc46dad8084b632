package dev.handover.ops.internal.overview;

import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
    private static final int ATTEMPTS = 8;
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
        return records.read(NAME).thenCombine(records.read(ClusterHistory.RECORD), (actions, cluster) -> Stream.concat(
                        decode(actions).stream(), restores(cluster).stream())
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
        return append(entry, ATTEMPTS);
    }

    private CompletableFuture<Row> append(Row entry, int attempts) {
        return records.read(NAME)
                .thenCompose(stored -> {
                    List<Row> next = Stream.concat(Stream.of(entry), decode(stored).stream())
                            .distinct()
                            .limit(KEPT)
                            .toList();
                    return records.compareAndSet(
                            NAME,
                            stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING),
                            Row.encode(next).getBytes(StandardCharsets.UTF_8));
                })
                .thenCompose(outcome -> {
                    if (outcome instanceof RecordOutcome.Applied) {
                        return CompletableFuture.completedFuture(entry);
                    }
                    return attempts > 1 && outcome instanceof RecordOutcome.Conflict
                            ? append(entry, attempts - 1)
                            : CompletableFuture.failedFuture(
                                    new IOException("the store has not confirmed the record " + NAME));
                });
    }

    private static List<Row> decode(Optional<VersionedRecord> stored) {
        try {
            return stored.map(one -> Row.decode(new String(one.content(), StandardCharsets.UTF_8)))
                    .orElse(List.of());
        } catch (IllegalArgumentException e) {
            LOG.warn("the record {} is damaged, and the next action replaces it: {}", NAME, e.getMessage());
            return List.of();
        }
    }
}
