package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Effect;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Notifies callers, listeners and events of changes of the replica's state. On the event loop, except {@link
 * #subscribe} and {@link #renewTerm}.
 */
public final class StatusListeners {
    private static final Logger LOG = Loggers.of(StatusListeners.class);

    private final ReplicaContext replica;
    private final StatusBoard board;
    private final Departures departures;
    private final LeaderLog leaderLog;
    private final List<Consumer<GroupStatus>> listeners = new CopyOnWriteArrayList<>();
    /** The state that was last reported to listeners and events. */
    private Standing told;

    public StatusListeners(ReplicaContext replica, StatusBoard board) {
        this.replica = replica;
        this.board = board;
        departures = board.departures();
        leaderLog = new LeaderLog(replica, departures);
        told = board.standing();
    }

    /** Calls the listener on the event thread, now and after every change. */
    public Registration subscribe(Consumer<GroupStatus> listener) {
        Consumer<GroupStatus> own = listener::accept; // a new object for each registration
        listeners.add(own); // first, or a change right after the first call would be missed
        replica.node().events().execute(() -> listener.accept(replica.status()));
        return () -> listeners.remove(own);
    }

    /**
     * Publishes the next status before the preceding entries are applied, because a caller that is answered by them
     * must not see an earlier status. The events follow in order. A fault is published only with its reason.
     */
    public void showFrom(List<Effect> effectsOfNow, int from) {
        for (int i = from; i < effectsOfNow.size(); i++) {
            if (effectsOfNow.get(i) instanceof Effect.StatusChanged next) {
                if (next.role() != Role.FAULTED) {
                    board.standing(standing(next));
                }
                return;
            }
        }
    }

    /** Returns the role before the effects that are being executed, whereas the board may already show the next. */
    public Role reportedRole() {
        return told.role();
    }

    private Standing standing(Effect.StatusChanged changed) {
        return told.next(changed.role(), changed.epoch(), changed.leader(), changed.configuration());
    }

    /** Publishes the change, and returns the state that was last reported. Call {@link #publishChanges} afterwards. */
    public Standing show(Effect.StatusChanged changed) {
        Standing before = told;
        told = standing(changed);
        board.standing(told);
        return before;
    }

    /** Notifies listeners and events of the changes since that state. */
    public void publishChanges(Standing before, Effect.StatusChanged changed) {
        notifyListeners();
        Instant at = replica.environment().now();
        NodeId self = replica.self().node();
        GroupId group = replica.group();
        if (before.role() != changed.role()) {
            replica.publish(new HaEvent.RoleChanged(
                    at, self, group, before.role(), changed.role(), changed.epoch(), changed.reason()));
        }
        Configuration configuration = changed.configuration();
        if (configuration != null && !Objects.equals(configuration, before.configuration())) {
            replica.publish(new HaEvent.ConfigurationChanged(at, self, group, configuration));
            followRedundancy(configuration, configuration.reason(), awaited(changed));
        }
        leaderLog.changed(before.role(), told);
    }

    /** Returns the nodes that have left the in-sync set, or are about to. */
    public Departures departures() {
        return departures;
    }

    /** Notes that a node, which may be this one, has announced its orderly stop. */
    public void stops(NodeId node, boolean voter) {
        departures.stops(node, voter);
        if (departures.nodes().contains(node)) { // the configuration has overtaken the message
            forgetGoneNodes();
        }
    }

    /** Determines the redundancy again, without the nodes that are no longer expected. */
    public void forgetGoneNodes() {
        Configuration configuration = told.configuration();
        if (configuration != null
                && told.fault() == null
                && followRedundancy(configuration, "a node that is gone is no longer expected", "")) {
            notifyListeners();
        }
    }

    /**
     * Returns whether the redundancy has changed.
     *
     * @param awaited not logged, because every start is without a leader for a moment. A lasting wait has a warning
     */
    private boolean followRedundancy(Configuration configuration, String reason, String awaited) {
        long nowNanos = replica.environment().nanoTime();
        Redundancy redundancy = board.redundancy().follow(configuration, departures, nowNanos);
        if (redundancy != null) {
            board.redundancyLog().changed(redundancy, reason, departures::isStopping, nowNanos);
            replica.publish(new HaEvent.RedundancyChanged(
                    replica.environment().now(),
                    replica.self().node(),
                    replica.group(),
                    redundancy,
                    configuration.epoch(),
                    reason + awaited));
        }
        return redundancy != null;
    }

    /** Reports that the replica has stopped itself, unless that was reported before. */
    public void fault(String reason) {
        Standing before = told;
        if (before.role() == Role.FAULTED) {
            return;
        }
        told = new Standing(Role.FAULTED, before.epoch(), null, before.configuration(), reason);
        board.standing(told);
        NodeId self = replica.self().node();
        replica.publish(new HaEvent.RoleChanged(
                replica.environment().now(),
                self,
                replica.group(),
                before.role(),
                Role.FAULTED,
                before.epoch(),
                reason));
        replica.publish(new HaEvent.ReplicaFaulted(replica.environment().now(), self, replica.group(), reason));
        notifyListeners();
    }

    /**
     * Returns which nodes must run before this one can be in sync; empty if it is in sync, connected to the leader, or
     * stopping, or if the nodes are disposable and none can return.
     */
    private String awaited(Effect.StatusChanged changed) {
        Configuration configuration = changed.configuration();
        NodeId leader = changed.leader();
        if (configuration == null
                || configuration.isInSync(replica.self())
                || departures.areDisposable()
                || departures.isStopping(replica.self().node())
                || leader != null && replica.node().connected().contains(leader)) {
            return "";
        }
        return "; this node is not in sync and not connected with a leader, which only one of "
                + configuration.inSync().stream().map(ReplicaId::node).toList() + " can be";
    }

    /**
     * Begins a new term in the present epoch, because a fence has refused the token of this leader. If another replica
     * leads already, its token is still higher. Any thread.
     */
    public void renewTerm(GroupStatus refused) {
        if (board.beginTerm(refused.epoch())) {
            LOG.warn(
                    "{} a fence or the state machine has refused work with this leader's token {}, so its tasks begin"
                            + " again with the group's present epoch {}. If the application mixes both numbers, use"
                            + " only leading.epoch() for fencing, not the epoch of a status or of a command",
                    replica.label(),
                    refused.termEpoch(),
                    refused.epoch());
            if (!replica.node().loop().tryRun(this::notifyListeners)) {
                LOG.debug("{} listeners learn of the new term with the next change", replica.label());
            }
        }
    }

    /** Notifies the listeners of a change in the status that is not an event of the protocol. */
    public void notifyListeners() {
        if (!listeners.isEmpty()) {
            GroupStatus now = replica.status();
            for (Consumer<GroupStatus> listener : listeners) {
                replica.node().events().execute(() -> listener.accept(now));
            }
        }
    }
}
