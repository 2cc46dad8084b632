package dev.handover.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.OutcomeUnknownException;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.transport.Transport;
import dev.handover.shared.SharedCounter;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.memory.TestNodes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers whose commands the transport's thread steps, applies and answers. None of them may depend on another. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class BusyCallersTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int CALLERS = 8;

    private final List<HaNode> nodes = new ArrayList<>();
    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final Queue<Long> answers = new ConcurrentLinkedQueue<>();
    private final Queue<String> unknown = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> defects = new ConcurrentLinkedQueue<>();
    private volatile boolean ends;

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        ends = true;
        nodes.forEach(HaNode::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"epoll", "nio", "tls"})
    void shouldCountEachAnswerOnceDespiteInterruptsTimeOutsAndAKilledLeader(String kind) throws Exception {
        start(kind);
        awaitProgress(callers);

        Random random = new Random(1);
        Await.until("many calls were interrupted", () -> {
            callers.get(random.nextInt(callers.size())).thread.interrupt();
            return unknown.stream().filter(text -> text.contains("interrupted")).count() >= 30;
        });
        awaitProgress(callers);

        int before = unknown.size();
        CountDownLatch resume = new CountDownLatch(1);
        transports.get(nodes.indexOf(leader())).execute(() -> Await.open("the stall ends", resume));
        try {
            Await.until(
                    "a call times out",
                    () -> unknown.stream().skip(before).anyMatch(text -> !text.contains("interrupted")));
        } finally {
            resume.countDown();
        }
        awaitProgress(callers);

        HaNode killed = leader();
        List<Caller> surviving =
                callers.stream().filter(caller -> caller.node != killed).toList();
        TestNodes.crash(killed);
        callers.forEach(caller -> caller.isKilled = caller.node == killed);
        awaitProgress(surviving);

        ends = true;
        for (Caller caller : surviving) {
            caller.thread.join(Await.LIMIT.toMillis());
            assertThat(caller.thread.isAlive()).isFalse();
        }
        SharedCounter counter = surviving.get(0).counter;
        AtomicLong count = new AtomicLong();
        Await.despiteExceptions("the count is read", () -> count.updateAndGet(any -> counter.get()) > 0);
        assertThat(defects).isEmpty();
        assertThat(answers).doesNotHaveDuplicates();
        assertThat(count.get()).isBetween((long) answers.size(), (long) answers.size() + unknown.size() + CALLERS);
    }

    @Test
    void shouldFlushOnTheThreadOfTheTransportBeforeALeaderAnswers() {
        LoopbackNodes ports = new LoopbackNodes(directory);
        Transport real = NettyTransport.listen("127.0.0.1", ports.port("a"));
        Set<Thread> flushing = ConcurrentHashMap.newKeySet();
        InvocationHandler noting = (self, method, arguments) -> {
            if (method.getName().equals("flush")) {
                flushing.add(Thread.currentThread());
            }
            return method.invoke(real, arguments);
        };
        nodes.add(HaNode.builder(NodeId.of("a"))
                .voters(ports.voters("a"))
                .transport((Transport)
                        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Transport.class}, noting))
                .dataDirectory(directory)
                .start());
        SharedCounter counter = SharedState.join(nodes.get(0), "calls").counter("calls");

        Await.despiteExceptions("a turn has applied a command", () -> counter.add(1) > 0 && !flushing.isEmpty());

        CompletableFuture<Thread> own = new CompletableFuture<>();
        real.execute(() -> own.complete(Thread.currentThread()));
        assertThat(flushing).containsExactly(own.join());
    }

    private void start(String kind) throws Exception {
        LoopbackNodes ports = new LoopbackNodes(directory);
        Certificates certificates = kind.equals("tls") ? new Certificates(directory) : null;
        for (String name : NAMES) {
            NettyTransport.Builder transport =
                    NettyTransport.builder("127.0.0.1", ports.port(name)).nativeTransport(!kind.equals("nio"));
            if (certificates != null) {
                transport.tls(certificates.with(name, "CN=" + name).options(name));
            }
            transports.add(transport.build());
            nodes.add(HaNode.builder(NodeId.of(name))
                    .voters(ports.voters("a", "b", "c"))
                    .transport(transports.get(nodes.size()))
                    .dataDirectory(directory.resolve(name))
                    .commandTimeout(Duration.ofMillis(400)) // less than a failover takes after a stall
                    .start());
        }
        for (HaNode node : nodes) {
            SharedCounter counter = SharedState.join(node, "calls").counter("calls");
            for (int i = 0; i < CALLERS; i++) {
                callers.add(new Caller(node, counter, i % 2 == 0 ? Thread::new : virtualIfPossible()));
            }
        }
        callers.forEach(caller -> caller.thread.start());
    }

    private static ThreadFactory virtualIfPossible() throws ReflectiveOperationException {
        if (Runtime.version().feature() < 21) {
            return Thread::new;
        }
        Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
        return (ThreadFactory)
                Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    }

    private HaNode leader() {
        return Await.value("one leader", this::leaders, found -> found.size() == 1)
                .get(0);
    }

    private List<HaNode> leaders() {
        return nodes.stream()
                .filter(node -> node.status(node.groups().first())
                        .filter(status -> status.role().leads())
                        .isPresent())
                .toList();
    }

    private static void awaitProgress(List<Caller> callers) {
        callers.forEach(caller -> caller.answered.set(0));
        Await.until("each caller gets answers", () -> callers.stream().allMatch(one -> one.answered.get() >= 50));
    }

    private final class Caller implements Runnable {
        final HaNode node;
        final SharedCounter counter;
        final Thread thread;
        final AtomicInteger answered = new AtomicInteger();
        volatile boolean isKilled;

        Caller(HaNode node, SharedCounter counter, ThreadFactory threads) {
            this.node = node;
            this.counter = counter;
            thread = threads.newThread(this);
            thread.setDaemon(true);
        }

        @Override
        public void run() {
            while (!ends && !isKilled) {
                try {
                    answers.add(counter.add(1));
                    answered.incrementAndGet();
                } catch (OutcomeUnknownException e) {
                    unknown.add(e.getMessage());
                } catch (HandoverException refused) {
                    Thread.yield(); // nothing has changed, which the count shows
                } catch (RuntimeException e) {
                    defects.add(e);
                }
                Thread.interrupted();
            }
        }
    }
}
