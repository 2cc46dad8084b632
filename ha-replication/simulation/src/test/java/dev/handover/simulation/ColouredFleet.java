package dev.handover.simulation;

import dev.handover.NodeId;
import dev.handover.continuity.Targets;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Whole nodes of two colours with only requests and a job, so that many releases take little time. */
final class ColouredFleet implements AutoCloseable {
    private static final String VOTERS = "w1=w1:7101,w2=w2:7101,w3=w3:7101";

    enum Defect {
        NONE,
        FAILS_REQUESTS,
        ADMITS_NO_ONE,
        FAILS_A_ROUTE,
        FAILS_ITS_JOB
    }

    /** All builds have the same version. */
    record Build(String colour, int number, Defect defect) {
        String version() {
            return "1.0-SNAPSHOT@" + number;
        }
    }

    final Simulator simulator;
    final List<Pod> pods = new ArrayList<>();
    boolean hasTraffic = true;
    Targets targets = Targets.NONE;

    private final Store store;
    private final SimulatedNetwork network;
    final SimulatedDatabase database;
    private final Map<String, SimulatedDisk> disks = new HashMap<>();
    private int started;

    ColouredFleet(Store store, long seed) {
        this.store = store;
        simulator = new Simulator(seed);
        network = new SimulatedNetwork(simulator, Duration.ofMillis(1));
        database = new SimulatedDatabase(simulator);
        for (String witness : store == Store.VOTERS ? List.of("w1", "w2", "w3") : List.<String>of()) {
            SimulatedProcess process = simulator.newProcess(witness);
            process.newThread("main", () -> startNode(witness, process)).start();
        }
    }

    private HaNode startNode(String name, SimulatedProcess process) {
        Path root = process.mount(
                store == Store.DISPOSABLE
                        ? new SimulatedDisk()
                        : disks.computeIfAbsent(name, it -> new SimulatedDisk()));
        HaNode.Builder builder = store == Store.DISPOSABLE
                ? HaNode.builder().temporaryDirectory(root.resolve("/tmp"))
                : HaNode.builder(NodeId.of(name)).dataDirectory(root.resolve(Machine.DATA));
        if (store == Store.VOTERS) {
            builder.voters(VOTERS);
        } else {
            builder.database(database.dataSource(process), "shop");
        }
        network.switchOn(name);
        return builder.transport(network.transport(process, name, Machine.PORT))
                .failureTimeout(Duration.ofSeconds(3))
                .continuityTargets(targets)
                .storage(new StorageOptions(64 << 10, 0))
                .start();
    }

    final class Pod {
        final Build build;
        BlueGreen service;
        private final SimulatedProcess process;
        private final TrafficMonitor traffic = new TrafficMonitor();
        HaNode node;

        private Pod(String name, Build build) {
            this.build = build;
            process = simulator.newProcess(name + "." + ++started);
            process.newThread("main", () -> {
                        node = startNode(name, process);
                        service = BlueGreen.builder(node, "shop")
                                .colour(build.colour)
                                .version("1.0-SNAPSHOT")
                                .buildId(String.valueOf(build.number))
                                .plans(to -> SwitchPlan.to(to).withBakeTime(Duration.ofSeconds(4)))
                                .traffic(traffic)
                                .tick(Duration.ofMillis(500))
                                .takeOver(true)
                                .start();
                        process.timers().every(500, TimeUnit.MILLISECONDS, this::work);
                    })
                    .start();
        }

        private void work() {
            if (!service.isLive()) {
                return;
            }
            traffic.recordRun("billing", build.defect == Defect.FAILS_ITS_JOB);
            for (int request = 0; hasTraffic && request < 200; request++) {
                boolean fails =
                        build.defect == Defect.FAILS_REQUESTS || (build.defect == Defect.FAILS_A_ROUTE && request == 0);
                traffic.recordResponse(
                        request == 0 ? "POST /pay" : "GET /items",
                        1_000_000,
                        build.defect == Defect.ADMITS_NO_ONE ? 401 : fails ? 500 : 200);
            }
        }
    }

    List<Pod> of(String colour) {
        return pods.stream().filter(pod -> pod.build.colour.equals(colour)).toList();
    }

    void start(Build build, int count) {
        for (int place = 1; place <= count; place++) {
            Pod pod = new Pod(build.colour + place, build);
            await("the start of " + build, () -> pod.service != null);
            pods.add(pod);
        }
    }

    /** Kills leave time for a failover in between, because a group with a spare replica survives only one at once. */
    void stop(String colour, boolean kills) {
        for (Pod pod : of(colour)) {
            pods.remove(pod);
            if (kills) {
                pod.process.kill();
                simulator.sleep(Duration.ofSeconds(4));
            } else {
                pod.process
                        .newThread("shutdown-hook", () -> {
                            pod.service.close();
                            pod.node.close();
                            pod.process.kill();
                        })
                        .start();
                await("the stop of " + pod.build, () -> !pod.process.isAlive());
            }
        }
    }

    /** The limit is above the longest wait of a version in a crash loop. */
    void await(String what, BooleanSupplier condition) {
        Instant limit = simulator.world().now().plus(Duration.ofMinutes(32));
        while (!condition.getAsBoolean()) {
            if (simulator.world().now().isAfter(limit)) {
                throw new AssertionError("no end of waiting for " + what + ": "
                        + pods.stream().map(pod -> "\n" + pod.service.status()).toList());
            }
            simulator.sleep(Duration.ofMillis(250));
        }
    }

    @Override
    public void close() {
        simulator.close();
    }
}
