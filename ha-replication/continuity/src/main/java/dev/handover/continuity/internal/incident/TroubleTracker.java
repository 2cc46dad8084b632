package dev.handover.continuity.internal.incident;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.Trouble.Kind;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.StorageFinding;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.event.HaEvent.TakeOverStep;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What is wrong, as this node sees it. Events begin and end troubles. If several groups have the same trouble at a time
 * because of the same node, they count as one. Troubles that every node sees are reported only by the leader. Any
 * thread.
 */
public final class TroubleTracker {
    /** Delay before a trouble is reported. It leaves the processor to a failover, and combines several groups. */
    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(700);
    /**
     * Delay after which every node reports a missing leader. Before that, only the new leader reports how long there
     * was none.
     */
    private static final long NO_LEADER_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** A replica that is missing for a shorter time is not an incident, because it may be a restart. */
    static final long MISSING_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int MAX_OVER = 32;

    /** A trouble and the subjects that have it. */
    private static final class Running {
        final Kind kind;
        final Instant from;
        /** When it was noticed, which can be long after its beginning. */
        final long fromNanos;

        final String subject;
        final @Nullable NodeId about;
        final String detail;
        /** The groups and other subjects for which it is not over. */
        final Set<String> open = new HashSet<>();

        int subjects;
        /** Whether this node reports it to the others. Until then it may be a false alarm. */
        boolean counts;

        @Nullable
        Instant to;

        Running(Kind kind, String subject, Instant at, long nanos, @Nullable NodeId about, String detail) {
            this.kind = kind;
            this.subject = subject;
            this.from = at;
            this.fromNanos = nanos;
            this.about = about;
            this.detail = RecordText.shortened(detail);
        }
    }

    /**
     * A trouble that can be reported to other nodes.
     *
     * @param joinsOnly whether it is reported only as part of an existing incident, such as a replica that is missing
     *     briefly
     */
    record Reportable(Trouble trouble, boolean joinsOnly) {}

    private final NodeId self;
    private final List<Running> running = new ArrayList<>();
    private final List<Running> over = new ArrayList<>();
    private final Map<GroupId, NodeId> leaders = new HashMap<>();
    private final Map<GroupId, Redundancy> redundancies = new HashMap<>();

    private boolean disposable;

    TroubleTracker(NodeId self) {
        this.self = self;
    }

    /** Notes that the nodes are disposable, so that a group can lack a replica although no node is missing. */
    synchronized void disposable() {
        disposable = true;
    }

    /** Returns whether each subject is a trouble of its own. Other kinds combine the groups that have them. */
    public static boolean isNamed(Kind kind) {
        return kind == Kind.BREAKER || kind == Kind.BUDGET || kind == Kind.COLOUR_LOST;
    }

    /** Returns the last known leader of the group. */
    synchronized @Nullable NodeId leader(GroupId group) {
        return leaders.get(group);
    }

    synchronized void happened(HaEvent event, long nowNanos) {
        Instant at = event.at();
        String group = event.group().value();
        if (event instanceof HaEvent.TakeOver step) {
            if (step.step() == TakeOverStep.SUSPECTED) {
                Instant lastSign = at.minus(step.silence());
                begin(Kind.LEADER_LOST, group, lastSign, step.nanos(), leaders.get(event.group()), step.detail());
            } else if (step.step() == TakeOverStep.SERVING) {
                counts(Kind.LEADER_LOST, group);
                end(Kind.LEADER_LOST, group, at);
            } else if (step.step() == TakeOverStep.LOST) {
                end(Kind.LEADER_LOST, group, at);
            }
        } else if (event instanceof HaEvent.ConfigurationChanged changed) {
            NodeId leader = changed.configuration().leader().node();
            NodeId before = leaders.put(event.group(), leader);
            if (!leader.equals(before) && !leader.equals(self)) {
                end(Kind.LEADER_LOST, group, at);
            }
            missing(event.group(), at, nowNanos);
        } else if (event instanceof HaEvent.RedundancyChanged changed) {
            redundancies.put(event.group(), changed.redundancy());
            missing(event.group(), at, nowNanos);
        } else if (event instanceof HaEvent.Coordination store) {
            toggle(Kind.STORE, group, !store.reachable(), at, nowNanos, null, store.detail());
        } else if (event instanceof HaEvent.StoreRolledBack back) {
            toggle(Kind.STORE, group + " (older state)", !back.over(), at, nowNanos, null, back.explained());
        } else if (event instanceof HaEvent.HistoryRestarted restart) {
            toggle(Kind.RESTARTED, group, true, restart.leaderlessSince(), nowNanos, null, restart.explained());
            end(Kind.RESTARTED, group, at);
        } else if (event instanceof HaEvent.ReplicaFaulted faulted) {
            toggle(Kind.REPLICA_STOPPED, group, true, at, nowNanos, self, faulted.reason());
        } else if (event instanceof HaEvent.RoleChanged role && (role.to().leads() || isFollowing(role))) {
            end(Kind.REPLICA_STOPPED, group, at);
        } else if (event instanceof HaEvent.Storage storage
                && (storage.finding() == StorageFinding.NO_ROOM || storage.finding() == StorageFinding.ROOM_AGAIN)) {
            boolean full = storage.finding() == StorageFinding.NO_ROOM;
            toggle(Kind.DISK_FULL, group, full, at, nowNanos, self, storage.detail());
        } else if (event instanceof HaEvent.ColourSwitch step) {
            if (step.step() == SwitchStep.ROLL_BACK && self.equals(leaders.get(event.group()))) {
                toggle(Kind.ROLLED_BACK, step.service(), true, at, nowNanos, null, step.detail());
            } else if (step.step().isLast()) { // this node may no longer be the leader by then
                end(Kind.ROLLED_BACK, step.service(), at);
            }
        }
    }

