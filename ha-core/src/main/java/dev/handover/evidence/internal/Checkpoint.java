package dev.handover.evidence.internal;

import java.util.List;

/**
 * The newest record of a chain at some moment. With it, a later check finds out whether anything up to this record was
 * changed or cut off. It is written as {@code number:hash}, or as a {@link SignedCheckpoint}.
 *
 * @param number number of the newest record
 * @param hash hash of that record
 * @param chain id of the chain; empty if it is unknown, as in the form {@code number:hash}
 */
public record Checkpoint(long number, String hash, String chain) {
    /** Creates a checkpoint of an unknown chain. */
    public Checkpoint(long number, String hash) {
        this(number, hash, "");
    }

    /**
     * Reads one checkpoint, in either form.
     *
     * @throws IllegalArgumentException if the text is not a checkpoint
     */
    public static Checkpoint parse(String text) {
        List<SignedCheckpoint> found = SignedCheckpoint.find(text);
        if (found.size() != 1 || !found.get(0).isWhole(text)) {
            throw new IllegalArgumentException("'" + text + "' is no checkpoint; it is written NUMBER:HASH with 64"
                    + " hexadecimal digits, or as the log has it in its lines 'recorded …'");
        }
        return found.get(0).checkpoint();
    }

    @Override
    public String toString() {
        return number + ":" + hash;
    }
}
