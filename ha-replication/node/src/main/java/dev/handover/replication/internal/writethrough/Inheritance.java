package dev.handover.replication.internal.writethrough;

import dev.handover.Configuration;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.database.WriteThroughRows.Mark;
import dev.handover.archive.internal.reader.RowLog;
import dev.handover.archive.internal.reader.RowLog.Piece;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The entries that earlier leaders have stored in the database before committing them. With these and the archive, a
 * successor continues without a loss (L4). They are read before the archive, because a leader may still delete rows
 * that it has archived. Blocks; not thread-safe.
 */
public final class Inheritance {
    /** The replica that inherits. It has the archive's entries. */
    public interface Heir {
        /** Returns its last committed entry. */
        Position committed() throws IOException;

        /** Returns its last entry, after it has taken all earlier ones. */
        Position end() throws IOException;

        /** Appends committed entries, and returns when the replica can take more. */
        void append(List<LogEntry> entries) throws IOException;

        /** Appends entries without committing them. */
        void inherit(Effect.WriteThrough batch);
    }

    /** An entry of a log. */
    public record Position(long index, long epoch) {
        /** Returns whether a log that ends here is at least as recent as one that ends there. */
        boolean reaches(Position other) {
            return epoch != other.epoch ? epoch > other.epoch : index >= other.index;
        }
    }

    private static final long APPENDED_BYTES = 1 << 20;

    private final RowLog rows;
    private final UUID lineage;
    private final List<Piece> batches;
    /** Null if no leader is known to have written through. */
    private final @Nullable Position marked;

    private final Position noted;
    /** A log that reaches this entry has all that was acknowledged. */
    private Position last;

    /** The most recent end that the heir's log has had. A later leader removes only unacknowledged entries. */
    private Position reached = new Position(0, 0);

    private long unbrokenTo;
    private String damage = "";

    private Inheritance(RowLog rows, Configuration stored, @Nullable Mark mark, Position noted) {
        this.rows = rows;
        this.noted = noted;
        lineage = stored.lineage();
        batches = rows.sound(lineage);
        long since = WriteThroughIds.unbrokenSince(stored);
        if (mark != null) {
            marked = new Position(mark.index(), mark.indexEpoch());
        } else { // L8: a batch shows that the mark is lost. Any entry of these leaders follows what the mark has named
            boolean isLost = batches.stream().anyMatch(batch -> batch.header().epoch() >= since);
            marked = isLost ? new Position(0, since) : null;
        }
        last = marked == null || noted.reaches(marked) ? noted : marked;
        for (Piece batch : batches) {
            last = last.reaches(endOf(batch)) ? last : endOf(batch);
        }
    }

    /**
     * Reads the rows. Returns null if nothing shows that the leader has written entries through.
     *
     * @param note what a leader has last noted as committed. Read it before this call
     */
    public static @Nullable Inheritance read(
            WriteThroughRows table, Configuration stored, @Nullable CommittedPosition note) throws IOException {
        Mark mark = table.markOf(stored);
        if (mark == null ? !WriteThroughIds.always(stored.leader()) : !mark.hasEntries()) {
            return null;
        }
        boolean counts = note != null
                && note.lineage().equals(stored.lineage())
                && note.configurationEpoch() <= stored.epoch()
                && (mark != null || note.configurationEpoch() >= WriteThroughIds.unbrokenSince(stored));
        Position noted = note != null && counts ? new Position(note.index(), note.epoch()) : new Position(0, 0);
        Inheritance found = new Inheritance(new RowLog(table, stored), stored, mark, noted);
        return found.marked == null && !counts ? null : found;
    }

    /** Returns the mark for a leader that has inherited everything. */
    public Mark mark() {
        return new Mark(true, last.index, last.epoch);
    }

    /** Returns the last entry before any damage, as {@link #giveTo} has found it. */
    public long unbrokenTo() {
        return unbrokenTo;
    }

    /** Returns which needed rows {@link #giveTo} has found damaged or missing; empty if there are none. */
    public String damage() {
        return damage;
    }

    /** Gives the entries to a replica. Returns whether it is then known to have all that was acknowledged. */
    public boolean giveTo(Heir heir) throws IOException {
        Position base = heir.committed();
        RowLog.Tail tail = rows.after(lineage, base.index, base.epoch);
        unbrokenTo = tail.endIndex();
        note(heir.end());
        long committed = Math.max(base.index, appendCommitted(heir, tail));
        long[] epoch = {0};
        rows.copy(batches.stream().filter(batch -> batch.last() > committed).toList(), batch -> {
            if (batch.epoch() != epoch[0]) {
                epoch[0] = batch.epoch();
                note(heir.end());
            }
            heir.inherit(batch);
        });
        Position end = heir.end();
        note(end);
        RowLog.Needed needed = tail.needed();
        boolean isComplete = reached.reaches(last); // L4: a mark counts only if the log reaches it
        if (needed != null && !end.reaches(new Position(needed.lastIndex(), needed.epoch()))) {
            damage = String.valueOf(needed.damage().getMessage());
        } else if (!isComplete && !awaitsArchive()) {
            damage = "entry " + (unbrokenTo + 1) + " was stored, and is in no row now";
        } else {
            damage = "";
        }
        return isComplete && damage.isEmpty() && marked != null;
    }

    private void note(Position end) {
        reached = end.reaches(reached) ? end : reached;
    }

    /**
     * Returns whether the archive may never have had the entries before the mark, which were not written through. No
     * row after the mark is deleted until it has them (L2).
     */
    private boolean awaitsArchive() {
        Position mark = marked;
        if (mark == null || reached.reaches(mark)) {
            return false;
        }
        return mark.reaches(last) // a later leader may have replaced the marked entry, so its batches can end earlier
                || batches.stream().anyMatch(batch -> batch.first() <= mark.index + 1 && !mark.reaches(endOf(batch)));
    }

    private static Position endOf(Piece batch) {
        return new Position(batch.last(), batch.epochAt(batch.last()));
    }

    /** Uncommitted entries stay in memory, so the replica applies those that the note covers. Returns the last one. */
    private long appendCommitted(Heir heir, RowLog.Tail tail) throws IOException {
        List<Piece> pieces = tail.pieces().stream()
                .filter(piece -> piece.first() <= noted.index)
                .map(piece -> piece.within(0, noted.index))
                .toList();
        if (pieces.isEmpty()
                || noted.index > tail.endIndex()
                || pieces.get(pieces.size() - 1).epochAt(noted.index) != noted.epoch) {
            return 0;
        }
        List<LogEntry> waiting = new ArrayList<>();
        long[] bytes = {0};
        rows.copy(pieces, batch -> {
            waiting.addAll(batch.entries());
            bytes[0] += batch.entries().stream().mapToLong(LogEntry::size).sum();
            if (bytes[0] >= APPENDED_BYTES || waiting.get(waiting.size() - 1).index() == noted.index) {
                heir.append(List.copyOf(waiting));
                waiting.clear();
                bytes[0] = 0;
            }
        });
        return noted.index;
    }
}
