package dev.handover.replication.database.internal;

import dev.handover.coordination.Member;
import dev.handover.logging.internal.Loggers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which nodes are listed: those whose rows were renewed recently, by the database's clock. After a failure of
 * the database or a jump of its clock, the listed ones stay until they have had time to renew their rows. Further
 * failures pause that time, and do not begin it again (D13). Used on the store's thread.
 */
final class MemberList {
    private static final Logger LOG = Loggers.of(MemberList.class);

    private static final long POLL_MILLIS = TimeUnit.NANOSECONDS.toMillis(Timing.POLL_NANOS);

    /** A row that was decoded. Its member is null if it cannot be read. */
    private record Decoded(long stamp, @Nullable Member member) {}

    /** One state of a row. Each renewal makes another. */
    private record Renewal(long stamp, int version) {
        Renewal(Row row) {
            this(row.stamp(), row.version());
        }
    }

    private final KnownRows known;
    private SortedMap<String, Decoded> listed = new TreeMap<>();
    private @Nullable List<Member> members;
    private long polledMillis;
    private boolean hasPolled;
    /** The time of the first poll after the last interruption. */
    private long steadySinceMillis;

    private boolean interrupted = true;
    /** Whether a missing row may belong to a node that runs. */
    private boolean hasLostRows;

    /** A clock that stands still while the database does not answer. */
    private long workedMillis;
    /** When the row of each listed node was last found renewed, by that clock. */
    private final Map<String, Long> renewedMillis = new TreeMap<>();
    /** When a poll has first shown each row as it is now, by that clock. */
    private Map<Renewal, Long> seenMillis = Map.of();

    MemberList(KnownRows known) {
        this.known = known;
    }

    /** Returns the nodes, sorted; null before the first poll. */
    @Nullable
    List<Member> members() {
        return members;
    }

    void interrupted(boolean lostRows) {
        interrupted = true;
        hasLostRows |= lostRows;
    }

    void polled(long nowMillis) {
        if (interrupted || Math.abs(nowMillis - polledMillis) > Timing.EXPIRY_MILLIS / 2) {
            steadySinceMillis = nowMillis;
        }
        workedMillis += Math.min(Math.abs(nowMillis - polledMillis), POLL_MILLIS);
        interrupted = false;
        hasPolled = true;
        polledMillis = nowMillis;
        hasLostRows &= !isSteady();
        Map<Renewal, Long> before = seenMillis;
        seenMillis = new HashMap<>();
        for (Row row : known.withPrefix(KnownRows.MEMBERS)) {
            seenMillis.put(new Renewal(row), before.getOrDefault(new Renewal(row), workedMillis));
        }
    }

    /** Returns whether the database has worked for so long that each running node has renewed its row. */
    private boolean isSteady() {
        return isSteadyFor(Timing.EXPIRY_MILLIS);
    }

    /** Returns whether the database has worked for this time, without a jump of its clock. */
    boolean isSteadyFor(long millis) {
        return !interrupted && polledMillis - steadySinceMillis >= millis;
    }

    private long ageMillis(Row row) {
        return Math.abs(polledMillis - row.writtenMillis()); // the clock may have been set back
    }

    /**
     * Returns a row that this process has long seen unchanged; null if there is none. The time in the row does not
     * count: the clock may have been wrong, and a node that misses its row too early takes that for a rollback.
     */
    @Nullable
    Row abandoned() {
        return isSteady()
                ? known.withPrefix(KnownRows.MEMBERS).stream()
                        .filter(row -> workedMillis - seenMillis.getOrDefault(new Renewal(row), workedMillis)
                                >= Timing.REMOVAL_MILLIS)
                        .findFirst()
                        .orElse(null)
                : null;
    }

    /** Computes the list from the known rows; returns whether it has changed. */
    boolean update() {
        if (!hasPolled) {
            return false;
        }
        SortedMap<String, Decoded> next = hasLostRows ? new TreeMap<>(listed) : new TreeMap<>();
        for (Row row : known.withPrefix(KnownRows.MEMBERS)) {
            Decoded before = listed.get(row.name());
            if (ageMillis(row) < Timing.EXPIRY_MILLIS) {
                renewedMillis.put(row.name(), workedMillis);
            }
            if (ageMillis(row) < Timing.EXPIRY_MILLIS || (before != null && !isSteady())) {
                byte[] content = row.content();
                if (content != null && (before == null || before.stamp != row.stamp())) {
                    next.put(row.name(), decode(row, content));
                } else if (before != null) {
                    next.put(row.name(), before); // unchanged, or its new content is about to be read
                }
            }
        }
        renewedMillis.values().removeIf(millis -> workedMillis - millis > Timing.EXPIRY_MILLIS + POLL_MILLIS);
        next.keySet().retainAll(renewedMillis.keySet());
        listed = next;
        List<Member> before = members;
        members = next.values().stream()
                .map(Decoded::member)
                .filter(Objects::nonNull)
                .toList();
        return !members.equals(before);
    }

    private static Decoded decode(Row row, byte[] content) {
        try {
            return new Decoded(row.stamp(), MemberRow.of(content).member());
        } catch (IllegalArgumentException e) {
            LOG.warn("the row '{}' of the table {} cannot be read: {}", row.name(), StoreTable.NAME, e.getMessage());
            return new Decoded(row.stamp(), null);
        }
    }
}
