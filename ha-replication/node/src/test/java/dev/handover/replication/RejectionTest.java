package dev.handover.replication;

import static dev.handover.replication.InSimulation.letOthersRun;
import static dev.handover.replication.InSimulation.newExecutor;
import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.CommandRejectedException;
import dev.handover.HandoverException;
import dev.handover.Role;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.calls.MarkedAnswer;
import dev.handover.replication.internal.state.SessionsCodec;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.storage.StorageOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A state machine refuses a command: an answer like any other, on every replica and to every caller. */
@Simulated
@Timeout(120)
class RejectionTest {
    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();
    private final ExecutorService eventLoop = newExecutor("application");

    @AfterEach
    void close() {
        cluster.close();
        eventLoop.shutdownNow();
    }

    /** Doubles numbers, and refuses what is none. */
    private static class Doubling extends TestCluster.SnapshotJournal {
        final AtomicInteger asked = new AtomicInteger();

        @Override
        public byte[] apply(Command command) {
            asked.incrementAndGet();
            String text = text(command.payload());
            if (!text.matches("\\d+")) {
                throw new CommandRejectedException("'" + text + "' is no number");
            }
            super.apply(command);
            return bytes(String.valueOf(2 * Integer.parseInt(text)));
        }
    }

    /** The same, without an object for each command. */
    private static final class InPlace extends Doubling implements InPlaceStateMachine {
        @Override
        public byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command) {
            byte[] payload = new byte[command.remaining()];
            command.get(payload);
            return super.apply(new Command(index, epoch, timestampMillis, payload));
        }

