package dev.handover.replication;

import static dev.handover.replication.InSimulation.now;
import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.InSimulation.threadName;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.event.HaEvent;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Callbacks that throw errors, leave an interrupt, or take long: whatever one of them does, the others go on, on the
 * same threads.
 */
@Simulated
@Timeout(60)
class FailingCallbacksTest {
    private final TestCluster cluster = new TestCluster();
    private final Set<String> threads = ConcurrentHashMap.newKeySet();
    private final List<Registration> registrations = new ArrayList<>();

    @AfterEach
    void close() {
        registrations.forEach(Registration::close);
        cluster.close();
    }

    /** Throws anything, as code in Kotlin may. */
    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void raise(Throwable any) throws T {
        throw (T) any;
    }

    private static List<Throwable> failures() {
        return List.of(
                new AssertionError("A"),
                new OutOfMemoryError("O"),
                new NoClassDefFoundError("N"),
                new StackOverflowError("S"),
                new IOException("I"),
                new IllegalStateException("E"));
    }

    private Running node() throws Exception {
        cluster.machines = () -> new Journal() {
            @Override
            public byte[] apply(Command command) {
                threads.add(threadName());
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
                return super.apply(command);
            }

            @Override
            public byte[] query(byte[] query) {
                FailingCallbacksTest.<RuntimeException>raise(new NoClassDefFoundError("of a query"));
                return query;
            }
        };
        return cluster.startInSync("a").get(0);
    }

    private void assertGoesOn(Running node) {
        for (int i = 0; i < 5; i++) {
            assertThat(node.log().submit(bytes("x"))).succeedsWithin(LONG);
            assertThat(node.log().read(Consistency.LINEARIZABLE, () -> threadName()))
                    .succeedsWithin(LONG)
                    .satisfies(threads::add);
        }
        assertThat(threads).containsExactly("handover-a-apply");
        assertThat(node.log().status().fault()).isNull();
    }

    @Test
    void shouldTellTheCallerOfAReadWhateverItThrows() throws Exception {
        Running node = node();
        for (Throwable failure : failures()) {
            for (Consistency consistency : Consistency.values()) {
                assertThat(node.log().read(consistency, () -> {
                            FailingCallbacksTest.<RuntimeException>raise(failure);
                            return 1;
                        }))
                        .failsWithin(LONG)
                        .withThrowableThat()
                        .havingRootCause()
                        .isSameAs(failure);
            }
        }
        assertThat(node.log().query(bytes("x")))
                .failsWithin(LONG)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOf(NoClassDefFoundError.class);
        assertGoesOn(node);
    }

    @Test
    void shouldGoOnWhateverACommandCallbackThrows() throws Exception {
        Running node = node();
        for (Throwable failure : failures()) {
            for (EventLoopLog log :
                    List.of(node.log().onEventLoop(Runnable::run), new HandingBackLog(node.log(), Runnable::run))) {
                AtomicInteger calls = new AtomicInteger();
                CommandCallback callback = (result, none) -> {
                    calls.incrementAndGet();
                    FailingCallbacksTest.<RuntimeException>raise(failure);
                };
                log.submit(ByteBuffer.wrap(bytes("x")), callback);
                node.log().submit(ByteBuffer.wrap(bytes("x")), callback);
                Await.until("both callbacks are called", () -> calls.get() == 2);
            }
        }
        assertGoesOn(node);
    }

    @Test
    void shouldAnswerWhateverAnExecutorThrows() throws Exception {
        Running node = node();
        for (Throwable failure : failures()) {
            EventLoopLog log = node.log().onEventLoop(task -> FailingCallbacksTest.<RuntimeException>raise(failure));
            assertThat(log.submit(bytes("x"))).succeedsWithin(LONG);
            assertThat(log.read(Consistency.LOCAL, () -> 1)).succeedsWithin(LONG);
        }
        assertGoesOn(node);
    }

