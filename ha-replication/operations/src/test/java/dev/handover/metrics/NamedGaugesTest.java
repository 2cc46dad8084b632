package dev.handover.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NamedGaugesTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final NamedGauges<Integer> gauges =
            new NamedGauges<>(registry, Tags.empty(), "lock", Map.of(HandoverMeter.LOCK_WAITING, Integer::doubleValue));

    private void update(long second, boolean complete, Map<String, Integer> present) {
        gauges.update(
                present,
                complete,
                present.keySet().stream().sorted().toList(),
                Duration.ofSeconds(second).toNanos());
    }

    private double value(String label) {
        return registry.get("handover.shared.lock.waiting")
                .tag("lock", label)
                .gauge()
                .value();
    }

    private List<String> labels() {
        return registry.getMeters().stream()
                .map(meter -> meter.getId().getTag("lock"))
                .toList();
    }

    @Test
    void shouldBoundTheSeriesOfEverNewNamesAndKeepOneThatStays() {
        Set<String> ever = new HashSet<>();
        for (int second = 0; second < 3600; second++) {
            update(second, true, Map.of("billing", second, "order-" + second, 1));
            assertThat(labels()).hasSizeLessThanOrEqualTo(50);
            assertThat(value("billing")).isEqualTo(second);
            ever.addAll(labels());
        }
        assertThat(ever).as("49 in each ten minutes, and the one that stays").hasSize(6 * 49 + 1);
    }

    @Test
    void shouldReportZeroOnlyForANameThatIsKnownToBeGone() {
        update(0, true, Map.of("billing", 3));
        update(1, false, Map.of());
        assertThat(value("billing")).isNaN();
        update(599, true, Map.of());
        assertThat(value("billing")).isZero();
        update(600, true, Map.of());
        assertThat(labels()).isEmpty();
    }

    @Test
    void shouldChangeOnlyNamesThatAreNoShortLine() {
        assertThat(NamedGauges.label("größe \"😀\" \\")).isEqualTo("größe \"😀\" \\");
        assertThat(NamedGauges.label("a\nb")).matches("a\\\\nb~\\p{XDigit}{8}");
        assertThat(NamedGauges.label("")).isEqualTo("~00000000");
        assertThat(NamedGauges.label("\ud800")).isEqualTo("?~0000d800");
        assertThat(NamedGauges.label("x".repeat(60_000) + 1))
                .hasSize(109)
                .isNotEqualTo(NamedGauges.label("x".repeat(60_000) + 2));
    }

    @Test
    void shouldNotLetANameTakeTheSeriesOfAnother() {
        update(0, true, Map.of("", 1));
        update(1, true, Map.of("", 1, "~00000000", 2));
        update(700, true, Map.of("", 1));
        assertThat(labels()).containsExactly("~00000000");
        assertThat(value("~00000000")).isEqualTo(1);
    }
}
