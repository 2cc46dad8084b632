package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.InstanceReport.Task;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded traffic of 200 routes, three jobs, a listener and a crawler, judged over all signals together.
 */
@Tag(Tier.SLOW)
class ComparisonTest {
    private static final List<String> ROUTES =
            IntStream.range(0, 200).mapToObj(route -> "GET /r" + route).toList();
    private static final long SECOND = 1_000_000_000;
    /** Seconds. */
    private static final int JUDGED_EVERY = Boolean.getBoolean("handover.test.long") ? 1 : 5;

    private static final Switching BAKE = new Switching(
            new UUID(0, 0),
            SwitchPlan.to("green"),
            "blue",
            "1",
            "2",
            SwitchStep.BAKE,
            Set.of(),
            new TreeMap<>(),
            "",
            Map.of(),
            true);

    @Test
    @Tag(Repetitions.TAG)
    void shouldRollBackAtMostOneIn100EqualVersions() {
        int switches = Integer.getInteger("equal.switches", Repetitions.of(100, 2000));
        List<String> wrong = new ArrayList<>();
        for (int seed = 0; seed < switches; seed++) {
            Finding finding = new Trial(seed, "", new int[] {3, 20, 200}[seed % 3]).run();
            if (finding.verdict() != Verdict.PASS) {
                wrong.add("\nseed " + seed + ": " + finding.reason());
            }
        }
        System.out.println("FIGURE " + wrong.size() + " of " + switches + " equal versions were rolled back" + wrong);
        assertThat(wrong).hasSizeLessThanOrEqualTo(switches / 100);
    }

    @ParameterizedTest
    @CsvSource({
        "all 401,the service succeeds less often",
        "all to the login,the service succeeds less often",
        "half 403,succeeds less often",
        "route 500,more errors in GET /r40",
        "route 400,GET /r9 succeeds less often",
        "route 302,GET /r9 succeeds less often",
        "route behind a filter,GET /r9 succeeds less often",
        "job,more errors in job sound",
        "new job,more errors in job added",
        "slow,slower than before"
    })
    void shouldRollBackABadVersion(String defect, String reason) {
        for (int seed = 0; seed < 5; seed++) {
            Trial trial = new Trial(seed, defect, 200);
            trial.crawls = !defect.equals("half 403");
            Finding finding = trial.run();
            assertThat(finding.reason()).as("seed %d", seed).contains(reason);
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            if (defect.startsWith("all")) {
                assertThat(finding.reason()).contains("since: 0 succeeded");
            }
        }
    }

    @Test
    void shouldNameWhatWasComparedAndLeaveOutWhatHasChangedOnPurpose() {
        Trial trial = new Trial(1, "route 400", 200);
        trial.ignored = List.of("GET /r9*");

        Finding finding = trial.run();

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
        assertThat(finding.reason())
                .contains(
                        "compared: job flaky, job rare, job sound, GET /r0",
                        "did not run: job nightly",
                        "ignored: GET /r9*")
                .hasSizeLessThan(1500);
    }

    @Test
    void shouldFitAnyNumberOfSignalsWithAnyNamesIntoAReport() {
        Trial trial = new Trial(1, "", 0);
        String letters = "|,=:\\\n\r\t #€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€";
        for (int number = 0; number < 5000; number++) {
            StringBuilder name = new StringBuilder();
            trial.random
                    .ints(trial.random.nextInt(600), 0, letters.length())
                    .forEach(place -> name.append(letters.charAt(place)));
            trial.old.record(name.toString(), 0, false);
            trial.old.recordRun(name.toString(), true);
        }
        InstanceReport report = trial.report("blue", trial.old, TrafficSample.none(), trial.old.baseline(), 1);

        assertThat(report.signals().since()).hasSize(SignalCounters.MAX_ROUTES + SignalCounters.MAX_JOBS + 1);
        assertThat(report.encode().length).isLessThan(RecordStore.MAX_BYTES * 3 / 4);
        assertThat(InstanceReport.decode(report.encode())).isEqualTo(report);
    }

    /** Traffic changes by up to a third at the switch, and the balancer needs ten seconds. */
    private static final class Trial {
        final SplittableRandom random;
        final AtomicLong now = new AtomicLong();
        final TrafficMonitor old = new TrafficMonitor(now::get);
        final TrafficMonitor fresh = new TrafficMonitor(now::get);
        final String defect;
        final int perSecond;
        final double errors;
        final double jobErrors;
        final int[] ages = new int[2];
        final boolean consumes;
        final boolean hasRush;
        boolean crawls = true;
        List<String> ignored = List.of();

        Trial(long seed, String defect, int perSecond) {
            random = new SplittableRandom(seed);
            this.defect = defect;
            hasRush = seed % 5 == 4;
            consumes = seed % 2 == 1;
            this.perSecond = perSecond;
            errors = new double[] {0, 0.001, 0.02}[random.nextInt(3)];
            jobErrors = new double[] {0.02, 0.2, 0.5, 1}[random.nextInt(4)];
        }