    @Test
    void shouldKeepAnInterruptFromTheNextCallback() throws Exception {
        Running node = node();
        Supplier<Boolean> interrupts = () -> {
            boolean before = Thread.currentThread().isInterrupted();
            Thread.currentThread().interrupt();
            return before;
        };
        Latch posted = new Latch();
        node.log().read(Consistency.LOCAL, posted::pass);
        List<CompletableFuture<Boolean>> found = new ArrayList<>(); // they all run in one batch
        for (int i = 0; i < 10; i++) {
            found.add(node.log().read(Consistency.LOCAL, interrupts));
            found.add(node.log().submit(bytes("x")).thenApply(result -> interrupts.get()));
        }
        posted.open();
        for (CompletableFuture<Boolean> one : found) {
            assertThat(one).succeedsWithin(LONG).isEqualTo(false);
        }
        assertGoesOn(node);
    }

    @Test
    void shouldGoOnCallingListenersThatFailOrLeaveAnInterrupt() throws Exception {
        Running node = node();
        Map<String, AtomicInteger> calls = new LinkedHashMap<>();
        for (Throwable failure : failures()) {
            AtomicInteger status = calls.computeIfAbsent("status " + failure, key -> new AtomicInteger());
            AtomicInteger event = calls.computeIfAbsent("event " + failure, key -> new AtomicInteger());
            AtomicInteger leadership = calls.computeIfAbsent("leadership " + failure, key -> new AtomicInteger());
            node.log().onStatus(now -> fail(status, failure));
            node.node().events().subscribe(now -> fail(event, failure));
            registrations.add(node.log().leadership().listen(now -> fail(leadership, failure)));
        }
        Await.until("the leadership is told", () -> calls.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("leadership"))
                .allMatch(entry -> entry.getValue().get() == 1));
        Running other = cluster.start("b");
        other.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        node.log().transferTo(other.node().id()).get(30, TimeUnit.SECONDS);
        Await.until("every listener is called again: " + calls, () -> calls.values().stream()
                .allMatch(count -> count.get() >= 2));
    }

    private static void fail(AtomicInteger calls, Throwable failure) {
        calls.incrementAndGet();
        Thread.currentThread().interrupt();
        FailingCallbacksTest.<RuntimeException>raise(failure);
    }

    @Test
    void shouldLogACallbackThatTakesLongOnceWithItsStack() throws Exception {
        Running node = node();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger("dev.handover");
        logger.addAppender(lines);
        Latch go = new Latch();
        try {
            node.log().read(Consistency.LOCAL, () -> standStillInARead(go));
            node.node().events().subscribe(event -> standStillInAListener(go));
            node.node()
                    .events()
                    .publish(new HaEvent.ReplicaFaulted(now(), node.node().id(), TestCluster.GROUP, "of the test"));
            Await.until(
                    "both are logged",
                    () -> warnings(lines, "standStillInARead") == 1 && warnings(lines, "standStillInAListener") == 1);
            sleep(Duration.ofMillis(1500)); // a second warning would come after 100 ms
            assertThat(warnings(lines, "standStillInARead")).isOne();
            assertThat(warnings(lines, "standStillInAListener")).isOne();
        } finally {
            go.open();
            logger.detachAppender(lines);
        }
        assertGoesOn(node);
    }

    private static boolean standStillInARead(Latch go) {
        return go.pass();
    }

    private static void standStillInAListener(Latch go) {
        go.pass();
    }

    private static long warnings(ListAppender<ILoggingEvent> lines, String method) {
        return List.copyOf(lines.list).stream()
                .filter(line -> line.getLevel() == Level.WARN && line.getThrowableProxy() != null)
                .filter(line -> Arrays.stream(line.getThrowableProxy().getStackTraceElementProxyArray())
                        .anyMatch(frame ->
                                frame.getStackTraceElement().getMethodName().equals(method)))
                .count();
    }
}
