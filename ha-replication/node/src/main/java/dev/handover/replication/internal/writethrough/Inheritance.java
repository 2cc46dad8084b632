package dev.handover.replication.internal.writethrough;

import dev.handover.Configuration;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.database.WriteThroughRows.Mark;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The entries that earlier leaders have stored in the database before committing them. With these and the archive, a
 * successor continues without a loss (L4). They are read before the archive, because a leader may still delete rows
 * that it has archived.
 *
 * @param mark says which entry a log must reach to have all that was acknowledged
 */
public record Inheritance(Mark mark, List<Effect.WriteThrough> batches) {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    /** Reads the rows. Returns null if the configuration has no mark for this kind of group, or they are damaged. */
    public static @Nullable Inheritance read(
            Replica replica, WriteThroughRows table, Configuration stored, boolean hasState) throws IOException {
        Mark mark = table.markOf(stored);
        if (mark == null || mark.hasEntries() != hasState) {
            return null;
        }
        List<Effect.WriteThrough> batches;
        try {
            batches = hasState ? table.batches(stored.lineage()) : List.of();
        } catch (DamagedObjectException e) {
            LOG.warn("{} cannot use the last changes in the database: {}", replica.label(), e.getMessage());
            return null;
        }
        for (Effect.WriteThrough batch : batches) {
            LogEntry last = batch.entries().get(batch.entries().size() - 1);
            boolean isLater =
                    last.epoch() != mark.indexEpoch() ? last.epoch() > mark.indexEpoch() : last.index() > mark.index();
            if (isLater && batch.epoch() <= stored.epoch()) {
                mark = new Mark(true, last.index(), last.epoch());
            }
        }
        return new Inheritance(mark, batches);
    }

    /**
     * Gives the entries to a replica that has the archive's. Returns whether it then has all that was acknowledged. It
     * is enough to reach the mark once: a later leader's batch removes only entries that were never acknowledged.
     */
    public CompletableFuture<Boolean> giveTo(Replica replica, UUID lineage) {
        CompletableFuture<Boolean> complete = new CompletableFuture<>();
        AtomicBoolean reached = new AtomicBoolean();
        Runnable check = () -> reached.compareAndSet(false, replica.driver().reaches(mark.index(), mark.indexEpoch()));
        long epoch = 0;
        for (Effect.WriteThrough batch : batches) {
            if (batch.epoch() != epoch) {
                epoch = batch.epoch();
                replica.node().loop().run(check);
            }
            replica.post(new Event.Inherited(lineage, batch));
        }
        replica.node().loop().run(() -> {
            check.run(); // L4: a mark counts only if the log reaches it
            complete.complete(reached.get());
        });
        return complete;
    }
}
