package dev.handover.takeover.bluegreen;

import static dev.handover.event.HaEvent.SwitchStep.COMMIT;
import static dev.handover.event.HaEvent.SwitchStep.DRAIN;
import static dev.handover.event.HaEvent.SwitchStep.GATE;
import static dev.handover.event.HaEvent.SwitchStep.PREPARE;
import static dev.handover.event.HaEvent.SwitchStep.ROLL_BACK;
import static dev.handover.event.HaEvent.SwitchStep.SWITCH;
import static dev.handover.event.HaEvent.SwitchStep.WARM;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A service of two groups with instances of two colours, in one JVM, over memory only. */
final class TestService implements AutoCloseable {
    static final List<GroupId> GROUPS = List.of(GroupId.of("orders"), GroupId.of("stock"));
    static final Duration LIMIT = Duration.ofSeconds(30);

    private final Environment environment = TestEnvironment.current();
    final InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
    final InMemoryNetwork network = new InMemoryNetwork(environment);
    final TestNodes nodes = new TestNodes(environment);
    private final Path unused = environment == Environment.SYSTEM ? Path.of("unused") : SimulatedTests.directory();
    final Map<String, One> instances = new ConcurrentHashMap<>();
    Consumer<HaNode.Builder> settings = builder -> {};
    Consumer<BlueGreen.Builder> colourSettings = builder -> {};
    /** Passes without traffic; to be set before the start. */
    SwitchAnalysis analysis = ThresholdAnalysis.defaults().withMinRequests(0);

    /** Counts the commands of a group. */
    static final class Count implements StateMachine {
        private long count;

        @Override
        public byte[] apply(Command command) {
            return String.valueOf(++count).getBytes(StandardCharsets.UTF_8);
        }
    }

    /** One instance and how it behaves. */
    static final class One implements BlueGreenHooks {
        final String name;
        final HaNode node;
        final List<ReplicatedLog> logs = new ArrayList<>();
        final List<HaEvent.ColourSwitch> steps = new CopyOnWriteArrayList<>();
        final TrafficMonitor traffic = new TrafficMonitor();
        final AtomicInteger drains = new AtomicInteger();
        volatile Callable<Void> warmUp = () -> null;
        volatile String notReady = "";
        volatile String throwsWhen = "";
        /** What it says a request took, whatever the machine did; 0: what it really took. */
        volatile long toldMillis;

        volatile Callable<Void> whenAsked = () -> null;
        volatile Callable<Void> whenDrained = () -> null;
        volatile boolean acceptsTraffic = true;
        volatile Map<String, Integer> overdue = Map.of();
        volatile int failsEvery;
        volatile boolean servesAfterDrain = true;
        volatile BlueGreen blueGreen;
        private final AtomicInteger requests = new AtomicInteger();

        One(String name, HaNode node) {
            this.name = name;
            this.node = node;
        }

        @Override
        public void warmUp(Duration time) throws Exception {
            warmUp.call();
        }

        @Override
        public Optional<String> notReady() throws Exception {
            throwIf("asked");
            whenAsked.call();
            return notReady.isEmpty() ? Optional.empty() : Optional.of(notReady);
        }

        @Override
        public void drain(Duration time) throws Exception {
            drains.incrementAndGet();
            throwIf("drained");
            whenDrained.call();
        }

        @Override
        public boolean servesAfterDrain() {
            return servesAfterDrain;
        }

        @Override
        public boolean acceptsTraffic() {
            return acceptsTraffic;
        }

        @Override
        public Map<String, Integer> overdueRequests() {
            return overdue;
        }

        private void throwIf(String moment) {
            if (throwsWhen.equals(moment)) {
                throw new IllegalStateException("a defect of this version when " + moment);
            }
        }

        /** What the service does for a client. */
        void serve(int client) throws Exception {
            Environment environment = TestEnvironment.current();
            long start = environment.nanoTime();
            boolean failed = true;
            try {
                if (failsEvery > 0 && requests.incrementAndGet() % failsEvery == 0) {
                    throw new IllegalStateException("a mistake of this version");
                }
                logs.get(client % logs.size()).submit(new byte[] {1}).get(20, TimeUnit.SECONDS);
                failed = false;
            } finally {
                traffic.record(
                        toldMillis > 0 ? TimeUnit.MILLISECONDS.toNanos(toldMillis) : environment.nanoTime() - start,
                        failed);
            }
        }

        boolean leads() {
            return logs.stream().map(ReplicatedLog::status).anyMatch(status -> node.id()
                    .equals(status.leader()));
        }
    }

