package dev.handover.archive.internal.reader;

import dev.handover.Configuration;
import dev.handover.archive.internal.database.StoredBatch;
import dev.handover.archive.internal.database.StoredBatch.Name;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.format.ArchiveHeader;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The end of a group's log, which only the written-through rows have (L8). It verifies all rows once, keeps only the
 * positions of their entries, and reads those again that a caller needs. Create it before the archive is listed,
 * because a leader deletes the rows that the archive has. Blocks; not thread-safe.
 */
public final class RowLog {
    /** No batch has this many entries. */
    private static final long MAX_ENTRIES = 1 << 20;

    /** Takes entries that one leader has stored. */
    @FunctionalInterface
    public interface Target {
        void take(Effect.WriteThrough entries) throws IOException;
    }

    /** A batch without its entries. */
    public static final class Batch {
        private final Name name;
        /** Null if even that is damaged. */
        private final @Nullable ArchiveHeader header;

        private final @Nullable DamagedObjectException damage;
        private final long[] epochs;
        private final long[] millis;
        private final long bytes;

        private Batch(
                Name name,
                @Nullable ArchiveHeader header,
                @Nullable DamagedObjectException damage,
                List<LogEntry> entries) {
            this.name = name;
            this.header = header;
            this.damage = damage;
            epochs = entries.stream().mapToLong(LogEntry::epoch).toArray();
            millis = entries.stream().mapToLong(LogEntry::timestamp).toArray();
            bytes = entries.stream().mapToLong(LogEntry::size).sum();
        }

        private long epochAt(long index) {
            return index < name.firstIndex() ? name.previousEpoch() : epochs[(int) (index - name.firstIndex())];
        }
    }

    /** Some entries of a batch that verifies. */
    public record Piece(Batch batch, ArchiveHeader header, long first, long last) {
        /** Returns the epoch of an entry, or of the one before the batch. */
        public long epochAt(long index) {
            return batch.epochAt(index);
        }

        long millisAt(long index) {
            return batch.millis[(int) (index - header.first())];
        }

        long bytes() {
            return batch.bytes;
        }

        /** Returns a part of this piece. */
        public Piece within(long from, long to) {
            return new Piece(batch, header, Math.max(first, from), Math.min(last, to));
        }
    }

    /**
     * A damaged batch that may have acknowledged entries which the log lacks.
     *
     * @param lastIndex {@link Long#MAX_VALUE} if it is not known
     */
    public record Needed(long epoch, long lastIndex, DamagedObjectException damage) {}

    /**
     * The entries after a committed one.
     *
     * @param pieces in their order, without overlaps. There are holes if entries are missing
     * @param endIndex the last entry before the first hole
     * @param needed null unless a damaged batch may continue that entry
     */
    public record Tail(List<Piece> pieces, long endIndex, @Nullable Needed needed) {}

    private final WriteThroughRows rows;
    private final List<Batch> batches = new ArrayList<>();
    /** For each epoch, the difference between the nonce in a batch's name and its last index. */
    private final Map<Long, Long> nonces = new HashMap<>();

    /** @param stored if it is known, the rows of later epochs are ignored */
    public RowLog(WriteThroughRows rows, @Nullable Configuration stored) throws IOException {
        this.rows = rows;
        if (stored != null) {
            nonces.put(stored.epoch(), stored.nonce().getLeastSignificantBits());
        }
        rows.readAll(batch -> {
            if (stored == null || batch.name().epoch() <= stored.epoch()) {
                add(batch);
            }
        });
    }

    private void add(StoredBatch found) {
        Name name = found.name();
        if (found instanceof StoredBatch.Sound sound) {
            batches.add(new Batch(name, sound.header(), null, sound.entries()));
            nonces.putIfAbsent(name.epoch(), name.nonce() - sound.header().last());
        } else if (found instanceof StoredBatch.Damaged damaged) {
            batches.add(new Batch(name, damaged.header(), damaged.damage(), List.of()));
        }
    }

    /** Returns the histories of which there are rows. */
    List<UUID> lineages() {
        List<UUID> all = new ArrayList<>();
        for (Batch batch : batches) {
            if (batch.header != null && !all.contains(batch.header.lineage())) {
                all.add(batch.header.lineage());
            }
        }
        return all;
    }

    /** Returns the batches of a history that verify, in the order in which they apply. */
    public List<Piece> sound(UUID lineage) {
        List<Piece> all = new ArrayList<>();
        for (Batch batch : batches) {
            ArchiveHeader header = batch.header;
            if (batch.damage == null && header != null && header.lineage().equals(lineage)) {
                all.add(new Piece(batch, header, header.first(), header.last()));
            }
        }
        return all;
    }

