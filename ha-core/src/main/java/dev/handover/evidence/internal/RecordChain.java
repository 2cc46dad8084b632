package dev.handover.evidence.internal;

import dev.handover.evidence.EvidenceSigner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records in which each contains the hash of the previous one. Immutable.
 *
 * @param records the oldest first
 */
public record RecordChain(List<HashedRecord> records) {
    /** Copies the list. */
    public RecordChain {
        records = List.copyOf(records);
    }

    /** Returns number, hash and chain of the newest record. */
    public Checkpoint checkpoint() {
        return records.isEmpty()
                ? new Checkpoint(0, HashedRecord.NO_HASH)
                : records.get(records.size() - 1).checkpoint();
    }

    /** Returns the chain id for the next record. Records without one are in preview-2/stored-history.zip. */
    private String chain() {
        for (int i = records.size() - 1; i >= 0; i--) {
            if (!records.get(i).chain().isEmpty()) {
                return records.get(i).chain();
            }
        }
        return records.isEmpty() ? "" : HashedRecord.chainOf(records.get(0).hash());
    }

    /**
     * Returns the chain with one more record, and without the oldest ones if it would be too long.
     *
     * @param fields fields of the new record
     * @param key signs it; null for none
     * @param maxBytes maximum size of all lines together
     */
    public RecordChain with(Map<String, @Nullable Object> fields, @Nullable EvidenceSigner key, int maxBytes) {
        Checkpoint newest = checkpoint();
        Checkpoint head = new Checkpoint(newest.number(), newest.hash(), chain());
        Deque<HashedRecord> kept = new ArrayDeque<>(records);
        int bytes = 0;
        for (HashedRecord record : records) {
            bytes += record.line().length() + 1;
        }
        HashedRecord next = HashedRecord.after(head, head.number() + 1, fields, key);
        while (!kept.isEmpty() && bytes + next.line().length() > maxBytes) {
            bytes -= kept.removeFirst().line().length() + 1;
        }
        if (!kept.isEmpty()) {
            next = HashedRecord.after(head, kept.getFirst().number(), fields, key);
        }
        kept.addLast(next);
        return new RecordChain(List.copyOf(kept));
    }

    /** Returns the lines. */
    public String text() {
        StringBuilder lines = new StringBuilder();
        records.forEach(record -> lines.append(record.line()).append('\n'));
        return lines.toString();
    }
}
