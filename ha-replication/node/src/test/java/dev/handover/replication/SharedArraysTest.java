package dev.handover.replication;

import static dev.handover.replication.InSimulation.awaitAll;
import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Application and library each use their own arrays again: neither sees what the other one does to them. */
@Simulated
@Timeout(60)
class SharedArraysTest {
    private static final int COMMANDS = 300;

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static void awaitEqualJournals(List<Running> nodes, int commands) throws Exception {
        for (Running node : nodes) {
            Await.until("everything is applied", () -> node.journal().commands.size() == commands);
            assertThat(List.copyOf(node.journal().commands))
                    .isEqualTo(List.copyOf(nodes.get(0).journal().commands));
        }
    }

    @Test
    void shouldReplicateTheBytesThatWereSubmittedWhenTheCallerUsesHisArrayAgain() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        for (Running node : nodes) {
            Session session = node.log().openSession().get(20, TimeUnit.SECONDS);
            EventLoopLog own = node.log().onEventLoop(Runnable::run);
            byte[] array = new byte[4];
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            for (int i = 0; i < COMMANDS; i++) {
                System.arraycopy(bytes("%04d".formatted(i)), 0, array, 0, array.length);
                answers.add(
                        i % 3 == 0 ? node.log().submit(array) : i % 3 == 1 ? session.submit(array) : own.submit(array));
                Arrays.fill(array, (byte) '!');
            }
            awaitAll(answers);
        }
        awaitEqualJournals(nodes, 3 * COMMANDS);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 3 * COMMANDS; i++) {
            expected.add("%04d".formatted(i / 3));
        }
        assertThat(nodes.get(0).journal().commands.stream().sorted().toList()).isEqualTo(expected);
    }

    @Test
    void shouldKeepTheLogWhenAStateMachineWritesIntoACommand() throws Exception {
        cluster.machines = () -> new Journal() {
            @Override
            public byte[] apply(Command command) {
                byte[] result = super.apply(command);
                Arrays.fill(command.payload(), (byte) '!');
                return result;
            }
        };
        List<Running> nodes = new ArrayList<>(cluster.startInSync("a", "b"));
        for (int i = 0; i < 20; i++) {
            if (i % 2 == 0) {
                nodes.get(0).log().submit(bytes("c" + i)).get(20, TimeUnit.SECONDS);
            } else {
                CompletableFuture<byte[]> done = newFuture();
                nodes.get(0).log().submit(ByteBuffer.wrap(bytes("c" + i)), (result, failure) -> done.complete(result));
                done.get(20, TimeUnit.SECONDS);
            }
        }
        Running late = cluster.start("c"); // gets the log from the leader
        late.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        nodes.add(late);
        awaitEqualJournals(nodes, 20);
        assertThat(late.journal().commands.get(0)).isEqualTo("c0");
        assertThat(late.journal().commands.get(19)).isEqualTo("c19");
    }

    /** Many machines answer with an array that they keep: a constant, or a value of their state. */
    @Test
    void shouldKeepResultsApart() throws Exception {
        byte[] constant = bytes("done");
        cluster.machines = () -> new Journal() {
            @Override
            public byte[] apply(Command command) {
                super.apply(command);
                return constant;
            }

            @Override
            public byte[] query(byte[] query) {
                Arrays.fill(query, (byte) '!');
                return constant;
            }
        };
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        byte[] question = bytes("question");
        for (int i = 0; i < 3; i++) {
            byte[] result = log.submit(bytes("x")).get(20, TimeUnit.SECONDS);
            assertThat(text(result)).isEqualTo("done");
            Arrays.fill(result, (byte) '!');
            byte[] answer = log.query(question, i == 0 ? Consistency.LOCAL : Consistency.LINEARIZABLE)
                    .get(20, TimeUnit.SECONDS);
            assertThat(text(answer)).isEqualTo("done");
            Arrays.fill(answer, (byte) '!');
        }
        assertThat(text(question)).isEqualTo("question");
    }

    @Test
    void shouldKeepAResultWhenTheStateMachineUsesItsArrayAgain() throws Exception {
        cluster.machines = () -> new Journal() {
            private final byte[] result = new byte[1];

            @Override
            public byte[] apply(Command command) {
                result[0]++;
                return result;
            }
        };
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        Latch go = new Latch();
        CompletableFuture<Boolean> held = log.read(Consistency.LOCAL, go::pass);
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int i = 0; i < 20; i++) { // to be applied together
            answers.add(log.submit(bytes("x")));
        }
        go.open();
        assertThat(held.get(20, TimeUnit.SECONDS)).isTrue();
        List<Byte> results = new ArrayList<>();
        for (CompletableFuture<byte[]> answer : answers) {
            results.add(answer.get(20, TimeUnit.SECONDS)[0]);
        }
        assertThat(results).doesNotHaveDuplicates();
    }

    @Test
    void shouldAskWhatWasAskedWhenTheCallerUsesHisArrayAgain() throws Exception {
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        log.submit(bytes("known")).get(20, TimeUnit.SECONDS);
        byte[] question = bytes("known");
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            System.arraycopy(bytes("known"), 0, question, 0, question.length);
            answers.add(log.query(question));
            Arrays.fill(question, (byte) '!');
        }
        for (CompletableFuture<byte[]> answer : answers) {
            assertThat(text(answer.get(20, TimeUnit.SECONDS))).isEqualTo("true");
        }
    }
}
