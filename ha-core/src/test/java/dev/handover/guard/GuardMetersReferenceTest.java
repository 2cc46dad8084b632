package dev.handover.guard;

import dev.handover.Reference;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the meters of guards and endpoints in docs/reference/metrics.md, from what their binders register. */
class GuardMetersReferenceTest {
    private static final String TEXT =
            """
            ## Guards

            `GuardMetrics` registers these for each [guard](../guides/guards.md). The tag `name` is \
            the guard's name, or `NAME.control` for its reserve.

            %s
            ## Endpoints

            `EndpointMetrics` registers these for a [group of endpoints](../guides/guards.md#groups-of-endpoints).

            %s""";

    @Test
    void shouldListTheMetersOfGuardsAndEndpoints() throws IOException {
        GuardRegistry guards = GuardRegistry.create();
        Guard.named("stock").in(guards).retry(2).build();
        try (EndpointGroup<String> group = EndpointGroup.<String>named("prices")
                        .endpoint("a", "a")
                        .endpoint("b", "b")
                        .build();
                GuardMetrics ofGuards = new GuardMetrics(guards);
                EndpointMetrics ofEndpoints = new EndpointMetrics(group)) {
            Reference.checkPage(getClass(), "metrics.md", TEXT.formatted(table(ofGuards), table(ofEndpoints)));
        }
    }

    private static String table(MeterBinder binder) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        binder.bindTo(registry);
        Map<String, List<Meter.Id>> byName = registry.getMeters().stream()
                .map(Meter::getId)
                .collect(Collectors.groupingBy(Meter.Id::getName, TreeMap::new, Collectors.toList()));
        return Reference.meterHead()
                + byName.values().stream().map(GuardMetersReferenceTest::row).collect(Collectors.joining());
    }

    /** Resilience4j describes the series of one meter differently, depending on their tag {@code kind}. */
    private static String row(List<Meter.Id> series) {
        Meter.Id first = series.get(0);
        return Reference.meterRow(
                "`" + first.getName() + "`",
                first.getType(),
                Objects.toString(first.getBaseUnit(), ""),
                first.getTags().stream().map(Tag::getKey).toList(),
                series.stream()
                        .map(id -> (id.getTag("kind") == null ? "" : "'" + id.getTag("kind") + "': ")
                                + id.getDescription())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(". ")));
    }
}
