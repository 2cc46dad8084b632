package dev.handover.metrics;

import dev.handover.Registration;
import dev.handover.continuity.ErrorBudget;
import dev.handover.replication.HaNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The meters of a node's error budgets. */
final class BudgetMeters {
    private static final Map<HandoverMeter, ToDoubleFunction<ErrorBudget>> GAUGES = Map.of(
            HandoverMeter.BUDGET_TARGET, budget -> budget.target() / 100,
            HandoverMeter.BUDGET_LEFT, ErrorBudget::left,
            HandoverMeter.BUDGET_BURN, ErrorBudget::burnRate);
    private static final Map<String, ToDoubleFunction<ErrorBudget>> OUTCOMES =
            Map.of("good", ErrorBudget::goodEvents, "bad", ErrorBudget::badEvents);

    private BudgetMeters() {}

    /** Registers the meters until the result is closed. */
    static Registration start(HaNode node, MeterRegistry registry) {
        return new LateMeters<>(
                        () -> node.continuity().budgets(),
                        ErrorBudget::name,
                        budget -> register(node, budget, registry))
                .start(node, registry);
    }

    private static List<Meter> register(HaNode node, ErrorBudget budget, MeterRegistry registry) {
        Tags tags = Tags.of("node", node.id().value(), "budget", NamedGauges.label(budget.name()));
        List<Meter> meters = new ArrayList<>();
        GAUGES.forEach((meter, value) -> meters.add(Gauge.builder(meter.id(), budget, value)
                .description(meter.help())
                .tags(tags)
                .register(registry)));
        HandoverMeter events = HandoverMeter.BUDGET_EVENTS;
        OUTCOMES.forEach((outcome, count) -> meters.add(FunctionCounter.builder(events.id(), budget, count)
                .description(events.help())
                .tags(tags.and("outcome", outcome))
                .register(registry)));
        return meters;
    }
}
