package dev.handover.replication.voters.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.coordination.Reachability;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.VoterList;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class VoterMonitorTest {

    @Test
    void shouldNoticeASettingThatDiffersFromTheListInForce() {
        List<NodeId> three = List.of(NodeId.of("a"), NodeId.of("b"), NodeId.of("c"));
        VoterList list = new VoterList(
                UUID.randomUUID(),
                1,
                three.stream()
                        .map(node -> new VoterList.Seat(node, UUID.randomUUID()))
                        .toList(),
                List.of());
        VoterMonitor same =
                new VoterMonitor(Environment.SYSTEM, three.get(0), three, Runnable::run, UnaryOperator.identity());
        VoterMonitor alone = new VoterMonitor(
                Environment.SYSTEM, three.get(0), three.subList(0, 1), Runnable::run, UnaryOperator.identity());

        same.checkVoters(list, System.nanoTime());
        alone.checkVoters(list, System.nanoTime());

        assertThat(same.difference()).isEmpty();
        assertThat(alone.difference())
                .contains("names the voters [a], but the voters are [a, b, c]", "correct the setting");
    }

    @Test
    void shouldTellThePresentReasonWhileVotersCannotDecide(@TempDir Path directory) throws Exception {
        try (VoterCluster cluster = new VoterCluster(directory, "a=h:1,b=h:2,c=h:3")) {
            AtomicReference<Reachability> seen = new AtomicReference<>(new Reachability(true, ""));
            cluster.start("a").watchReachability(seen::set);
            Await.until(
                    () -> "both are away: " + seen,
                    () -> seen.get().detail().contains("voter b: not connected; voter c: not connected"));
            cluster.start("b");
            Await.until(
                    () -> "only c is away: " + seen,
                    () -> !seen.get().reachable() && !seen.get().detail().contains("voter b: not connected"));
            cluster.start("c");
            Await.until(() -> "all answer: " + seen, () -> seen.get().reachable());
        }
    }
}
