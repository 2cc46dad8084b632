package dev.handover.jmh.sites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Measures the lag of a second site, switches, take-overs and the return of the old site. */
public final class SiteBenchmark {
    /** The command of the jar. */
    public static final String COMMAND = "sites";

    private static final String USAGE =
            """
            Usage: java -jar benchmarks.jar sites [OPTION...]
            Two sites of three nodes in one JVM, with a relay between them that delays every byte.

              --round-trip n   milliseconds between the sites              (80)
              --rate n         commands of 256 bytes a second              (20000)
              --seconds n      in which the lag is measured, and before    (10)
              --switches n     planned switches                            (100)
              --take-overs n   cuts of the link with a take-over           (10)
            """;

    private final SlowLink link;
    private final Load load;
    private Site leading;
    private Site following;
    /** Acknowledged commands that a take-over has lost. */
    private final BitSet lost = new BitSet();

    private SiteBenchmark(SlowLink link, Load load, Site home, Site second) {
        this.link = link;
        this.load = load;
        leading = home;
        following = second;
    }

    /** Runs the benchmark, and prints its figures. */
    public static void main(String[] arguments) throws Exception {
        Map<String, Integer> options = new TreeMap<>(
                Map.of("--round-trip", 80, "--rate", 20_000, "--seconds", 10, "--switches", 100, "--take-overs", 10));
        for (int i = 0; i < arguments.length; i += 2) {
            if (i + 1 == arguments.length
                    || !arguments[i + 1].matches("[0-9]{1,6}")
                    || options.put(arguments[i], Integer.valueOf(arguments[i + 1])) == null) {
                System.out.print(USAGE);
                return;
            }
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), COMMAND);
        try (SlowLink link = new SlowLink(options.getOrDefault("--round-trip", 0));
                Site home = new Site(false, directory);
                Site second = new Site(true, directory)) {
            home.reaches(second, link);
            second.reaches(home, link);
            home.start();
            second.start();
            home.awaitInSync();
            second.awaitInSync();
            try (Load load = new Load(List.of(home, second), options.getOrDefault("--rate", 0))) {
                SiteBenchmark benchmark = new SiteBenchmark(link, load, home, second);
                benchmark.lag(options.getOrDefault("--seconds", 0));
                benchmark.switches(options.getOrDefault("--switches", 0));
                benchmark.takeOvers(options.getOrDefault("--take-overs", 0));
            }
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private void lag(int seconds) throws InterruptedException {
        TimeUnit.SECONDS.sleep(seconds);
        following.replicas().forEach(replica -> replica.numbers().lag.reset());
        int before = load.acknowledged().cardinality();
        TimeUnit.SECONDS.sleep(seconds);
        Histogram lag = new Histogram(2);
        following.replicas().forEach(replica -> lag.add(replica.numbers().lag.getIntervalHistogram()));
        System.out.printf(
                Locale.ROOT,
                "%d commands/s; from their submission until the second site has applied them: p50 %.0f ms, p99 %.0f ms%n",
                (load.acknowledged().cardinality() - before) / Math.max(1, seconds),
                lag.getValueAtPercentile(50) / 1e6,
                lag.getValueAtPercentile(99) / 1e6);
    }

    private void switches(int count) throws Exception {
        List<Long> gaps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            load.takeLongestGapNanos();
            leading.insist("switch");
            changeSides();
            awaitServed(System.nanoTime());
            gaps.add(load.takeLongestGapNanos());
        }
        System.out.printf(
                "%d switches: gap %s; %d acknowledged commands lost, %d with an unknown outcome%n",
                count, summary(gaps), missing().cardinality(), load.unknown());
    }

    private void takeOvers(int count) throws Exception {
        List<Long> serves = new ArrayList<>();
        List<Long> overlaps = new ArrayList<>();
        int aboveShown = 0;
        for (int i = 0; i < count; i++) {
            link.cut(true);
            Map<String, String> plan = following.insist("plan");
            long confirmed = System.nanoTime();
            following.insist("take-over " + plan.get("lastIndex"));
            changeSides();
            serves.add(awaitServed(confirmed) - confirmed);

            link.cut(false);
            long back = System.nanoTime();
            await(following::hasLeft);
            overlaps.add(Math.max(0, load.lastNanos(following) - back));
            following.stop();
            long since = Instant.parse(plan.getOrDefault("since", "")).toEpochMilli();
            BitSet missing = missing();
            aboveShown += missing.stream().anyMatch(number -> load.acknowledgedMillis(number) < since) ? 1 : 0;
            lost.or(missing);
            following.start();
            following.awaitInSync();
        }
        System.out.printf(
                "%d take-overs: serves after %s; %d lost more than was shown%n"
                        + "the old site acknowledges after the link is back: %s%n",
                count, summary(serves), aboveShown, summary(overlaps));
    }

    private void changeSides() {
        Site before = leading;
        leading = following;
        following = before;
    }

    /** Returns the time at which the leading site is seen to have acknowledged a command after the given one. */
    private long awaitServed(long afterNanos) throws IOException, InterruptedException {
        await(() -> load.lastNanos(leading) - afterNanos > 0);
        return System.nanoTime();
    }

    /** Returns the acknowledged commands that the leading site lacks, apart from earlier losses. */
    private BitSet missing() throws Exception {
        BitSet missing = load.acknowledged();
        missing.andNot(leading.applied());
        missing.andNot(lost);
        return missing;
    }

    private static void await(BooleanSupplier condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the sites have not done what was expected within a minute");
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private static String summary(List<Long> nanos) {
        List<Long> sorted = nanos.stream().sorted().toList();
        return sorted.isEmpty()
                ? "not measured"
                : "median " + sorted.get(sorted.size() / 2) / 1_000_000 + " ms, maximum "
                        + sorted.get(sorted.size() - 1) / 1_000_000 + " ms";
    }
}
