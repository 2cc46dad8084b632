package dev.handover.replication.internal.context;

import dev.handover.GroupId;
import dev.handover.logging.internal.Loggers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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
    /** What precedes ids of logs, epochs and indexes, which differ between groups. */
    private static final List<String> BEFORE_NUMBER = List.of("epoch ", "index ", "barrier ", "entry ", "up to ");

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

    /** Logs a line of a healthy start or stop. */
    public void routine(GroupId group, String label, String text) {
        Level level = withState.contains(group)
                ? level(withState, group, Level.INFO, "with state " + text)
                : level(group, Level.INFO, text);
        Loggers.log(level == Level.DEBUG ? STEPS : LOG, level, "{} {}", label, text);
    }

    /** A regular expression took a twentieth of the time in which hundreds of elections start. */
    private static String withoutNumbers(String text) {
        StringBuilder kept = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); ) {
            char next = text.charAt(at);
            int end = next == '/' ? endOfNumber(text, at + 1, 16) : at + 1;
            if (Character.isDigit(next) && followsName(text, at)) {
                end = endOfNumber(text, at, 10);
            } else {
                kept.append(next);
            }
            at = end;
        }
        return kept.toString();
    }

    private static boolean followsName(String text, int at) {
        return at > 0
                && text.charAt(at - 1) == ' '
                && BEFORE_NUMBER.stream().anyMatch(name -> text.startsWith(name, at - name.length()));
    }

    private static int endOfNumber(String text, int from, int radix) {
        int end = from;
        while (end < text.length() && Character.digit(text.charAt(end), radix) >= 0) {
            end++;
        }
        return end;
    }

    /** Returns the level for a line, whose text is given without the group's label. */
    public Level level(GroupId group, Level usual, String text) {
        return level(elections, group, usual, text);
    }

    private Level level(Set<GroupId> kind, GroupId group, Level usual, String text) {
        if (kind.size() <= FEW || !kind.contains(group)) {
            return usual;
        }
        String key = usual + withoutNumbers(text);
        long nowNanos = clock.getAsLong();
        synchronized (recent) {
            recent.values().removeIf(first -> nowNanos - first.nanos > RECENT_NANOS);
            return recent.computeIfAbsent(key, line -> new First(group, nowNanos))
                            .group
                            .equals(group)
                    ? usual
                    : Level.DEBUG;
        }
    }
}
