package dev.handover.replication;

import static dev.handover.replication.InSimulation.now;
import static dev.handover.replication.InSimulation.threadNames;
import static dev.handover.replication.MailMachine.bytes;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How an outbox is used, and what it answers to mistakes. */
@Simulated
@Timeout(120)
class OutboxRulesTest {
    private final TestCluster cluster = new TestCluster();
    private final Recipient recipient = new Recipient();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static ReplicatedLog join(HaNode node, StateMachine machine) throws Exception {
        ReplicatedLog log = node.join(GROUP, machine);
        log.awaitInSync(LONG).get(30, SECONDS);
        return log;
    }

    @Test
    void shouldWorkInATestThatCallsApply() {
        MailMachine machine = new MailMachine();
        machine.apply(new Command(1, 1, now().toEpochMilli(), bytes("a b")));
        assertThat(machine.outbox().backlog().messages()).isEqualTo(2);
    }

    @Test
    void shouldAcceptMessagesOnlyInApply() throws Exception {
        try (HaNode node = cluster.node("a")) {
            MailMachine machine = new MailMachine();
            join(node, machine);
            assertThatThrownBy(() -> machine.outbox().add(bytes("x")))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("submit a command instead");
            assertThat(node.outboxBacklog(GROUP)).hasValueSatisfying(backlog -> assertThat(backlog.messages())
                    .isZero());
            assertThat(node.outboxBacklog(GroupId.of("other"))).isEmpty();
        }
    }

    /** Otherwise its messages would be lost without notice. */
    @Test
    void shouldStopAStateMachineWhoseOutboxIsNotPassedOn() throws Exception {
        try (HaNode node = cluster.node("a")) {
            MailMachine machine = new MailMachine();
            ReplicatedLog log = join(node, machine::apply);
            assertThatThrownBy(() -> log.submit(bytes("x")).get(30, SECONDS)).hasCauseInstanceOf(Exception.class);
            Await.until("it stops", () -> log.status().role() == Role.FAULTED);
            assertThatThrownBy(() -> log.submit(bytes("x")).get(30, SECONDS))
                    .hasMessageContaining("StateMachine.outbox() does not return");
        }
    }

    @Test
    void shouldBelongToOneReplicaAndHaveOneSender() throws Exception {
        try (HaNode node = cluster.node("a")) {
            MailMachine machine = new MailMachine();
            Registration sender = machine.outbox().deliver(recipient::take);
            assertThatThrownBy(() -> machine.outbox().deliver(recipient::take))
                    .isInstanceOf(IllegalStateException.class);
            join(node, machine);
            assertThatThrownBy(() -> node.join(GroupId.of("other"), machine))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("[g a]");
            sender.close();
            machine.outbox().deliver(recipient::take).close();
        }
    }

    /** R21: the leadership is confirmed only while there are messages. */
    @Test
    void shouldLetTheGroupRestWhenEverythingIsDelivered() throws Exception {
        AtomicLong others = new AtomicLong();
        AtomicLong beats = new AtomicLong();
        cluster.network.watch((from, to, envelope) -> count(envelope, beats, others));
        Latch allowed = new Latch();
        MailMachine leading = new MailMachine();
        leading.outbox().deliver(messages -> {
            allowed.await();
            recipient.take(messages);
        });
        try (HaNode one = cluster.node("a");
                HaNode other = cluster.node("b")) {
            join(one, leading);
            ReplicatedLog log = join(other, new MailMachine());
            log.submit(bytes("x y z")).get(30, SECONDS);
            allowed.open();
            Await.until("all arrive", () -> recipient.size() == 3);
            AtomicLong last = new AtomicLong(-1);
            AtomicLong since = new AtomicLong();
            Await.until("the group rests", () -> {
                if (last.getAndSet(others.get()) != others.get()) {
                    since.set(beats.get());
                }
                return beats.get() - since.get() >= 40;
            });
            assertThat(threadNames()).doesNotContain("handover-" + GROUP + "-outbox");
        }
    }

    private static void count(Envelope envelope, AtomicLong beats, AtomicLong others) {
        (envelope.message() instanceof Message.Beat ? beats : others).incrementAndGet();
    }
}
