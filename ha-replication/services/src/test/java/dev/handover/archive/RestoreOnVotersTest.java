package dev.handover.archive;

import static dev.handover.replication.VotingNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.archive.rehearsal.RehearsalReport;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.VotingNodes;
import dev.handover.replication.storage.StorageOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A group is archived, rehearsed and restored without another service. The voters are on other nodes. */
@Timeout(120)
@Simulated
class RestoreOnVotersTest {
    private static final GroupId GROUP = GroupId.of("orders");

    private final Path directory = SimulatedTests.directory();

    private final MemoryStore archive = new MemoryStore();

    /** Answers with the number of commands. */
    private static final class Counter implements StateMachine {
        private int count;

        @Override
        public byte[] apply(Command command) {
            return new byte[] {(byte) ++count};
        }
    }

    private static ReplicatedLog join(HaNode node) throws Exception {
        ReplicatedLog log = node.join(GROUP, new Counter());
        log.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return log;
    }

    @Test
    void shouldRehearseARestoreAndCarryItOutWhenAllCopiesAreLost() throws Exception {
        Consumer<HaNode.Builder> archived = builder -> builder.archive(
                        ArchiveSettings.of(archive).withInterval(Duration.ofMillis(100)))
                .storage(StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0));
        try (VotingNodes nodes = new VotingNodes(directory)) {
            nodes.startVoters(builder -> {});
            HaNode d = nodes.start("d", archived);
            ReplicatedLog log = join(d);
            assertThat(log.submit(new byte[1]).get(20, TimeUnit.SECONDS)).containsExactly(1);
            long last = log.status().commitIndex();
            Await.until(
                    "it is archived", () -> d.archiveStatus(GROUP).orElseThrow().archivedIndex() >= last);
            try (ConfigurationStore store = nodes.connect()) {
                RehearsalReport report = Rehearsal.of(archive, GROUP, Counter::new)
                        .directory(directory)
                        .live(store)
                        .run();
                assertThat(report.lostEntries()).as(report.toString()).isZero();
                Await.until("the rehearsal is recorded", () -> Continuity.of(d).proofs().stream()
                        .anyMatch(proof -> proof.failure() == Failure.RESTORED && proof.last() != null));

                Restore restore = Restore.from(archive, GROUP)
                        .node(NodeId.of("e"))
                        .stopped(List.of(d.address()))
                        .timeout(LIMIT);
                assertThatThrownBy(() -> restore.plan(store, List.of()))
                        .isInstanceOf(RestoreRefusedException.class)
                        .hasMessageContaining("node d runs");
                nodes.crash("d");
                Await.until("d is no longer announced", () -> {
                    try {
                        restore.plan(store, List.of()).carryOut(directory.resolve("e"), progress -> {});
                        return true;
                    } catch (RestoreRefusedException e) {
                        assertThat(e.getMessage()).contains("node d runs");
                        return false;
                    }
                });
            }
            ReplicatedLog restored = join(nodes.start("e", archived));
            assertThat(restored.submit(new byte[1]).get(20, TimeUnit.SECONDS)).containsExactly(2);
        }
    }
}
