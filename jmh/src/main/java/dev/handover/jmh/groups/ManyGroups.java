package dev.handover.jmh.groups;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.examples.harness.LocalSecret;
import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.LiveHeap;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures the cost of distributing the same writes over many groups, and the cost of idle groups. Three nodes with
 * real logs, Netty over loopback and an embedded ZooKeeper all run in this JVM. Each number of groups begins with empty
 * directories, and the first one is the baseline.
 */
public final class ManyGroups {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int NODES = 3;
    /** Default limit of a node. It is raised only if one group has to accept more. */
    private static final int MAX_PENDING = 16_384;

    private static final byte[] NO_ANSWER = new byte[0];

    private static final String USAGE =
            """
            groups [counts] [writes in flight] [seconds] [segment KiB] [warm-up seconds]
              defaults: 1,16,64,256 1024 10 1024 20
            groups --bound [the same]
              each write in flight belongs to one group: whoever gets an answer writes to that group again
            groups --idle [groups] [seconds]
              groups that never write: processor time of three nodes, and heap per node; defaults: 1000 30
            groups --takeover [groups]
              until all groups of a node that dies are led by others; default: 256
            groups --voters [any of the above]
              the nodes keep the configuration themselves, instead of a ZooKeeper
            """;

    private final int inFlight;
    private final boolean bound;
    private final Duration warmUp;
    private final Duration duration;
    private final StorageOptions storage;
    private final boolean voters;

    private ManyGroups(
            int inFlight, boolean bound, Duration warmUp, Duration duration, StorageOptions storage, boolean voters) {
        this.inFlight = inFlight;
        this.bound = bound;
        this.warmUp = warmUp;
        this.duration = duration;
        this.storage = storage;
        this.voters = voters;
    }

    /** The figures for one number of groups. */
    record Figures(
            int groups,
            double writesPerSecond,
            double millisOfOneInAHundred,
            double microsPerWrite,
            double idleCores,
            long heapMib,
            int threads) {}

    /** Measures and prints a table. */
    public static void main(String[] arguments) throws Exception {
        boolean voters = arguments.length > 0 && arguments[0].equals("--voters");
        main(voters ? Arrays.copyOfRange(arguments, 1, arguments.length) : arguments, voters);
    }

    private static void main(String[] arguments, boolean voters) throws Exception {
        if (arguments.length > 0 && arguments[0].equals("--idle")) {
            int groups = positive("groups", argument(arguments, 1, "1000"));
            Duration duration = Duration.ofSeconds(positive("seconds", argument(arguments, 2, "30")));
            new ManyGroups(0, false, Duration.ZERO, duration, StorageOptions.defaults(), voters).measureIdle(groups);
            return;
        }
        if (arguments.length > 0 && arguments[0].equals("--takeover")) {
            int groups = positive("groups", argument(arguments, 1, "256"));
            System.out.println(TakeOverOfMany.measure(groups, StorageOptions.defaults(), voters));
            return;
        }
        boolean bound = arguments.length > 0 && arguments[0].equals("--bound");
        measure(bound, bound ? Arrays.copyOfRange(arguments, 1, arguments.length) : arguments, voters);
    }

    private static void measure(boolean bound, String[] arguments, boolean voters) throws Exception {
        if (arguments.length > 0 && arguments[0].startsWith("-")) {
            System.out.print(USAGE);
            return;
        }
        int[] counts = Arrays.stream(argument(arguments, 0, "1,16,64,256").split(","))
                .mapToInt(text -> positive("counts", text))
                .toArray();
        ManyGroups benchmark = new ManyGroups(
                positive("writes in flight", argument(arguments, 1, "1024")),
                bound,
                Duration.ofSeconds(positive("warm-up seconds", argument(arguments, 4, "20"))),
                Duration.ofSeconds(positive("seconds", argument(arguments, 2, "10"))),
                StorageOptions.defaults()
                        .withSegmentBytes((long) positive("segment KiB", argument(arguments, 3, "1024")) << 10),
                voters);
        List<Figures> all = new ArrayList<>();
        System.out.println(
                "groups    writes/s   ratio   p99 ms   CPU us/write   idle cores   heap MiB, all nodes   threads");
        for (int count : counts) {
            Figures figures = benchmark.measure(count);
            all.add(figures);
            System.out.printf(
                    Locale.ROOT,
                    "%6d %11.0f %7.2f %8.1f %14.1f %12.3f %21d %9d%n",
                    count,
                    figures.writesPerSecond,
                    figures.writesPerSecond / all.get(0).writesPerSecond,
                    figures.millisOfOneInAHundred,
                    figures.microsPerWrite,
                    figures.idleCores,
                    figures.heapMib,
                    figures.threads);
        }
    }

