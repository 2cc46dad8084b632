package dev.handover.archive;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.archive.internal.Archiver;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** A network volume whose server is gone: no operation returns, and no interrupt ends one. */
@Timeout(60)
class HangingStoreTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final long LIMIT_NANOS = 50_000_000;

    private final MemoryStore store = new MemoryStore();
    private final CountDownLatch back = new CountDownLatch(1);
    private final AtomicLong hungNanos = new AtomicLong();
    private volatile boolean hangs;

    @AfterEach
    void end() {
        back.countDown();
    }

    /** As a FileChannel: an interrupt closes it, which waits for the operation. */
    private final class Volume extends AbstractInterruptibleChannel {
        void work() throws IOException {
            boolean done = false;
            begin();
            try {
                hungNanos.addAndGet(hangs ? LIMIT_NANOS : 0);
                awaitServer();
                done = true;
            } finally {
                end(done);
            }
        }

        private void awaitServer() {
            while (hangs && back.getCount() > 0) {
                try {
                    back.await();
                } catch (InterruptedException e) {
                    continue; // as a system call that is no place for signals
                }
            }
        }

        @Override
        protected void implCloseChannel() {
            awaitServer();
        }
    }

    private final class Hanging implements ArchiveStore {
        @Override
        public boolean putIfAbsent(String name, InputStream content) throws IOException {
            new Volume().work();
            return store.putIfAbsent(name, content);
        }

        @Override
        public InputStream get(String name) throws IOException {
            new Volume().work();
            return store.get(name);
        }

        @Override
        public Page list(String prefix, String after) throws IOException {
            new Volume().work();
            return store.list(prefix, after);
        }

        @Override
        public void delete(String name) throws IOException {
            new Volume().work();
            store.delete(name);
        }

        @Override
        public void close() {
            store.close();
        }

        @Override
        public String toString() {
            return "file:/mnt/backup";
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGiveUpWhatMakesNoProgress() throws Exception {
        TimeLimitedStore limited = new TimeLimitedStore(withClockOfVolume(), new Hanging(), "test", LIMIT_NANOS);
        assertThat(limited.putIfAbsent("a", new ByteArrayInputStream(new byte[9])))
                .isTrue();
        hangs = true;
        ByteArrayInputStream content = new ByteArrayInputStream(new byte[9]);
        assertThatThrownBy(() -> limited.putIfAbsent("b", content))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("storing b made no progress")
                .hasMessageContaining("file:/mnt/backup does not answer");
        assertThat(limited.silence()).contains("file:/mnt/backup", "storing b");
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> limited.list("", "")).isInstanceOf(IOException.class);
        }
        assertThat(threads()).as("threads that are left behind").isLessThan(10);
        back.countDown();
        limited.end();
        assertThat(limited.awaitEnd(SECONDS.toNanos(30))).isTrue();
        assertThat(content.available())
                .as("what nobody waits for is not stored")
                .isEqualTo(9);
        assertThat(store.objects).containsOnlyKeys("a");
    }

    /** Returns real threads with a clock that advances only when an operation hangs, not when the machine is busy. */
    private Environment withClockOfVolume() {
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                return method.getName().equals("nanoTime")
                        ? hungNanos.get()
                        : method.invoke(Environment.SYSTEM, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Environment)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Environment.class}, handler);
    }

    private static long threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("test-store-[0-9]+"))
                .count();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLetTheNodeWorkAndCloseWithoutTheVolume() throws Exception {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(Archiver.class);
        logger.addAppender(lines);
        try (InMemoryNetwork network = new InMemoryNetwork();
                InMemoryConfigurationStore configurations = new InMemoryConfigurationStore()) {
            HaNode node = new TestNodes()
                    .inMemory(HaNode.builder(NodeId.of("a"))
                            .configurationStore(configurations.connect())
                            .transport(network.transport())
                            .archive(ArchiveSettings.of(new Hanging()).withInterval(Duration.ofMillis(100))))
                    .dataDirectory(Path.of("in-memory"))
                    .start();
            join(node, GROUP).submit(new byte[9]).get(30, SECONDS);
            Await.until("it archives", () -> !store.objects.isEmpty());
            ReplicatedLog log = join(node, GroupId.of("invoices"));
            hangs = true;
            log.submit(new byte[9]).get(30, SECONDS);
            assertThat(node.archiveStatus(log.group())).isPresent();
            log.close();
            node.join(GroupId.of("new"), command -> new byte[0]); // which waits for the archive
            long begun = System.nanoTime();
            node.close();
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(10));
            assertThat(List.copyOf(lines.list))
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .anyMatch(line -> line.contains("file:/mnt/backup does not answer"));
        } finally {
            logger.detachAppender(lines);
        }
    }

    private static ReplicatedLog join(HaNode node, GroupId group) throws Exception {
        ReplicatedLog log = node.join(group, command -> new byte[0]);
        log.awaitInSync(Duration.ofSeconds(30)).get(30, SECONDS);
        return log;
    }

    @Test
    void shouldEndARehearsalThatIsInterrupted() throws Exception {
        hangs = true;
        List<Throwable> failures = new ArrayList<>();
        Thread rehearsal = new Thread(() -> {
            try {
                Rehearsal.of(new Hanging(), GROUP, () -> command -> new byte[0]).run();
            } catch (Exception e) {
                failures.add(e);
            }
        });
        rehearsal.start();
        rehearsal.interrupt();
        rehearsal.join(20_000);
        assertThat(rehearsal.isAlive()).isFalse();
        assertThat(failures).hasSize(1);
    }
}
