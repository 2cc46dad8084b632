package dev.handover.replication.protocol.internal;

import org.jspecify.annotations.Nullable;

/**
 * What a leader is asked to append. The core reads each value once and keeps none of these objects, so the shell may
 * pass objects that it has anyway, and reuse them afterwards. {@link LogEntry} describes the values.
 */
public interface Proposed {
    /**
     * Returns a number that the shell has chosen. The core does not use it. The shell gets the object back in
     * {@link Effect.Accepted} or {@link Effect.Rejected}.
     */
    long tag();

    /** Returns the kind of the entry. */
    LogEntry.Kind kind();

    /** Returns the session of a command; 0 if it has none. */
    long sessionId();

    /** Returns the number of a command in its session; 0 if it has no session. */
    long sequence();

    /**
     * Returns the sequence below which all results of the command's session have reached their caller; 0 without a
     * session.
     */
    long answeredBelow();

    /** Returns the command. It is not copied, so it must not be modified. */
    byte[] payload();

    /**
     * Returns the memory that contains the command if it is shared with other commands, or null if {@link #payload}
     * returns the command. The memory is held for the resulting entry as long as that may be read.
     */
    default @Nullable PayloadMemory memory() {
        return null;
    }

    /** Returns the place of the command in its {@link #memory}, see {@link PayloadMemory#place}. */
    default int payloadPlace() {
        return 0;
    }
}
