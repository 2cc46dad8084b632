package dev.handover.replication;

import static dev.handover.replication.InSimulation.next;
import static dev.handover.replication.MailMachine.bytes;
import static dev.handover.replication.MailMachine.text;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.CommandRejectedException;
import dev.handover.Registration;
import dev.handover.TestThread;
import dev.handover.replication.Outbox.Message;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the outbox of a state machine delivers, and when. */
@Simulated
@Timeout(120)
class OutboxTest {
    private final Recipient recipient = new Recipient();

    private static InMemoryCluster<MailMachine> start(Outbox.Sender sender) {
        return SimulatedClusters.start(3, () -> {
            MailMachine machine = new MailMachine();
            machine.outbox().deliver(sender);
            return machine;
        });
    }

    private static String submit(InMemoryCluster<MailMachine> cluster, String command) throws Exception {
        return text(cluster.log("node-3").submit(bytes(command)).get(30, SECONDS));
    }

    private static void awaitEmpty(InMemoryCluster<MailMachine> cluster) throws Exception {
        for (String node : cluster.nodes()) {
            Await.until("the outbox of " + node + " is empty", () -> cluster.stateMachine(node)
                    .outbox()
                    .backlog()
                    .equals(new Outbox.Backlog(0, 0, Duration.ZERO)));
        }
    }

    @Test
    void shouldDeliverEverythingInItsOrderThroughTheLeader() throws Exception {
        try (InMemoryCluster<MailMachine> cluster = start(recipient::take)) {
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            for (int i = 0; i < 2000; i++) {
                answers.add(cluster.log("node-" + (i % 3 + 1)).submit(bytes(i + " and-" + i)));
            }
            for (CompletableFuture<byte[]> answer : answers) {
                answer.get(30, SECONDS);
            }
            Await.until("all arrive", () -> recipient.size() == 4000);
            awaitEmpty(cluster);

            List<String> arrived = recipient.inOrder();
            assertThat(arrived).doesNotHaveDuplicates();
            for (int i = 0; i < arrived.size(); i += 2) { // the messages of a command follow each other
                assertThat(arrived.get(i + 1)).isEqualTo("and-" + arrived.get(i));
            }
            assertThat(recipient.calls()).as("calls for 4000 messages").isLessThan(2000);
        }
    }

    @Test
    void shouldTakeBackWhatARejectedCommandHasAdded() throws Exception {
        try (InMemoryCluster<MailMachine> cluster = start(recipient::take)) {
            submit(cluster, "one");
            assertThatThrownBy(() -> submit(cluster, "never never!"))
                    .hasCauseInstanceOf(CommandRejectedException.class);
            submit(cluster, "two");
            Await.until("both arrive", () -> recipient.size() >= 2);
            assertThat(recipient.inOrder()).containsExactly("one", "two");
        }
    }

    @Test
    void shouldDeliverTheSameIdsAgainAfterAFailover() throws Exception {
        Queue<Message> calls = new ArrayDeque<>();
        Latch killed = new Latch();
        try (InMemoryCluster<MailMachine> cluster = start(messages -> {
            calls.addAll(messages);
            killed.await(); // the first leader never returns, and is interrupted
        })) {
            submit(cluster, "first");
            Message before = next(calls);
            cluster.killLeader();
            Message after = next(calls);
            assertThat(after.id()).isEqualTo(before.id());
            assertThat(after.timestampMillis()).isEqualTo(before.timestampMillis());
            assertThat(text(after.payload())).isEqualTo("first");
            killed.open();
            submit(cluster, "second");
            assertThat(next(calls).id()).isGreaterThan(after.id());
            awaitEmpty(cluster);
            assertThat(calls).isEmpty();
        }
    }

    @Test
    void shouldDeliverNothingTwiceWhenTheLeaderStopsInOrder() throws Exception {
        List<String> all = Collections.synchronizedList(new ArrayList<>());
        Latch begun = new Latch();
        Latch stopping = new Latch();
        try (InMemoryCluster<MailMachine> cluster = start(messages -> {
            messages.forEach(message -> all.add(text(message.payload())));
            begun.open();
            stopping.await();
        })) {
            submit(cluster, "a b c d e");
            begun.await();
            TestThread<Void> stop = TestThread.run(() -> cluster.stop(cluster.leader()));
            Await.until("it is stopping", () -> cluster.nodes().size() == 2);
            stopping.open();
            stop.get();
            awaitEmpty(cluster);
            assertThat(all).containsExactly("a", "b", "c", "d", "e");
        }
    }

