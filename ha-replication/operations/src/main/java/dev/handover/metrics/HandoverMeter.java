package dev.handover.metrics;

import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.protocol.FollowerStatus;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * All meters that {@link HandoverMetrics} and {@link PartitionMetrics} register. {@code docs/reference/metrics.md} is
 * generated from them.
 */
enum HandoverMeter {
    ROLE("handover.role", "", "1 if the replica has this role, else 0", "group", "node", "role"),
    SERVES(
            "handover.leads",
            "",
            "1 if this replica is the leader and serves; 0 while it can commit nothing",
            status -> flag(status.role() == Role.LEADER && status.stalled() == null)),
    STALLED(
            "handover.stalled",
            "",
            "1 if this replica leads and has committed nothing for three seconds. An in-sync"
                    + " replica does not answer and cannot be removed, the leader's disk hangs, or a disposable"
                    + " group lacks its database or its archive",
            status -> flag(status.stalled() != null)),
    EPOCH(
            "handover.epoch",
            "",
            "highest epoch that this replica has adopted; it grows with every change of the configuration",
            GroupStatus::epoch),
    IN_SYNC(
            "handover.in.sync",
            "replicas",
            "in-sync replicas, as this replica knows them; a spare one may lack the newest committed entries",
            status -> status.redundancy() == null
                    ? Double.NaN
                    : status.redundancy().inSync().size()),
    MIN_IN_SYNC(
            "handover.min.in.sync",
            "replicas",
            "the setting minInSync: with fewer in-sync replicas, writes are refused",
            status -> status.redundancy() == null
                    ? Double.NaN
                    : status.redundancy().minInSync()),
    MISSING(
            "handover.missing",
            "replicas",
            "nodes that were in sync since this process began, and no longer are; this node counts until it is in sync",
            status -> status.redundancy() == null
                    ? Double.NaN
                    : status.redundancy().missing().size()),
    REDUNDANCY(
            "handover.redundancy",
            "",
            "0: writes are refused, 1: one copy is left, 2: a replica is missing, 3: full",
            HandoverMeter::redundancy),
    LAST_INDEX(
            "handover.last.index", "entries", "index of the last entry in this replica's log", GroupStatus::lastIndex),
    COMMIT_INDEX(
            "handover.commit.index",
            "entries",
            "index of the last entry that this replica knows to be committed",
            GroupStatus::commitIndex),
    APPLIED_INDEX(
            "handover.applied.index",
            "entries",
            "index of the last entry that the state machine has applied",
            GroupStatus::appliedIndex),
    APPLY_LAG(
            "handover.apply.lag",
            "entries",
            "entries that are committed, but not yet applied on this replica",
            status -> Math.max(0, status.commitIndex() - status.appliedIndex())),
    FOLLOWERS("handover.followers", "replicas", "replicas that this leader can reach", HandoverMeter::reachable),
    FOLLOWER_LAG(
            "handover.follower.lag",
            "entries",
            "entries of the leader's log that are not yet durable on the slowest in-sync follower",
            HandoverMeter::worstLag),
    CLOCK_DIFFERENCE(
            "handover.clock.difference",
            "seconds",
            "how far this node's clock is ahead of the time that the leader gives to"
                    + " entries; negative if it is behind, and 0 up to a second",
            status -> status.clockDifferenceMillis() / 1000.0),
    FAULTED("handover.faulted", "", "1 if the replica has stopped itself", status -> flag(status.fault() != null)),
    TAKE_OVER(
            "handover.takeover",
            "seconds",
            "duration of failovers to this node, from the last sign of life of the old leader to serving",
            "group",
            "node"),
    TRANSFER_PAUSE(
            "handover.transfer.pause",
            "seconds",
            "time without a leader during leadership transfers from this node",
            "group",
            "node"),
    FAILED_TRANSFERS(
            "handover.transfer.failed",
            "transfers",
            "leadership transfers from this node that were refused or not completed",
            "group",
            "node"),
    CONFIGURATIONS(
            "handover.configuration.changes",
            "changes",
            "changes of the leader, the in-sync set or the feature level that this node has seen",
            "group",
            "node"),
    CONFIGURATION_FAILURES(
            "handover.configuration.failures",
            "changes",
            "changes of leader or in-sync set because a replica had failed",
            "group",
            "node"),
    REPLICAS_DIFFER(
            "handover.replicas.differ",
            "findings",
            "how often this leader's state machine and a follower's were found to differ",
            "group",
            "node"),
    SNAPSHOTS(
            "handover.snapshots",
            "steps",
            "steps of snapshots, such as taking, sending and installing one",
            "group",
            "node",
            "step"),
    SWITCH_STEPS("handover.switch.steps", "steps", "steps of blue-green switches that began", "group", "node", "step"),
    LOST_CONNECTIONS(
            "handover.connections.lost", "connections", "connections to other nodes that ended", "group", "node"),
    STORE_REACHABLE(
            "handover.store.reachable",
            "",
            "1 if the configuration store answers this node; 0 if it has not"
                    + " answered for three seconds, or refuses the node",
            "group",
            "node"),
    STORE_ROLLED_BACK(
            "handover.store.rolled.back",
            "",
            "1 if the configuration store has an older configuration than this node has seen",
            "group",
            "node"),
    VOTERS("handover.voters", "voters", "number of voters; only with voters", "node"),
    VOTERS_MISSING(
            "handover.voters.missing",
            "voters",
            "voters that do not answer this node; while most of them do not, no failover is possible; only with voters",
            "node"),
    SLOWNESS(
            "handover.slowness",
            "",
            "how many times slower this node's disk, process or network is than that of most other nodes; 1 if it is not slower, or there is nothing to compare",
            "node"),
    SLOW(
            "handover.slow",
            "",
            "1 if this node counts as slow: it was at least four times slower than the"
                    + " others for some time, and has not yet recovered for long enough",
            "node"),
    NOTHING_LIVE(
            "handover.switch.nothing.live",
            "",
            "1 if the live colour of a blue-green service has no instance that can serve",
            "node"),
    STAND_IN(
            "handover.switch.stand.in",
            "",
            "1 if a blue-green service runs another version than the wanted one, outside a switch",
            "node"),
    LIVE(
            "handover.switch.live",
            "",
            "1 if this instance has the live colour of a blue-green service",
            "node",
            "service",
            "colour",
            "version"),
    WORSE(
            "handover.switch.worse",
            "",
            "1 if the release of this instance has turned out worse after its commit",
            "node",
            "service",
            "colour",
            "version"),
    WAY_BACK("handover.switch.way.back", "", "1 if an operator can go back to the previous version", "node", "service"),
    ARCHIVE_REACH(
            "handover.archive.reach",
            "seconds",
            "how far back the group can be restored; 0 if only the database keeps it",
            "group",
            "node"),
    ARCHIVE_BEHIND(
            "handover.archive.behind",
            "entries",
            "committed entries that are not in the archive; NaN on nodes that do not upload; only with an archive",
            "group",
            "node"),
    ARCHIVE_AGE(
            "handover.archive.age",
            "seconds",
            "age of the newest state that can be restored, or 0 if that is the present state; if the"
                    + " archive has not answered since the start, the time since then; only with an archive",
            "group",
            "node"),
    ARCHIVE_INTERVAL(
            "handover.archive.interval",
            "seconds",
            "the archive's setting interval, up to which its age is normal; only with an archive",
            "group",
            "node"),
    ARCHIVE_DAMAGED(
            "handover.archive.damaged",
            "objects",
            "objects of the archive that are missing or damaged, or could not be replaced within the last day; only with an archive",
            "group",
            "node"),
    ARCHIVE_SHARED(
            "handover.archive.shared",
            "",
            "1 if another cluster archives a group of the same name in the same place, as far as this node knows; only with an archive",
            "group",
            "node"),
    SHARED_SIZE(
            "handover.shared.size",
            "bytes",
            "estimated memory for all maps, counters, locks and limits; only with shared state",
            "group",
            "node"),
    SHARED_CAPACITY(
            "handover.shared.capacity",
            "bytes",
            "size beyond which writes that add data are refused: a quarter of the smallest heap, minus"
                    + " its other shared states; NaN until an instance has announced its heap",
            "group",
            "node"),
    SHARED_MAPS("handover.shared.maps", "maps", "shared maps that have entries", "group", "node"),
    SHARED_COUNTERS("handover.shared.counters", "counters", "shared counters that are not 0", "group", "node"),
    SHARED_LOCKS("handover.shared.locks", "locks", "shared locks that have an owner", "group", "node"),
    SHARED_LIMITS("handover.shared.limits", "limits", "rate limits that were used recently", "group", "node"),
    SESSIONS_EVICTED(
            "handover.sessions.evicted",
            "",
            "HTTP sessions without a login that this node has ended early to make room",
            "group",
            "node"),
    MAP_ENTRIES("handover.shared.map.entries", "entries", "entries of a map", "group", "node", "map"),
    MAP_SIZE("handover.shared.map.size", "bytes", "estimated memory for the entries of a map", "group", "node", "map"),
    LOCK_HELD(
            "handover.shared.lock.held",
            "seconds",
            "time for which this node has owned a lock; 0 if it is not the owner",
            "group",
            "node",
            "lock"),
    LOCK_WAITING(
            "handover.shared.lock.waiting",
            "calls",
            "calls on all instances that wait for a lock that this node owns; 0 if it is not the owner",
            "group",
            "node",
            "lock"),
    OUTBOX_MESSAGES(
            "handover.outbox.messages",
            "messages",
            "messages that wait for their delivery; only with an outbox",
            "group",
            "node"),
    OUTBOX_SIZE("handover.outbox.size", "bytes", "size of the messages that wait for their delivery", "group", "node"),
    OUTBOX_CAPACITY(
            "handover.outbox.capacity",
            "bytes",
            "size beyond which commands that add a message are rejected",
            "group",
            "node"),
    OUTBOX_AGE(
            "handover.outbox.age",
            "seconds",
            "time for which the oldest message has waited; 0 if there is none",
            "group",
            "node"),
    DROPPED_EVENTS(
            "handover.events.dropped", "events", "events that were dropped because listeners are too slow", "node"),
    PROOF_AGE(
            "handover.proof.age",
            "seconds",
            "time since the application last survived this failure; NaN if that was never measured",
            "failure",
            "node"),
    PROOF_GOOD(
            "handover.proof.good",
            "",
            "1 if the application last survived this failure within the target and not"
                    + " too long ago, else 0; NaN if that was never measured",
            "failure",
            "node"),
    INCIDENTS_OPEN("handover.incidents.open", "incidents", "open incidents of the cluster", "node"),
    LOSS_AGE(
            "handover.loss.age",
            "seconds",
            "time since a disposable group continued from a copy that may lack acknowledged writes;"
                    + " NaN if no recorded incident has one",
            "node"),
    CLOCK_ERROR(
            "handover.clock.error",
            "seconds",
            "how far this node's clock is ahead of those of most nodes; negative if"
                    + " it is behind, and 0 if it is not known to be wrong",
            "node"),
    CLOCK_SPREAD(
            "handover.clock.spread",
            "seconds",
            "largest difference between the clocks of two nodes; 0 up to a second",
            "node"),
    SITE_LEADS("handover.site.leads", "", "1 if this site leads the group, 0 if it follows", "group", "node"),
    SITE_OTHER_LEADS(
            "handover.site.other.leads", "", "1 if this node hears a leader of the other site", "group", "node"),
    SITE_AGE(
            "handover.site.age",
            "seconds",
            "age of the copy on the following site; NaN if it is not known",
            "group",
            "node"),
    SITE_BLOCKED(
            "handover.site.blocked",
            "",
            "1 if copying is blocked, or a switch of sites has not ended",
            "group",
            "node"),
    BUDGET_EVENTS(
            "handover.budget.events",
            "",
            "calls or minutes that an error budget has counted; the outcome is good or bad",
            "node",
            "budget",
            "outcome"),
    BUDGET_TARGET("handover.budget.target", "", "promised share of good events, such as 0.999", "node", "budget"),
    BUDGET_LEFT(
            "handover.budget.left",
            "",
            "share of the error budget of the last 30 days that is left; NaN if nothing was measured",
            "node",
            "budget"),
    BUDGET_BURN(
            "handover.budget.burn.rate",
            "",
            "rate at which the error budget was used in the last hour; 1 uses it in 30 days",
            "node",
            "budget"),
    BREAKER_SWITCH_AGE(
            "handover.breaker.switch.age",
            "seconds",
            "age of the oldest switch of a breaker that has no end; 0 if there is none",
            "node"),
    ACTIONS_BLOCKED(
            "handover.actions.blocked",
            "",
            "actions of the application that had no effect twice, and wait to be acknowledged",
            "node"),
    RISKS(
            "handover.risks",
            "",
            "number of risks of the whole cluster that have this severity; NaN while they are not known",
            "node",
            "severity"),
    FAILURES(
            "handover.failures",
            "failures",
            "how often the group has lost its leader, as far as the records go back",
            "group",
            "node"),
    RECOVERY_MEDIAN(
            "handover.recovery.median",
            "seconds",
            "median time from the loss of a leader until the next one served; NaN without a failure",
            "group",
            "node"),
    RECOVERY_LONGEST(
            "handover.recovery.longest",
            "seconds",
            "longest time from the loss of a leader until the next one served",
            "group",
            "node"),
    AVAILABILITY_GOOD(
            "handover.availability.good",
            "",
            "share of the measured minutes in which no caller waited longer than the shortest target; NaN without a target",
            "group",
            "node"),
    AVAILABILITY_WORST(
            "handover.availability.worst",
            "",
            "share of the worst minute, hour or day in which reads were answered; NaN if not measured",
            "group",
            "node",
            "window"),
    PARTITIONS_LED(
            "handover.partitions.led", "partitions", "partitions that this instance leads", "partitions", "node"),
    PARTITIONS_SETTLED(
            "handover.partitions.settled",
            "",
            "1 if no partition is to move and no instance is awaited, as this instance sees it",
            "partitions",
            "node"),
    PARTITIONS_LEFT(
            "handover.partitions.left",
            "moves",
            "remaining moves of all instances, as this instance sees them",
            "partitions",
            "node"),
    PARTITIONS_AWAITED(
            "handover.partitions.awaited",
            "instances",
            "instances that are expected back, or are not in sync everywhere"
                    + " yet; meanwhile only necessary moves are made",
            "partitions",
            "node"),
    PARTITIONS_DRAINING(
            "handover.partitions.draining",
            "instances",
            "instances that give all their partitions away and accept none",
            "partitions",
            "node"),
    PARTITIONS_IMBALANCE(
            "handover.partitions.imbalance",
            "",
            "how far the most loaded instance is above its share; 0 is even, and 0.5 is 50 % more",
            "partitions",
            "node"),
    PARTITION_MOVES(
            "handover.partitions.moves",
            "moves",
            "partitions that this instance gave away to spread the load, or could not",
            "partitions",
            "node",
            "result");

