package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.FaultyDisk;
import dev.handover.replication.transport.Transport;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryLogStores;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Nodes of one group in one JVM, over memory only. */
public final class TestCluster implements AutoCloseable {
    static final GroupId GROUP = GroupId.of("g");
    static final Duration LONG = Duration.ofSeconds(20);

    final Environment environment = TestEnvironment.current();
    final InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
    final InMemoryNetwork network = new InMemoryNetwork(environment);
    final InMemoryLogStores logs = new InMemoryLogStores(environment);
    private final Path unused = environment == Environment.SYSTEM ? Path.of("unused") : SimulatedTests.directory();
    final Map<String, Running> running = new LinkedHashMap<>();
    Consumer<HaNode.Builder> settings = builder -> {};
    /** Where real logs live; null for logs in memory. */
    Path onDisk;

    /**
     * The disks of the nodes, by name, on which faults can be ordered; used with {@link #onDisk} where {@link
     * #faultyDisks} is not null.
     */
    final Map<String, FaultyDisk> disks = new ConcurrentHashMap<>();

    /** How logs are stored on faulty disks; null for the real disk. */
    StorageOptions faultyDisks;

    Supplier<Journal> machines = Journal::new;

    /** What the nodes are connected by. */
    Supplier<Transport> transports = network::transport;

    /** One node of it. */
    public record Running(HaNode node, ReplicatedLog log, Journal journal, List<HaEvent> seen) {
        /** The events so far, those included that were published and are still on their way to listeners. */
        public List<HaEvent> events() {
            CompletableFuture<Boolean> told = new CompletableFuture<>();
            node.events().execute(() -> told.complete(true));
            Environment environment = TestEnvironment.current();
            // in vain if the node is closed: then all listeners were called
            environment.join(environment.timers().completeOnTimeout(told, false, 1, TimeUnit.SECONDS));
            return seen;
        }
    }

    /** Remembers every command; answers with how many there were. */
    public static class Journal implements StateMachine {
        final List<String> commands = new CopyOnWriteArrayListOfManyReads();
        public final List<String> leadership = new CopyOnWriteArrayList<>();

        @Override
        public byte[] apply(Command command) {
            commands.add(text(command.payload()));
            return bytes(String.valueOf(commands.size()));
        }

        @Override
        public byte[] query(byte[] query) {
            String wanted = text(query);
            return bytes(
                    wanted.isEmpty() ? String.valueOf(commands.size()) : String.valueOf(commands.contains(wanted)));
        }

        @Override
        public void onLeader(long epoch) {
            leadership.add("leader " + epoch + " after " + commands.size());
        }

        @Override
        public void onFollower(long epoch) {
            leadership.add("follower " + epoch);
        }
    }

    /** With snapshots: the commands as lines. */
    static class SnapshotJournal extends Journal {
        @Override
        public StateSnapshot snapshot() {
            List<String> copy = new ArrayList<>(commands);
            return (StateSnapshot.Handle) out -> out.write(bytes(String.join("\n", copy)));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            commands.clear();
            text(in.readAllBytes()).lines().forEach(commands::add);
        }
    }

    /** Applies nothing until the test allows it. */
    static final class WaitingJournal extends Journal {
        private final Latch allowed;

        WaitingJournal(Latch allowed) {
            this.allowed = allowed;
        }

        @Override
        public byte[] apply(Command command) {
            allowed.pass();
            return super.apply(command);
        }
    }

    /** Written by the applier, read by the test. */
    private static final class CopyOnWriteArrayListOfManyReads extends java.util.AbstractList<String> {
        private final List<String> list = java.util.Collections.synchronizedList(new ArrayList<>());

        @Override
        public boolean add(String element) {
            return list.add(element);
        }

        @Override
        public String get(int index) {
            return list.get(index);
        }

        @Override
        public int size() {
            return list.size();
        }

        @Override
        public void clear() {
            list.clear();
        }
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    HaNode node(String id) {
        HaNode.Builder builder = HaNode.builder(NodeId.of(id))
                .configurationStore(store.connect())
                .transport(transports.get())
                .dataDirectory(onDisk == null ? unused.resolve(id) : onDisk.resolve(id));
        if (onDisk == null) {
            TestNodes.logs(builder, logs);
        } else if (faultyDisks != null) {
            FaultyDisk disk = disks.computeIfAbsent(id, name -> new FaultyDisk());
            TestNodes.logs(
                    builder, (place, group, node, listener) -> disk.open(place, group, node, faultyDisks, listener));
        }
        settings.accept(builder);
        return builder.start();
    }

    Running start(String id) {
        HaNode node = node(id);
        List<HaEvent> events = new CopyOnWriteArrayList<>();
        node.events().subscribe(events::add);
        Journal journal = machines.get();
        ReplicatedLog log;
        try {
            log = node.join(GROUP, journal);
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
        Running started = new Running(node, log, journal, events);
        running.put(id, started);
        return started;
    }

    /** Starts the first, which founds the group and leads, then the others, and waits until all are in sync. */
    public List<Running> startInSync(String... ids) throws Exception {
        List<Running> started = new ArrayList<>();
        for (String id : ids) {
            Running next = start(id);
            next.log.awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            started.add(next);
        }
        return started;
    }

    public void crash(String id) {
        TestNodes.crash(running.remove(id).node);
    }

    @Override
    public void close() {
        running.values().forEach(r -> r.node.close());
        store.close();
        network.close();
    }
}
