package dev.handover.archive;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.archive.rehearsal.RehearsalReport;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.recovery.internal.CommitQuestion;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Rehearsals while the group is written to. */
@Timeout(120)
@Simulated
class LiveRehearsalTest {
    private static final GroupId GROUP = GroupId.of("orders");

    private final Environment environment = TestEnvironment.current();
    /** Counts commands. */
    private static final class Counter implements StateMachine {
        private int count;

        @Override
        public byte[] apply(Command command) {
            count++;
            return new byte[0];
        }
    }

    private final Path directory = SimulatedTests.directory();

    private final MemoryStore archive = new MemoryStore();
    private final InMemoryConfigurationStore configurations = new InMemoryConfigurationStore(environment);
    private final InMemoryNetwork network = new InMemoryNetwork(environment);
    private final TestNodes disks = new TestNodes(environment);
    private final List<HaNode> nodes = new ArrayList<>();
    /** When each command was confirmed to its client. */
    private final List<Instant> confirmed = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(TestNodes::crash);
        configurations.close();
        network.close();
    }

    private ReplicatedLog start(String name) throws Exception {
        HaNode node = disks.inMemory(HaNode.builder(NodeId.of(name)))
                .configurationStore(configurations.connect())
                .transport(network.transport())
                .dataDirectory(SimulatedTests.directory())
                .archive(ArchiveSettings.of(archive).withInterval(Duration.ofMillis(100)))
                .start();
        nodes.add(node);
        ReplicatedLog log = node.join(GROUP, new Counter());
        log.awaitInSync(Duration.ofSeconds(30)).get(30, SECONDS);
        return log;
    }

    private void submit(ReplicatedLog log) throws Exception {
        log.submit(new byte[10]).get(30, SECONDS);
        confirmed.add(environment.now());
    }

    private void awaitArchived(long index) throws Exception {
        Await.until(() -> "entry " + index + " is archived", () -> nodes.stream()
                .flatMap(node -> node.archiveStatus(GROUP).stream())
                .anyMatch(status -> status.archivedIndex() >= index));
    }

    private RehearsalReport rehearse(List<Counter> restored) throws Exception {
        try (ConfigurationStore live = configurations.connect()) {
            return Rehearsal.of(archive, GROUP, () -> {
                        restored.add(new Counter());
                        return restored.get(restored.size() - 1);
                    })
                    .directory(directory)
                    .live(live)
                    .run();
        }
    }

    @Test
    void shouldCountEverythingThatClientsHadConfirmedWhenItBegan() throws Exception {
        ReplicatedLog log = start("a");
        start("b");
        submit(log);
        awaitArchived(log.status().commitIndex());
        AtomicBoolean stops = new AtomicBoolean();
        TestThread<Void> writer = TestThread.run(() -> {
            while (!stops.get()) {
                submit(log);
            }
        });
        for (int i = 0; i < 3; i++) {
            int more = confirmed.size() + 50;
            archive.full = i > 0; // the archive is late in all ways
            Await.until("more commands", () -> confirmed.size() >= more);
            List<Instant> before = List.copyOf(confirmed);
            List<Counter> restored = new ArrayList<>();
            RehearsalReport report = rehearse(restored);
            assertThat(report.isLossKnown()).as(report.toString()).isTrue();
            assertThat(report.lostEntries())
                    .as("%s, with %d of %d commands", report, restored.get(0).count, before.size())
                    .isGreaterThanOrEqualTo(before.size() - restored.get(0).count);
            Instant last = before.get(before.size() - 1);
            if (before.size() > restored.get(0).count) {
                assertThat(report.lost()).isGreaterThanOrEqualTo(Duration.between(report.time(), last));
            }
        }
        stops.set(true);
        writer.get();
        archive.full = false;
        awaitArchived(log.status().commitIndex());
        RehearsalReport idle = rehearse(new ArrayList<>());
        assertThat(idle.toString()).contains("nothing would have been lost (RPO 0)");
        assertThat(idle.lost()).isZero();
    }

    @Test
    void shouldNotLookLikeAnIncident() throws Exception {
        ReplicatedLog log = start("a");
        submit(log);
        awaitArchived(log.status().commitIndex());
        Logger root = (Logger) LoggerFactory.getLogger("dev.handover");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        root.addAppender(lines);
        try {
            rehearse(new ArrayList<>());
        } finally {
            root.detachAppender(lines);
        }
        List<ILoggingEvent> all = List.copyOf(lines.list);
        assertThat(all.get(0).getFormattedMessage())
                .startsWith("This is a rehearsal: group orders")
                .contains("nothing is lost");
        assertThat(all)
                .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                .isEmpty();
        assertThat(all.subList(1, all.size()))
                .extracting(ILoggingEvent::getFormattedMessage)
                .noneMatch(line -> line.contains("lost"))
                .anyMatch(line -> line.contains("rehearsal of a restore"));
    }

    @Test
    void shouldSayWhatIsKnownAtLeastIfNoLeaderAnswers() throws Exception {
        try (ConfigurationStore live = configurations.connect();
                ConfigurationStore old = configurations.connect()) {
            CommittedPosition noted = new CommittedPosition(new UUID(1, 1), 3, 24, 3, Instant.EPOCH, "", Map.of());
            live.records()
                    .compareAndSet(CommittedPosition.recordName(GROUP), -1, noted.encode())
                    .get(20, SECONDS);
            CommitQuestion.Answer answer = CommitQuestion.ask(live, GROUP, Duration.ofSeconds(20));
            assertThat(answer.committed()).contains(noted);
            assertThat(answer.unanswered()).contains("no running node of the group is known");
            old.membership()
                    .announce(new Member(NodeId.of("a"), "127.0.0.1", 1, 1, 1, Map.of(GROUP, new UUID(1, 1)), Map.of()))
                    .get(20, SECONDS);
            answer = CommitQuestion.ask(live, GROUP, Duration.ofMillis(200));
            assertThat(answer.committed()).contains(noted);
            assertThat(answer.unanswered()).contains("did not answer within 200 ms", "cut off");
        }
    }
}
