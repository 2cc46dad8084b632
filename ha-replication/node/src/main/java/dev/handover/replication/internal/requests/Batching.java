package dev.handover.replication.internal.requests;

/**
 * Decides when a leader proposes the commands that wait. A batch costs each replica a sync and two messages, whatever
 * its size. So a few commands wait for the commit of the previous batch. Callers that work in a loop return right after
 * that commit, and are waited for as long as this usually succeeds. A single caller never waits.
 *
 * <p>Without syncs, a batch costs only its messages. A few callers then never wait, and none is waited for. If the
 * members are far apart, no command waits: a batch is what has arrived while the event loop was at work.
 *
 * <p>A record of outcomes (O1) counts as one more caller, which returns right after the commit of its commands. Their
 * callers return only after the commit of the record, so the record never waits for them. The database takes one
 * batch at a time, and what just misses a batch waits for a whole commit. A write would pay that twice, so with records
 * and write-through, a batch begins only after the previous commit, however many commands wait. A few callers do not
 * wait while a far database takes two batches.
 *
 * <p>Belongs to the event loop.
 */
public final class Batching {
    /** The longest wait for a commit, and for returning callers. */
    static final long LONGEST_NANOS = 2_000_000;

    /** The longest wait for a commit of the database. */
    private static final long LONGEST_TURN_NANOS = 250_000_000;

    /** A batch of this many commands or bytes does not wait. */
    static final int ENOUGH_COMMANDS = 32;

    static final int ENOUGH_BYTES = 64 << 10;

    /** Without syncs, a batch waits only for the commit of at least this many commands. */
    private static final int FEW_COMMANDS = 4;

    private static final int FEW_CALLERS = 8;
    private static final int MAX_CREDIT = 16;

    /**
     * A wait in vain costs this many successful ones. Independent callers arrive in time in about half of all cases.
     */
    private static final int PENALTY = 2;

    /** Without credit, only one of this many batches waits for callers, which shows whether they have changed. */
    private static final int TRIAL_EVERY = 32;

    private final Distance distance = new Distance(Distance.FAR_NANOS);
    private int waiting;
    private long waitingBytes;

    /** Number of the commands that were proposed and are not known to be committed, and the index of the last one. */
    private int underWay;

    private long lastIndex;
    private long proposedNanos;
    private boolean isRecordUnderWay;

    /** Whether this leader records outcomes, and how many callers of the last commit wait for that. */
    private boolean records;

    private int unrecorded;
    private boolean takesTurns;

    /** Average time from a proposal to its commit. */
    private long commitNanos;

    /** Number of commands for which the next batch waits until {@link #untilNanos}; 0 if it does not wait. */
    private int expected;

    private long untilNanos;
    private boolean expectsCallers;
    private boolean hasWaited;
    private int credit = MAX_CREDIT;
    private int commits;

    /** Notes that a command has arrived, from this node or from another one. */
    void arrived(int bytes) {
        waiting++;
        waitingBytes += bytes;
    }

    /** @param writesThrough whether commits wait for the database */
    public void recordArrived(boolean writesThrough) {
        records = true;
        takesTurns = writesThrough;
        waiting++;
    }

    /** Notes that the record that has arrived is appended at this index, alone or before commands. */
    public void recordSent(long index, long nowNanos) {
        isRecordUnderWay = true;
        waiting = Math.max(0, waiting - 1);
        appended(0, index, nowNanos);
    }

    /**
     * Returns whether the commands that have arrived should wait. If so, ask again after the next event.
     *
     * @param syncs whether a commit needs a sync
     */
    public boolean waits(long nowNanos, long commitIndex, boolean syncs) {
        distance.committed(commitIndex, nowNanos, syncs);
        if (isUnderWay() && commitIndex >= lastIndex) {
            committed(nowNanos);
        }
        if (waiting == 0) {
            return false;
        }
        boolean enough = !takesTurns && waiting >= ENOUGH_COMMANDS || waitingBytes >= ENOUGH_BYTES;
        if (isUnderWay() && takesTurns) {
            return !enough && nowNanos - proposedNanos < LONGEST_TURN_NANOS;
        } else if (isUnderWay()) {
            return !enough
                    && !isFar()
                    && (syncs || lastIndex - commitIndex >= FEW_COMMANDS)
                    && nowNanos - proposedNanos < LONGEST_NANOS;
        }
        boolean complete = enough || !syncs || waiting >= expected;
        if (!complete && nowNanos - untilNanos < 0) {
            hasWaited = true;
            return true;
        }
        if (hasWaited && expectsCallers) {
            credit = complete ? Math.min(MAX_CREDIT, credit + 1) : Math.max(0, credit - PENALTY);
        }
        hasWaited = false;
        expected = 0;
        return false;
    }

    /** Returns whether so few callers write that a second batch for a far database gains more than it costs. */
    public boolean hasFewCallers(long commitIndex) {
        long uncommitted = Math.max(0, lastIndex - commitIndex);
        if (Math.max(waiting + uncommitted, expected) > FEW_CALLERS) {
            return false;
        }
        underWay = (int) Math.min(underWay, uncommitted); // batches may overlap for ever
        expected = 0;
        return true;
    }

    private boolean isUnderWay() {
        return underWay > 0 || isRecordUnderWay;
    }

    private void committed(long nowNanos) {
        int record = records ? Math.min(1, underWay) : 0;
        int answered = !records ? underWay : isRecordUnderWay ? unrecorded : 0;
        unrecorded = underWay;
        isRecordUnderWay = false;
        commitNanos += (Math.min(nowNanos - proposedNanos, LONGEST_NANOS) - commitNanos) / 8;
        expectsCallers = answered > 0 && (credit > 0 || ++commits % TRIAL_EVERY == 0);
        expected = waiting + record + (expectsCallers ? answered : 0);
        untilNanos = nowNanos + commitNanos;
        underWay = 0;
    }

    /** Returns whether the present wait is for callers, so that no event may come before {@link #untilNanos}. */
    public boolean waitsForCallers() {
        return hasWaited;
    }

    /** Returns whether commits mostly wait for the network. */
    public boolean isFar() {
        return distance.isFar();
    }

    public long untilNanos() {
        return untilNanos;
    }

    /** Notes that all commands that could be sent were sent, to this replica or to another one. */
    void sent() {
        waiting = 0;
        waitingBytes = 0;
    }

    /** Notes that this leader has appended commands, up to this index. */
    void appended(int commands, long index, long nowNanos) {
        underWay = Math.min(takesTurns ? Short.MAX_VALUE : ENOUGH_COMMANDS, underWay + commands);
        lastIndex = index;
        distance.appended(index, nowNanos);
        proposedNanos = nowNanos;
        hasWaited = false;
    }
}
