package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import java.util.List;

/**
 * Lets commits wait until the database has their entries, so that they survive the loss of all instances (L1 to L3). A
 * disposable leader does this by default (L5), and otherwise while it is the only member. It first has a
 * <i>mark</i> stored, by which a successor can tell that it has found all acknowledged entries.
 *
 * <p>All entries that are appended while a batch is under way share the next one. If the database is far, that begins
 * at once, and repeats the entries of the first. So the stored batches have no gap, whichever arrives first. The
 * comment of the node's package {@code replication.internal.writethrough} lists all parts.
 */
final class WriteThrough {
    private static final long BATCH_BYTES = 192 << 10;

    /** With larger batches, the repetition would cost more than the wait. */
    private static final long SECOND_BATCH_BYTES = 32 << 10;

    private final ReplicaState state;

    /** The epoch in which this leader writes through; 0 if it does not. */
    private long epoch;

    private boolean hasShortLease;
    private long sentIndex;
    private long storedIndex;
    private int underWay;
    private boolean takesTwo;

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
            underWay = 0;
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

    /** Returns whether a batch need not wait for the previous one. */
    boolean takesTwo() {
        return isOn() && takesTwo;
    }

    /** Sends the next batch, unless it has to wait. */
    void send() {
        if (isOn() && underWay < (takesTwo ? 2 : 1) && sentIndex < state.log.lastIndex()) {
            long bytes = underWay == 0 ? BATCH_BYTES : SECOND_BATCH_BYTES;
            List<LogEntry> entries = state.log.entries(storedIndex + 1, state.log.lastIndex(), bytes);
            if (storedIndex + entries.size() > sentIndex) {
                state.effects.add(new Effect.WriteThrough(epoch, state.log.epochAt(storedIndex), entries));
                sentIndex = storedIndex + entries.size();
                underWay++;
            }
        }
    }

    void stored(Event.WrittenThrough batch) {
        if (batch.epoch() == epoch && batch.lastIndex() > storedIndex) {
            storedIndex = batch.lastIndex();
            underWay = storedIndex == sentIndex ? 0 : 1;
            takesTwo = batch.takesTwo();
        }
    }

    /** Returns the index up to which the database lets this leader commit. */
    long commitLimit() {
        return isOn() ? storedIndex : Long.MAX_VALUE;
    }
}
