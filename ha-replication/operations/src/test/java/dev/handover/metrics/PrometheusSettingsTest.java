package dev.handover.metrics;

import dev.handover.Tier;
import dev.handover.event.HaEvent.SnapshotStep;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever the settings are, an alert rings for a failure, and not without one. */
@Tag(Tier.SYSTEM)
class PrometheusSettingsTest {
    private final StringBuilder series = new StringBuilder();
    private final StringBuilder expected = new StringBuilder();

    @TempDir
    Path directory;

    private void series(HandoverMeter meter, String labels, String values) {
        series.append(
                "      - {series: '%s{%s}', values: '%s'}\n".formatted(PrometheusFiles.name(meter), labels, values));
    }

    private void rings(String at, String alert, int count) {
        expected.append("      - {eval_time: %s, expr: 'count(ALERTS{alertname=\"%s\"}) or vector(0)',"
                        .formatted(at, alert))
                .append(" exp_samples: [{labels: '{}', value: %d}]}\n".formatted(count));
    }

    private void check() throws IOException {
        Path file = Files.writeString(
                directory.resolve("test.yml"),
                "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\nevaluation_interval: 1m\n"
                        + "tests:\n  - interval: 1m\n    input_series:\n" + series + "    promql_expr_test:\n"
                        + expected);
        Program.of("promtool", "test", "rules", file.toString()).succeed();
    }

    /** An hour within the target, and then an hour in which all calls fail. */
    @Test
    void shouldBurnWithEveryTarget() throws IOException {
        for (String target : new String[] {"0.5", "0.8", "0.93", "0.99"}) {
            String budget = "budget=\"" + target + "\"";
            series(HandoverMeter.BUDGET_TARGET, budget, target + "x120");
            series(HandoverMeter.BUDGET_EVENTS, budget + ", outcome=\"good\"", "0+999x60 59940x59");
            series(HandoverMeter.BUDGET_EVENTS, budget + ", outcome=\"bad\"", "0+1x60 1060+1000x59");
        }
        rings("60m", "HandoverBudgetBurns", 0);
        rings("117m", "HandoverBudgetBurns", 4);
        check();
    }

    /** All archives fail after ten minutes. The node of an earlier release has no meter for its interval. */
    @Test
    void shouldAllowForTheIntervalOfAnArchive() throws IOException {
        series(HandoverMeter.ARCHIVE_INTERVAL, "group=\"rare\"", "300x20");
        series(HandoverMeter.ARCHIVE_AGE, "group=\"rare\"", "0+60x4 0+60x4 0+60x10");
        series(HandoverMeter.ARCHIVE_INTERVAL, "group=\"often\"", "1x20");
        series(HandoverMeter.ARCHIVE_AGE, "group=\"often\"", "1x9 0+60x10");
        series(HandoverMeter.ARCHIVE_AGE, "group=\"earlier\"", "1x9 0+60x10");
        rings("9m", "HandoverArchiveBehind", 0);
        rings("12m", "HandoverArchiveBehind", 2);
        rings("17m", "HandoverArchiveBehind", 3);
        check();
    }

    @Test
    void shouldRingOnlyForSnapshotsThatKeepFailing() throws IOException {
        String failed = ",step=\"" + HandoverMeter.tag(SnapshotStep.TAKING_FAILED) + "\"";
        series(HandoverMeter.SNAPSHOTS, "group=\"broken\"" + failed, "0x59 1x59 2x59");
        series(HandoverMeter.SNAPSHOTS, "group=\"broken\",step=\"taken\"", "0x150 1x29");
        rings("70m", "HandoverSnapshotsFailing", 0);
        rings("130m", "HandoverSnapshotsFailing", 1);
        rings("160m", "HandoverSnapshotsFailing", 0);
        check();
    }

    @Test
    void shouldRingForReplicasThatDifferedBeforeTheFirstScrape() throws IOException {
        series(HandoverMeter.REPLICAS_DIFFER, "group=\"differs\"", "_x5 1x90");
        series(HandoverMeter.REPLICAS_DIFFER, "group=\"equal\"", "_x5 0x90");
        rings("10m", "HandoverReplicasDiffer", 1);
        rings("80m", "HandoverReplicasDiffer", 0);
        check();
    }
}
