package dev.handover.replication;

import static dev.handover.replication.InSimulation.threadNames;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.OutcomeUnknownException;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The thread that runs state machines and callbacks stands still, in application code. */
@Simulated
@Timeout(120)
class HeldUpTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final TestCluster cluster = new TestCluster();
    private final Latch go = new Latch();
    private final Latch blocks = new Latch();

    @AfterEach
    void close() {
        go.open();
        cluster.close();
    }

    private void block() {
        blocks.open();
        try {
            go.await();
        } catch (InterruptedException e) {
            return; // by the node that is closed
        }
    }

    /** Blocks at the command "block". */
    private ReplicatedLog logThatBlocks() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(TIMEOUT);
        cluster.machines = () -> new Journal() {
            @Override
            public byte[] apply(Command command) {
                if (text(command.payload()).equals("block")) {
                    block();
                }
                return super.apply(command);
            }
        };
        return cluster.startInSync("a").get(0).log();
    }

    @Test
    void shouldKeepAllTimeOutsWhileAStateMachineStandsStill() throws Exception {
        ReplicatedLog log = logThatBlocks();
        ReplicatedLog other = cluster.running.get("a").node().join(GroupId.of("other"), new Journal());
        other.awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        Session session = log.openSession().get(20, TimeUnit.SECONDS);
        session.submit(bytes("s")).get(20, TimeUnit.SECONDS);
        LogPosition after = session.position();
        EventLoopLog eventLoop = log.onEventLoop(Runnable::run);
        CompletableFuture<byte[]> blocked = log.submit(bytes("block"));
        blocks.pass();
        Map<String, CompletableFuture<?>> all = new LinkedHashMap<>();
        all.put("blocked", blocked);
        all.put("submit", log.submit(bytes("x")));
        all.put("other group", other.submit(bytes("x")));
        all.put("session", session.submit(bytes("x")));
        all.put("event loop", eventLoop.submit(bytes("x")));
        all.put("event loop's read", eventLoop.read(Consistency.LOCAL, () -> 1));
        all.put("local read", log.read(Consistency.LOCAL, () -> 1));
        all.put("linearizable read", log.read(Consistency.LINEARIZABLE, () -> 1));
        all.put("bounded read", log.read(Duration.ofMinutes(1), () -> 1));
        all.put("read after a position", log.read(after, () -> 1));
        all.put("session's read", session.read(() -> 1));
        all.put("query", other.query(bytes("")));
        all.put("snapshot", log.snapshot());
        all.put("awaitInSync", other.awaitInSync(TIMEOUT));
        all.put("handOver", log.handOver());
        for (Map.Entry<String, CompletableFuture<?>> one : all.entrySet()) {
            assertThat(one.getValue())
                    .as(one.getKey())
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .havingRootCause()
                    .isInstanceOf(HandoverException.class);
        }
        go.open();
        Await.until(
                "it goes on", () -> log.status().commitIndex() == log.status().appliedIndex());
        assertThat(log.submit(bytes("y"))).succeedsWithin(LONG);
    }

    /** Each late answer may block a thread; the next one comes all the same. */
    @Test
    void shouldCompleteOthersWhileCallbacksBlock() throws Exception {
        ReplicatedLog log = logThatBlocks();
        log.submit(bytes("block"));
        List<CompletableFuture<byte[]>> futures = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            CompletableFuture<byte[]> future = log.submit(bytes("x"));
            future.whenComplete((result, failure) -> block());
            futures.add(future);
        }
        for (CompletableFuture<byte[]> future : futures) { // who waits for a future may have to run its callbacks
            Await.until("the time-out is kept", future::isCompletedExceptionally);
        }
    }

    @Test
    void shouldGiveTheOtherResultsWhileOneCallbackBlocks() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(LONG);
        Running a = cluster.startInSync("a").get(0);
        EventLoopLog eventLoop = a.log().onEventLoop(Runnable::run);
        // Commands wait until their session is open, and two sessions may be opened in different batches.
        a.log().submit(bytes("opens a session")).get(20, TimeUnit.SECONDS);
        eventLoop.submit(bytes("opens another session")).get(20, TimeUnit.SECONDS);
        Latch attached = holdEventLoop(a); // so that all commands are committed, and applied, together
        List<CompletableFuture<byte[]>> together = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            if (i == 3) {
                a.log().submit(ByteBuffer.wrap(bytes("blocks")), (result, failure) -> block());
            }
            together.add(a.log().submit(bytes("c" + i)));
        }
        together.add(eventLoop.submit(bytes("e")));
        attached.open();

        // A thread that waits in get() may run the future's callbacks, so this one polls.
        blocks.pass();
        assertThat(a.journal().commands).as("applied before the callback").hasSize(3 + together.size());
        Await.until("all have a result", () -> together.stream().allMatch(CompletableFuture::isDone));
        assertThat(together).noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    /** Only the blocked thread may call the state machine, so a command of a later batch has no result yet. */
    @Test
    void shouldTimeOutACommandThatIsCommittedWhileACallbackBlocksAndApplyItLater() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofSeconds(3));
        Running a = cluster.startInSync("a").get(0);
        Latch attached = holdEventLoop(a);
        a.log().submit(ByteBuffer.wrap(bytes("first")), (result, failure) -> block());
        attached.open();
        blocks.pass();

        assertThat(a.log().submit(bytes("later")))
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(a.journal().commands).containsExactly("first");

        go.open();
        assertThat(a.log().submit(bytes("last"))).succeedsWithin(LONG);
        assertThat(a.journal().commands).containsExactly("first", "later", "last");
    }

    /** Returns when the event loop is held. It takes all later tasks at once when the latch is opened. */
    private static Latch holdEventLoop(Running node) {
        Latch held = new Latch();
        Latch released = new Latch();
        node.node().internals().runtime().loop().run(() -> {
            held.open();
            released.pass();
        });
        held.pass();
        return released;
    }

    /** The follower's own applier is not needed for an answer of the leader. */
    @Test
    void shouldAnswerOnAFollowerWhoseCallbackBlocks() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        ReplicatedLog log = nodes.get(1).log();
        log.read(Consistency.LOCAL, () -> {
            block();
            return 1;
        });
        for (int i = 1; i <= 3; i++) {
            assertThat(log.submit(bytes("x"))).succeedsWithin(LONG).satisfies(result -> assertThat(text(result))
                    .isNotEmpty());
        }
        assertThat(nodes.get(0).log().status().leader()).isEqualTo(NodeId.of("a"));
    }

    /** The first piece of a snapshot blocks the thread that would complete the future. */
    @Test
    void shouldAnswerWhoWaitsForASnapshotThatBlocksAtAClose() throws Exception {
        cluster.machines = () -> new Journal() {
            @Override
            public StateSnapshot snapshot() {
                return (StateSnapshot.Pieces) out -> {
                    block();
                    return false;
                };
            }
        };
        Running a = cluster.startInSync("a").get(0);
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        CompletableFuture<Long> snapshot = a.log().snapshot();
        blocks.pass();
        a.node().close();
        assertThat(snapshot).isCompletedExceptionally();
    }

    @Test
    void shouldTellWhoWaitsForASnapshotThatIsNotWritten() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofMillis(30));
        cluster.machines = () -> new Journal() {
            @Override
            public StateSnapshot snapshot() {
                return (StateSnapshot.Handle) out -> block();
            }
        };
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        assertThat(log.snapshot())
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OutcomeUnknownException.class)
                .withMessageContaining("has made no progress for PT1.8S");
    }

    @Test
    void shouldNotWaitForASnapshotOfNothing() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(TIMEOUT);
        cluster.startInSync("a");
        cluster.crash("a");
        ReplicatedLog log = cluster.start("b").log(); // without a leader, it has nothing to apply
        assertThat(log.snapshot())
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotLeaderException.class)
                .withMessageContaining("has applied nothing yet");
    }

    @Test
    void shouldCloseWhileACallbackBlocks() throws Exception {
        ReplicatedLog log = logThatBlocks();
        CompletableFuture<byte[]> blocked = log.submit(bytes("block"));
        blocks.pass();
        CompletableFuture<Integer> read = log.read(Consistency.LOCAL, () -> 1);
        CompletableFuture<Long> snapshot = log.snapshot();
        cluster.running.get("a").node().close();
        assertThat(List.of(blocked, read, snapshot)).allMatch(CompletableFuture::isCompletedExceptionally);
        Await.until(
                "no thread is left", () -> threadNames().stream().noneMatch(name -> name.startsWith("handover-a-")));
    }
}
