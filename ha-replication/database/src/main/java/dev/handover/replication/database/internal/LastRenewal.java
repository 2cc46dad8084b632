package dev.handover.replication.database.internal;

import dev.handover.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Finds the last sign of life of a node that this process may never have met. Any thread. */
public final class LastRenewal {
    private LastRenewal() {}

    /** Returns how long ago the node has renewed its row, by the database's clock; zero if it has no row. */
    public static CompletableFuture<Duration> age(DatabaseRegisters registers, NodeId node) {
        String name = MemberRow.name(node);
        RowSelection only = new RowSelection(List.of(), new TreeSet<>(List.of(name)));
        return registers.execute(table -> table.select(only, only), found -> {}).thenApply(found -> {
            Row row = found.rows().get(name);
            return Duration.ofMillis(row == null ? 0 : Math.max(0, found.nowMillis() - row.writtenMillis()));
        });
    }
}
