package dev.handover.metrics;

import dev.handover.Registration;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.colours.ReleaseView;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.Predicate;

/** The meters of a node's blue-green services. */
final class ColourMeters {

    private final HaNode node;
    private final MeterRegistry registry;

    private ColourMeters(HaNode node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    /** Registers the meters until the result is closed. */
    static Registration start(HaNode node, MeterRegistry registry) {
        ColourMeters meters = new ColourMeters(node, registry);
        return new LateMeters<>(() -> node.internals().colours().views(), ReleaseView::service, meters::register)
                .start(node, registry);
    }

    private List<Meter> register(ReleaseView view) {
        Tags tags = Tags.of("node", node.id().value(), "service", view.service());
        Tags ofRelease = tags.and("colour", view.colour(), "version", view.version());
        return List.of(
                gauge(HandoverMeter.LIVE, ofRelease, view.service(), now -> now.live()
                        .equals(now.colour())),
                gauge(HandoverMeter.WORSE, ofRelease, view.service(), ReleaseView::worse),
                gauge(HandoverMeter.WAY_BACK, tags, view.service(), now -> !now.wayBack()
                        .isEmpty()));
    }

    private Meter gauge(HandoverMeter meter, Tags tags, String service, Predicate<ReleaseView> flag) {
        return Gauge.builder(meter.id(), node, it -> isSet(it, service, flag) ? 1 : 0)
                .description(meter.help())
                .tags(tags)
                .register(registry);
    }

    private static boolean isSet(HaNode node, String service, Predicate<ReleaseView> flag) {
        return node.internals().colours().views().stream()
                .filter(view -> view.service().equals(service))
                .anyMatch(flag);
    }
}