    private static String argument(String[] arguments, int index, String otherwise) {
        return arguments.length > index ? arguments[index] : otherwise;
    }

    private static int positive(String what, String text) {
        try {
            int value = Integer.parseInt(text);
            if (value > 0) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(what + " '" + text + "' is not a number\n" + USAGE, e);
        }
        throw new IllegalArgumentException(what + " " + text + " is not above 0\n" + USAGE);
    }

    /** Nodes with all groups in sync. The first node leads all groups. */
    record Started(List<HaNode> nodes, List<NettyTransport> transports, List<List<ReplicatedLog>> logs) {
        /** Returns the logs of the leader. */
        List<ReplicatedLog> first() {
            return logs.get(0);
        }

        /** Waits until replicas that were too slow for the load are in sync again. */
        void awaitInSync() {
            logs.forEach(joined -> joined.forEach(log -> log.awaitInSync(WAIT).join()));
        }
    }

    /** A measurement on the started nodes. */
    interface Measurement<T> {
        T of(Started started) throws Exception;
    }

    private Figures measure(int groups) throws Exception {
        int room = Math.max(inFlight, MAX_PENDING);
        return run(groups, voters, builder -> builder.storage(storage).maxPendingCommands(room), this::measure);
    }

    private void measureIdle(int groups) throws Exception {
        run(groups, voters, builder -> builder.storage(storage), started -> {
            TimeUnit.SECONDS.sleep(5); // groups become idle after a failure timeout without work
            Load before = new Load(started.first(), bound);
            before.run(1, Duration.ofMillis(100)); // checks that the groups still work
            TimeUnit.SECONDS.sleep(5);
            long cpu = cpuNanos();
            long begin = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
            double cores = (double) (cpuNanos() - cpu) / (System.nanoTime() - begin);
            long heap = LiveHeap.bytes() >> 20;
            System.out.printf(
                    Locale.ROOT,
                    "%d idle groups on %d nodes and %s in one process: %.3f cores, %d MiB of heap after a collection (%d per node), %d threads%n",
                    groups,
                    NODES,
                    voters ? "no ZooKeeper" : "a ZooKeeper",
                    cores,
                    heap,
                    heap / NODES,
                    ManagementFactory.getThreadMXBean().getThreadCount());
            return groups;
        });
    }

    /** Starts three nodes, joins the given number of groups, measures, and deletes everything. */
    static <T> T run(int groups, StorageOptions storage, Measurement<T> measurement) throws Exception {
        return run(groups, false, builder -> builder.storage(storage), measurement);
    }

