package dev.handover.jmh.state;

import dev.handover.jmh.process.Directories;
import dev.handover.jmh.turns.Figure;
import dev.handover.jmh.turns.Report;
import dev.handover.jmh.turns.Results;
import dev.handover.jmh.turns.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares {@code SharedState} with Hazelcast, Redis and a table. The processes that it starts end with it. */
public final class StateBenchmark {
    /** The command of the jar. */
    public static final String COMMAND = "state";

    /** Long enough for read leases to lapse. A shorter measurement also waits less. */
    private static final int BEFORE_IDLE_SECONDS = 8;

    private final StateOptions options;
    private final Report report;
    private final Turns<Work, Deployment> turns;

    private StateBenchmark(StateOptions options, Report report, Turns<Work, Deployment> turns) {
        this.options = options;
        this.report = report;
        this.turns = turns;
    }

    /**
     * Runs the benchmark; see {@code --help}.
     *
     * @throws IOException if a system or a call has failed, or a count is not exact; the tables are printed before
     */
    public static void main(String[] words) throws IOException, InterruptedException {
        List<String> arguments = List.of(words);
        if (arguments.contains("--help")) {
            System.out.print(StateOptions.USAGE);
            return;
        }
        StateOptions options = StateOptions.parse(arguments);
        for (Product product : options.products()) {
            product.jars(); // fails before anything is measured
        }
        Path directory = Directories.createIn(options.directory());
        Report report = Report.begin(
                "SharedState, Hazelcast, Redis and a table", COMMAND, arguments, options.schedule(), directory);
        try (Turns<Work, Deployment> turns = new Turns<>(report)) {
            for (Product product : options.products()) {
                turns.enter(product.title(), () -> new Deployment(product, options, report, directory));
            }
            new StateBenchmark(options, report, turns).run();
        }
        report.print(directory);
        Directories.delete(directory);
    }

    private void run() throws InterruptedException {
        reportCalls(turns.measure(options.rows(), options.schedule()));
        reportStarts();
        if (options.firstSeconds() > 0) {
            reportFirstSeconds();
        }
        if (options.idleSeconds() > 0) {
            measureIdleCost();
        }
        List<String> replicated = titles(Product::isEmbedded);
        report.failovers(
                turns.failovers(replicated, options.kills()),
                replicated,
                "One thread of each instance writes. The gap is the longest time between two puts of a survivor. The"
                        + " killed instance is started again, so later kills meet JVMs that are less warm.");
        List<List<String>> counts = new ArrayList<>();
        turns.forEach(deployment -> counts.add(List.of(deployment.title(), deployment.checkCounts())));
        report.table(
                "Exactness",
                "At the end, each instance must read the number of successful increments.",
                List.of("system", "counter and hot key"),
                counts);
        reportSettings();
    }

    private void reportCalls(Results results) {
        for (Product own : options.products()) {
            if (own.isHandover()) {
                List<String> peers = titles(peer -> !peer.isHandover() || peer == baseOf(own));
                report.ratios(results, Figure.PER_SECOND, own.title(), peers, List.of());
            }
        }
        report.figures(
                results, titles(product -> true), Figure.PER_SECOND, Figure.P50, Figure.P99, Figure.SMALLEST_SHARE);
    }

    /** Returns the variant of Handover with which this one is compared. */
    private static @Nullable Product baseOf(Product own) {
        return switch (own) {
            case DISPOSABLE -> Product.EARLIER;
            case MEMORY, STANDBYS -> Product.DISPOSABLE;
            default -> null;
        };
    }

    private void reportStarts() throws InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        turns.forEach(deployment -> rows.add(Stream.concat(Stream.of(deployment.title()), deployment.start().stream())
                .toList()));
        report.table(
                "Start",
                "The JVMs start together, once, without data. Each is measured when its first put returns.",
                List.of("system", "ms until all have put", "CPU ms of an instance", "MiB of an instance"),
                rows);
    }

    private void reportFirstSeconds() throws InterruptedException {
        Figure[] figures = {Figure.PER_SECOND, Figure.P50, Figure.P99};
        List<List<String>> rows = new ArrayList<>();
        turns.forEach(deployment -> rows.add(Stream.concat(
                        Stream.of(deployment.title()),
                        Stream.of(figures)
                                .map(figure -> figure.format(deployment.first().get(figure))))
                .toList()));
        report.table(
                "The first " + options.firstSeconds() + " s",
                "Right after the start, one thread of each instance puts. The systems do this one after the other.",
                Stream.concat(Stream.of("system"), Stream.of(figures).map(Figure::heading))
                        .toList(),
                rows);
    }

    private void measureIdleCost() throws InterruptedException {
        int waitSeconds = Math.min(BEFORE_IDLE_SECONDS, options.idleSeconds());
        TimeUnit.SECONDS.sleep(waitSeconds);
        Map<Deployment, IdleCost> costs = new HashMap<>();
        turns.forEach(deployment -> costs.put(deployment, new IdleCost(deployment)));
        TimeUnit.SECONDS.sleep(options.idleSeconds());
        Map<Deployment, List<String>> ended = new HashMap<>();
        turns.forEach(deployment -> ended.put(
                deployment, Objects.requireNonNull(costs.get(deployment)).end()));
        List<List<String>> rows = new ArrayList<>();
        turns.forEach(deployment -> rows.add(Stream.concat(
                        Objects.requireNonNull(ended.get(deployment)).stream(),
                        Stream.of(Long.toString(deployment.liveHeapMiB())))
                .toList()));
        report.table(
                "Idle",
                "For " + options.idleSeconds() + " s, from " + waitSeconds + " s after the load.",
                IdleCost.COLUMNS,
                rows);
    }

    private void reportSettings() throws InterruptedException {
        List<String> lines = new ArrayList<>();
        lines.add("Each of " + options.instances() + " instances has the given number of threads, which make one"
                + " blocking call after the other."
                + " `put` and `get` choose among " + Values.count(options.valueBytes()) + " keys with values of "
                + options.valueBytes() + " bytes. `get` is the strongest read that a system has.");
        lines.add("All instances: `" + String.join(" ", options.jvm()) + "`.");
        turns.forEach(deployment -> lines.add(deployment.description()));
        report.list("Settings", lines);
    }

    private List<String> titles(Predicate<Product> which) {
        return options.products().stream().filter(which).map(Product::title).toList();
    }
}
