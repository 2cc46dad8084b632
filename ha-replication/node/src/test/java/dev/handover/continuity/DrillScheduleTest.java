package dev.handover.continuity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.audit.FailoverFields;
import dev.handover.continuity.internal.drill.DrillStore;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.replication.Simulated;
import dev.handover.testkit.internal.memory.InMemoryRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Weeks pass, and the nodes of a cluster look now and then whether a drill is due. */
@Timeout(60)
@Simulated
class DrillScheduleTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final GroupId BILLING = GroupId.of("billing");
    private static final GroupId ORDERS = GroupId.of("orders");
    private static final GroupId STOCK = GroupId.of("stock");
    private static final Instant TUESDAY = Instant.parse("2031-05-06T10:00:00Z");
    private static final Duration WEEK = Duration.ofDays(7);
    private static final EvidenceScope SCOPE = EvidenceScope.of("shop");

    private final Environment environment = TestEnvironment.current();
    private final ExecutorService executor = environment.newPool("store", 1, Duration.ofMinutes(1));
    private final RecordStore records = new InMemoryRecords(executor, environment).connect(() -> true);
    private final DrillStore store = new DrillStore(environment, records, null);
    private final Map<GroupId, NodeId> leaders = new ConcurrentHashMap<>(Map.of(BILLING, A, ORDERS, A, STOCK, B));
    private final Map<GroupId, NodeId> missing = new ConcurrentHashMap<>();
    private final List<GroupId> drilled = new ArrayList<>();
    private final List<Drills> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(Drills::close);
        executor.shutdownNow();
    }

    /** A node whose groups hand over at once, and to which the leadership returns. */
    private final class Host implements DrillHost {
        private final NodeId node;

        Host(NodeId node) {
            this.node = node;
        }

        @Override
        public NodeId node() {
            return node;
        }

        @Override
        public Collection<GroupId> groups() {
            return leaders.keySet();
        }

        @Override
        public Optional<Situation> situation(GroupId group) {
            NodeId gone = missing.get(group);
            return Optional.of(new Situation(
                    leaders.get(group),
                    drilled.size() + 1,
                    List.of(A, B),
                    gone == null ? List.of() : List.of(gone),
                    List.of()));
        }

        @Override
        public CompletableFuture<String> handOver(GroupId group) {
            drilled.add(group);
            Failover failover = new Failover(
                    Failure.HAND_OVER,
                    false,
                    group,
                    node,
                    node.equals(A) ? B : A,
                    drilled.size() + 1,
                    Instant.ofEpochMilli(environment.currentTimeMillis()),
                    new Measured(null, 1L, 16_000, 5, 0),
                    "",
                    B);
            return TestThread.call(() -> {
                        store.append(
                                "failover " + drilled.size(),
                                new FailoverFields(SCOPE).fields(failover, store.trail()));
                        return "";
                    })
                    .result();
        }

        @Override
        public CompletableFuture<?> read(GroupId group) {
            return CompletableFuture.completedFuture("");
        }

        @Override
        public void isolate(boolean cut) {
            throw new AssertionError("not by itself");
        }

        @Override
        public void exit() {
            throw new AssertionError("not by itself");
        }
    }

    /** As it is when the process of a node has just begun. */
    private DrillSchedule started(NodeId node, String window) {
        Host host = new Host(node);
        Drills drills = new Drills(environment, records, SCOPE, host, DrillOptions.DEFAULTS, Optional::empty);
        opened.add(drills);
        return new DrillSchedule(environment, drills, store, host, DrillWindow.parse(window));
    }

    @Test
    void shouldGiveEachGroupItsTurnWhicheverNodeLeadsIt() throws Exception {
        DrillSchedule a = started(A, "TUE-THU 10:00-16:00 UTC");
        DrillSchedule b = started(B, "TUE-THU 10:00-16:00 UTC");
        for (int week = 0; week < 6; week++) {
            Instant opens = TUESDAY.plus(WEEK.multipliedBy(week));
            for (int minute = 0; minute < 3; minute++) {
                a.runIfDue(opens.plusSeconds(60 * minute));
                b.runIfDue(opens.plusSeconds(60 * minute + 30));
            }
            assertThat(drilled).as("one each week").hasSize(week + 1);
        }
        assertThat(drilled).containsExactly(BILLING, ORDERS, STOCK, BILLING, ORDERS, STOCK);
        assertThat(DrillRecords.reports(store.trail()))
                .hasSize(6)
                .allMatch(report -> report.outcome() == DrillReport.Outcome.PASSED);
    }

    @Test
    void shouldNotRepeatTheDrillOfTheWeekAfterARestart() throws Exception {
        assertThat(started(A, "TUE-THU 10:00-16:00 UTC").runIfDue(TUESDAY)).isTrue();

        for (NodeId node : List.of(A, B)) {
            DrillSchedule again = started(node, "TUE-THU 10:00-16:00 UTC");
            assertThat(again.runIfDue(TUESDAY.plusSeconds(60))).isFalse();
            assertThat(again.runIfDue(TUESDAY.plus(Duration.ofDays(2)))).isFalse();
        }
        assertThat(drilled).hasSize(1);
    }

    @Test
    void shouldTryAgainUntilTheGroupIsWholeAndThenTakeAnother() throws Exception {
        DrillSchedule a = started(A, "TUE 10:00-16:00 UTC");
        DrillSchedule b = started(B, "TUE 10:00-16:00 UTC");
        missing.put(BILLING, B);
        for (int minute = 0; minute < 180; minute++) { // the first half
            assertThat(a.runIfDue(TUESDAY.plusSeconds(60 * minute))).isFalse();
            assertThat(b.runIfDue(TUESDAY.plusSeconds(60 * minute))).isFalse();
        }
        assertThat(a.runIfDue(TUESDAY.plus(Duration.ofHours(3)))).isTrue();
        assertThat(drilled).containsExactly(ORDERS);

        missing.clear();
        Instant next = TUESDAY.plus(WEEK);
        missing.put(BILLING, B);
        assertThat(a.runIfDue(next)).isFalse();
        missing.clear();
        assertThat(a.runIfDue(next.plusSeconds(60))).as("it has come back").isTrue();
        assertThat(drilled).containsExactly(ORDERS, BILLING);
    }

    @Test
    void shouldDoOneDrillInEachNightThatBelongsToTwoWeeks() throws Exception {
        DrillSchedule a = started(A, "SUN 22:00-02:00 Europe/Berlin");
        DrillSchedule b = started(B, "SUN 22:00-02:00 Europe/Berlin");
        Instant monday = Instant.parse("2031-03-24T00:30:00Z"); // 01:30 there, before the clocks change
        assertThat(a.runIfDue(monday)).isTrue();
        assertThat(a.runIfDue(monday.plusSeconds(600))).isFalse();
        Instant sunday = Instant.parse("2031-03-30T20:00:00Z"); // 22:00 there, on the day on which they do
        assertThat(a.runIfDue(sunday.minusSeconds(1))).isFalse();
        assertThat(a.runIfDue(sunday)).isTrue();
        assertThat(b.runIfDue(Instant.parse("2031-03-30T23:59:59Z"))).isFalse();
        assertThat(b.runIfDue(Instant.parse("2031-04-06T20:00:00Z"))).isTrue();
        assertThat(drilled).containsExactly(BILLING, ORDERS, STOCK);
    }
}