    /** Starts an instance; its colour is told by the first letter of its name. */
    One start(String name) throws Exception {
        HaNode.Builder builder = HaNode.builder(NodeId.of(name))
                .configurationStore(store.connect())
                .transport(network.transport())
                .failureTimeout(Duration.ofSeconds(3)) // a busy machine is no failure; the dead refuse connections
                .dataDirectory(unused);
        settings.accept(nodes.inMemory(builder));
        HaNode node = builder.start();
        One one = new One(name, node);
        instances.put(name, one);
        node.events().subscribe(event -> {
            if (event instanceof HaEvent.ColourSwitch step) {
                one.steps.add(step);
            }
        });
        for (GroupId group : GROUPS) {
            one.logs.add(node.join(group, new Count()));
        }
        BlueGreen.Builder coloured = BlueGreen.builder(node, "shop")
                .colour(colour(name))
                .version(colour(name) + "-1")
                .groups(one.logs.toArray(ReplicatedLog[]::new))
                .hooks(one)
                .traffic(one.traffic)
                .analysis(analysis)
                .tick(Duration.ofMillis(10))
                .standbyDelay(Duration.ofMillis(200));
        colourSettings.accept(coloured);
        one.blueGreen = coloured.start();
        Await.until(name + " is in sync", () -> GROUPS.stream()
                .allMatch(group -> store.configuration(group).stream()
                                .flatMap(configuration -> configuration.inSync().stream())
                                .anyMatch(replica -> replica.node().equals(node.id()))
                        || node.status(group).orElseThrow().role() == Role.STANDBY));
        for (One other : instances.values()) { // or it refuses to switch to a colour of which it knows nobody
            Await.until(
                    other.node.id() + " has heard of " + name,
                    () -> other.blueGreen.check(colour(name)).get(20, TimeUnit.SECONDS).stream()
                            .noneMatch(problem -> problem.startsWith("no instance")));
        }
        return one;
    }

    /** Starts instances. The first one founds the service, and is blue. */
    void startAll(String... names) throws Exception {
        for (String name : names) {
            start(name);
        }
        awaitLive("blue");
        awaitLedBy("blue");
    }

    static SwitchPlan plan(String colour) {
        SwitchPlan plan = SwitchPlan.to(colour).withBakeTime(Duration.ofMillis(300));
        for (SwitchStep step : List.of(WARM, GATE, SWITCH, COMMIT, DRAIN, ROLL_BACK)) {
            plan = plan.withTimeout(step, Duration.ofSeconds(20));
        }
        return plan.withTimeout(PREPARE, Duration.ofSeconds(20));
    }

    CompletableFuture<SwitchResult> switchTo(String asked, SwitchPlan plan) {
        return instances.get(asked).blueGreen.switchTo(plan);
    }

    static SwitchResult result(CompletableFuture<SwitchResult> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    static String colour(String name) {
        return name.startsWith("b") ? "blue" : "green";
    }

    /** Dies as a process would; may be called on the node's own event thread. */
    void kill(String name) {
        One one = instances.remove(name);
        if (one != null) {
            environment
                    .newThread("kill-" + name, () -> {
                        TestNodes.crash(one.node);
                        one.blueGreen.close();
                    })
                    .start();
        }
    }

    /** Any instance that is there. */
    One any() {
        return instances.values().iterator().next();
    }

    /** Waits until instances of that colour lead every group. */
    void awaitLedBy(String colour) throws Exception {
        Await.until("every group is led by " + colour, () -> {
            for (GroupId group : GROUPS) {
                boolean led = store.configuration(group)
                        .map(configuration ->
                                colour(configuration.leader().node().value()).equals(colour)
                                        && instances.containsKey(
                                                configuration.leader().node().value()))
                        .orElse(false);
                if (!led) {
                    return false;
                }
            }
            return true;
        });
    }

    void awaitLive(String colour) throws Exception {
        Await.until("everybody sees that " + colour + " is live", () -> instances.values().stream()
                .allMatch(one -> colour.equals(one.blueGreen.status().live())));
    }

    GroupStatus status(String name, GroupId group) {
        return instances.get(name).node.status(group).orElseThrow();
    }

    @Override
    public void close() {
        instances.values().stream()
                .map(one -> one.blueGreen)
                .filter(Objects::nonNull)
                .forEach(BlueGreen::close);
        instances.values().forEach(one -> one.node.close());
        store.close();
        network.close();
    }
}
