package dev.handover.archive;

import static dev.handover.archive.internal.reader.RestoreTestArchive.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** In real time, because this node's directory is always on the system's disk. */
@Timeout(120)
class LonelyNodeTest {

    /** What an application does with it, it does on empty groups: none of that may count as leading. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldGiveApplicationsANodeThatNeverLeads() throws Exception {
        List<String> work = new CopyOnWriteArrayList<>();
        try (HaNode node = Rehearsal.lonelyNode(NodeId.of("a"))) {
            ReplicatedLog log = node.join(GROUP, new StateMachine() {
                @Override
                public byte[] apply(Command command) {
                    return new byte[0];
                }

                @Override
                public void onLeader(long epoch) {
                    work.add("led");
                }
            });
            assertThatThrownBy(() -> log.awaitLeader(Duration.ofSeconds(2)).get(20, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(NotLeaderException.class);
            assertThat(log.status().role()).isNotEqualTo(Role.LEADER);
        }
        assertThat(work).isEmpty();
    }
}