    /** Does the same with any settings of the nodes. */
    static <T> T run(int groups, boolean voters, UnaryOperator<HaNode.Builder> settings, Measurement<T> measurement)
            throws Exception {
        Path directory = Files.createTempDirectory(Path.of(""), "many-groups");
        try {
            if (voters) {
                List<Integer> ports = freePorts();
                String list = IntStream.range(0, NODES)
                        .mapToObj(n -> "n" + n + "=127.0.0.1:" + ports.get(n))
                        .collect(Collectors.joining(","));
                return run(groups, directory, ports, builder -> settings.apply(builder.voters(list)), measurement);
            }
            try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                    .dataDirectory(directory.resolve("zookeeper"))
                    .start()) {
                zooKeeper.awaitServing(WAIT);
                return run(
                        groups,
                        directory,
                        Collections.nCopies(NODES, 0),
                        builder -> settings.apply(builder.configurationStore(
                                ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                                        .cluster("handover")
                                        .build())),
                        measurement);
            }
        } finally {
            delete(directory);
        }
    }

    private static <T> T run(
            int groups,
            Path directory,
            List<Integer> ports,
            UnaryOperator<HaNode.Builder> settings,
            Measurement<T> measurement)
            throws Exception {
        List<HaNode> nodes = new ArrayList<>();
        List<NettyTransport> transports = new ArrayList<>();
        try {
            for (int n = 0; n < NODES; n++) {
                NettyTransport transport = NettyTransport.builder("127.0.0.1", ports.get(n))
                        .secret(LocalSecret.VALUE)
                        .build();
                transports.add(transport);
                nodes.add(settings.apply(HaNode.builder(NodeId.of("n" + n))
                                .transport(transport)
                                .dataDirectory(directory.resolve("n" + n)))
                        .start());
            }
            List<List<ReplicatedLog>> logs = new ArrayList<>();
            for (HaNode node : nodes) { // one after the other, so that the first one leads
                List<ReplicatedLog> joined = new ArrayList<>();
                for (int g = 0; g < groups; g++) {
                    joined.add(node.join(GroupId.of("g" + g), new Nothing()));
                }
                for (ReplicatedLog log : joined) {
                    log.awaitInSync(WAIT).get();
                }
                logs.add(joined);
            }
            return measurement.of(new Started(nodes, transports, logs));
        } finally {
            nodes.forEach(HaNode::close);
        }
    }

    private static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int n = 0; n < NODES; n++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        List<Integer> ports = sockets.stream().map(ServerSocket::getLocalPort).toList();
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return ports;
    }

    private Figures measure(Started started) throws IOException, InterruptedException {
        List<ReplicatedLog> logs = started.first();
        new Load(logs, bound).run(inFlight, warmUp);
        started.awaitInSync();
        List<Copies> copies = copies(logs);
        long cpu = cpuNanos();
        long begin = System.nanoTime();
        Load load = new Load(logs, bound);
        long written = load.run(inFlight, duration);
        double seconds = (System.nanoTime() - begin) / 1e9;
        double micros = (cpuNanos() - cpu) / 1e3 / Math.max(1, written);
        List<Copies> atTheEnd = copies(logs);
        for (int g = 0; g < logs.size(); g++) {
            copies.get(g).check(atTheEnd.get(g), NODES);
        }
        long heap = LiveHeap.bytes() >> 20;
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        TimeUnit.SECONDS.sleep(2); // until the groups are idle
        cpu = cpuNanos();
        begin = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        double idle = (double) (cpuNanos() - cpu) / (System.nanoTime() - begin);
        double slow = load.latencies.getValueAtPercentile(99) / 1e6;
        return new Figures(logs.size(), written / seconds, slow, micros, idle, heap, threads);
    }

    private static List<Copies> copies(List<ReplicatedLog> logs) {
        return logs.stream().map(log -> Copies.of(log.status())).toList();
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /**
     * Closed loops over the groups. After each answer, the next write goes to the next group, or to the same one if
     * {@code bound} is set.
     */
    private static final class Load {
        private final List<ReplicatedLog> logs;
        private final boolean bound;
        private final AtomicLong turn = new AtomicLong();
        private final AtomicBoolean over = new AtomicBoolean();
        private final LongAdder done = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private final LongAdder open = new LongAdder();
        private final byte[] command = new byte[256];
        /** Used by the clients' thread only. */
        private final Histogram latencies = new Histogram(2);
        /** Runs the callbacks. With two processors, the common pool would start a thread for each answer. */
        private final ExecutorService clients = Executors.newSingleThreadExecutor();

        Load(List<ReplicatedLog> logs, boolean bound) {
            this.logs = logs;
            this.bound = bound;
        }

        long run(int loops, Duration duration) throws InterruptedException {
            open.add(loops);
            for (int i = 0; i < loops; i++) {
                next(turn());
            }
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
            over.set(true);
            long written = done.sum();
            long deadline = System.nanoTime() + WAIT.toNanos();
            while (open.sum() > 0) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(open.sum() + " writes were not answered within " + WAIT);
                }
                TimeUnit.MILLISECONDS.sleep(1);
            }
            clients.shutdown();
            if (failed.sum() > 0) {
                throw new IllegalStateException(failed.sum() + " writes failed; the figures would mean nothing");
            }
            return written;
        }

        private int turn() {
            return (int) (turn.getAndIncrement() % logs.size());
        }

        private void next(int group) {
            long begin = System.nanoTime();
            logs.get(group)
                    .submit(command)
                    .whenCompleteAsync(
                            (answer, failure) -> {
                                if (failure != null) {
                                    failed.increment();
                                } else {
                                    done.increment();
                                    latencies.recordValue(System.nanoTime() - begin);
                                }
                                if (failure != null || over.get()) {
                                    open.decrement();
                                } else {
                                    next(bound ? group : turn());
                                }
                            },
                            clients);
        }
    }

    /** A state machine that does nothing. */
    private static final class Nothing implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return NO_ANSWER;
        }
    }
}
