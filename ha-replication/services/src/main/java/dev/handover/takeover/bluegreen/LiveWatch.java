package dev.handover.takeover.bluegreen;

import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.settings.ReplicaLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Detects that the live colour cannot serve, and that the wanted version can serve again. Used on the loop. */
final class LiveWatch {
    private static final Logger LOG = Loggers.of(LiveWatch.class);
    /** Outlasts a garbage collection of the only live instance, and the delay of reports. */
    private static final Duration DELAY = Duration.ofSeconds(5);
    /** Applies until a live instance was seen, because all instances may be starting. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(30);
    /** Applies while live instances are in sync but refuse traffic, as they do during their start. */
    private static final Duration REFUSAL_DELAY = Duration.ofSeconds(30);
    /** Time for an automatic take-over, during which the log does not ask an operator to act. */
    private static final Duration TAKE_OVER_TIME = DELAY.multipliedBy(2);

    private final Instance instance;
    /** Since when each process of the wanted version has been ready. */
    private final Map<UUID, Long> readySince = new HashMap<>();

    private Set<NodeId> published = Set.of();
    private long liveSinceNanos;
    private long outageNanos;
    private boolean warned;
    private long servedNanos;
    private long presentNanos;
    private long unableNanos;
    private long generation;
    private int serving;
    private String versions = "";
    private volatile String outage = "";

    LiveWatch(Instance instance) {
        this.instance = instance;
        servedNanos = instance.now();
        presentNanos = servedNanos;
        unableNanos = servedNanos;
    }

    /** Returns cause and remedy; empty unless the live colour is gone. Any thread. */
    String outage() {
        return outage;
    }

    /** Returns the number of instances that took traffic at the last tick; -1 if the other site leads. */
    int serving() {
        return serving;
    }

    /**
     * Returns whether the live colour is gone although this instance has been able to serve for a while. After a
     * failure of all instances, the first to recover must not displace the others.
     */
    boolean mayStandIn() {
        return !outage.isEmpty() && instance.now() - unableNanos >= DELAY.toNanos();
    }

    Reconciler.Observed observed(boolean available) {
        long now = instance.now();
        Duration ready = readySince.values().stream()
                .map(since -> Duration.ofNanos(now - since))
                .max(Duration::compareTo)
                .orElse(null);
        return new Reconciler.Observed(
                available, mayStandIn(), versions, Duration.ofNanos(now - liveSinceNanos), ready);
    }

    private void watchWanted(SwitchRecord record, Evidence evidence, long now) {
        Release wanted = record.versions().wanted();
        if (record.generation() != generation) {
            liveSinceNanos = now;
        }
        List<UUID> ready = wanted.colour().equals(record.live())
                ? List.of()
                : evidence.instancesOf(wanted.colour()).stream()
                        .filter(report -> wanted.includes(report.colour(), report.version()) && report.isAvailable())
                        .map(InstanceReport::process)
                        .toList();
        readySince.keySet().retainAll(ready);
        ready.forEach(process -> readySince.putIfAbsent(process, now));
    }

    /** An instance of the live colour reports no outage, which it cannot tell from a stop of the whole service. */
    private void publish(SwitchRecord record, Set<NodeId> accepting) {
        boolean isOwnColour = record.live().equals(instance.colour());
        if (!accepting.equals(published) && !(accepting.isEmpty() && isOwnColour)) {
            published = accepting;
            instance.claim().publishLiveInstances(accepting);
        }
    }

    /** @param obstacle why this colour does not stand in; empty if it may */
    void tick(SwitchRecord record, Evidence evidence, String obstacle) {
        long now = instance.now();
        watchWanted(record, evidence, now);
        Set<NodeId> live = evidence.inSyncEverywhere(record.live()).keySet();
        if (!evidence.inSyncEverywhere(instance.colour()).containsKey(evidence.self())
                || evidence.refusesTraffic(evidence.self())) {
            unableNanos = now;
        }
        boolean followsOtherSite = false;
        for (ReplicatedLog log : instance.logs()) {
            GroupStatus status = log.status();
            followsOtherSite |=
                    status.configuration() != null && status.configuration().followsOtherSite();
            if (status.role() == Role.LEADER && !live.contains(evidence.self())) {
                live.retainAll(ReplicaLimits.heirs(status)); // only the leader knows which standbys answer
            }
        }
        if (!live.isEmpty() && evidence.complete()) {
            versions = String.join(",", evidence.versionsOf(record.live()));
        }
        Set<NodeId> accepting =
                live.stream().filter(node -> !evidence.refusesTraffic(node)).collect(Collectors.toSet());
        serving = followsOtherSite ? -1 : accepting.size();
        if (followsOtherSite) {
            published = Set.of();
            instance.claim().publishLiveInstances(null);
        } else if (evidence.complete()) {
            publish(record, accepting);
        }
        boolean excused = !evidence.complete() || followsOtherSite || record.generation() != generation;
        if (excused || !live.isEmpty()) {
            presentNanos = now;
        }
        boolean gone = now - presentNanos >= (versions.isEmpty() ? FIRST_DELAY : DELAY).toNanos();
        if (excused || !accepting.isEmpty()) {
            servedNanos = now;
            generation = record.generation();
            outage = "";
        } else if (outage.isEmpty() && (gone || now - servedNanos >= REFUSAL_DELAY.toNanos())) {
            outage = "the live colour " + record.live() + " of service " + instance.service()
                    + " has no instance that can serve; " + (gone ? "start one" : "check the readiness of " + live)
                    + ", or switch to another colour"
                    + (obstacle.isEmpty() || record.live().equals(instance.colour())
                            ? ""
                            : ". " + instance.colour() + " does not stand in, because " + obstacle);
            outageNanos = now;
            warned = false;
        }
        if (!outage.isEmpty() && !warned && (!obstacle.isEmpty() || now - outageNanos >= TAKE_OVER_TIME.toNanos())) {
            warned = true;
            LOG.warn("{} {}", instance.label(), outage);
        }
    }
}
