package dev.handover.replication.protocol.internal;

import org.jspecify.annotations.Nullable;

/**
 * An entry of the replicated log. {@code (index, epoch)} determines the entry and everything before it. Its payload is
 * either an array of its own, or a part of a {@link PayloadMemory} that several entries share. Neither may be modified.
 */
public final class LogEntry {
    /**
     * Values that entries may share to save memory.
     *
     * @param epoch epoch in which the leader appended the entry
     * @param timestamp wall clock of that leader in milliseconds since 1970, never decreasing along the log (R19);
     *     the only time that state machines know
     * @param kind kind of the entry
     * @param sessionId for a {@link Kind#COMMAND} with a session, the index of the session's
     *     {@link Kind#OPEN_SESSION}; otherwise 0
     * @param answeredBelow for a {@link Kind#COMMAND} with a session, the sequence below which all results have
     *     reached their caller, so that they may be forgotten; otherwise 0
     */
    public record Head(long epoch, long timestamp, Kind kind, long sessionId, long answeredBelow) {}

    /**
     * The session of the entries in which a leader records the outcomes of commands. Their sequence is the last index
     * that they cover. Ids of real sessions are indexes of the log, which never become as high.
     */
    public static final long OUTCOMES_SESSION = Long.MAX_VALUE - 1;

    private static final byte[] NOTHING = {};
    private static final int OVERHEAD = 64;

    /** Kind of an entry. */
    public enum Kind {
        /** First entry of a leader in its own epoch. */
        BARRIER,
        /** A command for the state machine. */
        COMMAND,
        /** Opens a session, whose id is the index of this entry. */
        OPEN_SESSION
    }

    private final long index;
    private final long sequence;
    private final Head head;
    /** A {@code byte[]} or a {@link PayloadMemory}. One field for both keeps the object small. */
    private final Object source;

    /** For a part of a memory, its {@link PayloadMemory#place}; otherwise 0. */
    private final int place;

    private LogEntry(long index, long sequence, Head head, Object source, int place) {
        this.index = index;
        this.sequence = sequence;
        this.head = head;
        this.source = source;
        this.place = place;
    }

    /** Creates an entry with a head of its own. The getters describe the values. */
    public LogEntry(
            long index,
            long epoch,
            long timestamp,
            Kind kind,
            long sessionId,
            long sequence,
            long answeredBelow,
            byte[] payload) {
        this(index, sequence, new Head(epoch, timestamp, kind, sessionId, answeredBelow), payload, 0);
    }

    /** Returns an entry that shares the head of the one before it if that has the same values. */
    public static LogEntry after(
            @Nullable LogEntry before,
            long index,
            long epoch,
            long timestamp,
            Kind kind,
            long sessionId,
            long sequence,
            long answeredBelow,
            byte[] payload) {
        Head head = head(before, epoch, timestamp, kind, sessionId, answeredBelow);
        return new LogEntry(index, sequence, head, payload, 0);
    }

    /** Returns the entry for a proposal. It shares the head of the one before it if that has the same values. */
    static LogEntry after(@Nullable LogEntry before, long index, long epoch, long timestamp, Proposed proposed) {
        Head head = head(before, epoch, timestamp, proposed.kind(), proposed.sessionId(), proposed.answeredBelow());
        PayloadMemory memory = proposed.memory();
        return memory == null
                ? new LogEntry(index, proposed.sequence(), head, proposed.payload(), 0)
                : new LogEntry(index, proposed.sequence(), head, memory, proposed.payloadPlace());
    }

    private static Head head(
            @Nullable LogEntry before, long epoch, long timestamp, Kind kind, long sessionId, long answeredBelow) {
        if (before != null) {
            Head head = before.head;
            if (head.epoch == epoch
                    && head.timestamp == timestamp
                    && head.kind == kind
                    && head.sessionId == sessionId
                    && head.answeredBelow == answeredBelow) {
                return head;
            }
        }
        return new Head(epoch, timestamp, kind, sessionId, answeredBelow);
    }

    /** Returns the position in the log. Positions begin at 1 and have no gaps. */
    public long index() {
        return index;
    }

