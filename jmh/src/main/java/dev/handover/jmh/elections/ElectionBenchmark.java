package dev.handover.jmh.elections;

import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.examples.harness.RunningJvm;
import dev.handover.jmh.process.CommandLine;
import dev.handover.jmh.process.Directories;
import dev.handover.jmh.process.ProcessStats;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Measures how soon work goes on after a leader has gone, and what many jobs cost. Prints Markdown tables. */
public final class ElectionBenchmark {

    public static final String COMMAND = "elections";

    private static final String HELP =
            """
            usage: elections [--rounds 5] [--jobs 500] [--rest 20] [--earlier JAR]
              --rounds   stops, kills and pauses of the leader of each system; 0 for none
              --jobs     jobs of each of three instances; 0 for none
              --rest     seconds in which their idle cost is measured
              --earlier  the libraries of another release, whose jobs on nodes with disks are measured, too""";

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final String servers;
    private final Path directory;

    private ElectionBenchmark(String servers, Path directory) {
        this.servers = servers;
        this.directory = directory;
    }

    /** Runs the benchmark; see {@code --help}. */
    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.println(HELP);
            return;
        }
        CommandLine line = new CommandLine(List.of(arguments));
        int rounds = line.number("--rounds", 5, 0, 1000);
        int jobs = line.number("--jobs", 500, 0, 5000);
        int rest = line.number("--rest", 20, 1, 3600);
        String earlier = line.text("--earlier", "");
        line.checkAllTaken();
        Path directory = Directories.createIn(Directories.ofBenchmarks().resolve("elections"));
        try (EmbeddedZooKeeper server = startZooKeeper(directory)) {
            server.awaitServing(TIMEOUT);
            ElectionBenchmark benchmark = new ElectionBenchmark(server.connectString(), directory);
            benchmark.compareFailovers(rounds);
            benchmark.compareCosts(jobs, rest, earlier);
        }
        Directories.delete(directory);
    }

    static EmbeddedZooKeeper startZooKeeper(Path directory) throws Exception {
        return EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .tickTime(Duration.ofSeconds(2))
                .start();
    }

    // ---- failovers

    private void compareFailovers(int rounds) throws IOException, InterruptedException {
        Map<String, List<Double>> millis = new HashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Fault fault : Fault.values()) {
                for (String system : List.of(Candidate.DISPOSABLE, Candidate.LATCH)) {
                    try (Instances cluster = new Instances(system, servers, directory)) {
                        measure(cluster, fault, (row, nanos) -> millis.computeIfAbsent(
                                        system + row, any -> new ArrayList<>())
                                .add(nanos / 1e6));
                    }
                }
            }
        }
        if (rounds > 0) {
            System.out.println("| median (maximum) in ms | Handover | LeaderLatch | ratio |\n|---|---:|---:|---:|");
            for (String row : List.of("stop", "kill", "silent host", "overlap after that pause")) {
                List<Double> own = millis.getOrDefault(Candidate.DISPOSABLE + row, List.of()).stream()
                        .sorted()
                        .toList();
                List<Double> peer = millis.getOrDefault(Candidate.LATCH + row, List.of()).stream()
                        .sorted()
                        .toList();
                double ownMedian = own.get(rounds / 2);
                double peerMedian = peer.get(rounds / 2);
                System.out.printf(
                        Locale.ROOT,
                        "| %s | %.0f (%.0f) | %.0f (%.0f) | %s |%n",
                        row,
                        ownMedian,
                        own.get(rounds - 1),
                        peerMedian,
                        peer.get(rounds - 1),
                        peerMedian == 0 ? "" : String.format(Locale.ROOT, "%.3f", ownMedian / peerMedian));
            }
            System.out.println();
        }
    }

    private static void measure(Instances cluster, Fault fault, BiConsumer<String, Long> result)
            throws IOException, InterruptedException {
        cluster.add(Candidate.ONE_TASK);
        RunningJvm leader = cluster.nextLeader().instance();
        cluster.add(Candidate.ONE_TASK);
        // Sessions and pledges are renewed in periods, so the fault comes at a random moment of them.
        Thread.sleep(ThreadLocalRandom.current().nextLong(3000, 6500));
        long begun = System.nanoTime();
        fault.applyTo(leader);
        long continued = cluster.nextLeader().sinceNanos();
        result.accept(fault == Fault.PAUSE ? "silent host" : fault.name().toLowerCase(Locale.ROOT), continued - begun);
        if (fault == Fault.PAUSE) {
            long resumed = System.nanoTime();
            leader.signal("CONT");
            result.accept(
                    "overlap after that pause", Math.max(0, Long.parseLong(Instances.await(leader, "end")) - resumed));
        }
    }

    // ---- costs

    private void compareCosts(int jobs, int restSeconds, String earlier) throws IOException, InterruptedException {
        if (jobs > 0) {
            System.out.println("| " + jobs
                    + " jobs, for each of three instances | seconds until all are in sync | open"
                    + " files | KiB on disk | % of a core at rest |\n|---|---:|---:|---:|---:|");
            measureCost("disposable", Candidate.DISPOSABLE, "", jobs, restSeconds);
            measureCost("with disks", Candidate.DISKS, "", jobs, restSeconds);
            if (!earlier.isEmpty()) {
                measureCost("the earlier release, with disks", Candidate.DISKS, earlier, jobs, restSeconds);
            }
        }
    }

    private void measureCost(String row, String system, String libraries, int jobs, int restSeconds)
            throws IOException, InterruptedException {
        try (Instances cluster = new Instances(system, servers, directory)) {
            measureCost(row, cluster, libraries, jobs, restSeconds);
        }
    }

    private static void measureCost(String row, Instances cluster, String libraries, int jobs, int restSeconds)
            throws IOException, InterruptedException {
        List<RunningJvm> three = List.of(cluster.start(libraries), cluster.start(libraries), cluster.start(libraries));
        long begun = System.nanoTime();
        for (RunningJvm instance : three) {
            instance.send(String.valueOf(jobs));
        }
        for (RunningJvm instance : three) {
            Instances.await(instance, "ready");
        }
        double seconds = (System.nanoTime() - begun) / 1e9;
        TimeUnit.SECONDS.sleep(restSeconds);
        long before = processorMillis(three);
        TimeUnit.SECONDS.sleep(restSeconds);
        double percent = (processorMillis(three) - before) / (restSeconds * 10.0 * three.size());
        try (Stream<Path> open = Files.list(Path.of("/proc/" + three.get(2).pid() + "/fd"));
                Stream<Path> files = Files.walk(cluster.directoryOf(2))) {
            long kib = files.map(Path::toFile)
                            .filter(File::isFile)
                            .mapToLong(File::length)
                            .sum()
                    / 1024;
            System.out.printf(
                    Locale.ROOT, "| %s | %.1f | %d | %d | %.1f |%n", row, seconds, open.count(), kib, percent);
        }
    }

    private static long processorMillis(List<RunningJvm> instances) throws IOException {
        long sum = 0;
        for (RunningJvm instance : instances) {
            sum += new ProcessStats(instance.pid()).processorMillis();
        }
        return sum;
    }
}
