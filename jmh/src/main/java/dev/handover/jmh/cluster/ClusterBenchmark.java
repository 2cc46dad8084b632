package dev.handover.jmh.cluster;

import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.jmh.process.Directories;
import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Report;
import dev.handover.jmh.turns.Results;
import dev.handover.jmh.turns.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the same durable workload on systems that take turns. The processes that it starts end with it. */
public final class ClusterBenchmark {
    /** Commands of the jar that this class handles. */
    public static final Set<String> COMMANDS = Set.of("cluster", "replica", "client");

    private static final int LIMIT_SECONDS = 1;

    private final Options options;
    private final Path directory;
    private final Report report;
    private final ResultFile resultFile;

    private ClusterBenchmark(List<String> arguments) throws IOException {
        options = Options.parse(arguments);
        resultFile = new ResultFile(options, arguments);
        directory = Directories.createIn(options.directory());
        report = Report.begin("Replicated logs", "cluster", arguments, options.schedule(), directory);
    }

    /** Runs {@code cluster OPTION...}. The other commands start the child processes. */
    public static void main(String[] arguments) throws Exception {
        switch (arguments[0]) {
            case "replica" ->
                Child.replica(Contenders.named(arguments[1]), Integer.parseInt(arguments[2]), Path.of(arguments[3]));
            case "client" -> Child.client(Contenders.named(arguments[1]), Path.of(arguments[2]));
            default -> {
                List<String> rest = List.of(arguments).subList(1, arguments.length);
                if (rest.contains("--help")) {
                    System.out.print(Options.USAGE);
                } else {
                    new ClusterBenchmark(rest).run();
                }
            }
        }
    }

    private void run() throws Exception {
        if (contenders().anyMatch(Contender::needsZooKeeper)) {
            try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
                    .dataDirectory(directory.resolve("zookeeper"))
                    .clientAddress(Layout.HOST, 0)
                    .start()) {
                zooKeeper.awaitServing(Duration.ofSeconds(30));
                measure(zooKeeper.connectString());
            }
        } else {
            measure("");
        }
        reportSettings();
        resultFile.write();
        report.print(directory);
        Directories.delete(directory);
    }

    private void measure(String zooKeeper) throws IOException, InterruptedException {
        List<Participant> logs = options.participants().stream()
                .filter(participant -> participant.contender().hasLog())
                .toList();
        if (options.schedule().rounds() > 0 && !logs.isEmpty()) {
            List<List<String>> limits = limits(); // before anything else runs
            compare(logs, zooKeeper);
            report.table("Limits of the machine", "", List.of("operation", "figure"), limits);
        }
        if (options.kills() > 0) {
            measureFailovers(zooKeeper);
        }
    }

    private void compare(List<Participant> all, String zooKeeper) throws InterruptedException {
        try (Turns<Work, RunningCluster> turns = new Turns<>(report)) {
            start(turns, all, "load", zooKeeper, options.jvm());
            Results results = turns.measure(options.rows(), options.schedule());
            reportLoad(results, all);
            all.forEach(system -> options.rows().forEach(work -> resultFile.load(results, system, work)));
        }
    }

    private void start(
            Turns<Work, RunningCluster> turns, List<Participant> all, String phase, String zooKeeper, List<String> jvm)
            throws InterruptedException {
        for (Participant participant : all) {
            Path own = directory.resolve(participant.contender().name() + "-" + participant.replicas() + "-" + phase);
            Layout layout = Layout.choose(own, participant.replicas(), zooKeeper);
            turns.enter(participant.title(), () -> new RunningCluster(participant, layout, jvm, report));
        }
    }

    private void reportLoad(Results results, List<Participant> all) {
        List<Participant> others = all.subList(1, all.size());
        List<Participant> peers = others.stream()
                .filter(other -> !(other.contender() instanceof HandoverContender))
                .toList();
        for (Figure figure : List.of(Figure.PER_SECOND, Figure.P50, Figure.P99, Figure.PROCESSOR)) {
            report.ratios(results, figure, all.get(0).title(), titles(others), titles(peers));
        }
        report.figures(results, titles(all), Figure.PER_SECOND, Figure.P50, Figure.P99, Figure.P999, Figure.ALLOCATED);
    }

    /** Uses new processes, because they have their own options for the JIT compiler. */
    private void measureFailovers(String zooKeeper) throws InterruptedException {
        List<String> jvm = Stream.concat(options.jvm().stream(), options.killJvm().stream())
                .toList();
        List<String> titles = titles(options.participants());
        try (Turns<Work, RunningCluster> turns = new Turns<>(report)) {
            start(turns, options.participants(), "kills", zooKeeper, jvm);
            Results results = turns.failovers(titles, options.kills());
            options.participants().forEach(system -> resultFile.failovers(results, system, options.kills()));
            report.failovers(
                    results,
                    titles,
                    "One client writes sequentially. The gap is the longest time between two acknowledged writes. The"
                            + " run fails if one of them is lost or applied twice. Each kill follows "
                            + RunningCluster.LOAD_BEFORE_KILL_MILLIS + " ms of load, in new processes"
                            + (jvm.isEmpty() ? "." : " with `" + String.join(" ", jvm) + "`."));
        }
    }

    private List<List<String>> limits() throws IOException, InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        for (Work work : options.rows()) {
            if (work.reads() == 0) {
                double records = Limits.recordsPerSecond(directory, work.bytes(), work.window(), LIMIT_SECONDS);
                resultFile.diskLimit(work, records);
                rows.add(List.of(
                        "one file, with an fsync after each batch of " + work.window() + " × " + work.bytes() + " B",
                        String.format(Locale.ROOT, "%,.0f records/s", records)));
            }
        }
        double syncs = Limits.threeForcesMicros(directory, LIMIT_SECONDS);
        double roundTrip = Limits.pingPongMicros(LIMIT_SECONDS);
        resultFile.latencyLimits(syncs, roundTrip);
        rows.add(List.of(
                "one block appended to each of three files at the same time, and synced",
                String.format(Locale.ROOT, "%.0f µs", syncs)));
        rows.add(List.of("round trip over loopback", String.format(Locale.ROOT, "%.0f µs", roundTrip)));
        return rows;
    }

    private void reportSettings() {
        List<String> lines = new ArrayList<>();
        lines.add("All replicas: `" + String.join(" ", RunningCluster.REPLICA_JVM)
                + "`. A number after the name of a system is its number of replicas, if that is not three.");
        contenders()
                .forEach(contender -> lines.add("**" + contender.title() + " " + contender.version() + "**: "
                        + String.join("; ", contender.settings()) + "."));
        report.list("Settings", lines);
    }

    private Stream<Contender> contenders() {
        return options.participants().stream().map(Participant::contender).distinct();
    }

    private static List<String> titles(List<Participant> participants) {
        return participants.stream().map(Participant::title).toList();
    }
}
