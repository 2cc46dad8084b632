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
 * Keeps the log of a node with many elections short. They all see the same starts and stops. So if one has just logged
 * a line, the others log theirs at DEBUG. Any thread.
 */
public final class ElectionLines {
    /** Up to this number of elections, each logs all its lines. */
    static final int FEW = 3;

    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** What precedes ids of logs, epochs and indexes, which differ between groups. */
    private static final List<String> BEFORE_NUMBER = List.of("epoch ", "index ", "barrier ", "entry ", "up to ");

    private record First(GroupId group, long nanos) {}

    private final LongSupplier clock;
    private final Set<GroupId> elections = ConcurrentHashMap.newKeySet();
    private final Map<String, First> recent = new HashMap<>();

    public ElectionLines(LongSupplier clock) {
        this.clock = clock;
    }

    public void joined(GroupId group, boolean isElection) {
        if (!isElection) {
            elections.remove(group);
        } else if (elections.add(group) && elections.size() == FEW + 1) {
            LOG.info("This node has more than {} elections. Equal lines are logged once; set DEBUG to see each", FEW);
        }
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
        if (elections.size() <= FEW || !elections.contains(group)) {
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
