package dev.handover.metrics;

import dev.handover.GroupId;
import dev.handover.continuity.Availability;
import dev.handover.continuity.Failure;
import dev.handover.continuity.GroupFigures;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.Trouble;
import dev.handover.replication.HaNode;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Registers the meters for continuity. They read what the node already knows, and never wait. */
final class ContinuityMeters {
    private static final double MILLIS_PER_SECOND = 1000;

    private ContinuityMeters() {}

    /** Registers the meters that concern the whole cluster. */
    static void ofNode(HaNode node, MeterRegistry registry, List<Meter> meters) {
        Tags tags = Tags.of("node", node.id().value());
        for (Failure failure : Failure.values()) {
            if (failure == Failure.SITE_LOST) {
                continue; // it is recorded without a measurement, so it is no proof
            }
            Tags tagged = tags.and("failure", failure.id());
            meters.add(gauge(
                    HandoverMeter.PROOF_AGE,
                    node,
                    registry,
                    tagged,
                    it -> proof(
                            it,
                            failure,
                            proof -> ageSeconds(
                                    proof, it.internals().environment().now()))));
            meters.add(gauge(
                    HandoverMeter.PROOF_GOOD,
                    node,
                    registry,
                    tagged,
                    it -> proof(it, failure, proof -> switch (proof.state()) {
                        case MEASURED, PROVEN -> 1;
                        case MISSED, TOO_OLD -> 0;
                        default -> Double.NaN;
                    })));
        }
        meters.add(gauge(
                HandoverMeter.INCIDENTS_OPEN, node, registry, tags, it -> it.continuity().knownIncidents().stream()
                        .filter(Incident::isOpen)
                        .count()));
        meters.add(gauge(HandoverMeter.LOSS_AGE, node, registry, tags, ContinuityMeters::lossAgeSeconds));
        meters.add(gauge(HandoverMeter.ACTIONS_BLOCKED, node, registry, tags, ContinuityMeters::blockedActions));
        meters.add(gauge(
                HandoverMeter.CLOCK_ERROR,
                node,
                registry,
                tags,
                it -> seconds(it.continuity().clocks().wrong().get(it.id()))));
        meters.add(gauge(
                HandoverMeter.CLOCK_SPREAD,
                node,
                registry,
                tags,
                it -> seconds(it.continuity().clocks().spread())));
        for (Risk.Severity severity : Risk.Severity.values()) {
            meters.add(gauge(
                    HandoverMeter.RISKS,
                    node,
                    registry,
                    tags.and("severity", severity.id()),
                    it -> risks(it, severity)));
        }
    }

    private static double risks(HaNode node, Risk.Severity severity) {
        return node.continuity()
                .knownRisks()
                .map(risks -> (double) risks.stream()
                        .filter(risk -> risk.severity() == severity)
                        .count())
                .orElse(Double.NaN);
    }

    private static double ageSeconds(Proof proof, Instant now) {
        Instant last = proof.last();
        return last == null || proof.recovery() == null
                ? Double.NaN
                : Math.max(0, Duration.between(last, now).toMillis() / MILLIS_PER_SECOND);
    }

    private static double lossAgeSeconds(HaNode node) {
        Instant now = node.internals().environment().now();
        return node.continuity().knownIncidents().stream()
                .flatMap(incident -> incident.troubles().stream())
                .filter(trouble -> trouble.kind() == Trouble.Kind.RESTARTED)
                .mapToDouble(trouble ->
                        Math.max(0, seconds(Duration.between(Objects.requireNonNullElse(trouble.to(), now), now))))
                .min()
                .orElse(Double.NaN);
    }

    private static double blockedActions(HaNode node) {
        return node.continuity().blockedActions().size();
    }

    private static double seconds(@Nullable Duration time) {
        return time == null ? 0 : time.toMillis() / MILLIS_PER_SECOND;
    }

    private static double proof(HaNode node, Failure failure, ToDoubleFunction<Proof> value) {
        return node.continuity().knownProofs().stream()
                .filter(proof -> proof.failure() == failure)
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    /** Registers the meters of one group. */
    static void ofGroup(HaNode node, MeterRegistry registry, GroupId group, Tags tags, List<Meter> meters) {
        meters.add(gauge(HandoverMeter.FAILURES, node, registry, tags, it -> it.continuity()
                .knownGroup(group)
                .map(figures -> (double) figures.failures())
                .orElse(Double.NaN)));
        meters.add(time(HandoverMeter.RECOVERY_MEDIAN, node, registry, group, tags, GroupFigures::median));
        meters.add(time(HandoverMeter.RECOVERY_LONGEST, node, registry, group, tags, GroupFigures::longest));
        meters.add(available(HandoverMeter.AVAILABILITY_GOOD, node, registry, group, tags, Availability::good));
        Map<String, ToDoubleFunction<Availability>> windows = Map.of(
                "minute", Availability::worstMinute, "hour", Availability::worstHour, "day", Availability::worstDay);
        windows.forEach((window, value) -> meters.add(
                available(HandoverMeter.AVAILABILITY_WORST, node, registry, group, tags.and("window", window), value)));
    }

    private static Gauge time(
            HandoverMeter meter,
            HaNode node,
            MeterRegistry registry,
            GroupId group,
            Tags tags,
            Function<GroupFigures, @Nullable Duration> time) {
        return gauge(meter, node, registry, tags, it -> {
            Duration found = it.continuity().knownGroup(group).map(time).orElse(null);
            return found == null ? Double.NaN : found.toNanos() / 1e9;
        });
    }

    private static Gauge available(
            HandoverMeter meter,
            HaNode node,
            MeterRegistry registry,
            GroupId group,
            Tags tags,
            ToDoubleFunction<Availability> value) {
        return gauge(meter, node, registry, tags, it -> it.continuity()
                .knownGroup(group)
                .map(GroupFigures::availability)
                .map(value::applyAsDouble)
                .orElse(Double.NaN));
    }

    private static Gauge gauge(
            HandoverMeter meter, HaNode node, MeterRegistry registry, Tags tags, ToDoubleFunction<HaNode> value) {
        return Gauge.builder(meter.id(), node, value)
                .baseUnit(meter.unit().isEmpty() ? null : meter.unit())
                .description(meter.help())
                .tags(tags)
                .register(registry);
    }
}
