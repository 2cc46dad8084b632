package dev.handover.replication;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.coordination.MemberAttributes;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsModel;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.memory.TestNodes;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Simulated instances of an application with shared state, a lock, a limit and a job. Each has a new name. */
final class Pods implements AutoCloseable {
    static final String CLUSTER = "shop";
    static final GroupId SHARED = GroupId.of("shared");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    record Pod(HaNode node, SharedState shared, SimulatedProcess process, SimulatedDisk disk) {
        GroupStatus status() {
            return node.status(SHARED).orElseThrow();
        }
    }

    /** A pod with its meters and its operations model. */
    record Observed(Pod pod, SimpleMeterRegistry meters, HandoverMetrics metrics, OpsModel model) {}

    final Simulator simulator = new Simulator(1);
    final List<Pod> running = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private final Queue<String> allWarnings = new ConcurrentLinkedQueue<>();
    private final String voters;
    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(250_000));
    final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final boolean disposable;
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.handover");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            if (line.getLevel().isGreaterOrEqual(Level.WARN)) {
                allWarnings.add(line.getFormattedMessage());
            }
        }
    };
    private int started;

    /** Creates pods that use the database. */
    Pods(boolean disposable) {
        this(disposable, null);
    }

    /** Creates pods with these voters. The first pod is {@code pod-0001}, and all listen on port 7101. */
    Pods(String voters) {
        this(false, voters);
    }

    private Pods(boolean disposable, String voters) {
        this.voters = voters;
        this.disposable = disposable;
        appender.start();
        logger.addAppender(appender);
    }

    Pod start() throws Exception {
        return start(builder -> {});
    }

    Pod start(Consumer<HaNode.Builder> settings) throws Exception {
        String name = "pod-%04d".formatted(++started);
        SimulatedProcess process = simulator.newProcess(name);
        SimulatedDisk disk = new SimulatedDisk();
        Path root = process.mount(disk);
        HaNode.Builder builder = disposable
                ? HaNode.builder().temporaryDirectory(root)
                : HaNode.builder(NodeId.of(name)).dataDirectory(root.resolve("data"));
        if (voters == null) {
            builder.database(database.dataSource(process), CLUSTER);
        } else {
            builder.voters(voters);
        }
        builder.transport(network.transport(process, name, 7101))
                .storage(new StorageOptions(64 << 10, 0))
                .snapshotInterval(Duration.ofMinutes(1))
                .snapshotMarginEntries(0)
                .attribute(MemberAttributes.HOST, name);
        settings.accept(builder);
        HaNode node = builder.start();
        ids.add(node.id().value());
        Pod pod = new Pod(node, SharedState.join(node), process, disk);
        running.add(pod);
        node.log(SHARED).orElseThrow().leadership().runWhileLeading(leading -> process.sleep(Long.MAX_VALUE / 4));
        work(pod);
        return pod;
    }

    private static void work(Pod pod) {
        try (SharedLock lock = pod.shared().tryLock("billing", TIMEOUT)) {
            pod.shared().map("orders").put("last", "token " + lock.token());
        }
        pod.shared().limit("payments", 100, Duration.ofSeconds(1)).tryAcquire();
    }

    Observed observe(Pod pod) {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        HandoverMetrics metrics = new HandoverMetrics(pod.node());
        metrics.bindTo(meters);
        return new Observed(pod, meters, metrics, OpsModel.of(pod.node()));
    }

    void stop(Pod pod) {
        running.remove(pod);
        pod.node().close();
        pod.process().kill();
    }

    void kill(Pod pod) {
        running.remove(pod);
        pod.process().kill();
    }

    Pod leader() throws Exception {
        await("a pod leads", () -> running.stream().anyMatch(pod -> pod.status().role() == Role.LEADER));
        return running.stream()
                .filter(pod -> pod.status().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    Redundancy redundancy() throws Exception {
        return leader().status().redundancy();
    }

    /** Returns the warnings about these pods since the last call. */
    List<String> takeWarnings() {
        List<String> own = new ArrayList<>();
        for (String line = allWarnings.poll(); line != null; line = allWarnings.poll()) {
            if (ids.stream().anyMatch(line::contains)) {
                own.add(line);
            }
        }
        return own;
    }

    SortedSet<String> records() {
        return simulator.world().join(running.get(0).node().records().names());
    }

    void sleep(Duration time) {
        simulator.sleep(time);
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        TestNodes.await(simulator.world(), TIMEOUT, () -> what, condition);
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        simulator.close();
    }
}
