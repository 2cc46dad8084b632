package dev.handover.replication;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.status.StatusListeners;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

@Simulated
class StatusListenersTest {
    /** A listener that misses this change would never learn that its replica leads. */
    @Test
    void shouldReportAChangeThatHappensDuringTheSubscription() throws Exception {
        Path directory = SimulatedTests.directory();
        try (VotingNodes nodes = new VotingNodes(directory)) {
            HaNode node = nodes.start("a", builder -> {});
            GroupId group = node.join(GroupId.of("orders"), Command::payload).group();
            Replica replica = node.internals().runtime().replica(group);
            AtomicReference<Runnable> change = new AtomicReference<>(() -> {});
            ReplicaContext changing = (ReplicaContext) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ReplicaContext.class}, (proxy, method, arguments) -> {
                        change.getAndSet(() -> {}).run();
                        return method.invoke(replica, arguments);
                    });
            StatusListeners news = new StatusListeners(changing, replica.board());
            AtomicInteger calls = new AtomicInteger();

            change.set(news::notifyListeners);
            news.subscribe(status -> calls.incrementAndGet());

            Await.until("the listener has the present status and the change", () -> calls.get() == 2);
        }
    }
}
