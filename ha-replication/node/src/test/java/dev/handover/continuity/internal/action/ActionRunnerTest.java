package dev.handover.continuity.internal.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.continuity.ActionReport;
import dev.handover.continuity.ActionReport.Outcome;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.Trouble.Kind;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.continuity.internal.drill.DrillState;
import dev.handover.continuity.internal.drill.DrillStore;
import dev.handover.continuity.internal.incident.IncidentMerge;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.replication.Simulated;
import dev.handover.testkit.internal.memory.InMemoryRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The rules for the application's actions, on two nodes whose clock is moved by hand. */
@Timeout(60)
@Simulated
class ActionRunnerTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final EvidenceScope SCOPE = new EvidenceScope("shop", "", group -> "", null, Targets.NONE);

    private final Environment environment = TestEnvironment.current();
    private final ExecutorService storeThread = environment.newPool("store", 1, Duration.ofMinutes(1));
    private volatile boolean isReachable = true;
    private final RecordStore records = new InMemoryRecords(storeThread, environment).connect(() -> isReachable);
    private final DrillStore drills = new DrillStore(environment, records, null);
    private final ActionStore store = new ActionStore(environment, A, records, SCOPE);
    private final AtomicLong millis = new AtomicLong(1_800_000_000_000L);
    private final List<Incident> incidents = new CopyOnWriteArrayList<>();
    private final List<String> ran = new CopyOnWriteArrayList<>();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private volatile boolean isStopped;
    private final ActionRunner a = actions(A);
    private final ActionRunner b = actions(B);

    private ActionRunner actions(NodeId node) {
        ActionRunner.Sources sources = new ActionRunner.Sources(
                () -> Optional.of(List.copyOf(incidents)),
                () -> isStopped,
                millis::get,
                () -> TimeUnit.MILLISECONDS.toNanos(millis.get()));
        return new ActionRunner(environment, node, records, SCOPE, sources);
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
        storeThread.shutdownNow();
    }

    private void onBoth(String name, boolean tells) {
        a.addWithoutThread(Kind.BREAKER, name, tells, trouble -> ran.add(name + " a " + trouble.subject()));
        b.addWithoutThread(Kind.BREAKER, name, tells, trouble -> ran.add(name + " b " + trouble.subject()));
    }

    private void hang(Trouble trouble) {
        begun.countDown();
        try {
            environment.sleep(Environment.FOREVER);
        } catch (InterruptedException e) {
            interrupted.countDown();
        }
    }

    private Trouble breaker(NodeId node, String guard) {
        return new Trouble(Kind.BREAKER, node, guard, 1, Instant.ofEpochMilli(millis.get()), null, null, "open");
    }

    private void open(Trouble... troubles) {
        incidents.add(IncidentMerge.incident("incident-" + incidents.size(), List.of(troubles), List.of()));
    }

    private void endAll() {
        Instant now = Instant.ofEpochMilli(millis.get());
        incidents.replaceAll(incident -> IncidentMerge.incident(
                incident.id(),
                incident.troubles().stream()
                        .map(trouble -> trouble.to() == null ? IncidentMerge.ended(trouble, now) : trouble)
                        .toList(),
                List.of()));
    }

    private void pass(Duration time) {
        millis.addAndGet(time.toMillis());
    }

    /** Lets the nodes look three times in turn, each time when they know what is stored. */
    private void look(ActionRunner... which) throws Exception {
        for (int i = 0; i < 3; i++) {
            for (ActionRunner node : which) {
                settle();
                node.runNextAction();
            }
        }
        settle();
    }

    private void settle() throws Exception {
        for (int i = 0; i < 2; i++) { // a task of the store may queue the notification
            Await.get(CompletableFuture.runAsync(() -> {}, storeThread));
        }
    }

    private TestThread<Void> lookMeanwhile(ActionRunner node) throws Exception {
        settle();
        return TestThread.run(node::runNextAction);
    }

    private List<Outcome> outcomes() throws Exception {
        return store.change(same -> same).runs().stream()
                .map(ActionRun::outcome)
                .toList();
    }

    @Test
    void shouldRunOnceForEachBreakerOfAnIncidentWhereItWasSeen() throws Exception {
        onBoth("recycle", false);
        open(breaker(B, "db"), breaker(A, "mail"), breaker(B, "mail"));
        look(a, b);
        pass(Duration.ofMinutes(1));
        look(a, b);
        assertThat(ran).containsExactly("recycle a mail", "recycle b db");
        endAll();
        look(a);
        assertThat(outcomes()).containsExactly(Outcome.HELPED, Outcome.HELPED);
        assertThat(drills.trail().export()).contains("\"event\":\"action ended\"", "\"subject\":\"db\"");
    }

    @Test
    void shouldRunOnceWhenNodesRace() throws Exception {
        onBoth("page", true);
        for (int i = 1; i <= 10; i++) {
            open(breaker(A, "db"), breaker(B, "db"));
            for (TestThread<Void> looked : List.of(lookMeanwhile(a), lookMeanwhile(b))) {
                looked.get();
            }
            assertThat(ran).hasSize(i);
        }
    }

    @Test
    void shouldStepInForANodeThatDoesNotActAndTellFirst() throws Exception {
        onBoth("recycle", false);
        onBoth("page", true);
        open(breaker(A, "db"));
        look(b);
        assertThat(ran).isEmpty();
        for (int i = 0; i < 2; i++) {
            pass(Duration.ofSeconds(6));
            look(b);
        }
        assertThat(ran).containsExactly("page b db", "recycle b db");
    }

    @Test
    void shouldLeaveItToAPersonAfterTwoAttemptsWithoutEffect() throws Exception {
        onBoth("recycle", false);
        onBoth("page", true);
        for (int i = 0; i < 3; i++) {
            endAll();
            pass(Duration.ofHours(1));
            open(breaker(A, "db"));
            look(a, b);
            pass(Duration.ofMinutes(6));
            look(a, b);
        }
        assertThat(ran).containsExactly("page a db", "recycle a db", "page a db", "recycle a db", "page a db");
        assertThat(b.known().blocked())
                .singleElement()
                .asString()
                .contains("'recycle' for circuit breaker open (db)", "ha-admin drills acknowledge");

        store.change(ActionLedger::acknowledge);
        look(a);

        assertThat(ran).hasSize(6).endsWith("recycle a db");
        assertThat(b.known().blocked()).isEmpty();
    }

    @Test
    void shouldCountATroubleThatComesBackSoonAsNoEffect() throws Exception {
        onBoth("recycle", false);
        for (int minutesLater : new int[] {0, 20, 20, 10, 10, 10}) {
            pass(Duration.ofMinutes(minutesLater));
            open(breaker(A, "db"));
            look(a);
            endAll();
            look(a);
        }
        assertThat(outcomes()).containsExactly(Outcome.HELPED, Outcome.HELPED, Outcome.NO_EFFECT, Outcome.NO_EFFECT);
    }

    @Test
    void shouldNotTakeARestartDuringABurnForANewTrouble() throws Exception {
        a.addWithoutThread(Kind.BUDGET, "shed", false, trouble -> ran.add("shed"));
        for (int restart = 0; restart < 3; restart++) {
            open(new Trouble(Kind.BUDGET, A, "checkout", 1, Instant.ofEpochMilli(millis.get()), null, null, ""));
            look(a);
            pass(Duration.ofSeconds(50));
            endAll();
            pass(Duration.ofSeconds(20));
        }
        look(a);
        assertThat(outcomes()).containsExactly(Outcome.HELPED);

        pass(Duration.ofMinutes(20));
        open(new Trouble(Kind.BUDGET, A, "checkout", 1, Instant.ofEpochMilli(millis.get()), null, null, ""));
        look(a);
        assertThat(ran).hasSize(2);
    }

    @Test
    void shouldRecordTheEndOfAnActionWhenItsNodeIsClosed() throws Exception {
        open(breaker(A, "db"));
        a.add(Kind.BREAKER, "hangs", false, this::hang);
        Await.open("the action begins", begun);
        a.close();
        Await.open("the action is interrupted", interrupted);
        Await.until("it is recorded", () -> outcomes().equals(List.of(Outcome.STOPPED)));
    }

    @Test
    void shouldRecordAFailureAndNotRepeatIt() throws Exception {
        a.addWithoutThread(Kind.BREAKER, "recycle", false, trouble -> {
            throw new AssertionError("no pool for pwd=tea");
        });
        open(breaker(A, "db"));
        look(a);
        assertThat(a.known().reports())
                .singleElement()
                .asString()
                .endsWith("on node a: failed, it threw java.lang.AssertionError: no pool for pwd=***");
    }

    @Test
    void shouldRunOneAtATimeAndInterruptOneThatHangs() throws Exception {
        a.addWithoutThread(Kind.BREAKER, "hangs", false, this::hang);
        b.addWithoutThread(Kind.BREAKER, "next", false, trouble -> ran.add("next"));
        open(breaker(A, "db"), breaker(B, "db"));
        TestThread<Void> looked = lookMeanwhile(a);
        Await.open("the action begins", begun);
        look(b);
        assertThat(ran).isEmpty();

        pass(Duration.ofSeconds(61));
        Await.open("the action is interrupted", interrupted);
        looked.get();
        look(b);

        assertThat(outcomes()).containsExactly(Outcome.FAILED, Outcome.WAITING);
    }

    @Test
    void shouldGiveUpTheRunOfADeadNodeWithoutRepeatingIt() throws Exception {
        a.addWithoutThread(Kind.BREAKER, "recycle", false, this::hang);
        b.addWithoutThread(Kind.BREAKER, "recycle", false, trouble -> ran.add("again"));
        open(breaker(A, "db"), breaker(B, "db"));
        TestThread<Void> looked = lookMeanwhile(a);
        Await.open("the action begins", begun);
        looked.interrupt();
        Await.open("the action is interrupted", interrupted);
        look(b);
        pass(Duration.ofSeconds(119));
        look(b);
        assertThat(outcomes()).containsExactly(Outcome.RUNNING);
        pass(Duration.ofSeconds(2));
        look(b);
        assertThat(outcomes()).containsExactly(Outcome.FAILED);
        assertThat(ran).isEmpty();
    }

    @Test
    void shouldObeyAStopThatTheNodeHasNotSeenAndInterruptTheActionUnderWay() throws Exception {
        a.addWithoutThread(Kind.BREAKER, "hangs", false, this::hang);
        open(breaker(A, "db"));
        drills.change(state -> state.withStop(new DrillState.Stop("operator", "sales day", 1)));
        look(a);
        assertThat(outcomes()).isEmpty();

        drills.change(state -> state.withStop(null));
        TestThread<Void> looked = lookMeanwhile(a);
        Await.open("the action begins", begun);
        isStopped = true;
        Await.open("the action is interrupted", interrupted);
        looked.get();
        assertThat(outcomes()).containsExactly(Outcome.STOPPED);
    }

    @Test
    void shouldWaitForTheStoreAndIgnoreWhatWasOverBefore() throws Exception {
        open(breaker(A, "old"));
        endAll();
        pass(Duration.ofSeconds(1));
        onBoth("recycle", false);
        open(breaker(A, "db"));
        settle();
        isReachable = false;
        assertThatThrownBy(a::runNextAction).isInstanceOf(IOException.class);
        assertThat(ran).isEmpty();
        isReachable = true;
        look(a);
        assertThat(ran).containsExactly("recycle a db");
    }

    @Test
    void shouldBoundTheRecordAndKeepWhatItDoesNotKnow() {
        String later = "{\"trouble\":\"flood\",\"result\":\"helped\"}";
        ActionLedger ledger = ActionLedger.STORED.decode(("format=1\n" + later).getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < 300; i++) {
            ActionReport report =
                    new ActionReport("page", Kind.BREAKER, "db", "i" + i, A, Instant.EPOCH, Outcome.RUNNING, "");
            ActionRun run = new ActionRun("r" + i, report, 0, false);
            ledger = ledger.begin(run, breaker(A, "db"), List.of()).end(run.ended(Outcome.TOLD, "ü\n\"", 1));
        }
        byte[] whole = ActionLedger.STORED.encode(ledger);
        assertThat(ledger.runs()).hasSize(100);
        assertThat(ActionLedger.STORED.decode(whole)).isEqualTo(ledger);
        assertThat(ledger.others()).containsExactly(later);

        Random random = new Random(3);
        List<Class<?>> refusals = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            byte[] damaged = whole.clone();
            damaged[random.nextInt(600)] = (byte) random.nextInt(256);
            try {
                ActionLedger.STORED.decode(damaged).blocked();
            } catch (RuntimeException e) {
                refusals.add(e.getClass());
            }
        }
        assertThat(refusals).containsOnly(IllegalArgumentException.class);
    }

    @Test
    void shouldRefuseTwoActionsOfOneName() {
        onBoth("recycle", false);
        assertThatThrownBy(() -> onBoth("recycle", false)).hasMessageContaining("give each one its own name");
        assertThatThrownBy(() -> onBoth("", false)).hasMessageContaining("use 1 to 100 characters");
    }
}
