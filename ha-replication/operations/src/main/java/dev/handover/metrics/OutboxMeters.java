package dev.handover.metrics;

import dev.handover.GroupId;
import dev.handover.replication.HaNode;
import dev.handover.replication.Outbox;
import dev.handover.replication.Outbox.Backlog;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Registers the meters of an outbox. */
final class OutboxMeters {
    private static final Map<HandoverMeter, ToDoubleFunction<Backlog>> VALUES = Map.of(
            HandoverMeter.OUTBOX_MESSAGES,
            Backlog::messages,
            HandoverMeter.OUTBOX_SIZE,
            Backlog::bytes,
            HandoverMeter.OUTBOX_CAPACITY,
            backlog -> (double) Outbox.MAX_BYTES,
            HandoverMeter.OUTBOX_AGE,
            backlog -> backlog.age().toMillis() / 1000.0);

    private OutboxMeters() {}

    /** Registers nothing if the state machine of the group has no outbox. */
    static void ofGroup(HaNode node, MeterRegistry registry, GroupId group, Tags tags, List<Meter> meters) {
        if (node.outboxBacklog(group).isEmpty()) {
            return;
        }
        VALUES.forEach((meter, value) -> meters.add(Gauge.builder(meter.id(), node, it -> it.outboxBacklog(group)
                        .map(value::applyAsDouble)
                        .orElse(Double.NaN))
                .baseUnit(meter.unit())
                .description(meter.help())
                .tags(tags)
                .register(registry)));
    }
}
