package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Standbys cost a write few messages, and their batches delay no caller (R29). */
@Simulated
class StandbyCostTest {
    /** A tenth of the time between two batches. */
    private static final Duration AT_ONCE = Duration.ofMillis(1);

    private final Environment environment = TestEnvironment.current();
    private final InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
    private final InMemoryNetwork network = new InMemoryNetwork(environment);
    private final TestNodes inMemory = new TestNodes(environment);
    private final List<HaNode> nodes = new ArrayList<>();
    private final List<ReplicatedLog> logs = new ArrayList<>();
    private final List<SharedState> states = new ArrayList<>();
    private final AtomicLong messages = new AtomicLong();

    @AfterEach
    void close() {
        nodes.forEach(HaNode::close);
        store.close();
        network.close();
    }

    private void growTo(int count) {
        network.watch((from, to, envelope) -> {
            if (envelope.message() instanceof Message.OfCore || envelope.message() instanceof Message.Replies) {
                messages.incrementAndGet();
            }
        });
        while (nodes.size() < count) {
            HaNode node = inMemory.inMemory(HaNode.builder(NodeId.of("n" + nodes.size()))
                            .configurationStore(store.connect())
                            .transport(network.transport())
                            .dataDirectory(SimulatedTests.directory())
                            .replicas(3))
                    .start();
            nodes.add(node);
            StateMachine machine = SharedState.stateMachine();
            ReplicatedLog log = node.join(GroupId.of("shared"), machine);
            SharedState state = SharedState.of(log, machine);
            logs.add(log);
            states.add(state);
            state.counter("started").add(1);
        }
    }

    /** Returns the messages for each of 2,000 writes a second. */
    private double messagesPerWrite() {
        long before = messages.get();
        for (int i = 0; i < 1200; i++) {
            states.get(0).counter("c").add(1);
            InSimulation.sleep(Duration.ofNanos(500_000));
        }
        return (messages.get() - before) / 1200.0;
    }

    @Test
    void shouldSendFewMoreMessagesWithTwelveNodesThanWithThree() {
        growTo(3);
        double withThree = messagesPerWrite();
        growTo(12);

        assertThat(withThree).isLessThan(6.5); // for each follower: the entry, its acknowledgement and the commit
        assertThat(messagesPerWrite() - withThree).isLessThan(0.4);
    }

    @Test
    void shouldRestWithStandbysAndWakeThemForAWrite() throws Exception {
        growTo(5);
        InSimulation.sleep(Duration.ofSeconds(5));
        long before = messages.get();
        InSimulation.sleep(Duration.ofSeconds(5));
        assertThat(messages).hasValue(before);

        states.get(0).counter("c").add(1);
        InSimulation.sleep(Duration.ofMillis(20));

        assertThat(logs.get(4).status().role()).isEqualTo(Role.STANDBY);
        assertThat(logs.get(4).status().appliedIndex())
                .isEqualTo(logs.get(0).status().commitIndex());
    }

    @Test
    void shouldLetAStandbyReadWithoutWaitingForABatch() {
        growTo(4);
        for (int i = 1; i <= 20; i++) {
            states.get(0).counter("c").add(1);
            long begun = environment.nanoTime();

            assertThat(states.get(3).counter("c").get()).isEqualTo(i);

            assertThat(InSimulation.since(begun)).isLessThan(AT_ONCE);
        }
    }

    @Test
    void shouldShowAStandbyItsOwnWriteWithoutWaitingForABatch() {
        growTo(4);
        for (int i = 0; i < 20; i++) {
            states.get(3).counter("c").add(1);
            InSimulation.sleep(AT_ONCE);

            assertThat(logs.get(3).status().appliedIndex())
                    .isEqualTo(logs.get(0).status().commitIndex());
        }
    }

    @Test
    void shouldPassALockToAStandbyWithoutWaitingForABatch() throws Exception {
        growTo(4);
        for (int i = 0; i < 20; i++) {
            SharedLock held = states.get(1).tryLock("l", Duration.ofSeconds(1));
            TestThread<Long> next = TestThread.call(() -> {
                SharedLock lock = states.get(3).tryLock("l", Duration.ofSeconds(1));
                long grantedNanos = environment.nanoTime();
                lock.close();
                return grantedNanos;
            });
            InSimulation.sleep(Duration.ofMillis(3));
            long releasedNanos = environment.nanoTime();
            held.close();

            assertThat(Duration.ofNanos(Await.get(next.result()) - releasedNanos))
                    .isLessThan(AT_ONCE);
        }
    }
}
