package dev.handover.replication;

import static dev.handover.replication.InSimulation.threadName;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.Role;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.disk.DiskWriter;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.testkit.internal.memory.TestNodes;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** An error that nothing expects ends a thread of the node. */
@Simulated
@Timeout(60)
class LostThreadTest {
    private final TestCluster cluster = new TestCluster();
    private final Set<String> threads = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() {
        cluster.close();
    }

    private final class Watched extends Journal {
        @Override
        public byte[] apply(Command command) {
            threads.add(threadName());
            return super.apply(command);
        }
    }

    /** The event of the fault is not enough, because listeners get no events while the heap is full. */
    @Test
    void shouldLogOnTheDiskThreadThatThereWasNoMemoryForAWrite() throws Exception {
        AtomicBoolean full = new AtomicBoolean();
        cluster.settings = builder -> TestNodes.logs(
                builder,
                (directory, group, node, listener) ->
                        withoutMemory(cluster.logs.open(directory, group, node, listener), full));
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        Logger logger = (Logger) LoggerFactory.getLogger(DiskWriter.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            full.set(true);
            assertThat(log.submit(bytes("x"))).failsWithin(LONG);
            Await.until("it stops", () -> log.status().role() == Role.FAULTED);
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).anySatisfy(line -> {
            assertThat(line.getFormattedMessage()).contains("[g a]", "this replica stops");
            assertThat(line.getThrowableProxy().getClassName()).isEqualTo(OutOfMemoryError.class.getName());
        });
    }

    private static LogStore withoutMemory(LogStore store, AtomicBoolean full) {
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (proxy, method, arguments) -> {
                    if (full.get() && method.getName().equals("force")) {
                        throw new OutOfMemoryError("of the test");
                    }
                    return method.invoke(store, arguments);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "loop", "disk", "snapshot", "transfer"})
    void shouldStopTheReplicasOfANodeThatLosesAThread(String name) throws Exception {
        cluster.machines = Watched::new;
        Running a = cluster.startInSync("a").get(0);
        ReplicatedLog other = a.node().join(GroupId.of("other"), new Watched());
        other.submit(bytes("x")).get(20, TimeUnit.SECONDS);
        NodeRuntime runtime = a.node().internals().runtime();
        Worker thread =
                switch (name) {
                    case "apply" -> runtime.applier();
                    case "loop" -> runtime.loop();
                    case "disk" -> runtime.disk();
                    case "snapshot" -> runtime.snapshotThread();
                    default -> runtime.transferThread();
                };
        Latch asked = new Latch();
        thread.tryRun(() -> {
            asked.pass();
            throw new OutOfMemoryError("of the test");
        });
        CompletableFuture<Integer> read = a.log().read(Consistency.LOCAL, () -> 1);
        CompletableFuture<byte[]> command = a.log().submit(bytes("y"));
        asked.open();
        for (ReplicatedLog log : new ReplicatedLog[] {a.log(), other}) {
            Await.until("it stops", () -> log.status().role() == Role.FAULTED);
            assertThat(log.status().fault()).contains("handover-a-" + name, "of the test", "restart");
            assertThat(log.submit(bytes("z")))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .havingRootCause()
                    .isInstanceOf(HandoverException.class);
        }
        Await.until("every caller has an answer", () -> read.isDone() && command.isDone());
        assertThat(threads).containsExactly("handover-a-apply");
    }
}
