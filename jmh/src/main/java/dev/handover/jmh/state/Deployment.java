package dev.handover.jmh.state;

import dev.handover.jmh.copies.Copies;
import dev.handover.jmh.process.Ports;
import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.process.Spawned;
import dev.handover.jmh.servers.Server;
import dev.handover.jmh.turns.Entrant;
import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Report;
import dev.handover.jmh.turns.Slice;
import dev.handover.jmh.turns.Tally;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The running instances of one product, and its server if it has one. */
final class Deployment implements Entrant<Work> {
    private static final long TIMEOUT_SECONDS = 180;
    private static final long POLL_MILLIS = 50;
    /** Unmeasured load at the beginning of a slice, in which all threads of all instances begin to call. */
    private static final long RAMP_MILLIS = 100;
    /** Load before each kill, because one instance may have just started. */
    private static final int LOAD_BEFORE_KILL_MILLIS = 2000;

    private static final long WRITES_BEFORE_KILL_MILLIS = 500;
    private static final long WRITES_AFTER_KILL_MILLIS = 1000;

    private final Product product;
    private final StateOptions options;
    private final Report report;
    private final Path directory;
    private final List<Integer> ports;
    private final List<Spawned> instances = new CopyOnWriteArrayList<>();
    private volatile @Nullable Server server;
    private final String version;
    private final List<String> start;
    private final Slice first;
    private long counter;
    private long hotKey;

