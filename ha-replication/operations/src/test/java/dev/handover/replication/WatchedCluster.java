package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.coordination.MemberAttributes;
import dev.handover.ops.OpsModel;
import dev.handover.ops.OpsVerdict;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Simulated nodes on hosts of their own, each with an archive and an operations model. */
final class WatchedCluster implements AutoCloseable {
    static final String VOTERS = "a=a:7101,b=b:7101,c=c:7101";

    record Watched(HaNode node, OpsModel model, SimulatedProcess process) {}

    final Simulator simulator;
    final SimulatedNetwork network;
    final SimulatedDatabase database;
    final Map<String, Watched> running = new TreeMap<>();
    List<String> groups = List.of("orders");

    /** The setting {@code voters}; null for the database. */
    String voters = VOTERS;

    Function<String, StateMachine> machines = name -> new TestCluster.SnapshotJournal();
    boolean disposable;
    boolean archives = true;
    Consumer<HaNode.Builder> settings = builder -> {};

    private final Map<String, SimulatedDisk> disks = new TreeMap<>();
    private final SimulatedDisk archive = new SimulatedDisk();

    WatchedCluster() {
        this(1);
    }

    WatchedCluster(long seed) {
        simulator = new Simulator(seed);
        network = new SimulatedNetwork(simulator, Duration.ofNanos(250_000));
        database = new SimulatedDatabase(simulator);
    }

    /** Starts a node that joins no group, and lets no further time pass. */
    Watched launch(String name) {
        SimulatedProcess process = simulator.newProcess(name);
        HaNode node = builder(name, process).start();
        running.put(name, new Watched(node, OpsModel.of(node), process));
        return running.get(name);
    }

    /** Starts the nodes, and then lets them join the groups. */
    void start(String... names) {
        for (String name : names) {
            launch(name);
        }
        for (String name : names) {
            groups.forEach(group -> running.get(name).node().join(GroupId.of(group), machines.apply(name)));
            simulator.sleep(Duration.ofMillis(500)); // so that the first one leads
        }
    }

    HaNode.Builder builder(String name, SimulatedProcess process) {
        Path root = process.mount(disks.computeIfAbsent(name, any -> new SimulatedDisk()));
        HaNode.Builder builder = disposable
                ? HaNode.builder().temporaryDirectory(root)
                : HaNode.builder(NodeId.of(name)).dataDirectory(root.resolve("data"));
        if (voters == null) {
            builder.database(database.dataSource(process), "shop");
        } else {
            builder.voters(voters);
        }
        if (archives && !disposable) {
            try {
                Path place = Files.createDirectories(process.mount(archive).resolve("archive"));
                builder.archive(ArchiveSettings.of(FileArchiveStore.open(place)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        builder.transport(network.transport(process, name, 7101))
                .storage(new StorageOptions(64 << 10, 0))
                .attribute(MemberAttributes.HOST, "vm-" + name);
        settings.accept(builder);
        return builder;
    }

    void kill(String... names) {
        for (String name : names) {
            running.remove(name).process().kill();
        }
    }

    void loseDisks(String... names) {
        List.of(names).forEach(disks::remove);
    }

    void failDisk(String name) {
        disks.get(name).failSyncs(true);
    }

    OpsModel model(String name) {
        return running.get(name).model();
    }

    OpsVerdict verdict(String name) {
        return model(name).snapshot().verdict();
    }

    /** Looks at the page of a node once a second, for at most two minutes, until its verdict is as expected. */
    OpsVerdict await(String name, Predicate<OpsVerdict> expected) {
        for (int i = 0; i < 120; i++) {
            OpsVerdict verdict = verdict(name);
            if (expected.test(verdict)) {
                return verdict;
            }
            simulator.sleep(Duration.ofSeconds(1));
        }
        throw new AssertionError("the verdict of " + name + " remains " + verdict(name));
    }

    @Override
    public void close() {
        simulator.close();
    }
}
