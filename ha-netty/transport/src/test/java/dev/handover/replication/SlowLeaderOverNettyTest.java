package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.JournalReader;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.testkit.internal.memory.TestNodes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes on the real disk and network, under load. The leader's disk becomes 20 times slower. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class SlowLeaderOverNettyTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int WRITERS = 4;

    /** A directory in memory syncs in microseconds, and would not be slow at 20 times as much. */
    private static final long MIN_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    @TempDir
    Path directory;

    private volatile boolean slow;
    private volatile boolean over;

    @Test
    void shouldHandOverWithoutAFailedCommand() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            List<Running> nodes = start(cluster);
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                writers.add(
                        CompletableFuture.runAsync(() -> write(nodes.get(2).log()), task -> new Thread(task).start()));
            }
            try {
                observe();
                slow = true;
                Await.until("another node leads", () -> nodes.stream()
                        .skip(1)
                        .anyMatch(node -> node.log().status().role() == Role.LEADER));
                observe();
            } finally {
                over = true;
            }
            CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
            assertThat(nodes.get(0).node().score().reason()).contains("the disk is slow");
        }
    }

    private List<Running> start(TestCluster cluster) throws Exception {
        cluster.onDisk = directory;
        cluster.transports = () -> NettyTransport.listen("127.0.0.1", 0);
        cluster.settings = builder -> TestNodes.logs(
                builder.failureTimeout(Duration.ofSeconds(10)) // a busy machine is no failure
                        .commandTimeout(Duration.ofSeconds(15)),
                (at, group, node, listener) -> {
                    LogStore log = SegmentedLog.open(
                            at, group, node, StorageOptions.defaults(), new JournalReader(), listener);
                    return node.value().equals("a") ? slowed(log) : log;
                });
        return cluster.startInSync("a", "b", "c");
    }

    private LogStore slowed(LogStore log) {
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (proxy, method, arguments) -> {
                    long began = System.nanoTime();
                    try {
                        return method.invoke(log, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        boolean syncs = method.getName().equals("force");
                        if (slow && (syncs || method.getName().equals("append"))) {
                            long more = Math.min(19 * (System.nanoTime() - began), SECOND / 2);
                            LockSupport.parkNanos(syncs ? Math.max(more, MIN_SYNC_NANOS) : more);
                        }
                    }
                });
    }

    private void write(ReplicatedLog log) {
        while (!over) {
            log.submit(new byte[256]).join();
        }
    }

    private void observe() throws InterruptedException {
        long end = System.nanoTime() + SECOND;
        Await.until("the writers were observed", () -> System.nanoTime() - end > 0);
    }
}
