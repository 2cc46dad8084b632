package dev.handover.replication;

import static dev.handover.replication.MailMachine.bytes;
import static dev.handover.replication.MailMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.Repetitions;
import dev.handover.TestThread;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Messages while leaders are killed: none is lost, and none comes before an earlier one. The property {@code
 * handover.kills} sets the number of kills.
 */
@Simulated
@Tag(Repetitions.TAG)
@Timeout(3600)
class OutboxKillsTest {
    private static final int KILLS = Integer.getInteger("handover.kills", Repetitions.of(8, 60));
    private static final int WRITERS = 4;

    private final Recipient recipient = new Recipient();
    private final AtomicInteger calls = new AtomicInteger();
    /** The acknowledged commands, by the number that the state machine has given them. */
    private final Map<Integer, String> answered = new ConcurrentSkipListMap<>();

    private final AtomicBoolean ended = new AtomicBoolean();

    /** Fails now and then, after it has passed on a part. */
    private void send(List<Outbox.Message> messages) {
        if (calls.incrementAndGet() % 97 == 0) {
            recipient.take(messages.subList(0, messages.size() / 2));
            throw new IllegalStateException("for the test");
        }
        recipient.take(messages);
    }

    private MailMachine machine() {
        MailMachine machine = new MailMachine();
        machine.outbox().deliver(this::send);
        return machine;
    }

    private void write(ReplicatedLog log, String writer) {
        for (int i = 0; !ended.get(); i++) {
            String command = writer + i;
            try {
                answered.put(Integer.valueOf(text(log.submit(bytes(command)).join())), command);
            } catch (CompletionException e) { // its outcome is unknown, if a failover takes long
                assertThat(e).hasCauseInstanceOf(HandoverException.class);
            }
        }
    }

    @Test
    void shouldDeliverEveryMessageInItsOrderWhileLeadersAreKilled() throws Exception {
        try (InMemoryCluster<MailMachine> cluster = SimulatedClusters.start(
                3, this::machine, builder -> builder.snapshotBytes(64 << 10).snapshotMarginBytes(0))) {
            List<TestThread<Void>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) { // node-3 is never killed, so that its callers go on
                String name = (char) ('a' + i) + "-";
                writers.add(TestThread.run(() -> write(cluster.log("node-3"), name)));
            }
            for (int i = 0; i < KILLS; i++) {
                int before = recipient.size();
                String leader = i % 2 == 0 ? "node-1" : "node-2";
                cluster.transfer(leader);
                Await.until("messages arrive", () -> recipient.size() >= before + 20);
                cluster.kill(leader);
                cluster.restart(leader);
                cluster.awaitInSync();
            }
            ended.set(true);
            for (TestThread<Void> writer : writers) {
                writer.get();
            }
            long commands = cluster.read("node-3", MailMachine::commands);
            Await.until("all arrive", () -> recipient.size() >= commands);

            List<String> arrived = recipient.inOrder();
            assertThat(arrived).hasSize((int) commands).doesNotHaveDuplicates();
            answered.forEach((number, command) ->
                    assertThat(arrived.get(number - 1)).as("message " + number).isEqualTo(command));
            System.out.println(KILLS + " leaders killed, " + commands + " messages arrived in " + calls + " calls, "
                    + answered.size() + " commands were acknowledged");
        } finally {
            ended.set(true);
        }
    }
}