    /** Starts the processes, and writes all keys. */
    Deployment(Product product, StateOptions options, Report report, Path parent)
            throws IOException, InterruptedException {
        this.product = product;
        this.options = options;
        this.report = report;
        ports = Ports.choose(options.instances() + product.idleInstances() + 1);
        directory = Files.createDirectory(parent.resolve(product.name().toLowerCase(Locale.ROOT)));
        try {
            version = startServer();
            start = startInstances();
            first = options.firstSeconds() == 0 ? new Slice(0) : firstSeconds();
            startIdleInstances();
            askCallers("fill"); // through each instance, because Hazelcast CP creates a proxy for each key
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private String startServer() throws IOException, InterruptedException {
        Server started = product.startServer(options.database(), ports.get(ports.size() - 1), directory);
        server = started;
        return started == null ? product.hazelcastVersion() : started.awaitReady();
    }

    private List<String> startInstances() throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (int i = 0; i < options.instances(); i++) {
            instances.add(spawn(i));
        }
        long processorMillis = 0;
        long residentMiB = 0;
        for (Spawned instance : instances) {
            String[] words = instance.answer(TIMEOUT_SECONDS).split(" ");
            processorMillis += Long.parseLong(words[0]);
            residentMiB += Long.parseLong(words[1]);
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        return Stream.of(millis, processorMillis / options.instances(), residentMiB / options.instances())
                .map(number -> String.format(Locale.ROOT, "%,d", number))
                .toList();
    }

    /** Starts one at a time, because JVMs that start together starve the in-sync replicas. */
    private void startIdleInstances() throws IOException, InterruptedException {
        for (int i = 0; i < product.idleInstances(); i++) {
            awaitRedundancy();
            Spawned idle = spawn(instances.size());
            instances.add(idle);
            idle.answer(TIMEOUT_SECONDS);
        }
    }

    private Slice firstSeconds() throws IOException, InterruptedException {
        awaitRedundancy();
        return load(new Work(Workload.PUT, 1), options.firstSeconds() * 1000);
    }

    private Spawned spawn(int self) throws IOException {
        Place place = new Place(self, ports, directory.resolve("instance-" + self));
        List<String> settings = Stream.concat(product.settings().stream(), options.settings().stream())
                .toList();
        return new Spawned(
                Stream.concat(product.jvmOptions().stream(), options.jvm().stream())
                        .toList(),
                product.jars(),
                Instance.class.getName(),
                Instance.arguments(product, place, options.threads(), settings),
                directory.resolve("instance-" + self + ".log"));
    }

    @Override
    public String title() {
        return product.title();
    }

    String description() {
        return "**" + title() + "**" + (version.isEmpty() ? "" : " (" + version + ")") + ": "
                + product.description(options.database()) + ".";
    }

    /**
     * Returns the milliseconds until all instances had made their first put, and the mean processor time and resident
     * memory of an instance at that put.
     */
    List<String> start() {
        return start;
    }

    /** Returns the figures of the first seconds, in which the JIT compilers are at work. */
    Slice first() {
        return first;
    }

    /** Collects the garbage of each instance, and returns the mean of what is left. */
    long liveHeapMiB() throws IOException, InterruptedException {
        return askAll("heap").stream().mapToLong(Long::parseLong).sum() / instances.size();
    }

    List<ProcessStats> instances() {
        return instances.stream().map(Spawned::stats).toList();
    }

    @Override
    public List<ProcessStats> processes() {
        return Stream.concat(instances().stream(), Stream.ofNullable(server).flatMap(own -> own.processes().stream()))
                .toList();
    }

    @Override
    public boolean supports(Work work) {
        return product.supports(work.workload());
    }

    @Override
    public Slice run(Work work, int millis) throws IOException, InterruptedException {
        if (work.workload() == Workload.GET_LOCAL) {
            askAll("cache"); // writes the map that has a near cache
            askAll("cache"); // fills the near cache
        }
        if (!product.isHandover()) {
            return load(work, millis);
        }
        awaitRedundancy();
        Spawned leader = instances.get(leader());
        Copies before = copies(leader);
        Slice slice = load(work, millis);
        before.check(copies(leader), Place.copiesOf(instances.size()));
        return slice;
    }

    private Slice load(Work work, int millis) throws IOException, InterruptedException {
        long from = System.currentTimeMillis() + RAMP_MILLIS;
        List<Tally> each =
                askCallers("run " + work.workload() + " " + work.threads() + " " + from + " " + millis).stream()
                        .map(Tally::parse)
                        .toList();
        Tally sum = Tally.sum(each);
        counter += work.workload() == Workload.COUNTER ? sum.all() : 0;
        hotKey += work.workload().incrementsHotKey() ? sum.all() : 0;
        if (sum.errors() > 0) {
            report.fail(sum.errors() + " calls of " + title() + " failed in the row '" + work + "'");
        }
        return Tally.slice(each, millis);
    }

    /** Checks that each instance reads exactly the number of successful increments, and returns what was found. */
    String checkCounts() throws IOException, InterruptedException {
        if (!product.supports(Workload.COUNTER)) {
            return "has no counter";
        }
        List<String> found = askAll("counts");
        String expected = counter + " " + hotKey;
        if (!found.stream().allMatch(expected::equals)) {
            report.fail(title() + " is not exact: the counter and the hot key should be " + expected
                    + ", but the instances read " + found);
            return "NOT EXACT";
        }
        return String.format(Locale.ROOT, "exact: %,d and %,d", counter, hotKey);
    }

    /** Kills the leader while each instance writes, and then starts it again. */
    @Override
    public Slice failover() throws IOException, InterruptedException {
        awaitRedundancy();
        load(new Work(Workload.PUT, 4), LOAD_BEFORE_KILL_MILLIS);
        awaitRedundancy();
        int leader = leader();
        Spawned victim = instances.get(leader);
        victim.ask("grow " + options.residentMiB()); // the kernel frees the memory before it closes the connections
        askAll("write");
        Thread.sleep(WRITES_BEFORE_KILL_MILLIS);
        if (leader() != leader) {
            askAll("gap");
            report.note("A kill of " + title() + " was left out, because its leader changed just before.");
            return new Slice(0);
        }
        long residentMiB = victim.stats().residentMiB();
        victim.kill();
        Thread.sleep(WRITES_AFTER_KILL_MILLIS);
        instances.remove(leader);
        long gapNanos = askAll("gap").stream().mapToLong(Long::parseLong).max().orElseThrow();
        instances.add(leader, spawn(leader));
        instances.get(leader).answer(TIMEOUT_SECONDS);
        instances.get(leader).ask("fill");
        awaitRedundancy();
        return new Slice(0).with(Figure.GAP, gapNanos / 1e6).with(Figure.RESIDENT, residentMiB);
    }

    private static Copies copies(Spawned instance) throws IOException, InterruptedException {
        return Copies.parse(instance.ask("status").split(" ")[1]);
    }

    private int leader() throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            List<String> states = askAll("status");
            for (int i = 0; i < states.size(); i++) {
                if (states.get(i).startsWith("true ")) {
                    return i;
                }
            }
            pause(end, "no instance leads");
        }
    }

    private void awaitRedundancy() throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (askAll("redundant").contains("false")) {
            pause(end, "not all instances hold the data");
        }
    }

    private void pause(long endNanos, String problem) throws IOException, InterruptedException {
        if (System.nanoTime() - endNanos > 0) {
            throw new IOException(problem + " after " + TIMEOUT_SECONDS + " s; see " + directory);
        }
        Thread.sleep(POLL_MILLIS);
    }

    private List<String> askAll(String command) throws IOException, InterruptedException {
        return ask(instances, command);
    }

    private List<String> askCallers(String command) throws IOException, InterruptedException {
        return ask(instances.subList(0, options.instances()), command);
    }

    /** Sends a command to instances, which work on it at the same time, and returns their answers. */
    private static List<String> ask(List<Spawned> instances, String command) throws IOException, InterruptedException {
        for (Spawned instance : instances) {
            instance.say(command);
        }
        List<String> answers = new ArrayList<>();
        for (Spawned instance : instances) {
            answers.add(instance.answer(TIMEOUT_SECONDS));
        }
        return answers;
    }

    @Override
    public void close() {
        instances.forEach(Spawned::close);
        Stream.ofNullable(server).forEach(Server::close);
    }
}