    private static boolean isFollowing(HaEvent.RoleChanged role) {
        return role.to() == Role.FOLLOWER || role.to() == Role.STANDBY;
    }

    /** Records that the breaker of a guard has opened or closed. */
    synchronized void breaker(String guard, boolean open, Instant at, long nowNanos, String detail) {
        toggle(Kind.BREAKER, guard, open, at, nowNanos, null, detail);
    }

    /** Records that an error budget has begun or ceased to burn. */
    synchronized void budget(String name, boolean burns, Instant at, long nowNanos, String detail) {
        toggle(Kind.BUDGET, name, burns, at, nowNanos, null, detail);
    }

    /**
     * Records that the live colour of a service has no instance.
     *
     * @param isCertain whether it counts even if it is over in a moment
     */
    synchronized void colourLost(String service, NodeId last, Instant at, long nowNanos, boolean isCertain) {
        begin(Kind.COLOUR_LOST, service, at, nowNanos, last, "no instance of service " + service + " takes traffic");
        if (isCertain) {
            counts(Kind.COLOUR_LOST, service);
        }
    }

    synchronized void colourServes(String service, Instant at) {
        end(Kind.COLOUR_LOST, service, at);
    }

    /** Records a failover that is over, and whose beginning no running node has seen. */
    synchronized void failedOver(Failover failover, Duration outage, long nowNanos) {
        if (over.stream()
                .noneMatch(known ->
                        known.kind == Kind.LEADER_LOST && failover.from().equals(known.about))) {
            String group = failover.group().value();
            Instant from = failover.at().minus(outage);
            Running trouble = new Running(Kind.LEADER_LOST, group, from, nowNanos, failover.from(), failover.detail());
            trouble.open.add(group);
            trouble.subjects = 1;
            trouble.counts = true;
            end(trouble, group, failover.at());
        }
    }

    /** Ends the troubles of a group that the node has left, because it can no longer observe them. */
    synchronized void left(GroupId group, Instant at) {
        leaders.remove(group);
        redundancies.remove(group);
        for (Kind kind : Kind.values()) {
            if (!isNamed(kind)) { // a guard may have the name of a group
                end(kind, group.value(), at);
            }
        }
    }

    /** Updates the troubles about missing replicas. Only the leader reports them, so that each is reported once. */
    private void missing(GroupId group, Instant at, long nowNanos) {
        Redundancy redundancy = redundancies.get(group);
        List<@Nullable NodeId> missing = new ArrayList<>();
        if (redundancy != null && self.equals(leaders.get(group))) {
            missing.addAll(redundancy.missing());
            if (missing.isEmpty() && lacksReplica(redundancy.level())) {
                missing.add(null);
            }
        }
        for (Running trouble : List.copyOf(running)) {
            if (trouble.kind == Kind.REDUNDANCY && !missing.contains(trouble.about)) {
                end(trouble, group.value(), at);
            }
        }
        for (NodeId node : missing) {
            String detail =
                    redundancy == null ? "" : "in sync " + redundancy.inSync() + ", missing " + redundancy.missing();
            toggle(Kind.REDUNDANCY, group.value(), true, at, nowNanos, node, detail);
        }
    }

