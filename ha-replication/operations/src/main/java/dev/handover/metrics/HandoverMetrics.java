package dev.handover.metrics;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.archive.ArchiveStatus;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.coordination.VoterStatus;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.event.HaEvent.TransferStep;
import dev.handover.metrics.internal.JobMeters;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.NodeScore;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StoreStatus;
import dev.handover.replication.internal.node.NodeInternals;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters of a node and of every group that it joins, now or later. {@code docs/reference/metrics.md}
 * lists them. Tags are group, node, values of enums, and a bounded number of names of shared maps and locks, so the
 * number of series grows only with the number of groups.
 *
 * <pre>{@code
 * try (HandoverMetrics metrics = new HandoverMetrics(node)) {
 *     metrics.bindTo(registry);
 *     ...
 * }
 * }</pre>
 *
 * <p>Each node has series for at most 50 maps and 50 locks of a group. Free places go to the largest maps, and to the
 * oldest locks that this node has owned for at least a second. A name keeps its series until the map has been empty, or
 * the node has not owned the lock, for ten minutes. A sample looks at no more than 1,000 names of each kind, and a
 * series whose name is not among them is NaN. Totals are always exact. In tags, control characters are escaped, and
 * names are cut after 100 characters. A changed name ends with {@code ~} and a checksum.
 *
 * <p>Any thread. Nothing is measured on the path of a command. Gauges read the status when the registry asks for them,
 * shared state is sampled once a second, and everything else is counted on the node's event thread.
 */
public final class HandoverMetrics implements MeterBinder, AutoCloseable {
    /** The reason of a failover, or of a removal other than that of replicas which stop in order. */
    private static final Pattern FAILED = Pattern.compile("take-over from |removed .*: (?!stopped)");

    private final HaNode node;
    private final List<Bound> bound = new ArrayList<>();
    private Registration withNode = () -> {};

