package dev.handover.continuity.internal.risk;

import static dev.handover.continuity.internal.risk.SimulatedNode.GIB;
import static dev.handover.continuity.internal.risk.SimulatedNode.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

/** The heap as different collectors show it, minute by minute. */
class HeapTrendTest {
    private final HeapTrend trend = new HeapTrend(NodeId.of("a"), 4711, GIB);

    private List<Risk> risks(int minutes, IntToDoubleFunction share, IntPredicate collected) {
        List<Risk> risks = new ArrayList<>();
        for (int minute = 0; minute < minutes; minute++) {
            HeapUse use = new HeapUse((long) (share.applyAsDouble(minute) * GIB), GIB, collected.test(minute));
            trend.sample(minute * 60_000L, use).ifPresent(risks::add);
        }
        return risks;
    }

    @Test
    void shouldSayThatGrowthWithoutACollectionMayBeGarbage() {
        assertThat(risks(3 * HOUR, minute -> 0.5 + minute / 450.0, minute -> false))
                .isNotEmpty()
                .allSatisfy(risk -> {
                    assertThat(risk.severity()).isEqualTo(Risk.Severity.NOTICE);
                    assertThat(risk.problem()).contains("unknown whether that is garbage or a leak");
                    assertThat(risk.remedy()).contains("jcmd 4711");
                });
    }

    @Test
    void shouldReportALeakAsSoonAsCollectionsConfirmIt() {
        List<Risk> risks = risks(3 * HOUR, minute -> 0.5 + minute / 450.0, minute -> minute > 150);

        assertThat(risks)
                .extracting(Risk::severity)
                .startsWith(Risk.Severity.NOTICE)
                .endsWith(Risk.Severity.CRITICAL);
    }

    @Test
    void shouldReportALeakThatGrowsMuchBetweenCollections() {
        List<Risk> risks = risks(3 * HOUR, minute -> 0.5 + minute / 450.0, minute -> minute % 25 == 0);

        assertThat(risks).extracting(Risk::severity).containsOnly(Risk.Severity.CRITICAL);
    }

    /** The collection marks at the peak, for two minutes, and frees the garbage in the third. */
    @Test
    void shouldNotWarnOfGarbageThatFillsTheHeapBetweenRareCollections() {
        List<Risk> risks = risks(20 * HOUR, minute -> 0.3 + minute % 300 / 430.0, minute -> (minute + 2) % 300 <= 2);

        assertThat(risks).allMatch(risk -> risk.severity() == Risk.Severity.NOTICE);
    }

    @Test
    void shouldReportAFullHeapThatCannotGrowAnyMore() {
        assertThat(risks(3, minute -> 0.999, minute -> true)).singleElement().satisfies(risk -> {
            assertThat(risk.severity()).isEqualTo(Risk.Severity.CRITICAL);
            assertThat(risk.problem()).startsWith("the heap is full: after collections");
        });
        assertThat(trend.sample(180_000, new HeapUse(GIB / 2, GIB, true))).isEmpty();
    }
}
