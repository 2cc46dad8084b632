package dev.handover.replication.internal.requests;

/**
 * Decides when a leader proposes the commands that wait. A batch costs each replica a sync and two messages, whatever
 * its size. So a few commands wait for the commit of the previous batch. Callers that work in a loop return right after
 * that commit, and are waited for as long as this usually succeeds. A single caller never waits.
 *
 * <p>Without syncs, a batch costs only its messages. A few callers then never wait, and none is waited for. If the
 * members are far apart, no command waits: a batch is what has arrived while the event loop was at work.
 *
 * <p>Belongs to the event loop.
 */
public final class Batching {
    /** The longest wait for a commit, and for returning callers. */
    static final long LONGEST_NANOS = 2_000_000;

    /** A batch of this many commands or bytes does not wait. */
    static final int ENOUGH_COMMANDS = 32;

    static final int ENOUGH_BYTES = 64 << 10;

    /** Without syncs, a batch waits only for the commit of at least this many commands. */
    private static final int FEW_COMMANDS = 4;

    private static final int MAX_CREDIT = 16;

    /**
     * A wait in vain costs this many successful ones. Independent callers arrive in time in about half of all cases.
     */
    private static final int PENALTY = 2;

    /** Without credit, only one of this many batches waits for callers, which shows whether they have changed. */
    private static final int TRIAL_EVERY = 32;

    private final Distance distance = new Distance();
    private int waiting;
    private long waitingBytes;

    /** Number of the commands that were proposed and are not known to be committed, and the index of the last one. */
    private int underWay;

    private long lastIndex;
    private long proposedNanos;

    /** Average time from a proposal to its commit. */
    private long commitNanos;

    /** Number of commands for which the next batch waits until {@link #untilNanos}; 0 if it does not wait. */
    private int expected;

    private long untilNanos;
    private boolean hasWaited;
    private int credit = MAX_CREDIT;
    private int commits;

    /** Notes that a command has arrived, from this node or from another one. */
    void arrived(int bytes) {
        waiting++;
        waitingBytes += bytes;
    }

    /**
     * Returns whether the commands that have arrived should wait. If so, ask again after the next event.
     *
     * @param syncs whether a commit needs a sync
     */
    public boolean waits(long nowNanos, long commitIndex, boolean syncs) {
        distance.committed(commitIndex, nowNanos, syncs);
        if (underWay > 0 && commitIndex >= lastIndex) {
            committed(nowNanos);
        }
        if (waiting == 0) {
            return false;
        }
        boolean enough = waiting >= ENOUGH_COMMANDS || waitingBytes >= ENOUGH_BYTES;
        if (underWay > 0) {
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
        if (hasWaited) {
            credit = complete ? Math.min(MAX_CREDIT, credit + 1) : Math.max(0, credit - PENALTY);
        }
        hasWaited = false;
        expected = 0;
        return false;
    }

    private void committed(long nowNanos) {
        commitNanos += (Math.min(nowNanos - proposedNanos, LONGEST_NANOS) - commitNanos) / 8;
        expected = credit > 0 || ++commits % TRIAL_EVERY == 0 ? underWay + waiting : 0;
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
        underWay = Math.min(ENOUGH_COMMANDS, underWay + commands);
        lastIndex = index;
        distance.appended(index, nowNanos);
        proposedNanos = nowNanos;
        hasWaited = false;
    }
}
