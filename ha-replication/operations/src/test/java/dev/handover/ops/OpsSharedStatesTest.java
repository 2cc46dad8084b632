package dev.handover.ops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.Outbox;
import dev.handover.shared.SharedStatus;
import dev.handover.shared.SharedStatus.CounterStatus;
import dev.handover.shared.SharedStatus.LimitStatus;
import dev.handover.shared.SharedStatus.LockStatus;
import dev.handover.shared.SharedStatus.MapStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The words and colours of shared state and outboxes on the operations page. */
class OpsSharedStatesTest {
    private static final GroupId GROUP = GroupId.of("shared");
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    private static OpsItem maps(long bytes, long room) {
        SharedStatus status =
                new SharedStatus(GROUP, bytes, room, 0, List.of(), 0, List.of(), 0, List.of(), 0, List.of());
        return OpsSharedStates.items(status, NOW).get(0);
    }

    private static OpsItem outbox(long percent, Duration age) {
        return OpsOutboxes.item(GROUP, new Outbox.Backlog(1, Outbox.MAX_BYTES * percent / 100 + 1, age));
    }

    @Test
    void shouldListTheLargestMapsAndTheOldestLocks() {
        List<LockStatus> locks = IntStream.range(0, 1000)
                .mapToObj(i -> new LockStatus("order-" + i, NodeId.of("b"), NOW.minusSeconds(i), i % 2, i))
                .toList();
        List<OpsItem> items = OpsSharedStates.items(
                new SharedStatus(
                        GROUP,
                        3 << 20,
                        2L << 30,
                        2,
                        List.of(
                                new MapStatus("a\nb" + "x".repeat(200), 1, 110),
                                new MapStatus("prices", 12_000, 3 << 20)),
                        1,
                        List.of(new CounterStatus("invoices", Long.MAX_VALUE)),
                        1_000_000,
                        locks,
                        2,
                        List.of(
                                new LimitStatus("api", 100, Duration.ofMinutes(1), 1_000_000),
                                new LimitStatus("payments", 100, Duration.ofMillis(500), 0))),
                NOW);

        assertThat(items)
                .extracting(OpsItem::name)
                .containsExactly("shared: maps", "shared: locks", "shared: counters", "shared: limits");
        assertThat(items.get(0).detail().lines())
                .containsExactly(
                        "3.0 MiB of 2.0 GiB",
                        "prices: 12,000 entries, 3.0 MiB",
                        "a\\nb" + "x".repeat(97) + "…: 1 entry, 110 B");
        assertThat(items.get(1).state()).isEqualTo("1,000,000 held");
        assertThat(items.get(1).detail().lines())
                .hasSize(21)
                .startsWith("order-999: held by b for 16 min, 1 waiting", "order-998: held by b for 16 min")
                .endsWith("and 999,980 more");
        assertThat(items.get(2).detail()).isEqualTo("invoices: 9,223,372,036,854,775,807");
        assertThat(items.get(3).detail())
                .isEqualTo("api: 100 in 60 s for each key, 1,000,000 keys\npayments: 100 in 0.5 s");
    }

    @Test
    void shouldWarnBeforeSharedStateIsFull() {
        assertThat(maps(800, 1000).level()).isEqualTo(OpsLevel.OK);
        assertThat(maps(801, 1000).level()).isEqualTo(OpsLevel.WARN);
        assertThat(maps(801, 1000).detail()).contains("-Xmx");
        assertThat(maps(951, 1000).level()).isEqualTo(OpsLevel.BAD);
        assertThat(maps(951, 1000).state()).isEqualTo("95 % full");
        assertThat(maps(951, Long.MAX_VALUE))
                .extracting(OpsItem::level, OpsItem::state, OpsItem::detail)
                .containsExactly(OpsLevel.OK, "capacity not known yet", "951 B");
    }

    @Test
    void shouldWarnOfAnOutboxThatIsNearlyFullOrLate() {
        assertThat(outbox(79, Duration.ofMinutes(5)).level()).isEqualTo(OpsLevel.OK);
        assertThat(outbox(81, Duration.ZERO))
                .extracting(OpsItem::level, OpsItem::state)
                .containsExactly(OpsLevel.WARN, "81 % full");
        assertThat(outbox(0, Duration.ofSeconds(301)))
                .extracting(OpsItem::level, OpsItem::state)
                .containsExactly(OpsLevel.WARN, "late");
        assertThat(outbox(96, Duration.ofHours(3)).level()).isEqualTo(OpsLevel.BAD);
        assertThat(outbox(96, Duration.ofHours(3)).detail()).contains("rejects commands", "waited for 3 h");
    }
}
