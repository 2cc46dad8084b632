package dev.handover.jmh.web;

import dev.handover.jmh.process.CommandLine;
import dev.handover.jmh.process.Directories;
import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Report;
import dev.handover.jmh.turns.Results;
import dev.handover.jmh.turns.Schedule;
import dev.handover.jmh.turns.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compares stores of HTTP sessions in one Spring Boot application. The processes that it starts end with it. */
public final class WebBenchmark {
    /** The command of the jar. */
    public static final String COMMAND = "web";

    private static final String USAGE =
            """
            Usage: java -jar benchmarks.jar web [OPTION...]
            Runs instances of one Spring Boot application with each store of sessions. Users who are logged in
            make requests, and the systems take turns. The tables go to standard output.

              --systems a,b    of handover, redis, jdbc                                   (all)
              --instances n    of each system                                             (3)
              --threads n,m    concurrent requests for each instance                      (1,16)
              --warm n         limit of each system's warm-up, in seconds                 (400)
              --rounds n       slices of each system in each row                          (7)
              --slice n        milliseconds of a slice                                    (1000)
              --jvm s          further JVM options of all instances, separated by spaces
              --directory d    for data and logs, which are kept if the run fails         (target/web)
            """;

    private WebBenchmark() {}

    /**
     * Runs the benchmark; see {@code --help}.
     *
     * @throws IOException if a system or a request has failed; the tables are printed before
     */
    public static void main(String[] words) throws IOException, InterruptedException {
        List<String> arguments = List.of(words);
        if (arguments.contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        CommandLine line = new CommandLine(arguments);
        List<SessionStore> stores = line.list("--systems", "handover,redis,jdbc").stream()
                .map(SessionStore::named)
                .toList();
        List<Shops.Load> rows = line.numbers("--threads", "1,16", 1, 16).stream()
                .map(Shops.Load::new)
                .toList();
        int instances = line.number("--instances", 3, 1, 16);
        Schedule schedule = Schedule.parse(line, 400, 7);
        List<String> jvm = new ArrayList<>(List.of("-Xmx512m", ProcessStats.KEEP_COMPILER_THREADS));
        jvm.addAll(line.words("--jvm", ""));
        Path parent = Path.of(line.text("--directory", "target/web"));
        line.checkAllTaken();
        List<String> java = command(jvm);

        Path directory = Directories.createIn(parent);
        Report report = Report.begin("HTTP sessions in Spring Boot", COMMAND, arguments, schedule, directory);
        try (Turns<Shops.Load, Shops> turns = new Turns<>(report)) {
            for (SessionStore store : stores) {
                turns.enter(store.title(), () -> new Shops(store, instances, java, directory));
            }
            report(report, turns.measure(rows, schedule), stores);
            List<String> settings = new ArrayList<>();
            settings.add(instances + " instances of `jmh/shop`, with Spring Security's login."
                    + " Each user sends each request to"
                    + " the next instance. Every request reads the session, and one of " + Customer.WRITE_EVERY
                    + " changes it. Every answer is checked. The users run on the same cores, and *CPU* leaves them"
                    + " out.");
            settings.add("All instances: `" + String.join(" ", jvm) + "`.");
            turns.forEach(shops -> settings.add(shops.description()));
            report.list("Settings", settings);
        }
        report.print(directory);
        Directories.delete(directory);
    }

    private static List<String> command(List<String> jvm) throws IOException {
        Path jar = Directories.ofBenchmarks().resolveSibling("shop/target/shop-app.jar");
        if (!Files.isRegularFile(jar)) {
            throw new IOException(jar + " is missing; run 'mvn -pl jmh -am -DskipTests package'");
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvm);
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    private static void report(Report report, Results results, List<SessionStore> stores) {
        List<String> titles = stores.stream().map(SessionStore::title).toList();
        String own = SessionStore.HANDOVER.title();
        List<String> others =
                titles.stream().filter(title -> !title.equals(own)).toList();
        report.ratios(results, Figure.PER_SECOND, own, others, List.of());
        report.figures(results, titles, Figure.PER_SECOND, Figure.P50, Figure.P99);
    }
}
