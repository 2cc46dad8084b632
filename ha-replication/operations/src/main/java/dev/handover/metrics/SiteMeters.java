package dev.handover.metrics;

import dev.handover.GroupId;
import dev.handover.replication.GroupStatus;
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
import java.util.function.ToDoubleBiFunction;

/** Registers the meters of a group between two sites. */
final class SiteMeters {
    private SiteMeters() {}

    /** Registers nothing if the node knows no other site. */
    static void ofGroup(HaNode node, MeterRegistry registry, GroupId group, Tags tags, List<Meter> meters) {
        if (node.siteStatus(group).isEmpty()) {
            return;
        }
        Map<HandoverMeter, ToDoubleBiFunction<HaNode, SiteStatus>> values = Map.of(
                HandoverMeter.SITE_LEADS,
                (it, status) -> status.state() == State.UNKNOWN ? Double.NaN : leads(it, group),
                HandoverMeter.SITE_OTHER_LEADS,
                (it, status) -> status.otherLeader() == null ? 0 : 1,
                HandoverMeter.SITE_AGE,
                (it, status) -> ageSeconds(status),
                HandoverMeter.SITE_BLOCKED,
                (it, status) -> status.state() == State.BLOCKED || status.state() == State.GIVEN ? 1 : 0);
        values.forEach((meter, value) -> meters.add(Gauge.builder(meter.id(), node, it -> it.siteStatus(group)
                        .map(status -> value.applyAsDouble(it, status))
                        .orElse(Double.NaN))
                .baseUnit(meter.unit().isEmpty() ? null : meter.unit())
                .description(meter.help())
                .tags(tags)
                .register(registry)));
    }

    /** The state does not tell, because both sites report a blocked copy. */
    private static double leads(HaNode node, GroupId group) {
        return node.status(group)
                .map(GroupStatus::configuration)
                .map(configuration -> configuration.followsOtherSite() ? 0.0 : 1.0)
                .orElse(Double.NaN);
    }

    private static double ageSeconds(SiteStatus status) {
        Duration age = status.age();
        return age == null ? Double.NaN : age.toMillis() / 1000.0;
    }
}
