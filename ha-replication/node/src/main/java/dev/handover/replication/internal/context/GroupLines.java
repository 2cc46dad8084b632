package dev.handover.replication.internal.context;

import dev.handover.GroupId;
import dev.handover.logging.internal.Loggers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Keeps the log of a node with many groups short. They all see the same starts and stops. So if an election has just
 * logged a line, the others log theirs at DEBUG. Groups with state do that only for routine lines. Any thread.
 */
public final class GroupLines {
    /** Up to this number of elections, or of groups with state, each logs all its lines. */
    static final int FEW = 3;

    /** Logs at DEBUG. Operators can enable it without the node's other debug output. */
    public static final Logger STEPS = Loggers.of("dev.handover.replication.steps");

    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Ids of logs, epochs and indexes, which differ between groups. */
    private static final Pattern NUMBER = Pattern.compile("/\\p{XDigit}+|(epoch|index|barrier|entry|up to) \\d+");

    private record First(GroupId group, long nanos) {}

    private final LongSupplier clock;
    private final Set<GroupId> elections = ConcurrentHashMap.newKeySet();
    private final Set<GroupId> withState = ConcurrentHashMap.newKeySet();
    private final Map<String, First> recent = new HashMap<>();

    public GroupLines(LongSupplier clock) {
        this.clock = clock;
    }

    public void joined(GroupId group, boolean isElection) {
        boolean hadFew = Math.max(elections.size(), withState.size()) <= FEW;
        (isElection ? withState : elections).remove(group);
        Set<GroupId> kind = isElection ? elections : withState;
        if (kind.add(group) && kind.size() > FEW && hadFew) {
            LOG.info("This node has many jobs, partitions or state machines. A line that they have in common is logged"
                    + " for one of them; set DEBUG to see each");
        }
    }

    /** Logs a line of a healthy start or stop. Lines with the same key are equal. */
    public void routine(GroupId group, String key, String line) {
        boolean isFirst = withState.contains(group)
                ? isFirst(withState, group, "with state " + key)
                : isFirst(elections, group, key);
        Loggers.log(isFirst ? LOG : STEPS, isFirst ? Level.INFO : Level.DEBUG, "{}", line);
    }

    /** Returns the level for a line, whose text is given without the group's label. */
    public Level level(GroupId group, Level usual, String text) {
        return usual != Level.DEBUG
                        && isFirst(
                                elections, group, usual + NUMBER.matcher(text).replaceAll("$1"))
                ? usual
                : Level.DEBUG;
    }

    private boolean isFirst(Set<GroupId> kind, GroupId group, String key) {
        if (kind.size() <= FEW || !kind.contains(group)) {
            return true;
        }
        long nowNanos = clock.getAsLong();
        synchronized (recent) {
            recent.values().removeIf(first -> nowNanos - first.nanos > RECENT_NANOS);
            return recent.computeIfAbsent(key, line -> new First(group, nowNanos))
                    .group
                    .equals(group);
        }
    }
}