        Finding run() {
            for (int hour = 0; hour < 60; hour++) {
                now.addAndGet(3600 * SECOND);
                IntStream.range(0, 500).forEach(number -> request(old));
                runJobs(old, 30);
                old.tick();
            }
            now.addAndGet(3600 * SECOND);
            int burst = random.nextInt(-40, 50);
            int strength = perSecond * new int[] {1, 3, 10}[random.nextInt(3)];
            double change = random.nextDouble(0.67, 1.33);
            TrafficSample before = TrafficSample.none();
            Signals baseline = Signals.NONE;
            fresh.declareJob("nightly");
            for (int second = -70; ; second++) {
                now.addAndGet(SECOND);
                double rate = perSecond * (second > 0 ? change : hasRush && second / 10 == -3 ? 30 : 1);
                for (double at = random.nextExponential(); at < rate; at += random.nextExponential()) {
                    request(balanced(second));
                }
                for (int left = crawls && second >= burst && second < burst + 20 ? strength : 0; left > 0; left--) {
                    balanced(second)
                            .recordResponse(
                                    left % 3 == 0 ? ROUTES.get(random.nextInt(200)) : null,
                                    50_000,
                                    left % 3 == 1 ? 401 : 404);
                }
                for (int left = consumes ? 2 * perSecond : 0; left > 0; left--) {
                    (second > 0 ? fresh : old).record("listener mail", 80_000_000, random.nextDouble() < errors);
                }
                runJobs(second > 0 ? fresh : old, second);
                old.tick();
                if (second == 0) {
                    before = old.between(now.get() - 60 * SECOND, now.get(), 0);
                    baseline = old.baseline();
                    List.of(old, fresh).forEach(monitor -> monitor.mark(5 * SECOND, 30 * SECOND));
                } else if (second > 0 && second % JUDGED_EVERY == 0) {
                    SortedMap<NodeId, InstanceReport> reports = new TreeMap<>(Map.of(
                            NodeId.of("blue"),
                            report("blue", old, before, baseline, second),
                            NodeId.of("green"),
                            report("green", fresh, TrafficSample.none(), Signals.NONE, second)));
                    Finding finding = new Comparison(
                                    DefaultAnalysis.DEFAULTS,
                                    BAKE,
                                    new Evidence(
                                            NodeId.of("blue"),
                                            Instant.EPOCH,
                                            second * SECOND,
                                            List.of(),
                                            reports,
                                            true,
                                            BAKE::id))
                            .judge();
                    if (finding.verdict() == Verdict.FAIL || (finding.verdict() == Verdict.PASS && second >= 60)) {
                        return finding;
                    }
                }
            }
        }

        TrafficMonitor balanced(int second) {
            return second > 10 || (second > 1 && random.nextBoolean()) ? fresh : old;
        }

        void runJobs(TrafficMonitor on, int second) {
            on.recordRun("flaky", random.nextDouble() < jobErrors);
            if (Math.floorMod(second, 60) == 30) {
                on.recordRun("rare", random.nextDouble() < jobErrors);
                on.recordRun("sound", on == fresh && defect.equals("job"));
            }
            if (on == fresh && defect.equals("new job") && second % 20 == 0) {
                on.recordRun("added", true);
            }
        }

        /** A process begins six times as slow as it ends. A few routes get most requests. */
        void request(TrafficMonitor on) {
            int number = (int) Math.pow(201, random.nextDouble()) - 1;
            String shown = on == fresh ? defect : "";
            double cold = 1 + 5 / (1 + ages[on == fresh ? 1 : 0]++ / 1000.0);
            double millis =
                    (2 + number % 5) * cold * Math.exp(0.4 * random.nextGaussian()) * (shown.equals("slow") ? 3 : 1);
            int usual =
                    random.nextDouble() < errors ? 500 : random.nextInt(30) == 0 ? 404 : number % 20 == 7 ? 302 : 200;
            int status =
                    switch (shown) {
                        case "all 401" -> 401;
                        case "all to the login" -> 303;
                        case "half 403" -> random.nextBoolean() ? 403 : usual;
                        case "route 500" -> number == 40 ? 500 : usual;
                        case "route 400" -> number == 9 ? 400 : usual;
                        case "route 302" -> number == 9 ? 302 : usual;
                        case "route behind a filter" -> number == 9 ? 403 : usual;
                        default -> usual;
                    };
            on.recordResponse(
                    status == 401 || status == 403 || status == 303 ? null : ROUTES.get(number),
                    (long) (millis * 1_000_000),
                    status);
        }

        InstanceReport report(
                String colour, TrafficMonitor monitor, TrafficSample before, Signals baseline, int second) {
            return new InstanceReport(
                    NodeId.of(colour),
                    BAKE.id(),
                    colour,
                    "1",
                    1,
                    BAKE.id(),
                    new TreeMap<>(),
                    Task.NONE,
                    Task.NONE,
                    Task.NONE,
                    before,
                    monitor.sinceMark(0),
                    new InstanceReport.Vitals(
                            "",
                            true,
                            second * 1000L,
                            false,
                            List.of(),
                            new InstanceReport.Standby("", false, true),
                            monitor.signalsSinceMark(baseline, ignored),
                            FinishingRuns.NONE,
                            Map.of(),
                            null));
        }
    }
}