    private final String id;
    private final String unit;
    private final String help;
    private final List<String> tags;
    private final @Nullable ToDoubleFunction<GroupStatus> gauge;

    HandoverMeter(String id, String unit, String help, ToDoubleFunction<GroupStatus> gauge) {
        this.id = id;
        this.unit = unit;
        this.help = help;
        this.gauge = gauge;
        tags = List.of("group", "node");
    }

    HandoverMeter(String id, String unit, String help, String... tags) {
        this.id = id;
        this.unit = unit;
        this.help = help;
        this.gauge = null;
        this.tags = List.of(tags);
    }

    String id() {
        return id;
    }

    /** Returns the unit; empty for plain numbers. */
    String unit() {
        return unit;
    }

    String help() {
        return help;
    }

    List<String> tags() {
        return tags;
    }

    /** Returns how to read the meter from a status; null if events feed it. */
    @Nullable
    ToDoubleFunction<GroupStatus> gauge() {
        return gauge;
    }

    static String tag(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static double flag(boolean set) {
        return set ? 1 : 0;
    }

    private static double redundancy(GroupStatus status) {
        Redundancy redundancy = status.redundancy();
        return redundancy == null ? Double.NaN : redundancy.level().ordinal();
    }

    private static double reachable(GroupStatus status) {
        return status.followers().stream().filter(FollowerStatus::reachable).count();
    }

    private static double worstLag(GroupStatus status) {
        return status.followers().stream()
                .filter(FollowerStatus::inSync)
                .mapToLong(follower -> Math.max(0, status.lastIndex() - follower.durableIndex()))
                .max()
                .orElse(0);
    }
}
