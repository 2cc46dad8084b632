package dev.handover.continuity;

import dev.handover.GroupId;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.drill.DrillState;
import dev.handover.continuity.internal.drill.DrillStore;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Begins a drill automatically once a week, while the window is open. It uses the group whose last drill is the longest
 * ago, and the node that leads this group begins the drill. In the second half of the window, other groups may take its
 * place. The nodes coordinate this through the record of drills. No thread is used while it waits.
 */
final class DrillSchedule {
    private static final Logger LOG = Loggers.of(DrillSchedule.class);
    private static final long CHECK_MILLIS = 60_000;

    private final Environment environment;
    private final Drills drills;
    private final DrillStore store;
    private final DrillHost host;
    private final DrillWindow window;
    private String reason = "";

    DrillSchedule(Environment environment, Drills drills, DrillStore store, DrillHost host, DrillWindow window) {
        this.environment = environment;
        this.drills = drills;
        this.store = store;
        this.host = host;
        this.window = window;
    }

    /**
     * Schedules the next look, with a random delay, so that nodes that start together do not look at the same time.
     */
    void begin() {
        long delay = CHECK_MILLIS / 2 + environment.random().nextLong(CHECK_MILLIS);
        environment.timers().after(delay, TimeUnit.MILLISECONDS, () -> {
            if (!drills.isClosed()) {
                begin();
                Instant now = environment.now();
                if (window.contains(now) && host.groups().stream().anyMatch(this::isLed)) {
                    drills.inBackground("schedule", "this week's drill has no result", () -> runIfDue(now));
                }
            }
        });
    }

    private boolean isLed(GroupId group) {
        return host.situation(group)
                .filter(now -> host.node().equals(now.leader()))
                .isPresent();
    }

    /** Runs this week's drill if there was none, and returns whether it did. Blocks. */
    boolean runIfDue(Instant now) throws Exception {
        if (!window.contains(now) || isDone(store.state(), now)) {
            return false;
        }
        Map<GroupId, Long> last = DrillRecords.last(store.trail());
        List<GroupId> turns = host.groups().stream()
                .sorted(Comparator.<GroupId, Long>comparing(group -> last.getOrDefault(group, 0L))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        Optional<GroupId> turn = window.isLate(now)
                ? turns.stream()
                        .filter(group ->
                                drills.knownPlan(DrillKind.HAND_OVER, group).isPossible())
                        .findFirst()
                        .or(() -> turns.stream().filter(this::isLed).findFirst()) // running it logs why it is refused
                : turns.stream().limit(1).filter(this::isLed).findFirst();
        return turn.isPresent() && drilled(turn.get(), now);
    }

    private boolean isDone(DrillState state, Instant now) {
        return !window.weekOf(Instant.ofEpochMilli(state.scheduledMillis())).isBefore(window.weekOf(now));
    }

    private boolean drilled(GroupId group, Instant now) throws Exception {
        try {
            drills.run(DrillKind.HAND_OVER, group, "schedule " + window, state -> {
                if (isDone(state, now)) {
                    throw new DrillRefusedException("another node does the drill of this week");
                }
                return state.withScheduled(now.toEpochMilli());
            });
            return true;
        } catch (DrillRefusedException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(reason)) { // logged once, and not every minute
                reason = why;
                LOG.info("[{}] this week's drill has to wait: {}", host.node(), why);
            }
            return false;
        }
    }
}