    private boolean lacksReplica(Redundancy.Level level) {
        return disposable ? level != Redundancy.Level.FULL : level == Redundancy.Level.REFUSING;
    }

    private void toggle(
            Kind kind,
            String subject,
            boolean wrong,
            Instant at,
            long nowNanos,
            @Nullable NodeId about,
            String detail) {
        if (wrong) {
            begin(kind, subject, at, nowNanos, about, detail);
            counts(kind, subject);
        } else {
            end(kind, subject, at);
        }
    }

    private void begin(Kind kind, String subject, Instant at, long nanos, @Nullable NodeId about, String detail) {
        Running trouble = null;
        for (Running known : running) {
            boolean isSame = isNamed(kind) ? known.subject.equals(subject) : Objects.equals(known.about, about);
            trouble = known.kind == kind && isSame ? known : trouble;
        }
        if (trouble == null) {
            trouble = new Running(kind, subject, at, nanos, about, detail);
            running.add(trouble);
        }
        if (trouble.open.add(subject)) {
            trouble.subjects++;
        }
    }

    private void counts(Kind kind, String subject) {
        for (Running trouble : running) {
            trouble.counts |= trouble.kind == kind && trouble.open.contains(subject);
        }
    }

    private void end(Kind kind, String subject, Instant at) {
        for (Running trouble : List.copyOf(running)) {
            if (trouble.kind == kind) {
                end(trouble, subject, at);
            }
        }
    }

    private void end(Running trouble, String subject, Instant at) {
        if (trouble.open.remove(subject) && trouble.open.isEmpty()) {
            running.remove(trouble);
            trouble.to = at;
            if (trouble.counts) {
                over.add(trouble);
                if (over.size() > MAX_OVER) {
                    over.remove(0);
                }
            }
        }
    }

    /** Returns what is to be reported to the other nodes now. */
    synchronized List<Reportable> reportable(long nowNanos) {
        List<Reportable> all = new ArrayList<>();
        for (Running trouble : over) {
            add(all, trouble, nowNanos);
        }
        for (Running trouble : running) {
            trouble.counts |= nowNanos - trouble.fromNanos >= NO_LEADER_NANOS;
            add(all, trouble, nowNanos);
        }
        return all;
    }

    private void add(List<Reportable> all, Running trouble, long nowNanos) {
        long age = nowNanos - trouble.fromNanos;
        if (trouble.counts && age >= SOON_NANOS) {
            Trouble reportable = new Trouble(
                    trouble.kind,
                    self,
                    trouble.subject,
                    trouble.subjects,
                    trouble.from,
                    trouble.to,
                    trouble.about,
                    trouble.detail);
            long lasted = trouble.to == null
                    ? age
                    : Duration.between(trouble.from, trouble.to).toNanos();
            boolean brief = trouble.kind == Kind.REDUNDANCY && lasted < MISSING_NANOS;
            all.add(new Reportable(reportable, brief));
        }
    }

    /**
     * Returns the nanoseconds until something else has to be reported; {@code CoalescingTimer.NEVER} if there is
     * nothing.
     */
    synchronized long nextNanos(long nowNanos) {
        long next = CoalescingTimer.NEVER;
        for (Running trouble : over) {
            long left = SOON_NANOS - (nowNanos - trouble.fromNanos);
            next = left > 0 ? Math.min(next, left) : next; // otherwise it waits for the record
        }
        for (Running trouble : running) {
            long age = nowNanos - trouble.fromNanos;
            for (long step : new long[] {SOON_NANOS, NO_LEADER_NANOS, MISSING_NANOS}) {
                if (age < step) {
                    next = Math.min(next, step - age);
                    break;
                }
            }
        }
        return next;
    }

    /** Records that these troubles are reported, or need no report. Those that are over are discarded. */
    synchronized void settled(List<Reportable> known) {
        for (Reportable reportable : known) {
            over.removeIf(trouble -> reportable.trouble().to() != null // it may have ended during the write
                    && trouble.kind == reportable.trouble().kind()
                    && trouble.from.equals(reportable.trouble().from())
                    && trouble.subject.equals(reportable.trouble().subject())
                    && Objects.equals(trouble.about, reportable.trouble().about()));
        }
    }
}