    /** Returns what follows a committed entry of a history. The batches of a later leader replace earlier ones. */
    public Tail after(UUID lineage, long index, long epoch) {
        Resolution log = new Resolution(index, epoch);
        List<Needed> damaged = new ArrayList<>();
        for (Batch batch : batches) {
            ArchiveHeader header = batch.header;
            if (header != null && !header.lineage().equals(lineage)) {
                continue;
            }
            if (batch.damage != null && lastIndex(batch) > index) {
                damaged.add(new Needed(batch.name.epoch(), lastIndex(batch), batch.damage));
                log.doubt(batch.name);
            } else if (batch.damage == null && header != null) {
                log.add(new Piece(batch, header, header.first(), header.last()));
            }
        }
        long end = log.unbrokenTo();
        Needed needed = damaged.stream() // the entry of a later leader follows all that was acknowledged before
                .filter(batch -> batch.lastIndex > end && batch.epoch >= log.epochAt(end))
                .findFirst()
                .orElse(null);
        return new Tail(List.copyOf(log.pieces.values()), end, needed);
    }

    private long lastIndex(Batch damaged) {
        Long nonce = nonces.get(damaged.name.epoch());
        if (damaged.header != null || nonce == null) {
            return damaged.header != null ? damaged.header.last() : Long.MAX_VALUE;
        }
        long count = damaged.name.nonce() - nonce - damaged.name.firstIndex();
        return damaged.name.firstIndex() + (count >= 0 && count < MAX_ENTRIES ? count : 0);
    }

    /** The log that results from the batches so far. */
    private static final class Resolution {
        private static final long UNKNOWN = -1;

        private final long baseIndex;
        private final long baseEpoch;
        /** By their first entries. */
        private final NavigableMap<Long, Piece> pieces = new TreeMap<>();

        Resolution(long baseIndex, long baseEpoch) {
            this.baseIndex = baseIndex;
            this.baseEpoch = baseEpoch;
        }

        long epochAt(long index) {
            Map.Entry<Long, Piece> found = pieces.floorEntry(index);
            if (found != null && index <= found.getValue().last) {
                return found.getValue().epochAt(index);
            }
            return index == baseIndex ? baseEpoch : UNKNOWN;
        }

        /** R3: logs agree up to an equal index and epoch. */
        void add(Piece batch) {
            long next = Math.max(batch.first, baseIndex + 1);
            while (next <= batch.last && epochAt(next) == batch.epochAt(next)) {
                next++;
            }
            if (next > batch.last) {
                return;
            }
            boolean continues = epochAt(next - 1) == batch.epochAt(next - 1);
            if (continues || next - 1 > baseIndex && endsLater(batch)) {
                removeFrom(continues ? next : next - 1);
                pieces.put(next, batch.within(next, batch.last));
            }
        }

        private boolean endsLater(Piece batch) {
            long end = pieces.isEmpty() ? baseIndex : pieces.lastEntry().getValue().last;
            long epoch = batch.epochAt(batch.last);
            return epoch != epochAt(end) ? epoch > epochAt(end) : batch.last > end;
        }

        /** A damaged batch may have replaced entries of earlier leaders. */
        void doubt(Name damaged) {
            for (Piece piece : pieces.values()) {
                if (piece.last >= damaged.firstIndex() && piece.header.epoch() < damaged.epoch()) {
                    removeFrom(Math.max(piece.first, damaged.firstIndex()));
                    return;
                }
            }
        }

        private void removeFrom(long index) {
            pieces.tailMap(index, true).clear();
            if (!pieces.isEmpty()) {
                Piece last = pieces.lastEntry().getValue();
                pieces.put(last.first, last.within(last.first, index - 1));
            }
        }

        long unbrokenTo() {
            long end = baseIndex;
            for (Piece next = pieces.get(end + 1); next != null; next = pieces.get(end + 1)) {
                end = next.last;
            }
            return end;
        }
    }

    /**
     * Reads the entries of pieces that are in the order of their rows.
     *
     * @throws NoSuchFileException if a row has been deleted, because the archive has its entries now
     */
    public void copy(List<Piece> pieces, Target target) throws IOException {
        Deque<Piece> left = new ArrayDeque<>(pieces);
        if (!left.isEmpty()) {
            rows.read(left.getFirst().batch.name, left.getLast().batch.name, found -> {
                if (left.isEmpty() || !found.name().equals(left.getFirst().batch.name)) {
                    return;
                } else if (found instanceof StoredBatch.Damaged damaged) {
                    throw damaged.damage();
                }
                Piece piece = left.removeFirst();
                int from = (int) (piece.first - piece.header.first());
                List<LogEntry> entries = ((StoredBatch.Sound) found).entries();
                target.take(new Effect.WriteThrough(
                        piece.header.epoch(),
                        piece.epochAt(piece.first - 1),
                        entries.subList(from, from + (int) (piece.last - piece.first) + 1)));
            });
        }
        if (!left.isEmpty()) {
            throw new NoSuchFileException(left.getFirst().batch.name.row(), null, "it was deleted while it was read");
        }
    }
}
