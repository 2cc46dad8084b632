package dev.handover.metrics;

import dev.handover.GroupId;
import dev.handover.replication.HaNode;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.SiteStatus.State;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Registers the meters of a group between two sites. */
final class SiteMeters {
    private static final Map<HandoverMeter, ToDoubleFunction<SiteStatus>> VALUES = Map.of(
            HandoverMeter.SITE_LEADS,
            status -> status.state() == State.UNKNOWN ? Double.NaN : status.state() == State.LEADS ? 1 : 0,
            HandoverMeter.SITE_AGE,
            SiteMeters::ageSeconds,
            HandoverMeter.SITE_BLOCKED,
            status -> status.state() == State.BLOCKED || status.state() == State.GIVEN ? 1 : 0);

    private SiteMeters() {}

    private static double ageSeconds(SiteStatus status) {
        Duration age = status.age();
        return age == null ? Double.NaN : age.toMillis() / 1000.0;
    }

    /** Registers nothing if the node knows no other site. */
    static void ofGroup(HaNode node, MeterRegistry registry, GroupId group, Tags tags, List<Meter> meters) {
        if (node.siteStatus(group).isEmpty()) {
            return;
        }
        VALUES.forEach((meter, value) -> meters.add(Gauge.builder(meter.id(), node, it -> it.siteStatus(group)
                        .map(value::applyAsDouble)
                        .orElse(Double.NaN))
                .baseUnit(meter.unit().isEmpty() ? null : meter.unit())
                .description(meter.help())
                .tags(tags)
                .register(registry)));
    }
}
