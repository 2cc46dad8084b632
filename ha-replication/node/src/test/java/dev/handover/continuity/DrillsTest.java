package dev.handover.continuity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.continuity.internal.action.ActionLedger;
import dev.handover.continuity.internal.action.ActionRun;
import dev.handover.continuity.internal.action.ActionStore;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.DrillRecords;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.audit.FailoverFields;
import dev.handover.continuity.internal.audit.ProofTable;
import dev.handover.continuity.internal.drill.DrillStore;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.replication.Simulated;
import dev.handover.testkit.internal.memory.InMemoryRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator does drills with a node whose group does what the test says. */
@Timeout(60)
@Simulated
class DrillsTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final EvidenceScope SCOPE = new EvidenceScope(
            "shop", "", group -> "", null, Targets.NONE.with(Failure.HAND_OVER, Duration.ofSeconds(2)));

    private final Environment environment = TestEnvironment.current();
    private final ExecutorService executor = environment.newPool("store", 1, Duration.ofMinutes(1));
    private final InMemoryRecords stored = new InMemoryRecords(executor, environment);
    private volatile boolean isReachable = true;
    private final RecordStore records = stored.connect(() -> isReachable);
    private final DrillStore store = new DrillStore(environment, records, null);
    private final List<Drills> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(Drills::close);
        executor.shutdownNow();
    }

    /** A group of three nodes that hands over at once. */
    private final class Host implements DrillHost {
        final NodeId node;
        volatile Situation situation = new DrillHost.Situation(A, 4, List.of(A, B, C), List.of(), List.of());
        volatile Measured measured = new Measured(null, 1L, 16_000, 5, 0);
        volatile CompletableFuture<Object> reads = CompletableFuture.completedFuture("");
        /** Of a transfer that takes long; null for one that is done at once. */
        volatile CompletableFuture<String> move;

        volatile RuntimeException refusal;
        final AtomicInteger moves = new AtomicInteger();
        final List<Boolean> isolations = new ArrayList<>();

        Host(NodeId node) {
            this.node = node;
        }

        @Override
        public NodeId node() {
            return node;
        }

        @Override
        public List<GroupId> groups() {
            return List.of(GROUP);
        }

        @Override
        public Optional<Situation> situation(GroupId group) {
            return group.equals(GROUP) ? Optional.of(situation) : Optional.empty();
        }

        @Override
        public CompletableFuture<String> handOver(GroupId group) {
            moves.incrementAndGet();
            if (move != null) {
                return move;
            }
            return refusal == null ? fail(Failure.HAND_OVER) : CompletableFuture.failedFuture(refusal);
        }

        /** What the recorder of another node does. */
        private CompletableFuture<String> fail(Failure failure) {
            return TestThread.call(() -> {
                        AuditTrail trail = store.trail();
                        Failover failover = new Failover(
                                failure, false, GROUP, A, B, 5, Instant.ofEpochMilli(2_000_000), measured, "", B);
                        store.append("failover", new FailoverFields(SCOPE).fields(failover, trail));
                        return "";
                    })
                    .result();
        }

        @Override
        public CompletableFuture<?> read(GroupId group) {
            return reads;
        }

        @Override
        public void isolate(boolean cut) {
            isolations.add(cut);
            if (cut) {
                fail(Failure.SILENT).join();
                situation = new DrillHost.Situation(B, 5, List.of(B, C), List.of(A), List.of());
            }
        }

        @Override
        public void exit() {
            throw new AssertionError("the process has ended");
        }
    }

    private Drills drills(Host host) {
        return drills(host, DrillOptions.DEFAULTS.withAbortAfter(Duration.ofMillis(300)));
    }

    private Drills drills(Host host, DrillOptions options) {
        Drills drills = new Drills(environment, records, SCOPE, host, options, Optional::empty);
        opened.add(drills);
        return drills;
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return Await.get(future);
    }

    private static void assertRefused(CompletableFuture<?> drill, String reason) {
        assertThatThrownBy(() -> get(drill))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(DrillRefusedException.class)
                .hasMessageContaining(reason);
    }

    private Proof handOver() throws Exception {
        return ProofTable.table(store.trail(), SCOPE.targets(), Instant.ofEpochMilli(2_000_000))
                .get(0);
    }

    @Test
    void shouldAcknowledgeAnActionThatFailedTwice() throws Exception {
        ActionStore actions = new ActionStore(environment, B, records, SCOPE);
        for (String id : List.of("first", "second")) {
            ActionReport report = new ActionReport(
                    "recycle", Trouble.Kind.STORE, "", id, B, Instant.EPOCH, ActionReport.Outcome.FAILED, "");
            List<ActionRun> runs = new ArrayList<>(actions.change(same -> same).runs());
            runs.add(new ActionRun(id, report, 1, true));
            actions.change(ledger -> new ActionLedger(runs, List.of()));
        }
        assertThat(get(Continuity.read(records)).blockedActions()).hasSize(1);

        get(drills(new Host(A)).acknowledge("operator", "the pool was too small"));

        assertThat(get(Continuity.read(records)).blockedActions()).isEmpty();
        assertThat(store.trail().export()).contains("actions acknowledged", "the pool was too small");
    }

    @Test
    void shouldRecordIntentFailoverAndEnd() throws Exception {
        Drills drills = drills(new Host(A));
        assertThat(get(drills.plan(DrillKind.HAND_OVER, GROUP)).refusals()).isEmpty();
        assertThat(store.trail().chain()).as("a dry run changes nothing").isEmpty();

        DrillReport report = get(drills.run(DrillKind.HAND_OVER, GROUP, "an auditor"));

        assertThat(report.outcome()).isEqualTo(Outcome.PASSED);
        assertThat(report.recovery()).isEqualTo(Duration.ofMillis(16));
        List<AuditRecord> chain = store.trail().chain();
        assertThat(chain).extracting(link -> link.fields().get("kind")).containsExactly("drill", "drill", "drill");
        assertThat(chain.get(0).fields()).containsEntry("event", "drill begun").containsEntry("askedBy", "an auditor");
        assertThat(chain.get(1).fields())
                .containsEntry("drill", true)
                .containsEntry("drillNumber", 1L)
                .containsEntry("result", "survived");
        assertThat(chain.get(2).fields())
                .containsEntry("result", "passed")
                .containsEntry("recoveryMicros", 16_000L)
                .containsEntry("lostEntries", 0L)
                .containsEntry("targetMicros", 2_000_000L)
                .containsKeys("readMicrosBefore", "readMicrosAfter", "longestGapMicros", "untested");
        assertThat(handOver().state()).isEqualTo(Proof.State.PROVEN);
        assertThat(handOver().drill()).isTrue();
        assertThat(get(drills.status()).obstacles()).isEmpty();
    }

    @Test
    void shouldRefuseWithTheReason() throws Exception {
        Host host = new Host(A);
        Drills drills = drills(host);
        assertRefused(drills.run(DrillKind.HAND_OVER, GroupId.of("g"), "x"), "has not joined group g");
        assertRefused(drills.run(DrillKind.EXIT, GROUP, "x"), "no setting says that a supervisor restarts");
        host.situation = new DrillHost.Situation(A, 4, List.of(A, B), List.of(C), List.of());
        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "replicas of group orders are missing: [c]");
        host.situation = new DrillHost.Situation(A, 4, List.of(A, B), List.of(), List.of());
        assertRefused(drills.run(DrillKind.ISOLATE, GROUP, "x"), "has 2 in-sync replicas");
        assertRefused(drills.run(DrillKind.EXIT, GROUP, "x"), "of kind exit needs 3");
        host.situation = new DrillHost.Situation(A, 4, List.of(A, B, C), List.of(), List.of("node b drains"));
        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "is not at rest: node b drains");
        host.situation = new DrillHost.Situation(B, 4, List.of(A, B, C), List.of(), List.of());
        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "does not lead group orders; ask node b");
        assertThatThrownBy(() -> drills.run(DrillKind.HAND_OVER, GROUP, " "))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("askedBy");

        assertThat(host.moves).hasValue(0);
        assertThat(store.trail().chain()).isEmpty();
    }

    @Test
    void shouldRefuseAfterAMissedDrillUntilAPersonHasAcknowledgedIt() throws Exception {
        Host host = new Host(A);
        Drills drills = drills(host);
        host.measured = new Measured(null, 1L, 2_500_000, 5, 0);

        DrillReport late = get(drills.run(DrillKind.HAND_OVER, GROUP, "x"));

        assertThat(late.outcome()).isEqualTo(Outcome.MISSED);
        assertThat(late.detail()).isEqualTo("2500 ms instead of 2000 ms, 0 lost");
        assertThat(handOver().state()).isEqualTo(Proof.State.MISSED);
        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "a person has to acknowledge it first");
        get(drills.acknowledge("operator", "the disk was slow; it is replaced until May"));
        assertRefused(drills.acknowledge("operator", "once more"), "no drill waits");
        assertThat(store.trail().chain().get(3).fields())
                .containsEntry("event", "drill acknowledged")
                .containsEntry("drillNumber", 1L)
                .containsEntry("detail", "the disk was slow; it is replaced until May");
        assertThat(get(drills.plan(DrillKind.HAND_OVER, GROUP)).refusals()).isEmpty();
    }

    @Test
    void shouldMissADrillThatDoesNotTransferOrLosesEntries() throws Exception {
        Host host = new Host(A);
        Drills drills = drills(host);
        host.refusal = new IllegalStateException("b did not catch up");
        assertThat(get(drills.run(DrillKind.HAND_OVER, GROUP, "x")).detail())
                .isEqualTo("the leadership was not transferred: b did not catch up");
        get(drills.acknowledge("operator", "seen"));
        host.refusal = null;
        host.measured = new Measured(null, 1L, 16_000, 5, 2);
        assertThat(get(drills.run(DrillKind.HAND_OVER, GROUP, "x")).outcome()).isEqualTo(Outcome.MISSED);
    }

    @Test
    void shouldStopAllDrillsWithOneSwitchAlsoTheOneThatRuns() throws Exception {
        Host host = new Host(A);
        Drills drills = drills(host);
        Drills other = drills(new Host(B));
        host.move = new CompletableFuture<>();
        CompletableFuture<DrillReport> running = drills.run(DrillKind.HAND_OVER, GROUP, "x");
        awaitObstacle(other, "is under way on node a");
        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "is under way on node a");
        get(other.stop("operator", "sales day"));
        assertThat(get(running).outcome()).isEqualTo(Outcome.ABORTED);

        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "were stopped by operator");
        get(drills.allow("operator"));
        get(drills.acknowledge("operator", "it was stopped"));
        assertThat(get(other.status()).obstacles()).isEmpty();
        assertThat(store.trail().chain())
                .extracting(link -> String.valueOf(link.fields().get("event")))
                .containsExactlyInAnyOrder(
                        "drill begun", "drill ended", "drills stopped", "drills allowed", "drill acknowledged");
    }

    private static void awaitObstacle(Drills drills, String obstacle) {
        Await.value(obstacle, () -> get(drills.status()).obstacles().toString(), all -> all.contains(obstacle));
    }

    /** The node is closed while its drill runs; a later one finds that. */
    @Test
    void shouldNeverTakeADrillWithoutAnEndForAProof() throws Exception {
        Host host = new Host(A);
        host.move = new CompletableFuture<>();
        Drills first = drills(host);
        CompletableFuture<DrillReport> cut = first.run(DrillKind.HAND_OVER, GROUP, "x");
        awaitObstacle(first, "is under way on node a");
        Await.until("the transfer begins", () -> host.moves.get() > 0);
        first.close();
        assertThatThrownBy(() -> get(cut)).hasMessageContaining("was closed");
        Await.get(host.fail(Failure.HAND_OVER));
        assertThat(store.trail().chain()).hasSize(2);
        assertThat(handOver().state()).isEqualTo(Proof.State.UNPROVEN);

        Drills other = drills(new Host(B));
        assertThatThrownBy(() -> get(other.run(DrillKind.HAND_OVER, GROUP, "x")))
                .hasMessageContaining("is under way on node a");
        assertThat(DrillRecords.reports(store.trail()).get(0).outcome()).isEqualTo(Outcome.UNFINISHED);
        drills(new Host(A)); // it is started again
        Await.until("no drill is running", () -> store.state().running() == null);

        assertThat(store.trail().chain().get(2).fields())
                .containsEntry("event", "drill ended")
                .containsEntry("drillNumber", 1L)
                .containsEntry("result", "interrupted");
        assertThat(get(other.status()).obstacles())
                .as("nobody has to acknowledge it")
                .isEmpty();
        assertThat(DrillRecords.reports(store.trail()).get(0).outcome()).isEqualTo(Outcome.INTERRUPTED);
        assertThat(handOver().state()).isEqualTo(Proof.State.UNPROVEN);
    }

    @Test
    void shouldAbortWhenCallersReadsFail() throws Exception {
        Host host = new Host(A);
        host.move = new CompletableFuture<>();
        Drills drills = drills(host);
        CompletableFuture<DrillReport> drill = drills.run(DrillKind.HAND_OVER, GROUP, "x");
        Await.until("the transfer begins", () -> host.moves.get() > 0);
        host.reads = CompletableFuture.failedFuture(new IllegalStateException("no leader"));

        DrillReport report = get(drill);

        assertThat(report.outcome()).isEqualTo(Outcome.ABORTED);
        assertThat(report.detail())
                .contains("have failed for more than 2000 ms")
                .contains("no leader");
        assertRefused(drills.run(DrillKind.HAND_OVER, GROUP, "x"), "a person has to acknowledge it first");
    }

    @Test
    void shouldDoNothingThatCannotBeRecorded() throws Exception {
        Host host = new Host(A);
        Drills drills = drills(host);
        isReachable = false;

        assertThatThrownBy(() -> get(drills.run(DrillKind.HAND_OVER, GROUP, "x")))
                .hasMessageContaining("the configuration store did not answer");

        assertThat(host.moves).hasValue(0);
    }

    @Test
    void shouldRestoreAnIsolatedNode() throws Exception {
        Host host = new Host(A);

        DrillReport report = get(drills(host).run(DrillKind.ISOLATE, GROUP, "x"));

        assertThat(report.outcome()).as(report.detail()).isEqualTo(Outcome.PASSED);
        assertThat(host.isolations).containsExactly(true, false);
    }

    @Test
    void shouldDoOneDrillAWeekWithinTheWindow() throws Exception {
        Host host = new Host(A);
        DrillWindow window = DrillWindow.parse("TUE-THU 10:00-16:00 UTC");
        Drills drills = drills(host);
        DrillSchedule schedule = new DrillSchedule(environment, drills, store, host, window);
        Instant tuesday = Instant.parse("2031-05-06T10:00:00Z");

        assertThat(schedule.runIfDue(tuesday.minusSeconds(1))).isFalse();
        host.situation = new DrillHost.Situation(A, 4, List.of(A, B), List.of(C), List.of());
        assertThat(schedule.runIfDue(tuesday)).as("a replica is missing").isFalse();
        host.situation = new DrillHost.Situation(A, 4, List.of(A, B, C), List.of(), List.of());
        assertThat(schedule.runIfDue(tuesday.plusSeconds(60)))
                .as("it has come back")
                .isTrue();
        assertThat(schedule.runIfDue(tuesday.plusSeconds(86_400)))
                .as("once a week")
                .isFalse();
        assertThat(host.moves).hasValue(1);
        Map<String, ?> begun = store.trail().chain().get(0).fields();
        assertThat(begun.get("askedBy")).isEqualTo("schedule TUE,WED,THU 10:00-16:00 UTC");
        assertThat(store.state().scheduledMillis())
                .isEqualTo(tuesday.plusSeconds(60).toEpochMilli());
    }
}
