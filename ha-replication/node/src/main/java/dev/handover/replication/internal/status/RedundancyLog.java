package dev.handover.replication.internal.status;

import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.GroupLines;
import dev.handover.replication.register.internal.DisposableGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs the redundancy of a group. A lost copy is a warning at once. Copies that are still being added, as at every
 * start, or that were stopped in order, as at every deployment, are a warning only if that takes long. On the event
 * loop.
 */
final class RedundancyLog {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long TIMEOUT_SECONDS = 30;

    private final String label;
    private final Executor writer;
    /** Lowers the level of a line that many groups have in common. */
    private final BiFunction<Level, String, Level> levels;

    private @Nullable Redundancy last;
    private String reason = "";
    private long sinceNanos;
    private boolean warned;

    /** @param writer writes the lines, so that a slow appender does not delay a failover */
    RedundancyLog(String label, Executor writer, BiFunction<Level, String, Level> levels) {
        this.levels = levels;
        this.label = label;
        this.writer = writer;
    }

    /** Logs a change. It is routine unless it begins or ends a warning, or writes are refused. */
    void changed(Redundancy now, String why, Predicate<NodeId> stopsInOrder, long nowNanos) {
        Redundancy before = last;
        boolean lost = before != null
                && !why.equals(DisposableGroup.CONTINUED)
                && !before.inSync().stream().allMatch(stopsInOrder.or(now.inSync()::contains));
        if (before == null || isFull(before)) {
            sinceNanos = nowNanos;
        }
        last = now;
        reason = why;
        boolean isNotable = warned || now.level() == Redundancy.Level.REFUSING;
        warned = !isFull(now) && (warned || lost);
        write(warned ? Level.WARN : isNotable ? Level.INFO : Level.DEBUG, now, why);
    }

    /**
     * Logs a warning, once, if the redundancy has not become full in time.
     *
     * @param now null if the group has none, as on a site that follows
     */
    void warnIfOverdue(@Nullable Redundancy now, long nowNanos) {
        if (now == null) {
            last = null;
            warned = false;
        } else if (!warned && !isFull(now) && nowNanos - sinceNanos >= TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
            warned = true;
            write(Level.WARN, now, "not full after " + TIMEOUT_SECONDS + " s; " + reason);
        }
    }

    private static boolean isFull(Redundancy redundancy) {
        return redundancy.level() == Redundancy.Level.FULL;
    }

    private void write(Level level, Redundancy now, String why) {
        writer.execute(() -> {
            String text = describe(now, why);
            Logger logger = level == Level.DEBUG ? GroupLines.STEPS : LOG;
            Loggers.log(logger, levels.apply(level, text), "{} {}", label, text);
        });
    }

    private static String describe(Redundancy now, String why) {
        String meaning =
                switch (now.level()) {
                    case REFUSING ->
                        ". Writes are refused until " + now.minInSync()
                                + " replicas are in sync (minInSync); start further instances";
                    case LAST_COPY -> ". No other instance can take over at once; start one if none is on its way";
                    case REDUCED -> ". The group serves with fewer copies until an instance returns or is replaced";
                    case FULL -> "";
                };
        return "redundancy " + now.level() + ": in sync " + now.inSync()
                + (now.missing().isEmpty() ? "" : ", missing " + now.missing()) + " (" + why + ")" + meaning;
    }
}