        @Override
        public byte[] apply(Command command) {
            throw new AssertionError("not in place");
        }
    }

    private static void assertRejected(CompletableFuture<byte[]> answer, String word) {
        assertThatThrownBy(() -> answer.get(20, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isExactlyInstanceOf(CommandRejectedException.class)
                .hasMessage("'" + word + "' is no number")
                .extracting(thrown -> ((HandoverException) thrown).retry())
                .isEqualTo(HandoverException.Retry.NEVER);
    }

    private void shouldRejectForEveryCallerAndGoOn() throws Exception {
        cluster.startInSync("a", "b", "c");
        for (Running node : cluster.running.values()) { // leader and followers
            assertThat(text(node.log().submit(bytes("21")).get(20, TimeUnit.SECONDS)))
                    .isEqualTo("42");
            assertRejected(node.log().submit(bytes("zwei")), "zwei");
            CompletableFuture<byte[]> called = newFuture();
            node.log().submit(ByteBuffer.wrap(bytes("drei")), (result, failure) -> {
                if (failure == null) {
                    called.complete(result);
                } else {
                    called.completeExceptionally(failure);
                }
            });
            assertRejected(called, "drei");
            assertRejected(node.log().onEventLoop(eventLoop).submit(bytes("fünf")), "fünf");
            try (Session session = node.log().openSession().get(20, TimeUnit.SECONDS)) {
                CompletableFuture<byte[]> first = session.submit(bytes("vier"));
                CompletableFuture<byte[]> second = session.submit(bytes("4"));
                assertRejected(first, "vier");
                assertThat(text(second.get(20, TimeUnit.SECONDS))).isEqualTo("8");
            }
        }
        for (Running node : cluster.running.values()) {
            assertThat(text(node.log().query(bytes("")).get(20, TimeUnit.SECONDS)))
                    .isEqualTo("6");
            assertThat(node.log().status().fault()).isNull();
            assertThat(((Doubling) node.journal()).asked)
                    .as("a follower leaves rejected commands out")
                    .hasValue(node.log().status().role().leads() ? 18 : 6);
        }
    }

    @Test
    void shouldRejectForCallersOnEveryNodeAndGoOn() throws Exception {
        cluster.machines = Doubling::new;
        shouldRejectForEveryCallerAndGoOn();
    }

    @Test
    void shouldRejectInPlace() throws Exception {
        cluster.machines = InPlace::new;
        shouldRejectForEveryCallerAndGoOn();
    }

    @Test
    void shouldRejectAgainWhenTheLogIsAppliedAgainAfterASnapshot() throws Exception {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(
                StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0));
        cluster.machines = Doubling::new;
        cluster.startInSync("a", "b");
        for (String before : List.of("1", "eins")) {
            cluster.running
                    .get("b")
                    .log()
                    .submit(bytes(before))
                    .exceptionally(e -> null)
                    .get(20, TimeUnit.SECONDS);
        }
        for (Running node : cluster.running.values()) {
            node.log().snapshot().get(20, TimeUnit.SECONDS);
        }
        assertRejected(cluster.running.get("b").log().submit(bytes("zwei")), "zwei");
        for (String id : List.of("a", "b")) {
            cluster.running.get(id).node().close();
            cluster.start(id).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        }
        for (Running node : cluster.running.values()) {
            assertRejected(node.log().submit(bytes("drei")), "drei");
            assertThat(text(node.log().query(bytes("")).get(20, TimeUnit.SECONDS)))
                    .isEqualTo("1");
        }
    }

    @Test
    void shouldAnswerOnceWhenTheLeaderDiesBeforeTheCallerHasTheRejection() throws Exception {
        cluster.machines = Doubling::new;
        cluster.startInSync("a", "b", "c");
        Running caller = cluster.running.get("c");
        for (int round = 0; round < 3; round++) {
            String leader = cluster.store
                    .configuration(GROUP)
                    .orElseThrow()
                    .leader()
                    .node()
                    .value();
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            List<String> words = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                String word = (i % 2 == 0 ? "x" : "") + i;
                words.add(word);
                answers.add(caller.log().submit(bytes(word)));
                letOthersRun(i);
                if (i == 200 && !leader.equals("c")) {
                    cluster.crash(leader);
                }
            }
            for (int i = 0; i < words.size(); i++) {
                if (i % 2 == 0) {
                    assertRejected(answers.get(i), words.get(i));
                } else {
                    assertThat(text(answers.get(i).get(20, TimeUnit.SECONDS))).isEqualTo(String.valueOf(2 * i));
                }
            }
            if (!leader.equals("c")) {
                cluster.start(leader).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            } else {
                caller.log().handOver().get(20, TimeUnit.SECONDS);
            }
        }
        assertThat(caller.log().status().fault()).isNull();
    }

    /** What a caller gets who asks again under his session, also of a replica that has the session from a snapshot. */
    @Test
    void shouldRememberTheRejectionInTheSessionAndInItsSnapshot() throws Exception {
        Sessions sessions = new Sessions();
        sessions.apply(
                new LogEntry(1, 1, 0, LogEntry.Kind.OPEN_SESSION, 0, 0, 0, Sessions.openPayload(1000)), entry -> null);
        LogEntry command = new LogEntry(2, 1, 0, LogEntry.Kind.COMMAND, 1, 1, 0, bytes("zwei"));
        byte[] first =
                sessions.apply(command, entry -> MarkedAnswer.of(new CommandRejectedException("'zwei' is no number")));

        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SessionsCodec.write(sessions.kept(), new DataOutputStream(written));
        Sessions restored = SessionsCodec.read(new DataInputStream(new ByteArrayInputStream(written.toByteArray())));

        LogEntry again = new LogEntry(3, 2, 0, LogEntry.Kind.COMMAND, 1, 1, 0, bytes("zwei"));
        byte[] second = restored.apply(again, entry -> {
            throw new AssertionError("applied twice");
        });
        assertThat(second).isEqualTo(first);
        assertThat(MarkedAnswer.rejection(second)).hasMessage("'zwei' is no number");
    }

    @Test
    void shouldStopEveryReplicaOnAnyOtherExceptionAndSayWhatToDo() throws Exception {
        // A spare replica may never learn that the entry is committed, and waits instead: see SkippedEntryTest.
        cluster.settings = cluster.settings.andThen(builder -> builder.spare(0));
        cluster.machines = () -> new TestCluster.Journal() {
            @Override
            public byte[] apply(Command command) {
                return bytes(String.valueOf(Integer.parseInt(text(command.payload()))));
            }
        };
        cluster.startInSync("a", "b", "c");
        CompletableFuture<byte[]> answer = cluster.running.get("b").log().submit(bytes("zwei"));
        assertThatThrownBy(() -> answer.get(20, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
        for (Running node : cluster.running.values()) {
            Await.until("it stops", () -> node.log().status().role() == Role.FAULTED);
            assertThat(node.log().status().fault())
                    .contains("NumberFormatException")
                    .contains("CommandRejectedException");
        }
    }
}