    /**
     * Returns the number in its session of a {@link Kind#COMMAND} with a session, from 1. A barrier has the mark of its
     * leader's build here if that leader records outcomes. Otherwise, it is 0.
     */
    public long sequence() {
        return sequence;
    }

    /** Returns the values that entries which were appended together usually have in common. */
    public Head head() {
        return head;
    }

    /**
     * Returns the payload: the command; for a barrier, the reason of its epoch in ASCII, from
     * {@link FeatureLevels#BARRIER_REASON} on; otherwise an empty array. This is the entry's own array and must not be
     * modified, or a new copy for each call if the payload is in a {@link #memory}.
     */
    public byte[] payload() {
        return source instanceof PayloadMemory memory ? memory.copy(place) : (byte[]) source;
    }

    /** Returns the length of the payload in bytes. */
    public int payloadLength() {
        return source instanceof byte[] own ? own.length : PayloadMemory.length(place);
    }

    /**
     * Returns the array that contains the payload from {@link #payloadOffset} on, possibly among other data. Use it to
     * copy the payload. Do not keep it if it belongs to a {@link #memory}.
     */
    public byte[] payloadArray() {
        return source instanceof PayloadMemory memory ? memory.bytes() : (byte[]) source;
    }

    /** Returns the offset of the payload in {@link #payloadArray}. */
    public int payloadOffset() {
        return PayloadMemory.offset(place);
    }

    /** Returns the shared memory that contains the payload, or null if the payload has an array of its own. */
    public @Nullable PayloadMemory memory() {
        return source instanceof PayloadMemory memory ? memory : null;
    }

    /** Returns this entry, or the same with an array of its own. Use it to keep an entry for an unknown time. */
    public LogEntry withOwnPayload() {
        return source instanceof PayloadMemory ? new LogEntry(index, sequence, head, payload(), 0) : this;
    }

    /** Returns the epoch, see {@link Head}. */
    public long epoch() {
        return head.epoch;
    }

    /** Returns the timestamp, see {@link Head}. */
    public long timestamp() {
        return head.timestamp;
    }

    /** Returns the kind, see {@link Head}. */
    public Kind kind() {
        return head.kind;
    }

    /** Returns whether this is a command for the state machine, and no note of the library in the form of one. */
    public boolean isCommand() {
        return head.kind == Kind.COMMAND && head.sessionId < OUTCOMES_SESSION;
    }

    /** Returns whether this entry records the outcomes of earlier commands. */
    public boolean isOutcomeRecord() {
        return head.sessionId == OUTCOMES_SESSION;
    }

    /** Returns the session's id, see {@link Head}. */
    public long sessionId() {
        return head.sessionId;
    }

    /** Returns the sequence below which all results have reached their caller, see {@link Head}. */
    public long answeredBelow() {
        return head.answeredBelow;
    }

    /** Returns the barrier of an epoch. */
    public static LogEntry barrier(long index, long epoch, long timestamp) {
        return barrier(index, epoch, timestamp, NOTHING);
    }

    /** Returns the barrier of an epoch with a payload, see {@link FeatureLevels#BARRIER_REASON}. */
    public static LogEntry barrier(long index, long epoch, long timestamp, byte[] payload) {
        return new LogEntry(index, epoch, timestamp, Kind.BARRIER, 0, 0, 0, payload);
    }

    /** Returns this barrier for a leader that records outcomes, see {@link #sequence}. */
    public LogEntry withMark(long mark) {
        return new LogEntry(index, mark, head, source, place);
    }

    /** Returns the approximate size in memory, on the wire and on disk, in bytes. */
    public int size() {
        return OVERHEAD + payloadLength();
    }

    @Override
    public String toString() {
        return index + "@" + epoch() + " " + kind() + (sessionId() == 0 ? "" : " " + sessionId() + ":" + sequence) + " "
                + payloadLength() + " B";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogEntry that
                && index == that.index
                && sequence == that.sequence
                && head.equals(that.head)
                && source == that.source
                && place == that.place;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index) * 31 + Long.hashCode(epoch());
    }
}
