package dev.handover.jmh.sites;

import dev.handover.jmh.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Measures the lag and the cost of a second site, an outage of the link, switches and take-overs. */
public final class SiteBenchmark {
    /** The command of the jar. */
    public static final String COMMAND = "sites";

    private static final String USAGE =
            """
            Usage: java -jar benchmarks.jar sites [OPTION...]
            Two sites of three nodes, each in a JVM and a network namespace of its own, and a link that delays every
            frame. It needs Linux, root, unshare, taskset and iproute2. Zero leaves a part out.

              --round-trip n   milliseconds between the sites                      (80)
              --mbit n         bandwidth of the link in each direction             (1000)
              --rate n         commands of 256 bytes a second                      (20000)
              --seconds n      in which the lag is measured, and before            (30)
              --cost n         seconds of comparison with a cluster alone          (60)
              --outage n       seconds without the link, before that comparison    (60)
              --switches n     planned switches                                    (100)
              --take-overs n   cuts of the link with a take-over                   (10)
            """;
    private static final long CAUGHT_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MAX_CATCH_UP_SECONDS = 1800;

    private final Map<String, Integer> options = new TreeMap<>(Map.of(
            "--round-trip", 80,
            "--mbit", 1000,
            "--rate", 20_000,
            "--seconds", 30,
            "--cost", 60,
            "--outage", 60,
            "--switches", 100,
            "--take-overs", 10));

    private SiteBenchmark() {}

    /** Runs the benchmark, and prints its figures. */
    public static void main(String[] arguments) throws Exception {
        SiteBenchmark benchmark = new SiteBenchmark();
        for (int i = 0; i < arguments.length; i += 2) {
            if (i + 1 == arguments.length
                    || !arguments[i + 1].matches("[0-9]{1,6}")
                    || benchmark.options.put(arguments[i], Integer.valueOf(arguments[i + 1])) == null) {
                System.out.print(USAGE);
                return;
            }
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), COMMAND);
        try (SiteProcess first = new SiteProcess(Place.FIRST, directory);
                SiteProcess second = new SiteProcess(Place.SECOND, directory);
                SiteProcess alone = new SiteProcess(Place.ALONE, directory);
                SlowLink link = new SlowLink(
                        first.device(),
                        second.device(),
                        benchmark.option("--round-trip"),
                        benchmark.option("--mbit"))) {
            Cost cost = new Cost(first, second, alone, benchmark.option("--rate"));
            benchmark.run(first.site(), second.site(), alone.site(), link, cost);
        } finally {
            Directories.delete(directory);
        }
    }

    private int option(String name) {
        return Objects.requireNonNull(options.get(name));
    }

    private void run(Site first, Site second, Site alone, SlowLink link, Cost cost) throws Exception {
        boolean compares = option("--cost") > 0;
        List<Site> sites = compares ? List.of(first, second, alone) : List.of(first, second);
        for (Site site : sites) {
            site.start();
        }
        for (Site site : sites) {
            site.awaitInSync();
            site.write(option("--rate"));
        }
        TimeUnit.SECONDS.sleep(option("--seconds"));
        alone.write(0);
        lag(first, second, option("--seconds"));
        if (compares) {
            cost.measure("link up", option("--cost"));
        }
        if (option("--outage") > 0) {
            link.cut(true);
            TimeUnit.SECONDS.sleep(option("--outage"));
            if (compares) {
                cost.measure("link down", option("--cost"));
            }
            catchUp(first, second, link);
        }
        alone.stop();
        Changes changes = new Changes(link, first, second);
        changes.switches(option("--switches"));
        changes.takeOvers(option("--take-overs"));
    }

    private static void lag(Site first, Site second, int seconds) throws InterruptedException {
        second.sample();
        first.sample();
        TimeUnit.SECONDS.sleep(seconds);
        long perSecond = first.sample().perSecond();
        Histogram lag = second.sample().lag();
        System.out.printf(
                Locale.ROOT,
                "%d commands/s; from their submission until the second site has applied them: p50 %.0f ms, p99 %.0f ms%n",
                perSecond,
                lag.getValueAtPercentile(50) / 1e6,
                lag.getValueAtPercentile(99) / 1e6);
    }

    private static void catchUp(Site first, Site second, SlowLink link) throws Exception {
        long kept = first.diskBytes();
        first.sample();
        int restoresBefore = second.sample().restores();
        link.cut(false);
        for (int i = 0; i < MAX_CATCH_UP_SECONDS; i++) {
            TimeUnit.SECONDS.sleep(1);
            Site.Sample sample = second.sample();
            if (sample.lag().getTotalCount() > 0 && sample.lag().getMaxValue() < CAUGHT_UP_NANOS) {
                Site.Sample meanwhile = first.sample();
                System.out.printf(
                        Locale.ROOT,
                        "after the outage: %d MiB on a node of the first site; caught up in %d s, with %d snapshots;"
                                + " meanwhile %d commands/s, p99 %.1f ms%n",
                        kept >> 20,
                        TimeUnit.NANOSECONDS.toSeconds(meanwhile.nanos()),
                        sample.restores() - restoresBefore,
                        meanwhile.perSecond(),
                        meanwhile.latency().getValueAtPercentile(99) / 1e6);
                return;
            }
        }
        throw new IOException("the second site has not caught up in " + MAX_CATCH_UP_SECONDS + " s");
    }
}
