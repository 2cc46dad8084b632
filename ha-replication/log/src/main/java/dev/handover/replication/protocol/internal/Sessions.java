package dev.handover.replication.protocol.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group, which are part of the replicated state (R17). Every replica processes all entries in order,
 * and so gets the same table. A command that was appended twice, for example by two leaders, is applied once and
 * answered with the same result both times.
 *
 * <p>This follows D. Ongaro, "Consensus: Bridging Theory and Practice", section 6.3, except that several commands of
 * one session may be in progress at a time.
 */
public final class Sessions {
    /** Longest timeout of a session, in milliseconds. */
    public static final long MAX_TIMEOUT_MILLIS = 24 * 3600 * 1000L;

    private record Deadline(long atMillis, long sessionId) implements Comparable<Deadline> {
        @Override
        public int compareTo(Deadline other) {
            int order = Long.compare(atMillis, other.atMillis);
            return order != 0 ? order : Long.compare(sessionId, other.sessionId);
        }
    }

    private static final class State {
        final Results results = new Results();
        final long timeoutMillis;
        long answeredBelow;
        long deadlineMillis;

        State(long timeoutMillis) {
            this.timeoutMillis = timeoutMillis;
        }
    }

    private static final byte[] NOTHING = {};
    /**
     * Id under which the skipped entries are kept among the sessions, so that releases that do not know about them keep
     * them, too. No command has this session, and it never expires.
     */
    private static final long SKIPPED = 0;

    /** The entries that were not applied to this state by an operator's decision: index and epoch. */
    private final SortedMap<Long, Long> skipped = new TreeMap<>();

    private final Map<Long, State> sessions = new HashMap<>();
    /** Contains each open session once, with a deadline that is not after its actual one. */
    private final PriorityQueue<Deadline> deadlines = new PriorityQueue<>();

    /**
     * Returns the payload of an {@link LogEntry.Kind#OPEN_SESSION}. The session is forgotten after this time without a
     * command, in log time.
     */
    public static byte[] openPayload(long timeoutMillis) {
        if (timeoutMillis < 1 || timeoutMillis > MAX_TIMEOUT_MILLIS) {
            throw new IllegalArgumentException(
                    "session time-out " + timeoutMillis + " ms is not in 1.." + MAX_TIMEOUT_MILLIS);
        }
        return bytes(timeoutMillis);
    }

    private static byte[] bytes(long number) {
        byte[] bytes = new byte[Long.BYTES];
        for (int i = 0; i < Long.BYTES; i++) {
            bytes[i] = (byte) (number >>> (56 - 8 * i));
        }
        return bytes;
    }

    private static long number(byte[] bytes) {
        long number = 0;
        for (byte b : bytes) {
            number = number << 8 | b & 0xff;
        }
        return number;
    }

    /**
     * Processes the next committed entry.
     *
     * @param apply called for a command that must be applied now
     * @return for a command, the result of the state machine from this call or from when it was applied before, or
     *     null if its session is not open or its caller already has the answer; otherwise an empty array
     */
    public byte @Nullable [] apply(LogEntry entry, Function<LogEntry, byte[]> apply) {
        expire(entry.timestamp());
        return switch (entry.kind()) {
            case BARRIER -> NOTHING;
            case OPEN_SESSION -> open(entry);
            case COMMAND -> entry.sessionId() == 0 ? apply.apply(entry) : applyOnce(entry, apply);
        };
    }

    /**
     * Processes the next committed entry, which by an operator's decision is not applied.
     *
     * @param answer answer to its command, for a caller that still waits
     * @return the same as {@link #apply}
     */
    public byte @Nullable [] skip(LogEntry entry, byte[] answer) {
        skipped.put(entry.index(), entry.epoch());
        return apply(entry, command -> answer);
    }

    /** Returns whether the entry with this index and epoch was skipped in this state. */
    public boolean hasSkipped(long index, long epoch) {
        Long known = skipped.get(index);
        return known != null && known == epoch;
    }

    /**
     * A session, as it is kept in a snapshot (R17).
     *
     * @param results results by sequence, of commands whose caller is not known to have the answer
     */
    public record Kept(
            long id, long timeoutMillis, long deadlineMillis, long answeredBelow, SortedMap<Long, byte[]> results) {}

    /**
     * Returns all open sessions by ascending id. Later changes do not affect the list. If entries were skipped, they
     * come first, in the form of a session.
     */
    public List<Kept> kept() {
        List<Kept> all = new ArrayList<>(sessions.size() + 1);
        if (!skipped.isEmpty()) {
            SortedMap<Long, byte[]> epochs = new TreeMap<>();
            skipped.forEach((index, epoch) -> epochs.put(index, bytes(epoch)));
            all.add(new Kept(SKIPPED, Long.MAX_VALUE, Long.MAX_VALUE, 0, epochs));
        }
        new TreeMap<>(sessions)
                .forEach((id, session) -> all.add(new Kept(
                        id,
                        session.timeoutMillis,
                        session.deadlineMillis,
                        session.answeredBelow,
                        session.results.copy())));
        return all;
    }

    /** Returns the table from which {@link #kept} has returned this list. */
    public static Sessions of(List<Kept> kept) {
        Sessions table = new Sessions();
        for (Kept one : kept) {
            if (one.id == SKIPPED) {
                one.results.forEach((index, epoch) -> table.skipped.put(index, number(epoch)));
                continue;
            }
            State session = new State(one.timeoutMillis);
            session.deadlineMillis = one.deadlineMillis;
            session.answeredBelow = one.answeredBelow;
            one.results.forEach(session.results::put);
            table.put(one.id, session);
        }
        return table;
    }

    private void put(long id, State session) {
        sessions.put(id, session);
        deadlines.add(new Deadline(session.deadlineMillis, id));
    }

    /** Returns the number of open sessions. */
    public int size() {
        return sessions.size();
    }

    private byte[] open(LogEntry entry) {
        long timeout = number(entry.payload());
        State session = new State(timeout);
        session.deadlineMillis = entry.timestamp() + timeout;
        put(entry.index(), session);
        return NOTHING;
    }

    private byte @Nullable [] applyOnce(LogEntry entry, Function<LogEntry, byte[]> apply) {
        State session = sessions.get(entry.sessionId());
        if (session == null) {
            return null;
        }
        session.deadlineMillis = entry.timestamp() + session.timeoutMillis;
        if (entry.answeredBelow() > session.answeredBelow) {
            session.answeredBelow = entry.answeredBelow();
            session.results.forgetBelow(entry.answeredBelow());
        }
        if (entry.sequence() < session.answeredBelow) {
            return null; // a late copy of a command whose caller has its answer
        }
        byte @Nullable [] earlier = session.results.get(entry.sequence());
        if (earlier != null) { // R17: a repeated command gets its first result
            return earlier;
        }
        byte[] result = apply.apply(entry);
        session.results.put(entry.sequence(), result);
        return result;
    }

    private void expire(long nowMillis) {
        while (true) {
            Deadline first = deadlines.peek();
            if (first == null || first.atMillis >= nowMillis) {
                return;
            }
            deadlines.remove();
            State session = sessions.get(first.sessionId);
            if (session == null) {
                continue;
            }
            if (session.deadlineMillis >= nowMillis) {
                deadlines.add(new Deadline(session.deadlineMillis, first.sessionId));
            } else {
                sessions.remove(first.sessionId);
            }
        }
    }
}
