package dev.handover.continuity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.incident.VersionSwitch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sums of records say what they are sums of, and nothing about what was not measured. */
class StatisticsTest {
    private static final Instant AT = Instant.parse("2031-05-04T10:00:00Z");
    private static final GroupId ORDERS = GroupId.of("orders");

    private static Failover failover(Failure failure, boolean drill, int epoch, @Nullable Integer millis) {
        Measured measured = millis == null ? null : new Measured(null, null, millis * 1000L, 0, 0);
        return new Failover(
                failure,
                drill,
                ORDERS,
                NodeId.of("a"),
                NodeId.of("b"),
                epoch,
                AT.plusSeconds(epoch),
                measured,
                "",
                NodeId.of("b"));
    }

    @Test
    void shouldSumUpFailuresOnly() {
        AuditTrail trail = AuditTrail.begin(AT.toEpochMilli())
                .with(failover(Failure.KILLED, false, 2, 30))
                .with(failover(Failure.HAND_OVER, false, 3, 1))
                .with(failover(Failure.SILENT, false, 4, 600))
                .with(failover(Failure.KILLED, true, 5, 9000))
                .with(failover(Failure.STORE_AWAY, false, 6, 9000))
                .with(failover(Failure.UNOBSERVED, false, 7, null))
                .with(failover(Failure.KILLED, false, 8, 60));
        GroupId idle = GroupId.of("idle");

        List<GroupFigures> figures =
                Statistics.groups(trail, List.of(idle), group -> Optional.empty(), AT.plus(Duration.ofDays(4)));

        assertThat(figures)
                .containsExactly(
                        new GroupFigures(idle, AT, 0, null, null, null, null, null),
                        new GroupFigures(
                                ORDERS,
                                AT,
                                4,
                                Duration.ofMillis(60),
                                Duration.ofMillis(600),
                                Duration.ofMillis(230),
                                Duration.ofDays(1),
                                null));
    }

    @Test
    void shouldTellHowManyNewVersionsWereTakenBack() {
        Duration minute = Duration.ofMinutes(1);
        List<VersionSwitch> switches = List.of(
                new VersionSwitch("shop", 2, AT, null),
                new VersionSwitch("shop", 3, AT, minute),
                new VersionSwitch("shop", 5, AT, null),
                new VersionSwitch("shop", 6, AT, minute.multipliedBy(3)));

        assertThat(Statistics.switches(switches)).singleElement().satisfies(shop -> {
            assertThat(shop.failureRate()).isEqualTo(0.5);
            assertThat(shop.medianRestore()).isEqualTo(minute.multipliedBy(2));
            assertThat(shop.longestRestore()).isEqualTo(minute.multipliedBy(3));
        });
    }
}
