package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.replication.Consistency;
import dev.handover.replication.LogPosition;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Session;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real threads: small changes are applied without waking the applier, but readers stay on it. */
@Timeout(60)
class ApplyingThreadTest {
    private static boolean isApplier() {
        return Thread.currentThread().getName().contains("-apply");
    }

    private static boolean isStageThread() {
        return Thread.currentThread().getName().contains("-stage-");
    }

    @Test
    void shouldRunOnlyTheLibrarysCodeOnOtherThreads() throws Exception {
        try (InMemoryCluster<StateMachine> cluster = InMemoryCluster.start(3, SharedState::stateMachine)) {
            cluster.transfer("node-1");
            ReplicatedLog log = cluster.log("node-2");
            SharedMachine machine = (SharedMachine) cluster.stateMachine("node-2");
            SharedMap<String, String> map = SharedState.of(log, machine).map("m");
            Set<Boolean> applying = ConcurrentHashMap.newKeySet();
            machine.listen(() -> applying.add(isApplier()));
            Await.until("a change is applied by another thread", () -> {
                map.put("k", "v");
                return applying.contains(false);
            });

            Thread own = Thread.currentThread();
            Session session = log.openSession().get();
            byte[] command = new Request.Add("c", 1).toBytes();
            List<CompletableFuture<Boolean>> callbacks = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                callbacks.add(
                        session.submit(command).thenApply(any -> isStageThread() || Thread.currentThread() == own));
                callbacks.add(log.read(Consistency.LINEARIZABLE, ApplyingThreadTest::isApplier));
                map.put("k", "v");
                LogPosition next = new LogPosition(
                        session.position().lineage(), log.status().lastIndex() + 1);
                callbacks.add(log.read(next, ApplyingThreadTest::isApplier));
                map.put("k", "w");
                map.put("k", "x");
            }
            for (CompletableFuture<Boolean> onApplier : callbacks) {
                assertThat(onApplier.get()).isTrue();
            }
        }
    }
}
