package dev.handover.jmh.sites;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Compares the first site with a cluster that has no second one. They write in turns on one half of the processors,
 * because the second site and the link would run on other machines.
 */
final class Cost {
    private static final long TURN_MILLIS = 2000;
    /** Lets the second site copy the end of a turn. */
    private static final long REST_MILLIS = 250;

    private static final class Sum {
        private final Histogram latency = new Histogram(3);
        private long cpuNanos;

        double millis(double percentile) {
            return latency.getValueAtPercentile(percentile) / 1e6;
        }

        double cpuMicros() {
            return cpuNanos / 1e3 / latency.getTotalCount();
        }
    }

    private final SiteProcess first;
    private final SiteProcess second;
    private final SiteProcess alone;
    private final int rate;
    private final int cpus = Runtime.getRuntime().availableProcessors();

    Cost(SiteProcess first, SiteProcess second, SiteProcess alone, int rate) {
        this.first = first;
        this.second = second;
        this.alone = alone;
        this.rate = rate;
    }

    /** Lets each cluster write for about the given time, and prints the comparison. */
    void measure(String label, int seconds) throws IOException, InterruptedException {
        pin(Math.max(0, cpus / 2 - 1), cpus / 2);
        first.site().write(0);
        Sum with = new Sum();
        Sum without = new Sum();
        for (long millis = 0; millis < seconds * 1000L; millis += TURN_MILLIS) {
            turn(alone.site(), without);
            turn(first.site(), with);
        }
        first.site().write(rate);
        pin(cpus - 1, 0);
        System.out.printf(
                "the first site against a cluster alone, %s: commands %s; p50 ms %s; p99 ms %s; CPU us a command %s%n",
                label,
                ratio(with.latency.getTotalCount(), without.latency.getTotalCount(), "%.0f"),
                ratio(with.millis(50), without.millis(50), "%.2f"),
                ratio(with.millis(99), without.millis(99), "%.1f"),
                ratio(with.cpuMicros(), without.cpuMicros(), "%.1f"));
    }

    private void turn(Site site, Sum sum) throws InterruptedException {
        site.sample();
        site.write(rate);
        TimeUnit.MILLISECONDS.sleep(TURN_MILLIS);
        site.write(0);
        TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
        Site.Sample sample = site.sample();
        sum.latency.add(sample.latency());
        sum.cpuNanos += sample.cpuNanos();
    }

    private void pin(int lastOfCompared, int firstOfOthers) throws IOException, InterruptedException {
        for (long pid : List.of(first.pid(), alone.pid())) {
            Namespace.pin(pid, 0, lastOfCompared);
        }
        for (long pid : List.of(second.pid(), ProcessHandle.current().pid())) {
            Namespace.pin(pid, firstOfOthers, cpus - 1);
        }
    }

    private static String ratio(double with, double without, String format) {
        return String.format(Locale.ROOT, format + " / " + format + " = %.3f", with, without, with / without);
    }
}
