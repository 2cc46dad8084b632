package dev.handover.replication;

import static dev.handover.replication.InSimulation.newExecutor;
import static dev.handover.replication.InSimulation.threadName;
import static dev.handover.replication.InSimulation.threadNames;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The table of docs/rules/state-machines.md, as far as no other test covers a line of it. */
@Simulated
@Timeout(60)
class CallbackRulesTest {
    private final TestCluster cluster = new TestCluster();
    private final Map<String, String> threads = new ConcurrentHashMap<>();
    private final List<Registration> registrations = new ArrayList<>();

    @AfterEach
    void close() {
        registrations.forEach(Registration::close);
        cluster.close();
    }

    private void here(String callback) {
        threads.put(callback, threadName());
    }

    private final class Watched extends Journal {
        @Override
        public byte[] apply(Command command) {
            here("apply");
            return super.apply(command);
        }

        @Override
        public byte[] query(byte[] query) {
            here("query");
            return query;
        }

        @Override
        public void onLeader(long epoch) {
            here("onLeader");
        }

        @Override
        public void onFollower(long epoch) {
            here("onFollower");
        }

        @Override
        public StateSnapshot snapshot() {
            here("snapshot");
            return (StateSnapshot.Handle) out -> here("write");
        }
    }

    @Test
    void shouldCallEachCallbackOnItsThread() throws Exception {
        cluster.machines = Watched::new;
        Running a = cluster.startInSync("a", "b").get(0);
        Latch attached = new Latch();
        a.log().read(Consistency.LOCAL, () -> {
            here("read");
            return attached.pass();
        });
        CompletableFuture<Void> stage = a.log().submit(bytes("x")).thenAccept(result -> here("stage"));
        a.log().submit(ByteBuffer.wrap(bytes("x")), (result, failure) -> here("callback"));
        attached.open();
        stage.get(20, TimeUnit.SECONDS);
        a.log().query(bytes("x")).get(20, TimeUnit.SECONDS);
        a.log().snapshot().get(20, TimeUnit.SECONDS);
        ExecutorService eventLoop = newExecutor("event-loop");
        Registration watch = a.log().leadership().listen(leadership -> here("leadership"));
        Registration task = a.log().leadership().runWhileLeading(leading -> here("task"));
        try {
            a.log().onEventLoop(eventLoop).submit(ByteBuffer.wrap(bytes("x")), (result, failure) -> here("event loop"));
            a.log().onStatus(status -> here("status"));
            a.node().events().subscribe(event -> here("event"));
            Await.until("the leader's callbacks: " + threads, () -> threads.keySet()
                    .containsAll(Set.of("leadership", "task", "event loop", "status")));
            a.log().handOver().get(20, TimeUnit.SECONDS);
            Await.until("all callbacks: " + threads, () -> threads.size() == 14);
        } finally {
            watch.close();
            task.close();
            eventLoop.shutdownNow();
        }
        Map<String, String> expected = new LinkedHashMap<>();
        for (String one : new String[] {"apply", "query", "onLeader", "onFollower", "snapshot", "read", "callback"}) {
            expected.put(one, "handover-.-apply"); // apply and onLeader also ran on b
        }
        expected.put("stage", "handover-a-stage-\\d+");
        expected.put("write", "handover-a-snapshot");
        expected.put("status", "handover-a-events");
        expected.put("event", "handover-a-events");
        expected.put("leadership", "handover-g-leadership");
        expected.put("task", "handover-g-task");
        expected.put("event loop", "event-loop");
        expected.forEach((callback, thread) ->
                assertThat(threads.get(callback)).as(callback).matches(thread));
    }

    @Test
    void shouldStopOnlyTheReplicaWhoseStateMachineThrows() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        Map<String, StateMachine> machines = new LinkedHashMap<>();
        machines.put("apply", command -> {
            throw new AssertionError("of apply");
        });
        machines.put("onleader", new Journal() {
            @Override
            public void onLeader(long epoch) {
                throw new NoClassDefFoundError("of onLeader");
            }
        });
        for (Map.Entry<String, StateMachine> machine : machines.entrySet()) {
            ReplicatedLog log = a.node().join(GroupId.of(machine.getKey()), machine.getValue());
            log.submit(bytes("x"));
            Await.until(machine.getKey() + " stops it", () -> log.status().role() == Role.FAULTED);
            assertThat(log.status().fault()).containsIgnoringCase("of " + machine.getKey());
        }
        assertThat(a.log().submit(bytes("x"))).succeedsWithin(LONG);
    }

    /** Without waiting, everything may be called everywhere; closing begins there. */
    @Test
    void shouldLetEveryCallbackCallTheLibrary() throws Exception {
        Map<String, BiConsumer<Running, Runnable>> callbacks = new LinkedHashMap<>();
        callbacks.put("read", (node, call) -> node.log().read(Consistency.LOCAL, () -> run(call)));
        callbacks.put("stage", (node, call) -> node.log().submit(bytes("x")).thenRun(call));
        callbacks.put("callback", (node, call) -> node.log()
                .submit(ByteBuffer.wrap(bytes("x")), (result, failure) -> call.run()));
        callbacks.put("status", (node, call) -> node.log().onStatus(status -> call.run()));
        callbacks.put(
                "leadership",
                (node, call) -> registrations.add(node.log().leadership().listen(leadership -> call.run())));
        callbacks.put(
                "task",
                (node, call) -> registrations.add(node.log().leadership().runWhileLeading(leading -> call.run())));
        for (Map.Entry<String, BiConsumer<Running, Runnable>> callback : callbacks.entrySet()) {
            try (TestCluster own = new TestCluster()) {
                Running node = own.startInSync(callback.getKey()).get(0);
                ConcurrentLinkedQueue<CompletableFuture<?>> answers = new ConcurrentLinkedQueue<>();
                callback.getValue().accept(node, () -> {
                    answers.add(node.log().submit(bytes("x")));
                    answers.add(node.log().read(Consistency.LINEARIZABLE, () -> 1));
                });
                Await.until(callback.getKey() + " is called", () -> answers.size() >= 2);
                assertThat(answers).allSatisfy(answer -> assertThat(answer).succeedsWithin(LONG));
                callback.getValue().accept(node, node.node()::close);
                Await.until(callback.getKey() + " closes the node", () -> noThreadOf(callback.getKey()));
            }
        }
    }

    private static boolean noThreadOf(String node) {
        return threadNames().stream().noneMatch(name -> name.startsWith("handover-" + node + "-"));
    }

    private static boolean run(Runnable call) {
        call.run();
        return true;
    }

    @Test
    void shouldRunATaskAgainThatThrowsAnError() throws Exception {
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        AtomicInteger runs = new AtomicInteger();
        Registration task = log.leadership().runWhileLeading(leading -> {
            Thread.currentThread().interrupt();
            if (runs.incrementAndGet() < 3) {
                throw new AssertionError("of the task");
            }
        });
        Await.until("it runs again", () -> runs.get() >= 3);
        task.close();
        assertThat(text(log.submit(bytes("x")).get(20, TimeUnit.SECONDS))).isEqualTo("1");
    }
}
