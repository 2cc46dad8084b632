package dev.handover.jmh.cluster;

import dev.handover.jmh.cluster.FaultRound.Case;
import dev.handover.jmh.cluster.Writes.Window;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Collects the figures of the rounds of {@link FaultBenchmark}, and formats them as Markdown. */
final class FaultReport {
    private record Sample(double gap, double p99, double perSecond) {}

    private record Recovery(double millis, double p99Before, double p99First, double p99Last, boolean moved) {}

    private final Map<Case, List<Sample>> samples = new LinkedHashMap<>();
    private final List<Recovery> recoveries = new ArrayList<>();
    private final FaultOptions options;
    private int rounds;
    private long acknowledged;
    private long lost;
    private long doubled;

    FaultReport(FaultOptions options) {
        this.options = options;
        FaultRound.cases(options).forEach(one -> samples.put(one, new ArrayList<>()));
    }

    /** Adds a round. Returns a line with its figures. */
    String add(FaultRound.Result round) {
        Writes writes = round.writes();
        rounds++;
        acknowledged += round.acknowledged();
        lost += round.audit().lost();
        doubled += round.audit().doubled();
        List<String> parts = new ArrayList<>();
        samples.forEach((one, list) -> {
            Window window = round.windows().get(one);
            if (window != null) {
                list.add(new Sample(
                        writes.longestGapMillis(window), writes.p99Millis(window), writes.perSecond(window)));
                parts.add(format("%s %.1f", title(one), writes.longestGapMillis(window)));
            }
        });
        FaultRound.SlowLeader slow = round.slowLeader();
        if (slow != null) {
            Window fault = slow.fault();
            double millis = writes.millisUntilNormal(slow.before(), fault);
            recoveries.add(new Recovery(
                    millis,
                    writes.p99Millis(slow.before()),
                    writes.p99Millis(new Window(fault.from(), fault.from() + Writes.SLICE_NANOS)),
                    writes.p99Millis(new Window(fault.to() - Writes.SLICE_NANOS, fault.to())),
                    slow.moved()));
            parts.add("slow leader, until normal: " + time(millis));
        }
        return "round " + rounds + " (ms): " + String.join(", ", parts);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(format(
                "%nRounds: %d. Writers: %d. Replicas: %s %s. Figures are medians of the rounds, except maxima.%n",
                rounds, options.writers(), options.jvmOptions(), options.settings()));
        if (!samples.isEmpty()) {
            gaps(text);
        }
        if (!recoveries.isEmpty()) {
            slowLeader(text);
        }
        return text.append(format("%n%d writes acknowledged, lost %d, doubled %d%n", acknowledged, lost, doubled))
                .toString();
    }

    private void gaps(StringBuilder text) {
        text.append(format("%n| fault | window, ms | longest gap, ms | maximum, ms | above no fault, ms | p99, ms |"
                + " writes/s |%n|---|---|---|---|---|---|---|%n"));
        double normal = 0;
        for (Map.Entry<Case, List<Sample>> entry : samples.entrySet()) {
            Case one = entry.getKey();
            List<Sample> list = entry.getValue();
            double gap = median(list, Sample::gap);
            normal = one.fault() == null ? gap : normal;
            text.append(format(
                    "| %s | %d | %.1f | %.1f | %s | %.2f | %.0f |%n",
                    title(one),
                    one.windowMillis(),
                    gap,
                    maximum(list, Sample::gap),
                    one.fault() == null ? "" : format("%+.1f", gap - normal),
                    median(list, Sample::p99),
                    median(list, Sample::perSecond)));
        }
    }

    private void slowLeader(StringBuilder text) {
        text.append(format(
                "%n| fault | until the p99 is normal, ms | maximum, ms | p99 before, ms | in the first 0.5 s |"
                        + " in the last 0.5 s | leader changed |%n|---|---|---|---|---|---|---|%n"
                        + "| %s | %s | %s | %.2f | %.2f | %.2f | %d of %d |%n%n"
                        + "Normal: at most %d times the p99, and at least 1/%d of the writes/s, of the second before.%n",
                Fault.SLOW_LEADER.title(),
                time(median(recoveries, Recovery::millis)),
                time(maximum(recoveries, Recovery::millis)),
                median(recoveries, Recovery::p99Before),
                median(recoveries, Recovery::p99First),
                median(recoveries, Recovery::p99Last),
                recoveries.stream().filter(Recovery::moved).count(),
                recoveries.size(),
                Writes.TOLERANCE,
                Writes.TOLERANCE));
    }

    private String time(double millis) {
        return Double.isInfinite(millis) ? "not within " + options.watchSeconds() + " s" : format("%.0f", millis);
    }

    private static String title(Case one) {
        Fault fault = one.fault();
        return fault == null ? "no fault" : fault.title();
    }

    private static <T> double median(List<T> list, ToDoubleFunction<T> figure) {
        double[] values = list.stream().mapToDouble(figure).toArray();
        Arrays.sort(values);
        return (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
    }

    private static <T> double maximum(List<T> list, ToDoubleFunction<T> figure) {
        return list.stream().mapToDouble(figure).max().orElseThrow();
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
