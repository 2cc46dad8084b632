package dev.handover.ops;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.Role;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Passwords;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Health checks that are confirmed when they are called. A positive answer about a group is based on a linearizable
 * read: after the check began, every other in-sync replica has confirmed the role of this one in its exact epoch (R16).
 * With leases, the lease is checked afterwards. Therefore, a process that was paused and replaced does not give an
 * outdated positive answer.
 *
 * <p><b>Bound.</b> The confirmation of a positive answer is at most {@code confirmTimeout + reuse} of
 * {@link OpsModel#of} old, which is 600 ms with the defaults, by the monotonic clock. Usually it is a few milliseconds
 * old. Delays on the way to the client are not included, so writes outside the log must carry the epoch. For a
 * leadership without a log, the bound is that of {@link Leadership.Leading#isValid}.
 *
 * <p>Any thread may call the methods, and none blocks. Every future completes within the time-out, and never
 * exceptionally. Simultaneous checks of the same kind share one confirmation.
 */
public final class OpsHealth {
    private static final Duration MAX_LAG = Duration.ofDays(30);

    /**
     * The answer to a health check.
     *
     * @param ok whether the check has passed
     * @param detail the reason, in words
     */
    public record Answer(boolean ok, String detail) {}

    /** A confirmation by the other nodes, which later checks of the same kind use again. */
    private record Confirmation(long beganNanos, CompletableFuture<?> done) {}

    private final HaNode node;
    private final Environment environment;
    private final Map<String, LeadershipSource> elections;
    private final Map<String, OpsService> services;
    private final Duration confirmTimeout;
    private final long timeoutNanos;
    private final long reuseNanos;

    private final Map<String, Confirmation> shared = new ConcurrentHashMap<>();

    OpsHealth(
            HaNode node,
            Map<String, LeadershipSource> elections,
            Map<String, OpsService> services,
            Duration confirmTimeout,
            Duration reuse) {
        this.services = services;
        this.node = node;
        this.elections = elections;
        this.confirmTimeout = confirmTimeout;
        timeoutNanos = confirmTimeout.toNanos();
        reuseNanos = reuse.toNanos();
        environment = node.internals().environment();
    }

    /**
     * Returns whether this node leads the group or election and serves. With null, the name of the only one is used.
     */
    public CompletableFuture<Answer> leader(@Nullable String name) {
        Set<String> names = names();
        names.addAll(elections.keySet());
        String wanted = name == null ? onlyOne(names) : name;
        ReplicatedLog log = wanted == null ? null : log(wanted);
        if (log != null) {
            return check(
                    "leader " + wanted,
                    () -> {
                        GroupStatus status = log.status();
                        return status.role() == Role.LEADER && status.stalled() == null ? null : situation(log);
                    },
                    () -> log.read(Consistency.LINEARIZABLE, Probe.SERVED),
                    () -> situation(log));
        }
        LeadershipSource election = wanted == null ? null : elections.get(wanted);
        return election == null ? unknown(wanted, names) : completed(answer(election.current()));
    }

    /**
     * Returns whether this node's copy of the group is in sync, as follower or leader. With null, the only group is
     * used.
     *
     * @param maxLag how many committed entries may not be applied here yet; negative for any number
     */
    public CompletableFuture<Answer> inSync(@Nullable String name, long maxLag) {
        ReplicatedLog log = group(name);
        if (log == null) {
            return unknown(name, names());
        }
        return check(
                "in-sync " + log.group(),
                () -> {
                    GroupStatus status = log.status();
                    long lag = Math.max(0, status.commitIndex() - status.appliedIndex());
                    return maxLag >= 0 && lag > maxLag
                            ? lag + " entries behind, more than " + maxLag + "; " + situation(log)
                            : notInSync(log);
                },
                () -> log.awaitInSync(confirmTimeout),
                () -> situation(log));
    }

    /**
     * Returns whether this node's copy of the group is in sync and provably contains everything that was acknowledged
     * longer than {@code maxLag} ago. With null, the only group is used.
     *
     * @param maxLag above zero, at most 30 days
     * @throws IllegalArgumentException if it is not
     */
    public CompletableFuture<Answer> inSync(@Nullable String name, Duration maxLag) {
        if (maxLag.isNegative() || maxLag.isZero() || maxLag.compareTo(MAX_LAG) > 0) {
            throw new IllegalArgumentException("lag " + maxLag + " is not above zero and at most " + MAX_LAG);
        }
        ReplicatedLog log = group(name);
        return log == null
                ? unknown(name, names())
                : check(
                        "in-sync " + log.group() + " " + maxLag,
                        () -> notInSync(log),
                        () -> log.read(maxLag, Probe.SERVED),
                        () -> situation(log));
    }

    /**
     * Returns whether the threads of the node run. A replica that has stopped itself, or does not lead, does not change
     * the answer, because a restart of the process might not help. The exceptions need nothing but a restart: a replica
     * whose site has given way to the other one, and one that has stopped itself on a {@linkplain HaNode#isDisposable
     * disposable} node.
     */
    public CompletableFuture<Answer> live() {
        return check("live", this::needsRestart, node::alive, () -> "node " + node.id());
    }

    /**
     * Returns whether a load balancer should send requests of a blue-green service here, see {@link
     * dev.handover.takeover.bluegreen.BlueGreen#takesTraffic}. With null, the only service is used. No other node is
     * asked.
     */
    public CompletableFuture<Answer> traffic(@Nullable String service) {
        Map<String, OpsService> coloured = new TreeMap<>(services);
        coloured.values().removeIf(shown -> !(shown instanceof OpsBlueGreen));
        String name = service == null ? onlyOne(coloured.keySet()) : service;
        if (name == null || !(coloured.get(name) instanceof OpsBlueGreen shown)) {
            return completed(new Answer(
                    false, "name one of the services " + coloured.keySet() + "; OpsModel.blueGreen adds one"));
        }
        return completed(node.continuity()
                .dependencies()
                .outage()
                .map(outage -> new Answer(false, outage))
                .orElseGet(() -> new Answer(
                        shown.service().takesTraffic(),
                        "this instance is " + shown.service().status().colour() + "; "
                                + shown.item().state())));
    }

    private @Nullable String needsRestart() {
        if (node.isDisposable()) {
            for (GroupId group : node.groups()) {
                String fault = node.status(group).map(GroupStatus::fault).orElse(null);
                if (fault != null) {
                    return "replace this instance, because its replica of " + group + " has stopped itself: " + fault;
                }
            }
        }
        return OpsSites.left(node).orElse(null);
    }

    /**
     * Returns whether this node accepts commands and reads for the group, by itself or through the leader: it is in
     * sync or follows as a learner, and that was just confirmed. With null, all groups that it has joined are checked;
     * there must be at least one, or an election. In either case, no {@linkplain
     * dev.handover.continuity.Dependencies#outage critical dependency} may be down.
     */
    public CompletableFuture<Answer> ready(@Nullable String name) {
        String outage = node.continuity().dependencies().outage().orElse(null);
        if (outage != null) {
            return completed(new Answer(false, outage));
        }
        if (name != null) {
            ReplicatedLog log = log(name);
            return log == null ? unknown(name, names()) : ready(log);
        }
        List<CompletableFuture<Answer>> all = new ArrayList<>();
        for (GroupId group : node.groups()) {
            node.log(group).ifPresent(log -> all.add(ready(log)));
        }
        if (all.isEmpty()) {
            return completed(
                    elections.isEmpty()
                            ? new Answer(false, "node " + node.id() + " has joined no group")
                            : new Answer(true, "elections: " + elections.keySet()));
        }
        return all.stream()
                .reduce((one, other) -> one.thenCombine(other, OpsHealth::both))
                .orElseThrow();
    }

    private CompletableFuture<Answer> ready(ReplicatedLog log) {
        return check(
                "ready " + log.group(),
                () -> {
                    GroupStatus status = log.status();
                    Role role = status.role();
                    boolean follows = role == Role.FOLLOWER
                            || role == Role.LEADER
                            || role == Role.LEARNER
                            || role == Role.STANDBY;
                    boolean reads = status.stalled() == null || node.internals().refusesOnlyCommands(log.group());
                    return follows && reads ? null : situation(log);
                },
                () -> notInSync(log) == null
                        ? log.awaitInSync(confirmTimeout)
                        : log.read(Consistency.LINEARIZABLE, Probe.SERVED),
                () -> situation(log));
    }

    private CompletableFuture<Answer> completed(Answer answer) {
        return ApplicationFutures.completed(environment, answer);
    }

    private static Answer both(Answer one, Answer other) {
        if (one.ok() != other.ok()) {
            return one.ok() ? other : one;
        }
        return new Answer(one.ok(), one.detail() + "; " + other.detail());
    }

    /**
     * Runs a check. It passes if there is no fault before and after the confirmation by the other nodes, and the
     * confirmation is recent.
     *
     * @param fault returns the problem that this node itself knows; null if there is none
     * @param yes returns the detail of a positive answer
     */
    private CompletableFuture<Answer> check(
            String key,
            Supplier<@Nullable String> fault,
            Supplier<CompletableFuture<?>> confirmation,
            Supplier<String> yes) {
        String refusal = fault.get();
        if (refusal != null) {
            return completed(new Answer(false, refusal));
        }
        Confirmation confirmed = confirmation(key, confirmation);
        return confirmed.done.handle((result, failure) -> {
            String now = fault.get();
            if (failure != null || now != null) {
                return new Answer(false, now != null ? now : yes.get() + ": not confirmed: " + reason(failure));
            }
            long age = environment.nanoTime() - confirmed.beganNanos;
            return age > timeoutNanos + reuseNanos
                    ? new Answer(
                            false,
                            yes.get() + ": confirmed " + TimeUnit.NANOSECONDS.toMillis(age)
                                    + " ms ago, which is too long: this process was paused")
                    : new Answer(true, yes.get());
        });
    }

    private Confirmation confirmation(String key, Supplier<CompletableFuture<?>> begin) {
        return shared.compute(key, (same, last) -> {
            long now = environment.nanoTime();
            return last != null && now - last.beganNanos <= reuseNanos
                    ? last
                    : new Confirmation(
                            now, environment.timers().orTimeout(begin.get(), timeoutNanos, TimeUnit.NANOSECONDS));
        });
    }

    private static Answer answer(Leadership known) {
        if (known instanceof Leadership.Leading leading) {
            return leading.isValid()
                    ? new Answer(true, "leads epoch " + leading.epoch())
                    : new Answer(false, "led epoch " + leading.epoch() + "; not confirmed recently");
        }
        if (known instanceof Leadership.Following following) {
            return new Answer(false, "follows " + following.leader() + " in epoch " + following.epoch());
        }
        return new Answer(false, "unsure: " + ((Leadership.Unsure) known).reason());
    }

    private @Nullable ReplicatedLog group(@Nullable String name) {
        String wanted = name == null ? onlyOne(names()) : name;
        return wanted == null ? null : log(wanted);
    }

    private @Nullable ReplicatedLog log(String name) {
        for (GroupId group : node.groups()) {
            if (group.value().equals(name)) {
                return node.log(group).orElse(null);
            }
        }
        return null;
    }

    private SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>();
        node.groups().forEach(group -> names.add(group.value()));
        return names;
    }

    private static @Nullable String onlyOne(Set<String> names) {
        return names.size() == 1 ? names.iterator().next() : null;
    }

    private CompletableFuture<Answer> unknown(@Nullable String name, Set<String> names) {
        return completed(new Answer(
                false,
                name == null
                        ? "node " + node.id() + " has " + names + ": choose one with ?group="
                        : "node " + node.id() + " has no '" + name + "', only " + names));
    }

    private @Nullable String notInSync(ReplicatedLog log) {
        GroupStatus status = log.status();
        Configuration now = status.configuration();
        if (now != null && now.followsOtherSite()) { // all are learners there; the confirmation shows the state
            return status.role() == Role.LEARNER && !now.isRemoved(status.self().node()) ? null : situation(log);
        }
        boolean member = now != null && now.isInSync(status.self());
        boolean follows = status.role() == Role.FOLLOWER || status.role() == Role.LEADER;
        return member && follows || status.role() == Role.STANDBY ? null : situation(log);
    }

    private String situation(ReplicatedLog log) {
        GroupStatus status = log.status();
        String line = log.group() + "/" + status.self().node() + " "
                + status.role().name().toLowerCase(Locale.ROOT) + " epoch=" + status.epoch() + " leader="
                + status.leader();
        if (status.stalled() != null) {
            return line + ": " + status.stalled();
        }
        if (status.fault() != null) {
            return line + " fault=" + status.fault();
        }
        if (status.leaderless() != null) {
            return line + ": " + status.leaderless();
        }
        return OpsSites.obstacle(node, log.group())
                .map(why -> line + " (" + why + ")")
                .orElse(line);
    }

    private static String reason(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof TimeoutException) {
            return "no answer in time";
        }
        return Passwords.masked(
                cause instanceof HandoverException ? String.valueOf(cause.getMessage()) : String.valueOf(cause));
    }
}
