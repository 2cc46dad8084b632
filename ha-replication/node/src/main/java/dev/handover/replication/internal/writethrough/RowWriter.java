package dev.handover.replication.internal.writethrough;

import dev.handover.Configuration;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.database.WriteThroughRows.Mark;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.requests.Distance;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores a leader's entries in the database before they are committed (L1), and deletes them when the archive has them.
 * It first stores a <i>mark</i>, which names the last entry that may have been acknowledged before. A successor whose
 * log reaches the mark and all rows has lost nothing (L2). Any thread.
 */
public final class RowWriter {
    private static final Logger LOG = Loggers.of(RowWriter.class);
    /** Both connections may be broken, and a new one may work at once. */
    private static final int QUICK_RETRIES = 2;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** L7: with this, another member serves before commands are refused, at half of their default time-out. */
    private static final long CANNOT_STORE_NANOS = TimeUnit.MILLISECONDS.toNanos(1250);

    /** The time between two checks of the mark, for each group of the node. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Above the quickest commit of a database on the same host, and below that of one in another zone. */
    private static final long FAR_NANOS = 800_000;

    private static final class Write {
        final WriteThroughRows.Change change;

        /** Of its entries; 0 for the mark. */
        final long lastIndex;

        final long sinceNanos;
        boolean isRunning;

        Write(WriteThroughRows.Change change, long lastIndex, long sinceNanos) {
            this.change = change;
            this.lastIndex = lastIndex;
            this.sinceNanos = sinceNanos;
        }
    }

    private record Span(long firstIndex, long lastIndex) {}

    /** What belongs to one epoch. */
    private static final class Rows {
        final Effect.LeadsAlone begun;
        final Mark mark;
        /** The mark comes first, because a successor reads the entries only if it finds the mark. */
        final Deque<Write> writes = new ArrayDeque<>();

        /** The batches that the archive may lack, in their order. */
        final Deque<Span> batches = new ArrayDeque<>();

        /** -1 until the mark is stored. */
        long storedIndex = -1;

        long deletedIndex = -1;
        long checkedNanos;

        Rows(Effect.LeadsAlone begun, Mark mark, long nowNanos) {
            this.begun = begun;
            this.mark = mark;
            checkedNanos = nowNanos;
        }

        long epoch() {
            return begun.configuration().epoch();
        }
    }

    private final Replica replica;
    private final Environment environment;
    private final WriteThroughRows table;
    /** Null for an election, which has only marks. */
    private final @Nullable ArchiveExtension archive;

    private final boolean hasState;
    private final long stuckNanos;

    // Guarded by this.
    private @Nullable Rows rows;
    private int running;
    private final Distance distance = new Distance(FAR_NANOS);
    /** L7: a write has failed or hung, and no commit has succeeded since. */
    private boolean isUnproven;

    private boolean isDeleting;
    private boolean isChecking;
    private int failures;
    private long retryNanos;
    private String problem = "";

    public RowWriter(Replica replica, WriteThroughRows table, @Nullable ArchiveExtension archive) {
        this.replica = replica;
        this.table = table;
        this.archive = archive;
        hasState = archive != null;
        environment = replica.environment();
        stuckNanos = replica.node().options().timeouts().command().toNanos() / 2;
    }

    public synchronized void execute(Effect.OfTable effect) {
        if (effect instanceof Effect.LeadsAlone alone) {
            Mark mark = new Mark(hasState, alone.index(), alone.indexEpoch());
            Rows next = new Rows(alone, mark, replica.nowNanos());
            // L2: the mark precedes the first batch
            next.writes.add(new Write(table.mark(alone.configuration(), mark), 0, replica.nowNanos()));
            rows = next;
            retryNanos = replica.nowNanos();
        } else if (effect instanceof Effect.WriteThrough batch) {
            Rows present = Objects.requireNonNull(rows, "rows");
            long last = batch.entries().get(batch.entries().size() - 1).index();
            present.batches.add(new Span(batch.entries().get(0).index(), last));
            try {
                present.writes.add(
                        new Write(table.entries(present.begun.configuration(), batch), last, replica.nowNanos()));
            } catch (IOException e) {
                throw new UncheckedIOException(e); // the replica stops itself
            }
        } else if (effect instanceof Effect.LeaderCannotStore asked) {
            if (table.canStore()) { // L7: a leader that cannot store its barrier would end all reads
                replica.post(new Event.CanStore(asked.epoch()));
            }
            return;
        }
        write();
    }

    private void write() {
        Rows present = rows;
        for (Write next = nextWrite(); present != null && next != null; next = nextWrite()) {
            Write begun = next;
            begun.isRunning = true;
            running++;
            distance.appended(begun.lastIndex, environment.nanoTime());
            begun.change.get().whenComplete((done, failure) -> {
                written(present, begun, failure);
                replica.node().loop().stepSoon(); // one thread then commits, applies and answers
            });
        }
    }

    /** Returns the write that may begin. A second one may while the mark is stored, and nothing fails. */
    private @Nullable Write nextWrite() {
        Rows present = rows;
        if (present == null || (failures > QUICK_RETRIES && environment.nanoTime() - retryNanos < 0)) {
            return null;
        }
        boolean mayOverlap = running == 1 && present.storedIndex >= 0 && failures == 0;
        for (Write write : present.writes) {
            if (!write.isRunning && (running == 0 || mayOverlap)) {
                return write;
            }
        }
        return null;
    }

