package dev.handover.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.TestEnvironment;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.MailMachine;
import dev.handover.replication.Outbox;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Outboxes in rehearsals, which deliver nothing, and after a restore, which delivers only what was left. */
@Timeout(120)
@Simulated
class OutboxRestoreTest {
    private static final GroupId GROUP = GroupId.of("orders");

    private final Environment environment = TestEnvironment.current();
    private final Path directory = SimulatedTests.directory();

    private final MemoryStore archive = new MemoryStore();
    private final List<Outbox.Message> live = new CopyOnWriteArrayList<>();

    private HaNode node(ConfigurationStore store, InMemoryNetwork network, String data) {
        return HaNode.builder(NodeId.of("a"))
                .configurationStore(store)
                .transport(network.transport())
                .dataDirectory(directory.resolve(data))
                .archive(ArchiveSettings.of(archive).withInterval(Duration.ofMillis(100)))
                .start();
    }

    private static void submit(ReplicatedLog log, String command) throws Exception {
        log.submit(command.getBytes(UTF_8)).get(30, SECONDS);
    }

    /** Three messages are delivered, and two wait. */
    private void serve() throws Exception {
        try (InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
                InMemoryNetwork network = new InMemoryNetwork(environment);
                HaNode node = node(store.connect(), network, "first")) {
            MailMachine machine = new MailMachine();
            ReplicatedLog log = node.join(GROUP, machine);
            Registration sender = machine.outbox().deliver(live::addAll);
            submit(log, "a b c");
            Await.until("they are delivered", () -> machine.outbox().backlog().messages() == 0);
            sender.close();
            submit(log, "d e");
            long last = log.status().commitIndex();
            Await.until(
                    "all is archived",
                    () -> node.archiveStatus(GROUP).orElseThrow().archivedIndex() >= last);
        }
        assertThat(live).extracting(OutboxRestoreTest::text).containsExactly("a", "b", "c");
    }

    private static String text(Outbox.Message message) {
        return new String(message.payload(), UTF_8);
    }

    @Test
    void shouldDeliverNothingInARehearsal() throws Exception {
        serve();
        List<MailMachine> rehearsed = new ArrayList<>();
        List<Outbox.Message> delivered = new CopyOnWriteArrayList<>();
        Rehearsal.of(archive, GROUP, () -> {
                    MailMachine machine = new MailMachine();
                    machine.outbox().deliver(delivered::addAll);
                    rehearsed.add(machine);
                    return machine;
                })
                .directory(directory)
                .run();
        assertThat(rehearsed).hasSize(1);
        assertThat(rehearsed.get(0).outbox().backlog().messages()).isEqualTo(2);
        assertThat(delivered).isEmpty();
    }

    @Test
    void shouldDeliverOnlyWhatWasLeftAfterARestore() throws Exception {
        serve();
        try (InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
                InMemoryNetwork network = new InMemoryNetwork(environment)) {
            try (ConfigurationStore restoring = store.connect()) {
                Restore.from(archive, GROUP)
                        .node(NodeId.of("a"))
                        .plan(restoring, List.of())
                        .carryOut(directory.resolve("second"), progress -> {});
            }
            List<Outbox.Message> delivered = new CopyOnWriteArrayList<>();
            try (HaNode node = node(store.connect(), network, "second")) {
                MailMachine machine = new MailMachine();
                machine.outbox().deliver(delivered::addAll);
                ReplicatedLog log = node.join(GROUP, machine);
                submit(log, "f");
                Await.until("the rest is delivered", () -> delivered.size() >= 3);
            }
            assertThat(delivered).extracting(OutboxRestoreTest::text).containsExactly("d", "e", "f");
            live.addAll(delivered);
            assertThat(live).extracting(Outbox.Message::id).isSorted().doesNotHaveDuplicates();
        }
    }
}