    /** Creates the metrics of a node. Closing the node closes them. */
    public HandoverMetrics(HaNode node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    /** Registers the meters in a registry. May be called for several registries. */
    @Override
    public void bindTo(MeterRegistry registry) {
        Bound next = new Bound(node, Objects.requireNonNull(registry, "registry"));
        synchronized (bound) {
            if (bound.isEmpty()) {
                withNode = node.internals().closeWithNode(this);
            }
            bound.add(next);
        }
        next.begin();
    }

    /** Removes all meters from all registries. Closing twice has no effect. */
    @Override
    public void close() {
        List<Bound> all;
        synchronized (bound) {
            all = List.copyOf(bound);
            bound.clear();
            withNode.close();
        }
        all.forEach(Bound::close);
    }

    /** The meters of one group in one registry. */
    private static final class OfGroup {
        final List<Meter> meters = new ArrayList<>();
        final Map<HaEvent.SnapshotStep, Counter> snapshots = new TreeMap<>();
        final Map<HaEvent.SwitchStep, Counter> switchSteps = new TreeMap<>();
        final Timer takeOver;
        final Timer transferPause;
        final Counter failedTransfers;
        final Counter configurations;
        final Counter configurationFailures;
        final Counter replicasDiffer;
        final Counter lostConnections;
        final @Nullable SharedMeters shared;
        /** Changes if the group is left and joined again, and the new state machine may need other meters. */
        final WeakReference<@Nullable StateMachine> machine;

        long suspectedNanos;
        boolean suspected;
        long transferredNanos;
        boolean transferred;

        OfGroup(Bound owner, GroupId group) {
            machine = new WeakReference<>(owner.node.stateMachine(group).orElse(null));
            Tags tags = Tags.of("group", group.value(), "node", owner.node.id().value());
            for (HandoverMeter meter : HandoverMeter.values()) {
                ToDoubleFunction<GroupStatus> gauge = meter.gauge();
                if (gauge != null) {
                    meters.add(owner.gauge(meter, tags, group, gauge));
                }
            }
            for (Role role : Role.values()) {
                meters.add(owner.gauge(
                        HandoverMeter.ROLE,
                        tags.and("role", HandoverMeter.tag(role)),
                        group,
                        status -> status.role() == role ? 1 : 0));
            }
            for (HaEvent.SnapshotStep step : HaEvent.SnapshotStep.values()) {
                Counter counter = counter(owner, HandoverMeter.SNAPSHOTS, tags.and("step", HandoverMeter.tag(step)));
                snapshots.put(step, counter);
            }
            for (HaEvent.SwitchStep step : HaEvent.SwitchStep.values()) {
                Tags tagged = tags.and("step", HandoverMeter.tag(step));
                switchSteps.put(step, counter(owner, HandoverMeter.SWITCH_STEPS, tagged));
            }
            takeOver = timer(owner, HandoverMeter.TAKE_OVER, tags);
            transferPause = timer(owner, HandoverMeter.TRANSFER_PAUSE, tags);
            failedTransfers = counter(owner, HandoverMeter.FAILED_TRANSFERS, tags);
            configurations = counter(owner, HandoverMeter.CONFIGURATIONS, tags);
            configurationFailures = counter(owner, HandoverMeter.CONFIGURATION_FAILURES, tags);
            replicasDiffer = counter(owner, HandoverMeter.REPLICAS_DIFFER, tags);
            lostConnections = counter(owner, HandoverMeter.LOST_CONNECTIONS, tags);
            ContinuityMeters.ofGroup(owner.node, owner.registry, group, tags, meters);
            meters.add(store(
                    owner,
                    HandoverMeter.STORE_REACHABLE,
                    tags,
                    store -> store.reachable() && !store.refused().containsKey(group)));
            meters.add(store(owner, HandoverMeter.STORE_ROLLED_BACK, tags, store -> store.rolledBack()
                    .contains(group)));
            if (owner.node.archiveStatus(group).isPresent()) {
                meters.add(archive(owner, HandoverMeter.ARCHIVE_BEHIND, tags, group, OfGroup::entriesBehind));
                meters.add(archive(owner, HandoverMeter.ARCHIVE_DAMAGED, tags, group, ArchiveStatus::damaged));
                meters.add(archive(owner, HandoverMeter.ARCHIVE_REACH, tags, group, owner::reachSeconds));
                meters.add(archive(owner, HandoverMeter.ARCHIVE_AGE, tags, group, OfGroup::ageSeconds));
                meters.add(archive(owner, HandoverMeter.ARCHIVE_INTERVAL, tags, group, OfGroup::intervalSeconds));
                meters.add(archive(
                        owner,
                        HandoverMeter.ARCHIVE_SHARED,
                        tags,
                        group,
                        status -> status.shared().isEmpty() ? 0 : 1));
            }
            SiteMeters.ofGroup(owner.node, owner.registry, group, tags, meters);
            OutboxMeters.ofGroup(owner.node, owner.registry, group, tags, meters);
            shared = SharedMeters.start(owner.node, owner.registry, group, tags);
        }

        void remove(MeterRegistry registry) {
            meters.forEach(registry::remove);
            if (shared != null) {
                shared.close();
            }
        }

        private static double entriesBehind(ArchiveStatus status) {
            Long behind = status.behind();
            return behind == null ? Double.NaN : behind;
        }

        private static double ageSeconds(ArchiveStatus status) {
            Duration age = status.age();
            return age == null ? Double.NaN : age.toMillis() / 1000.0;
        }

        private static double intervalSeconds(ArchiveStatus status) {
            return status.interval().toMillis() / 1000.0;
        }

        private static Gauge archive(
                Bound owner, HandoverMeter meter, Tags tags, GroupId group, ToDoubleFunction<ArchiveStatus> value) {
            return Gauge.builder(meter.id(), owner.node, node -> node.archiveStatus(group)
                            .map(value::applyAsDouble)
                            .orElse(Double.NaN))
                    .baseUnit(meter.unit())
                    .description(meter.help())
                    .tags(tags)
                    .register(owner.registry);
        }

        private static Gauge store(Bound owner, HandoverMeter meter, Tags tags, Predicate<StoreStatus> flag) {
            return Gauge.builder(meter.id(), owner.node, node -> flag.test(node.storeStatus()) ? 1 : 0)
                    .description(meter.help())
                    .tags(tags)
                    .register(owner.registry);
        }

        private Counter counter(Bound owner, HandoverMeter meter, Tags tags) {
            Counter counter = Counter.builder(meter.id())
                    .baseUnit(meter.unit())
                    .description(meter.help())
                    .tags(tags)
                    .register(owner.registry);
            meters.add(counter);
            return counter;
        }

        private Timer timer(Bound owner, HandoverMeter meter, Tags tags) {
            Timer timer = Timer.builder(meter.id())
                    .description(meter.help())
                    .tags(tags)
                    .register(owner.registry);
            meters.add(timer);
            return timer;
        }

        void accept(HaEvent event) {
            if (event instanceof HaEvent.TakeOver step) {
                takeOver(step);
            } else if (event instanceof HaEvent.Transfer step) {
                transfer(step);
            } else if (event instanceof HaEvent.ConfigurationChanged changed) {
                configurations.increment();
                if (FAILED.matcher(changed.configuration().reason()).lookingAt()) {
                    configurationFailures.increment();
                }
            } else if (event instanceof HaEvent.ReplicasDiffer) {
                replicasDiffer.increment();
            } else if (event instanceof HaEvent.Snapshot snapshot) {
                Objects.requireNonNull(snapshots.get(snapshot.step())).increment();
            } else if (event instanceof HaEvent.ColourSwitch change) {
                Objects.requireNonNull(switchSteps.get(change.step())).increment();
            } else if (event instanceof HaEvent.PeerConnection connection && connection.lost() != null) {
                lostConnections.increment();
            }
        }

        private void takeOver(HaEvent.TakeOver step) {
            if (step.step() == TakeOverStep.SUSPECTED) {
                suspected = true;
                suspectedNanos = step.nanos() - step.silence().toNanos();
            } else if (step.step() == TakeOverStep.LOST) {
                suspected = false;
            } else if (step.step() == TakeOverStep.SERVING && suspected) {
                suspected = false;
                takeOver.record(step.nanos() - suspectedNanos, TimeUnit.NANOSECONDS);
            }
        }

        private void transfer(HaEvent.Transfer step) {
            if (step.step() == TransferStep.TRANSFERRED) {
                transferred = true;
                transferredNanos = step.nanos();
            } else if (step.step() == TransferStep.SERVING && transferred) {
                transferPause.record(step.nanos() - transferredNanos, TimeUnit.NANOSECONDS);
            } else if (step.step() == TransferStep.REFUSED || step.step() == TransferStep.GIVEN_UP) {
                failedTransfers.increment();
            }
            transferred &= !step.step().isLast();
        }
    }

    /** The meters in one registry. */
    private static final class Bound {
        private final HaNode node;
        private final MeterRegistry registry;
        private final Map<GroupId, OfGroup> groups = new TreeMap<>();
        private final List<Meter> ofNode = new ArrayList<>();
        private @Nullable Registration events;
        private Registration budgets = () -> {};
        private Registration jobs = () -> {};
        private Registration colours = () -> {};
        private boolean closed;

        Bound(HaNode node, MeterRegistry registry) {
            this.node = node;
            this.registry = registry;
        }

        synchronized void begin() {
            if (closed) {
                return;
            }
            ofNode.add(FunctionCounter.builder(HandoverMeter.DROPPED_EVENTS.id(), node.events(), bus -> bus.dropped())
                    .baseUnit(HandoverMeter.DROPPED_EVENTS.unit())
                    .description(HandoverMeter.DROPPED_EVENTS.help())
                    .tags("node", node.id().value())
                    .register(registry));
            ContinuityMeters.ofNode(node, registry, ofNode);
            budgets = BudgetMeters.start(node, registry);
            jobs = JobMeters.start(node, registry);
            colours = ColourMeters.start(node, registry);
            HandoverMeter age = HandoverMeter.BREAKER_SWITCH_AGE;
            ofNode.add(Gauge.builder(age.id(), BreakerSwitches.of(node), BreakerSwitches::endlessSeconds)
                    .baseUnit(age.unit())
                    .description(age.help())
                    .tags("node", node.id().value())
                    .register(registry));
            ofNode.add(score(HandoverMeter.SLOWNESS, NodeScore::slowness));
            ofNode.add(score(HandoverMeter.SLOW, score -> score.slow() ? 1 : 0));
            ofNode.add(Gauge.builder(
                            HandoverMeter.NOTHING_LIVE.id(),
                            node,
                            it -> it.internals().colours().outages().isEmpty() ? 0 : 1)
                    .description(HandoverMeter.NOTHING_LIVE.help())
                    .tags("node", node.id().value())
                    .register(registry));
            ofNode.add(Gauge.builder(
                            HandoverMeter.STAND_IN.id(),
                            node,
                            it -> it.internals().colours().hasStandIn() ? 1 : 0)
                    .description(HandoverMeter.STAND_IN.help())
                    .tags("node", node.id().value())
                    .register(registry));
            if (node.voterStatus().isPresent()) {
                ofNode.add(
                        voters(HandoverMeter.VOTERS, status -> status.voters().size()));
                ofNode.add(voters(
                        HandoverMeter.VOTERS_MISSING, status -> status.missing().size()));
            }
            events = node.events().subscribe(this::accept);
            node.groups().forEach(this::of);
        }

        private double reachSeconds(ArchiveStatus status) {
            Instant since = status.restorableSince();
            if (since == null) {
                return Double.NaN;
            }
            NodeInternals internals = node.internals();
            return internals.archivesHistory()
                    ? Duration.between(since, internals.environment().now()).toSeconds()
                    : 0;
        }

        private Gauge score(HandoverMeter meter, ToDoubleFunction<NodeScore> value) {
            return Gauge.builder(meter.id(), node, it -> value.applyAsDouble(it.score()))
                    .description(meter.help())
                    .tags("node", node.id().value())
                    .register(registry);
        }

        private Gauge voters(HandoverMeter meter, ToDoubleFunction<VoterStatus> value) {
            return Gauge.builder(meter.id(), node, it -> it.voterStatus()
                            .map(value::applyAsDouble)
                            .orElse(Double.NaN))
                    .baseUnit(meter.unit())
                    .description(meter.help())
                    .tags("node", node.id().value())
                    .register(registry);
        }

        private synchronized void accept(HaEvent event) {
            if (closed) {
                return;
            }
            Set<GroupId> present = node.groups();
            for (Iterator<Map.Entry<GroupId, OfGroup>> i = groups.entrySet().iterator(); i.hasNext(); ) {
                Map.Entry<GroupId, OfGroup> group = i.next();
                if (!present.contains(group.getKey())) {
                    group.getValue().remove(registry);
                    i.remove();
                }
            }
            if (present.contains(event.group())) {
                of(event.group()).accept(event);
            }
        }

        private OfGroup of(GroupId group) {
            OfGroup known = groups.get(group);
            StateMachine joined = node.stateMachine(group).orElse(null);
            if (known != null && joined != null && !known.machine.refersTo(joined)) {
                known.remove(registry);
                groups.remove(group);
            }
            return groups.computeIfAbsent(group, id -> new OfGroup(this, id));
        }

        Meter gauge(HandoverMeter meter, Tags tags, GroupId group, ToDoubleFunction<GroupStatus> value) {
            return Gauge.builder(meter.id(), node, it -> it.status(group)
                            .map(value::applyAsDouble)
                            .orElse(Double.NaN))
                    .baseUnit(meter.unit().isEmpty() ? null : meter.unit())
                    .description(meter.help())
                    .tags(tags)
                    .register(registry);
        }

        synchronized void close() {
            closed = true;
            Registration subscription = events;
            if (subscription != null) {
                subscription.close();
                events = null;
            }
            groups.values().forEach(group -> group.remove(registry));
            groups.clear();
            budgets.close();
            jobs.close();
            colours.close();
            ofNode.forEach(registry::remove);
            ofNode.clear();
        }
    }
}