    @Test
    void shouldRepeatOneAtATimeWhatASenderFailsOn() throws Exception {
        List<List<Long>> calls = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger failed = new AtomicInteger(-1); // the number of the call
        try (InMemoryCluster<MailMachine> cluster = start(messages -> {
            recipient.take(messages);
            calls.add(messages.stream().map(Message::id).toList());
            if (messages.size() > 3 && failed.compareAndSet(-1, calls.size() - 1)) {
                throw new IllegalStateException("for the test");
            }
        })) {
            int submitted = 0;
            while (failed.get() < 0) { // calls grow while they succeed
                submit(cluster, "a b c d e f g h");
                submitted += 8;
            }
            awaitEmpty(cluster);
            List<Long> again = calls.get(failed.get());
            assertThat(calls.subList(failed.get() + 1, failed.get() + 1 + again.size()))
                    .containsExactlyElementsOf(again.stream().map(List::of).toList());
            assertThat(recipient.inOrder()).hasSize(submitted);
        }
    }

    @Test
    void shouldInterruptTheSenderOfALeaderThatWasReplaced() throws Exception {
        Queue<String> events = new ArrayDeque<>();
        AtomicInteger calls = new AtomicInteger();
        try (InMemoryCluster<MailMachine> cluster = start(messages -> {
            if (calls.incrementAndGet() == 1) {
                events.add("begun");
                try {
                    new Latch().await();
                } catch (InterruptedException e) {
                    events.add("interrupted");
                    return; // as if it had delivered everything
                }
            }
            messages.forEach(message -> events.add(text(message.payload())));
        })) {
            String first = cluster.leader();
            submit(cluster, "x");
            assertThat(next(events)).isEqualTo("begun");
            cluster.isolate(first);
            assertThat(next(events)).isEqualTo("x");
            cluster.heal();
            assertThat(next(events)).isEqualTo("interrupted");
            cluster.awaitInSync();
            awaitEmpty(cluster);
            cluster.transfer(first);
            submit(cluster, "y");
            assertThat(next(events)).isEqualTo("y");
        }
    }

    @Test
    void shouldKeepMessagesInSnapshotsAndDeliverThemWhenThereIsASender() throws Exception {
        try (InMemoryCluster<MailMachine> cluster = SimulatedClusters.start(1, MailMachine::new)) {
            ReplicatedLog log = cluster.log("node-1");
            log.submit(bytes("in the snapshot")).get(30, SECONDS);
            log.snapshot().get(30, SECONDS);
            log.submit(bytes("after it")).get(30, SECONDS);
            cluster.advance(Duration.ofMinutes(7));
            Outbox.Backlog before = cluster.stateMachine("node-1").outbox().backlog();
            assertThat(before.messages()).isEqualTo(5);
            assertThat(before.bytes()).isEqualTo(5 * 64 + "inthesnapshotafterit".length());
            assertThat(before.age())
                    .isBetween(Duration.ofMinutes(7), Duration.ofMinutes(7).plusSeconds(1));

            cluster.kill("node-1");
            cluster.restart("node-1");
            cluster.awaitInSync();
            assertThat(cluster.<Long>read("node-1", MailMachine::commands)).isEqualTo(2);
            cluster.stateMachine("node-1").outbox().deliver(recipient::take);
            Await.until("all arrive", () -> recipient.size() == 5);
            assertThat(recipient.inOrder()).containsExactly("in", "the", "snapshot", "after", "it");
            awaitEmpty(cluster);

            cluster.kill("node-1"); // what was delivered stays so, when the log is applied again
            cluster.restart("node-1");
            cluster.awaitInSync();
            awaitEmpty(cluster);
        }
    }

    @Test
    void shouldRejectCommandsWhileItIsFull() throws Exception {
        int words = 60;
        String megabyte = "m".repeat((1 << 20) - 64);
        try (InMemoryCluster<MailMachine> cluster =
                SimulatedClusters.start(1, MailMachine::new, builder -> builder.maxCommandBytes(2 << 20))) {
            ReplicatedLog log = cluster.log("node-1");
            for (int i = 0; i < 64; i++) {
                log.submit(bytes(megabyte)).get(30, SECONDS);
            }
            assertThatThrownBy(() -> log.submit(bytes("x")).get(30, SECONDS))
                    .hasCauseInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("the outbox is full: 64 messages with 67108864 bytes");
            Registration sender = cluster.stateMachine("node-1").outbox().deliver(recipient::take);
            awaitEmpty(cluster);
            sender.close();
            log.submit(bytes(String.join(
                            " ", IntStream.range(0, words).mapToObj(i -> "y").toList())))
                    .get(30, SECONDS);
            assertThat(cluster.stateMachine("node-1").outbox().backlog().messages())
                    .as("nothing is delivered after the end of the registration")
                    .isEqualTo(words);
        }
    }
}
