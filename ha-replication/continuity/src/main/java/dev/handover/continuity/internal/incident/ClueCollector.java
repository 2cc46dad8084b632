package dev.handover.continuity.internal.incident;

import dev.handover.NodeId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.failover.FailoverTimeline;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.StorageFinding;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.event.HaEvent.TakeOverStep;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recent observations of this node that may be the cause of an incident. Any thread. */
final class ClueCollector {
    private static final int MAX_KEPT = 128;
    /** Equal reports from many groups within this time count as one. */
    private static final Duration TOGETHER = Duration.ofSeconds(5);

    private static final Pattern TRANSFERRED = Pattern.compile("transfer from ([^/]+)/[0-9a-f]+: the own (.*)");
    private static final Pattern STOPPED = Pattern.compile("transfer from ([^/]+)/[0-9a-f]+: it is being stopped");
    private static final Pattern REMOVED = Pattern.compile("([^/\\[, ]+)/[0-9a-f]{8}: (\\w+)");

    private static final Pattern PAUSED = Pattern.compile("the process of .* stood still for ([0-9]{1,12}) ms");

    private final NodeId self;
    private final Deque<Clue> noticed = new ArrayDeque<>();

    ClueCollector(NodeId self) {
        this.self = self;
    }

    /** Adds an observation of this node. */
    synchronized void add(Cause cause, Instant at, NodeId about, String evidence) {
        Clue clue = new Clue(cause, self, at, about, RecordText.shortened(evidence));
        for (Clue known : noticed) {
            if (isSameObservation(known, clue)
                    && Duration.between(known.at(), at).abs().compareTo(TOGETHER) < 0) {
                return;
            }
        }
        noticed.addLast(clue);
        if (noticed.size() > MAX_KEPT) {
            noticed.removeFirst();
        }
    }

    /** Returns whether both clues describe the same observation, which this node may have made for several groups. */
    private static boolean isSameObservation(Clue one, Clue other) {
        return one.cause() == other.cause()
                && one.about().equals(other.about())
                && one.evidence().equals(other.evidence());
    }

    /** Adds a pause of this process that has just ended. */
    void paused(Duration time, Instant now) {
        add(
                Cause.PAUSE,
                now.minus(time),
                self,
                "the process of " + self + " stood still for " + time.toMillis() + " ms");
    }

    /** Returns the end of a pause, and the time of any other clue. Stored clues have the duration only as text. */
    static Instant endOf(Clue clue) {
        Matcher pause = PAUSED.matcher(clue.evidence());
        return pause.matches() ? clue.at().plusMillis(Long.parseLong(pause.group(1))) : clue.at();
    }

    /** Returns the observations in a period, oldest first. */
    synchronized List<Clue> between(Instant from, Instant to) {
        List<Clue> found = new ArrayList<>();
        for (Clue clue : noticed) {
            if (!clue.at().isBefore(from) && !clue.at().isAfter(to)) {
                found.add(clue);
            }
        }
        return found;
    }

    /**
     * Adds a clue if the event can be the cause of an incident.
     *
     * @param leader leader of the event's group, as far as it is known
     */
    void happened(HaEvent event, @Nullable NodeId leader) {
        Instant at = event.at();
        if (event instanceof HaEvent.TakeOver step && step.step() == TakeOverStep.SUSPECTED && leader != null) {
            Failure failure = FailoverTimeline.failure(step.detail());
            Cause cause = failure == Failure.KILLED
                    ? Cause.PROCESS_ENDED
                    : failure == Failure.STOPPED ? Cause.DEPLOYMENT : Cause.CONNECTION;
            add(cause, at.minus(step.silence()), leader, step.detail());
        } else if (event instanceof HaEvent.PeerConnection connection && connection.lost() != null) {
            add(
                    Cause.CONNECTION,
                    at,
                    connection.peer(),
                    "the connection with " + connection.peer() + " was lost: " + connection.lost());
        } else if (event instanceof HaEvent.ConfigurationChanged changed) {
            configured(at, changed.configuration().reason());
        } else if (event instanceof HaEvent.Storage storage && storage.finding().isAlarm()) {
            String what = storage.finding() == StorageFinding.NO_ROOM ? "the disk is nearly full: " : "";
            add(Cause.DISK, at, self, what + storage.detail());
        } else if (event instanceof HaEvent.ReplicaFaulted faulted) {
            add(Cause.FAULT, at, self, faulted.reason());
        } else if (event instanceof HaEvent.ColourSwitch step && step.step() == SwitchStep.SWITCH) {
            add(Cause.DEPLOYMENT, at, self, step.service() + " was switched from " + step.from() + " to " + step.to());
        }
    }

    /**
     * Adds a clue from the reason of a configuration. Leaders record there why they transferred the leadership, and why
     * they removed other replicas.
     */
    private void configured(Instant at, String reason) {
        Matcher unwell = TRANSFERRED.matcher(reason);
        Matcher stopped = STOPPED.matcher(reason);
        if (unwell.matches()) {
            add(causeIn(unwell.group(2)), at, NodeId.of(unwell.group(1)), "the leader's own " + unwell.group(2));
        } else if (stopped.matches()) {
            add(Cause.DEPLOYMENT, at, NodeId.of(stopped.group(1)), stopped.group(1) + " was stopped in order");
        } else if (reason.startsWith("removed ")) {
            Matcher removed = REMOVED.matcher(reason);
            while (removed.find()) {
                removed(at, NodeId.of(removed.group(1)), removed.group(2));
            }
        }
    }

    /** Returns the cause in what a leader has said about a part of itself. */
    private static Cause causeIn(String complaint) {
        if (complaint.startsWith("disk")) {
            return Cause.DISK;
        } else if (complaint.startsWith("process")) {
            return Cause.PAUSE;
        }
        return complaint.startsWith("network") ? Cause.CONNECTION : Cause.FAULT;
    }

    private void removed(Instant at, NodeId node, String why) {
        switch (why) {
            case "stopped" -> add(Cause.DEPLOYMENT, at, node, node + " was stopped in order");
            case "refuses" -> add(Cause.PROCESS_ENDED, at, node, node + " refuses connections: its process is gone");
            case "replaced" -> add(Cause.PROCESS_ENDED, at, node, node + " came back as another replica");
            case "stuck" -> add(Cause.DISK, at, node, node + " wrote nothing any more, though it answered");
            case "slow" -> add(Cause.DISK, at, node, node + " could not keep up with the leader");
            default -> add(Cause.CONNECTION, at, node, "the leader has removed " + node + ": " + why);
        }
    }
}