    private synchronized void written(Rows of, Write write, @Nullable Throwable failure) {
        write.isRunning = false;
        running--;
        if (failure != null) {
            failures++;
            problem = IoErrors.reason(failure);
            retryNanos = environment.nanoTime() + RETRY_NANOS;
            LOG.debug("{} has not written through to the database, and tries again", replica.label(), failure);
        } else {
            failures = 0;
            problem = "";
            isUnproven = false;
            of.writes.removeIf(covered -> covered.lastIndex <= write.lastIndex);
            if (write.lastIndex == 0) {
                of.storedIndex = of.begun.index();
            } else {
                of.storedIndex = Math.max(of.storedIndex, write.lastIndex);
                distance.committed(write.lastIndex, environment.nanoTime(), false);
                boolean takesTwo = distance.isFar() && table.hasTwoConnections();
                // L1: they may be committed
                replica.postQuietly(new Event.WrittenThrough(of.epoch(), write.lastIndex, takesTwo));
            }
        }
        write();
    }

    /** Repeats a write that has failed, and deletes what is archived. */
    public synchronized void advance() {
        Rows present = rows;
        if (present == null) {
            return;
        }
        if (isOver(present)) {
            present.writes.clear();
        } else {
            write();
        }
        deleteArchived(present);
    }

    /**
     * L8: stores the mark again if it is lost. A successor would wait longer without it, and might report a loss.
     *
     * @param groups the number of the node's groups, which share the connection
     */
    public synchronized void checkMark(int groups) {
        Rows present = rows;
        long nowNanos = environment.nanoTime();
        if (present != null
                && present.storedIndex >= 0
                && nowNanos - present.checkedNanos >= groups * CHECK_NANOS
                && !isChecking
                && !isOver(present)) {
            present.checkedNanos = nowNanos;
            isChecking = true;
            table.repairMark(present.begun.configuration(), present.mark).whenComplete(this::checked);
        }
    }

    private synchronized void checked(@Nullable Boolean wasLost, @Nullable Throwable failure) {
        isChecking = false;
        if (failure != null) {
            LOG.debug("{} checks its mark later", replica.label(), failure);
        } else if (Boolean.TRUE.equals(wasLost)) { // a successor deletes it, too
            LOG.info("{} has stored its mark in the table again, which was missing or damaged", replica.label());
        }
    }

    private boolean isOver(Rows present) {
        Standing standing = replica.standing();
        return standing.epoch() > present.epoch() || standing.fault() != null;
    }

    /** The rows of earlier epochs go, too. They are needed until this leader has stored all that it has inherited. */
    private void deleteArchived(Rows present) {
        long stored = present.storedIndex;
        if (stored == present.deletedIndex || isDeleting) {
            return;
        }
        long archived = Math.min(stored, hasState ? restorableTo(present) : stored); // L2: only what the archive has
        while (!present.batches.isEmpty() && present.batches.getFirst().lastIndex <= archived) {
            present.batches.removeFirst();
        }
        Span kept = present.batches.peekFirst(); // it can begin before the end of an earlier one
        long toIndex = kept == null ? archived : Math.min(archived, kept.firstIndex - 1);
        if (toIndex > present.deletedIndex && archived >= (hasState ? present.begun.lastIndex() : 0)) {
            isDeleting = true;
            table.delete(present.epoch(), present.deletedIndex + 1, toIndex)
                    .whenComplete((done, failure) -> deleted(present, toIndex, failure));
        }
    }

    private synchronized void deleted(Rows of, long toIndex, @Nullable Throwable failure) {
        isDeleting = false;
        if (failure == null) {
            of.deletedIndex = toIndex;
        } else {
            LOG.debug("{} deletes its archived rows later", replica.label(), failure);
        }
    }

    /** A link to an earlier history does not count, because a restore does not follow it. */
    private long restorableTo(Rows present) {
        return archive == null
                ? 0
                : archive.restorableTo(
                        replica.group(), present.begun.configuration().lineage());
    }

    /** Returns whether a successor would find all entries up to this one in the database. */
    public synchronized boolean hasStored(Configuration led, long index) {
        Rows present = rows;
        return present != null
                && present.epoch() == led.epoch()
                && present.storedIndex >= index
                && restorableTo(present) >= present.begun.index();
    }

    /** Returns whether commands should be refused, because they would only time out with an unknown outcome. */
    public synchronized boolean isStuck(long nowNanos) {
        Write oldest = oldestWrite();
        return hasState && oldest != null && nowNanos - oldest.sinceNanos >= stuckNanos;
    }

    /** L7: returns whether a write keeps failing, or waits on a connection that completes no statement. */
    public synchronized boolean cannotStore(long nowNanos) {
        Write oldest = oldestWrite();
        boolean cannot = oldest != null
                && nowNanos - oldest.sinceNanos >= CANNOT_STORE_NANOS
                && (!problem.isEmpty() || table.silentNanos() >= CANNOT_STORE_NANOS);
        isUnproven |= cannot;
        return cannot;
    }

    /** L7: returns whether this replica could not store as the leader, and has not committed to the table since. */
    public synchronized boolean isUnproven() {
        isUnproven = isUnproven && (oldestWrite() != null || !table.canStore());
        return isUnproven;
    }

    private @Nullable Write oldestWrite() {
        Rows present = rows;
        return present == null || isOver(present) ? null : present.writes.peekFirst();
    }

    /** Returns why commands are refused; empty if they are not. */
    public synchronized String backlog() {
        return archive == null || !isStuck(replica.nowNanos())
                ? ""
                : (WriteThroughIds.always(replica.self()) ? "" : "this is the only instance in sync, so ")
                        + "each change must be stored in the database "
                        + archive.location()
                        + ", which does not accept it. Writes continue when it does. Cause: "
                        + (problem.isEmpty() ? "it does not answer, or the table is locked" : problem);
    }
}
