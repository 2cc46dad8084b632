package dev.handover.takeover.partition;

import static dev.handover.takeover.partition.TestInstances.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.event.HaEvent;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.takeover.partition.TestInstances.One;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Simulated
class SlowInstanceTest {
    @Test
    void shouldBalanceOverTheOthersWhileAnInstanceIsSlow() throws Exception {
        try (TestInstances instances = new TestInstances()) {
            One a = instances.start("a");
            One b = instances.start("b");
            instances.start("c");
            instances.awaitLoad(Map.of("a", 4, "b", 4, "c", 4));
            instances.awaitSettled();
            HaNode slow = a.node();
            List<HaEvent> received = new CopyOnWriteArrayList<>();
            slow.events().subscribe(event -> {
                if (event instanceof HaEvent.TakeOver && slow.score().slow()) {
                    received.add(event);
                }
            });
            slow.groups().forEach(group -> instances.nodes.slowSyncs(group, NodeId.of("a"), Duration.ofMillis(60)));

            Await.until(instances.withLoad("b and c share the partitions"), () -> {
                b.partitions().submit("key", bytes("x")).get(20, TimeUnit.SECONDS);
                return instances.load().equals(Map.of("b", 6, "c", 6));
            });

            Await.until(instances.withLoad("all await the slow instance"), () -> instances.running.values().stream()
                    .map(one -> one.partitions().balance())
                    .allMatch(balance -> balance.left() == 0
                            && balance.underWay().isEmpty()
                            && balance.awaited().equals(Set.of(slow.id()))));
            assertThat(b.partitions().balance().settled()).isFalse();
            assertThat(instances.load()).isEqualTo(Map.of("b", 6, "c", 6));
            assertThat(slow.score().slow()).isTrue();
            assertThat(received).as("it gets nothing back").isEmpty();
            assertThat(b.node().leaderRanks(slow.groups().first()).get(slow.id()))
                    .isNegative();
        }
    }
}
