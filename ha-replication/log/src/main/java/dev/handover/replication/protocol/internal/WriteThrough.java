package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import java.util.List;

/**
 * Lets commits wait until the database has their entries, so that they survive the loss of all instances (L1 to L3). A
 * disposable leader does this by default (L5), and otherwise while it is the only member. It first has a
 * <i>mark</i> stored, by which a successor can tell that it has found all acknowledged entries.
 *
 * <p>One batch is under way at a time, so all entries that are appended meanwhile share the next one. The comment of
 * the node's package {@code replication.internal.writethrough} lists all parts.
 */
final class WriteThrough {
    private static final long BATCH_BYTES = 192 << 10;

    private final ReplicaState state;

    /** The epoch in which this leader writes through; 0 if it does not. */
    private long epoch;

    private boolean hasShortLease;
    private long sentIndex;
    private long storedIndex;

    WriteThrough(ReplicaState state) {
        this.state = state;
    }

    /**
     * Takes the newest configuration that is known to be stored. A proposal changes nothing (L3).
     *
     * @param acknowledged no later entry can have been acknowledged so far
     */
    void follow(Configuration stored, long acknowledged) {
        if (!WriteThroughIds.appliesTo(stored) || !state.durability.setsMark()) {
            epoch = 0;
        } else if (epoch != stored.epoch()) {
            epoch = stored.epoch();
            hasShortLease = WriteThroughIds.hasShortLease(stored); // L4: before the mark, which a successor trusts
            storedIndex = Math.max(state.commitIndex, state.log.forgottenIndex()); // the archive gets the earlier ones
            sentIndex = storedIndex;
            // L2: the mark is stored before the first batch
            state.effects.add(new Effect.LeadsAlone(
                    stored, acknowledged, state.log.epochAt(acknowledged), state.log.lastIndex()));
        }
        send();
    }

    /** Returns whether this leader has asked for a mark in its epoch (L2). */
    boolean isMarked() {
        return epoch != 0;
    }

    /** Returns whether the short store lease applies (L1). */
    boolean hasShortLease() {
        return isMarked() && hasShortLease;
    }

    private boolean isOn() {
        return isMarked() && state.durability == Durability.WRITE_THROUGH;
    }

    /** Sends the next batch, unless one is under way. */
    void send() {
        if (isOn() && sentIndex == storedIndex && sentIndex < state.log.lastIndex()) {
            List<LogEntry> entries = state.log.entries(sentIndex + 1, state.log.lastIndex(), BATCH_BYTES);
            state.effects.add(new Effect.WriteThrough(epoch, state.log.epochAt(sentIndex), entries));
            sentIndex += entries.size();
        }
    }

    void stored(Event.WrittenThrough batch) {
        if (batch.epoch() == epoch && batch.lastIndex() == sentIndex) {
            storedIndex = sentIndex;
        }
    }

    /** Returns the index up to which the database lets this leader commit. */
    long commitLimit() {
        return isOn() ? storedIndex : Long.MAX_VALUE;
    }
}
