package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.GroupLines;
import dev.handover.replication.register.internal.DisposableGroup;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs events, on the event thread. Every node logs failures at INFO or above. Planned changes occur for each group at
 * every start and release, so their steps go to {@link GroupLines#STEPS}. {@link LeaderLog} has their result, and
 * {@link RedundancyLog} the redundancy.
 */
public final class EventLog implements Consumer<HaEvent> {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    /** The reasons of configurations that no failure has caused. */
    private static final Pattern PLANNED = Pattern.compile("new group|(added|standing by) \\[.*|feature level .*|"
            + DisposableGroup.CONTINUED
            + "|transfer from [^:]+(: it is being stopped|: \\S+ is preferred)?|removed \\[([^:]+: stopped)+]");

    private final GroupLines lines;
    /** The groups that this node has won in a failover, and does not serve yet. */
    private final Set<GroupId> failingOver = new HashSet<>();

    public EventLog(GroupLines lines) {
        this.lines = lines;
    }

    @Override
    public void accept(HaEvent event) {
        if (event instanceof HaEvent.RoleChanged e) {
            boolean isMember = e.to() == Role.LEADER || e.to() == Role.RECONCILING || e.to() == Role.FOLLOWER;
            boolean isNotable = isMember && !isPlanned(e.reason());
            step(e, isNotable, e.to() + " in epoch " + e.epoch() + " (was " + e.from() + "): " + e.reason());
        } else if (event instanceof HaEvent.ConfigurationChanged e) {
            Configuration now = e.configuration();
            String members = "leader " + now.leader() + ", in sync " + now.inSync();
            step(e, !isPlanned(now.reason()), "epoch " + now.epoch() + ": " + members + " (" + now.reason() + ")");
        } else if (event instanceof HaEvent.Paced e) {
            log(e, Level.WARN, e.explained());
        } else if (event instanceof HaEvent.Stalled e) {
            log(e, e.over() ? Level.INFO : Level.WARN, e.detail());
        } else if (event instanceof HaEvent.HistoryRestarted e) {
            log(e, Level.ERROR, e.explained());
        } else if (event instanceof HaEvent.EntrySkipped e) {
            log(e, Level.WARN, e.explained());
        } else if (event instanceof HaEvent.ReplicasDiffer e) {
            log(e, Level.WARN, e.explained());
        } else if (event instanceof HaEvent.TakeOver e) {
            step(e, belongsToFailover(e), "take-over " + e.step() + " for epoch " + e.epoch() + ": " + e.detail());
        } else if (event instanceof HaEvent.Transfer e) {
            boolean failed = e.step().isLast() && e.step() != HaEvent.TransferStep.SERVING;
            String target = e.target() == null ? "" : " to " + e.target();
            boolean isNotable = failed && !hasLostTarget(e.detail());
            step(e, isNotable, "transfer" + target + " " + e.step() + " in epoch " + e.epoch() + ": " + e.detail());
        } else if (event instanceof HaEvent.ReplicaFaulted e) {
            log(e, Level.WARN, "FAULTED: " + e.reason());
        } else if (event instanceof HaEvent.StoreRolledBack e) { // StoreMonitor logs Coordination events, once per node
            log(e, e.over() ? Level.INFO : Level.WARN, e.explained());
        } else if (event instanceof HaEvent.Storage e) {
            log(e, e.finding().isAlarm() ? Level.WARN : Level.INFO, "disk: " + e.finding() + ": " + e.detail());
        } else if (event instanceof HaEvent.Snapshot e) {
            String text = "snapshot at index " + e.index() + " " + e.step() + ", " + e.bytes() + " bytes " + e.detail();
            log(e, e.step().name().endsWith("_FAILED") ? Level.WARN : Level.INFO, text);
        } else if (event instanceof HaEvent.Archive e) {
            boolean isRoutine = e.step() == HaEvent.ArchiveStep.STARTED || e.step() == HaEvent.ArchiveStep.SNAPSHOT;
            Level level = e.step().isAlarm() ? Level.WARN : isRoutine ? Level.DEBUG : Level.INFO;
            log(e, level, "archive at index " + e.index() + " " + e.step() + ": " + e.detail());
        } else if (event instanceof HaEvent.ColourSwitch e) {
            boolean failed = e.step() == HaEvent.SwitchStep.ROLL_BACK || e.step() == HaEvent.SwitchStep.ABORTED;
            String text = "switch of " + e.service() + " from " + e.from() + " to " + e.to() + ": " + e.step() + ", "
                    + e.live() + " is live in generation " + e.generation() + ": " + e.detail();
            log(e, failed ? Level.WARN : Level.INFO, text);
        } else if (event instanceof HaEvent.PartitionBalance e) {
            boolean isRoutine = e.step() == HaEvent.BalanceStep.SPREADING || e.step() == HaEvent.BalanceStep.MOVED;
            Level level = e.step() == HaEvent.BalanceStep.TO_AND_FRO ? Level.WARN : Level.INFO;
            log(
                    e,
                    isRoutine || hasLostTarget(e.detail()) ? Level.DEBUG : level,
                    "partitions " + e.partitions() + " " + e.step() + ": " + e.detail());
        } else if (event instanceof HaEvent.PeerConnection e) { // the transport logs it once for all groups
            String peer = " with " + e.peer();
            log(e, Level.DEBUG, e.lost() == null ? "connected" + peer : "lost the connection" + peer + ": " + e.lost());
        }
    }

    private static boolean isPlanned(String reason) {
        return PLANNED.matcher(reason).matches();
    }

    /** The balancer meets such a target of a transfer in an orderly stop. The loss of a node has its own lines. */
    private static boolean hasLostTarget(String detail) {
        return detail.contains("cannot be reached or is stopping");
    }

    private boolean belongsToFailover(HaEvent.TakeOver event) {
        if (event.step() == HaEvent.TakeOverStep.WON) {
            failingOver.remove(event.group());
            return event.detail().contains("take-over from") && failingOver.add(event.group());
        }
        return event.step() != HaEvent.TakeOverStep.SERVING || failingOver.remove(event.group());
    }

    /** Logs a notable step at INFO, unless another election has just logged the same. */
    private void step(HaEvent event, boolean isNotable, String text) {
        log(event, isNotable && LOG.isInfoEnabled() ? lines.level(event.group(), Level.INFO, text) : Level.DEBUG, text);
    }

    private static void log(HaEvent event, Level level, String text) {
        Loggers.log(
                level == Level.DEBUG ? GroupLines.STEPS : LOG, level, "[{} {}] {}", event.group(), event.node(), text);
    }
}
