package dev.handover.jmh.elections;

import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.examples.harness.RunningJvm;
import dev.handover.jmh.process.CommandLine;
import dev.handover.jmh.process.Directories;
import dev.handover.jmh.process.Ports;
import dev.handover.jmh.servers.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Measures each {@link Figure}, prints a table, and ends with 1 if a median is far worse than the manual's. */
public final class FiguresBenchmark {

    public static final String COMMAND = "figures";

    private static final String HELP =
            """
            usage: figures [--rounds 3]
              --rounds   faults for each figure
            Ends with 1 if a median is above its limit. Needs PostgreSQL's programs.""";

    /** The time between an instance's start and a fault, in which it warms up. After 1 s, a failover is slower. */
    private static final long CALM_MILLIS = 3000;

    private final String zooKeeper;
    private final String database;
    private final Path directory;
    private final int rounds;
    private final Map<Figure, List<Long>> handover = new EnumMap<>(Figure.class);
    private final Map<Figure, List<Long>> latch = new EnumMap<>(Figure.class);

    private FiguresBenchmark(String zooKeeper, String database, Path directory, int rounds) {
        this.zooKeeper = zooKeeper;
        this.database = database;
        this.directory = directory;
        this.rounds = rounds;
    }

    /** Runs the benchmark; see {@code --help}. */
    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.println(HELP);
            return;
        }
        CommandLine line = new CommandLine(List.of(arguments));
        int rounds = line.number("--rounds", 3, 1, 15);
        line.checkAllTaken();
        Path directory = Directories.createIn(Directories.ofBenchmarks().resolve(COMMAND));
        int port = Ports.choose(1).get(0);
        try (PostgresServer postgres = new PostgresServer(port, directory);
                EmbeddedZooKeeper zooKeeper = ElectionBenchmark.startZooKeeper(directory)) {
            postgres.awaitReady();
            zooKeeper.awaitServing(Duration.ofMinutes(2));
            var benchmark =
                    new FiguresBenchmark(zooKeeper.connectString(), PostgresServer.url(port), directory, rounds);
            benchmark.measureShortTimes();
            benchmark.measureLongTimes();
            benchmark.report();
        }
        Directories.delete(directory);
    }

    /** These depend on the processors, so nothing runs beside them. */
    private void measureShortTimes() throws IOException, InterruptedException {
        handover.put(Figure.JOB_STOP, failovers(Candidate.DATABASE, Fault.STOP));
        handover.put(Figure.JOB_KILL, failovers(Candidate.DATABASE, Fault.KILL));
        handover.put(Figure.ZOOKEEPER_STOP, failovers(Candidate.DISPOSABLE, Fault.STOP));
        latch.put(Figure.ZOOKEEPER_STOP, failovers(Candidate.LATCH, Fault.STOP));
        handover.put(Figure.ZOOKEEPER_KILL, failovers(Candidate.DISPOSABLE, Fault.KILL));
        handover.put(Figure.ELECTION_KILL, electionFailovers());
        handover.put(Figure.WRITE_GAP, writeGaps());
        handover.put(Figure.WAY_BACK, waysBack());
        handover.put(Figure.LONE_RESTART, loneRestarts());
    }

    /** These wait for leases and sessions most of the time, so their waits overlap. */
    private void measureLongTimes() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Instances> killed = new ArrayList<>();
        try {
            List<Future<Long>> losses = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                Instances cluster = cluster(Candidate.DATABASE);
                killed.add(cluster);
                RunningJvm writer = cluster.add(Writes.WORK);
                cluster.add(Writes.WORK);
                long acknowledged = ask(writer, "load");
                cluster.killAll();
                losses.add(threads.submit(() -> acknowledged - ask(cluster.add(Writes.WORK), "last-write")));
            }
            var job = threads.submit(() -> failovers(Candidate.DATABASE, Fault.PAUSE));
            var onZooKeeper = threads.submit(() -> failovers(Candidate.DISPOSABLE, Fault.PAUSE));
            var latchKilled = threads.submit(() -> failovers(Candidate.LATCH, Fault.KILL));
            var latchPaused = threads.submit(() -> failovers(Candidate.LATCH, Fault.PAUSE));
            handover.put(Figure.JOB_SILENCE, job.get());
            handover.put(Figure.ZOOKEEPER_SILENCE, onZooKeeper.get());
            latch.put(Figure.ZOOKEEPER_KILL, latchKilled.get());
            latch.put(Figure.ZOOKEEPER_SILENCE, latchPaused.get());
            for (Future<Long> loss : losses) {
                handover.computeIfAbsent(Figure.LOST_WRITES, any -> new ArrayList<>())
                        .add(loss.get());
            }
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(1, TimeUnit.MINUTES);
            killed.forEach(Instances::close);
        }
    }

    private void report() {
        System.out.println(Figure.HEADER);
        handover.forEach(
                (figure, millis) -> System.out.println(figure.row(millis, latch.getOrDefault(figure, List.of()))));
        if (handover.entrySet().stream().anyMatch(one -> one.getKey().isMissedBy(one.getValue()))) {
            throw new IllegalStateException("a median is far WORSE than the manual says. If the machine was busy,"
                    + " repeat the run. The logs are in " + directory);
        }
    }

    private Instances cluster(String system) throws IOException {
        return new Instances(system, system.equals(Candidate.DATABASE) ? database : zooKeeper, directory);
    }

    /** Each round has its own election, because killed candidates stay listed for a session, and delay the next one. */
    private List<Long> electionFailovers() throws IOException, InterruptedException {
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            millis.addAll(failovers(Candidate.ELECTION, Fault.KILL, 1));
        }
        return millis;
    }

    private List<Long> failovers(String system, Fault fault) throws IOException, InterruptedException {
        return failovers(system, fault, rounds);
    }

    /** Returns the times until the work continues. As in the manual, a database has three instances, ZooKeeper two. */
    private List<Long> failovers(String system, Fault fault, int faults) throws IOException, InterruptedException {
        List<Long> millis = new ArrayList<>();
        try (Instances cluster = cluster(system)) {
            cluster.add(Candidate.ONE_TASK);
            Instances.Leader leader = cluster.nextLeader();
            if (system.equals(Candidate.DATABASE)) {
                cluster.add(Candidate.ONE_TASK);
            }
            for (int round = 0; round < faults; round++) {
                cluster.add(Candidate.ONE_TASK);
                Thread.sleep(CALM_MILLIS);
                try (RunningJvm victim = cluster.latest(leader).instance()) {
                    long begun = System.nanoTime();
                    fault.applyTo(victim);
                    leader = cluster.nextLeader();
                    millis.add(TimeUnit.NANOSECONDS.toMillis(leader.sinceNanos() - begun));
                    if (fault == Fault.STOP) {
                        victim.awaitExit();
                    }
                }
            }
        }
        return millis;
    }

    /** The first instance of a new cluster leads it. */
    private List<Long> writeGaps() throws IOException, InterruptedException {
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            try (Instances cluster = cluster(Candidate.DATABASE)) {
                RunningJvm leader = cluster.add(Writes.WORK);
                RunningJvm writer = cluster.add(Writes.WORK);
                cluster.add(Writes.WORK);
                writer.send("longest-gap");
                Thread.sleep(Writes.GAP_TRIAL.toMillis() / 2);
                leader.kill();
                millis.add(answer(writer, "longest-gap"));
            }
        }
        return millis;
    }

    /** Returns the times from the order on green until blue is live again. */
    private List<Long> waysBack() throws IOException, InterruptedException {
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            try (Instances cluster = cluster(Candidate.DATABASE)) {
                RunningJvm blue = cluster.add(Colour.BLUE);
                RunningJvm green = cluster.add(Colour.GREEN);
                Thread.sleep(CALM_MILLIS);
                ask(blue, "release");
                long ordered = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
                green.send("back");
                millis.add(ask(blue, "live") - ordered);
            }
        }
        return millis;
    }

    private List<Long> loneRestarts() throws IOException, InterruptedException {
        List<Long> millis = new ArrayList<>();
        try (Instances cluster = cluster(Candidate.DATABASE)) {
            cluster.add(Writes.WORK);
            for (int round = 0; round < rounds; round++) {
                cluster.killAll();
                millis.add(ask(cluster.add(Writes.WORK), "start-up"));
            }
        }
        return millis;
    }

    private static long ask(RunningJvm instance, String command) throws IOException, InterruptedException {
        instance.send(command);
        return answer(instance, command);
    }

    /** Returns the answer to a command of {@link Writes} or {@link Colour}, in milliseconds. */
    private static long answer(RunningJvm instance, String command) throws IOException, InterruptedException {
        return TimeUnit.NANOSECONDS.toMillis(Long.parseLong(Instances.await(instance, command)));
    }
}
