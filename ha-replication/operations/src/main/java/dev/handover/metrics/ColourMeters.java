package dev.handover.metrics;

import dev.handover.Registration;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.NodeColours;
import dev.handover.replication.internal.NodeEnvironments;
import dev.handover.replication.internal.values.ReleaseView;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The meters of a node's blue-green services. A timer looks for new services, which can start at any time. */
final class ColourMeters {
    private static final long CHECK_SECONDS = 2;

    private final HaNode node;
    private final MeterRegistry registry;
    private final Set<Tags> known = new HashSet<>();
    private final List<Meter> meters = new ArrayList<>();
    private boolean closed;

    private ColourMeters(HaNode node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    /** Registers the meters until the result is closed. */
    static Registration start(HaNode node, MeterRegistry registry) {
        ColourMeters meters = new ColourMeters(node, registry);
        meters.registerNew();
        Registration timer =
                NodeEnvironments.of(node).timers().every(CHECK_SECONDS, TimeUnit.SECONDS, meters::registerNew);
        return () -> {
            timer.close();
            meters.close();
        };
    }

    private synchronized void registerNew() {
        for (ReleaseView view : NodeColours.of(node).views()) {
            Tags tags = Tags.of("node", node.id().value(), "service", view.service());
            if (!closed && known.add(tags)) {
                add(
                        HandoverMeter.LIVE,
                        tags.and("colour", view.colour(), "version", view.version()),
                        view.service(),
                        now -> now.live().equals(now.colour()));
                add(HandoverMeter.WAY_BACK, tags, view.service(), now -> !now.wayBack()
                        .isEmpty());
            }
        }
    }

    private void add(HandoverMeter meter, Tags tags, String service, Predicate<ReleaseView> flag) {
        meters.add(Gauge.builder(
                        meter.id(),
                        node,
                        it -> NodeColours.of(it).views().stream()
                                        .filter(view -> view.service().equals(service))
                                        .anyMatch(flag)
                                ? 1
                                : 0)
                .description(meter.help())
                .tags(tags)
                .register(registry));
    }

    private synchronized void close() {
        closed = true;
        meters.forEach(registry::remove);
    }
}
