package dev.handover.metrics;

import dev.handover.Reference;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class PrometheusFilesTest {
    @TempDir
    Path directory;

    @Test
    void shouldBeWhatTheCatalogueMakes() throws IOException {
        Reference.checkFile(getClass(), PrometheusFiles.RULES, PrometheusFiles.rules());
        Reference.checkFile(getClass(), PrometheusFiles.BOARD, Dashboard.json());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldPassPromtool() throws Exception {
        Program.of(
                        "promtool",
                        "check",
                        "rules",
                        PrometheusFiles.RULES.toAbsolutePath().normalize().toString())
                .succeed();
    }

    /** Series as nodes give them, and the alerts that must, and must not, come of them. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenItShould() throws Exception {
        String leads = PrometheusFiles.name(HandoverMeter.SERVES);
        String redundancy = PrometheusFiles.name(HandoverMeter.REDUNDANCY);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 5s\ntests:\n  - interval: 5s\n    input_series:\n"
                + series(leads + "{group=\"g\", node=\"a\"}", "1x12 0x60")
                + series(leads + "{group=\"g\", node=\"b\"}", "0x72")
                + series(leads + "{group=\"h\", node=\"a\"}", "1x72")
                + series(redundancy + "{group=\"h\", node=\"a\"}", "3x12 1x60")
                + series(PrometheusFiles.name(HandoverMeter.FAULTED) + "{group=\"g\", node=\"a\"}", "0x12 1x60")
                + series(PrometheusFiles.name(HandoverMeter.STORE_REACHABLE) + "{group=\"h\", node=\"a\"}", "1x72")
                + "    alert_rule_test:\n"
                + none("50s", "HandoverNoLeader") + none("50s", "HandoverReplicaFaulted")
                + none("5m", "HandoverStoreUnreachable") + none("5m", "HandoverWritesRefused")
                + none("65s", "HandoverLastCopy")
                + fires("90s", "HandoverNoLeader", "{severity: critical, group: g}", "nobody leads g")
                + fires(
                        "90s",
                        "HandoverReplicaFaulted",
                        "{severity: critical, group: g, node: a}",
                        "g on a has stopped itself")
                + fires(
                        "3m",
                        "HandoverLastCopy",
                        "{severity: critical, group: h, node: a}",
                        "h has one copy left, on a");
        testRules(test);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenAllNodesAreDeadAndTellClustersApart() throws Exception {
        String leads = PrometheusFiles.name(HandoverMeter.SERVES);
        String redundancy = PrometheusFiles.name(HandoverMeter.REDUNDANCY);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
                + series(leads + "{job=\"live\", group=\"dead\", node=\"a\"}", "1x20 stale")
                + series(leads + "{job=\"live\", group=\"dead\", node=\"b\"}", "0x20 stale")
                + series(leads + "{job=\"live\", group=\"g\", node=\"a\"}", "0x80")
                + series(leads + "{job=\"test\", group=\"g\", node=\"a\"}", "1x80")
                + series(leads + "{job=\"live\", group=\"h\", node=\"a\"}", "1x80")
                + series(leads + "{job=\"test\", group=\"h\", node=\"a\"}", "1x80")
                + series(redundancy + "{job=\"live\", group=\"h\", node=\"a\"}", "3x80")
                + series(redundancy + "{job=\"test\", group=\"h\", node=\"a\"}", "1x80")
                + "    alert_rule_test:\n"
                + "      - eval_time: 20m\n        alertname: HandoverNoLeader\n        exp_alerts:\n"
                + noLeader("dead") + noLeader("g")
                + "      - eval_time: 20m\n        alertname: HandoverLastCopy\n        exp_alerts:\n"
                + "          - exp_labels: {severity: critical, job: test, group: h, node: a}\n"
                + "            exp_annotations: {summary: \"h has one copy left, on a\","
                + " remedy: \"" + remedy("HandoverLastCopy") + "\"}\n";
        testRules(test);
    }

    private static String noLeader(String group) {
        return "          - exp_labels: {severity: critical, group: " + group
                + "}\n            exp_annotations: {summary: \"nobody leads " + group
                + "\", remedy: \"" + remedy("HandoverNoLeader") + "\"}\n";
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenTheStoreIsAwayOrOlder() throws Exception {
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 5s\ntests:\n  - interval: 5s\n    input_series:\n"
                + series(
                        PrometheusFiles.name(HandoverMeter.STORE_REACHABLE) + "{group=\"g\", node=\"a\"}",
                        "1x12 0x12 1x12")
                + series(
                        PrometheusFiles.name(HandoverMeter.STORE_ROLLED_BACK) + "{group=\"g\", node=\"a\"}",
                        "0x12 1x24")
                + series(PrometheusFiles.name(HandoverMeter.LOSS_AGE) + "{node=\"a\"}", "4000x12 5x24")
                + "    alert_rule_test:\n"
                + none("60s", "HandoverStoreUnreachable") + none("60s", "HandoverWritesMayBeLost")
                + fires(
                        "70s",
                        "HandoverWritesMayBeLost",
                        "{severity: critical, node: a}",
                        "acknowledged writes may be lost, as a reports")
                + none("60s", "HandoverStoreRolledBack")
                + fires(
                        "80s",
                        "HandoverStoreUnreachable",
                        "{severity: warning, group: g, node: a}",
                        "a does not reach the configuration store, or is refused by it")
                + none("130s", "HandoverStoreUnreachable")
                + fires(
                        "70s",
                        "HandoverStoreRolledBack",
                        "{severity: critical, group: g, node: a}",
                        "the configuration store has an older state of g than a has seen");
        testRules(test);
    }

    /** A cluster of three loses one voter, then another one, and each node tells what it sees. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenVotersAreMissingForLongerThanARollingRestart() throws Exception {
        String voters = PrometheusFiles.name(HandoverMeter.VOTERS);
        String missing = PrometheusFiles.name(HandoverMeter.VOTERS_MISSING);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
                + series(voters + "{job=\"three\", node=\"a\"}", "3x240")
                + series(voters + "{job=\"three\", node=\"b\"}", "3x240")
                + series(missing + "{job=\"three\", node=\"a\"}", "0x39 1x79 2x40 0x80") // from 10, 30 and 40 min on
                + series(missing + "{job=\"three\", node=\"b\"}", "0x39 1x79 stale")
                + series(voters + "{job=\"five\", node=\"a\"}", "5x240")
                + series(missing + "{job=\"five\", node=\"a\"}", "1x240")
                + series(voters + "{job=\"self\", node=\"a\"}", "1x240")
                + series(missing + "{job=\"self\", node=\"a\"}", "0x240")
                + "    alert_rule_test:\n"
                + none("19m", "HandoverVoterMissing") + none("29m", "HandoverVotersLost")
                + fires(
                        "21m",
                        "HandoverVoterMissing",
                        "{severity: warning, job: three}",
                        "the loss of another voter stops failovers")
                + none("31m", "HandoverVotersLost")
                + fires(
                        "35m",
                        "HandoverVotersLost",
                        "{severity: critical, job: three}",
                        "most voters are missing: failovers wait, and groups write while all their nodes in sync run")
                + none("35m", "HandoverVoterMissing") // one alert at a time
                + none("41m", "HandoverVotersLost") + none("55m", "HandoverVoterMissing");
        testRules(test);
    }

    /** One alert, which says what to do, and not also that nobody leads. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenALeaderCanCommitNothing() throws Exception {
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 5s\ntests:\n  - interval: 5s\n    input_series:\n"
                + series(PrometheusFiles.name(HandoverMeter.SERVES) + "{group=\"g\", node=\"a\"}", "1x12 0x60")
                + series(PrometheusFiles.name(HandoverMeter.STALLED) + "{group=\"g\", node=\"a\"}", "0x12 1x30 0x30")
                + "    alert_rule_test:\n"
                + none("60s", "HandoverLeaderStalled")
                + none("90s", "HandoverNoLeader")
                + fires(
                        "65s",
                        "HandoverLeaderStalled",
                        "{severity: critical, group: g, node: a}",
                        "g can commit nothing: its leader a waits for a replica that does not answer,"
                                + " its disk, the database or the archive")
                + none("230s", "HandoverLeaderStalled")
                + fires("240s", "HandoverNoLeader", "{severity: critical, group: g}", "nobody leads g");
        testRules(test);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNameTheNodeWhoseClockIsWrong() throws Exception {
        String error = PrometheusFiles.name(HandoverMeter.CLOCK_ERROR);
        String spread = PrometheusFiles.name(HandoverMeter.CLOCK_SPREAD);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
                + series(error + "{job=\"live\", node=\"a\"}", "0x80")
                + series(error + "{job=\"live\", node=\"b\"}", "0x8 -10800x20 0x52")
                + series(spread + "{job=\"live\", node=\"a\"}", "0x8 10800x20 0x52")
                + series(error + "{job=\"pair\", node=\"c\"}", "0x80")
                + series(spread + "{job=\"pair\", node=\"c\"}", "0x8 60x20 0x52")
                + "    alert_rule_test:\n"
                + none("2m", "HandoverClockWrong") + none("2m", "HandoverClocksDiffer")
                + fires(
                        "5m",
                        "HandoverClockWrong",
                        "{severity: warning, job: live, node: b}",
                        "the clock of b is wrong by 3h 0m 0s")
                + fires(
                        "5m",
                        "HandoverClocksDiffer",
                        "{severity: warning, job: pair}",
                        "the clocks of the nodes differ by 1m 0s, and it is not known which one is right")
                + none("10m", "HandoverClockWrong") + none("10m", "HandoverClocksDiffer");
        testRules(test);
    }

    /** What has just started may lag, and partitions move, without an alert from its first scrape. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldNotFireFromTheFirstScrape() throws Exception {
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
                + series(
                        PrometheusFiles.name(HandoverMeter.PARTITIONS_SETTLED) + "{partitions=\"p\", node=\"a\"}",
                        "_x40 0x80")
                + series(
                        PrometheusFiles.name(HandoverMeter.FOLLOWER_LAG) + "{group=\"g\", node=\"a\"}", "_x40 20000x80")
                + "    alert_rule_test:\n"
                + none("10m15s", "HandoverPartitionsUnsettled") + none("10m15s", "HandoverFollowerLags")
                + none("24m", "HandoverPartitionsUnsettled")
                + fires(
                        "16m",
                        "HandoverFollowerLags",
                        "{severity: warning, group: g, node: a}",
                        "a follower of g has been 10,000 entries behind for five minutes");
        testRules(test);
    }

    /** One alert for a failure, whatever number of nodes report it; none for what was never measured. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenAProofIsTooOld() throws Exception {
        String good = PrometheusFiles.name(HandoverMeter.PROOF_GOOD);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 10m\ntests:\n  - interval: 10m\n    input_series:\n"
                + series(good + "{failure=\"killed\", node=\"a\"}", "1x6 0x20")
                + series(good + "{failure=\"killed\", node=\"b\"}", "1x6 0x20")
                + series(
                        good + "{failure=\"silent\", node=\"a\"}",
                        "NaN ".repeat(30).strip())
                + series(good + "{failure=\"hand-over\", node=\"a\"}", "1x30")
                + "    alert_rule_test:\n"
                + none("100m", "HandoverProofMissing")
                + fires(
                        "180m",
                        "HandoverProofMissing",
                        "{severity: warning, failure: killed}",
                        "the last proof of surviving 'killed' is too old (90 days, or"
                                + " handover.continuity.max-proof-age), or missed its target");
        testRules(test);
    }

    /** 1,000 calls a minute and 99.9 %. The errors begin after six hours, and the alarm at the minute of the nodes. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireWhenAnErrorBudgetBurns() throws Exception {
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n"
                + budget("five-percent", "0+1000x360 360950+950x39 399000+1000x30", "0x360 50+50x39 2000x30")
                + budget("half-a-percent", "0+1000x360 360995+995x70", "0x360 5+5x70")
                + budget("quiet", "0x431", "0x370 1x60")
                + "    alert_rule_test:\n"
                + none("377m", "HandoverBudgetBurns")
                + fires(
                        "378m",
                        "HandoverBudgetBurns",
                        "{severity: critical, budget: five-percent}",
                        "the error budget five-percent burns quickly")
                + none("406m", "HandoverBudgetBurns") + none("420m", "HandoverBudgetBurns");
        testRules(test);
    }

    private static String budget(String name, String good, String bad) {
        String events = PrometheusFiles.name(HandoverMeter.BUDGET_EVENTS);
        String labels = "{budget=\"" + name + "\", node=\"a\"";
        return series(events + labels + ", outcome=\"good\"}", good)
                + series(events + labels + ", outcome=\"bad\"}", bad)
                + series(PrometheusFiles.name(HandoverMeter.BUDGET_TARGET) + labels + "}", "0.999x431");
    }

    /** A following site, which loses the other one after five minutes. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireOnAFollowingSiteOnlyWhenItsCopyGrowsOld() throws Exception {
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
                + series(HandoverMeter.SERVES, "g", "b", "0x40")
                + series(HandoverMeter.SITE_LEADS, "g", "b", "0x40")
                + series(HandoverMeter.SITE_AGE, "g", "b", "0.5x20 15+15x20")
                + "    alert_rule_test:\n"
                + none("5m", "HandoverNoLeader") + none("6m", "HandoverSiteBehind")
                + "      - eval_time: 6m\n        alertname: HandoverNoLeader\n        exp_alerts:\n" + noLeader("g")
                + fires(
                        "8m",
                        "HandoverSiteBehind",
                        "{severity: warning, group: g}",
                        "the following site has no recent copy of g");
        testRules(test);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldMissNoLeaderAndNoProofOnAFollowingSiteWhoseCopyIsBlocked() throws Exception {
        String proof = PrometheusFiles.name(HandoverMeter.PROOF_GOOD);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n"
                + series(HandoverMeter.SERVES, "g", "b", "0x90")
                + series(HandoverMeter.SITE_LEADS, "g", "b", "0x90")
                + series(HandoverMeter.SITE_OTHER_LEADS, "g", "b", "1x90")
                + series(HandoverMeter.SITE_AGE, "g", "b", "0+60x90")
                + series(HandoverMeter.SITE_BLOCKED, "g", "b", "1x90")
                + series(proof + "{failure=\"killed\", node=\"b\"}", "0x90")
                + "    alert_rule_test:\n"
                + none("80m", "HandoverNoLeader") + none("80m", "HandoverProofMissing")
                + fires(
                        "80m",
                        "HandoverSiteBlocked",
                        "{severity: critical, group: g}",
                        "g is not copied between the sites, or its switch has not ended");
        testRules(test);
    }

    /** Node b is slow for a minute, hands over, and counts as slow for ten more. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireOnlyForANodeThatStaysSlow() throws Exception {
        String slow = PrometheusFiles.name(HandoverMeter.SLOW);
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n"
                + series(slow + "{node=\"a\"}", "0 1x20 0x10")
                + series(slow + "{node=\"b\"}", "0x4 1x11 0x15")
                + "    alert_rule_test:\n"
                + none("15m", "HandoverNodeSlow")
                + fires(
                        "16m",
                        "HandoverNodeSlow",
                        "{severity: warning, node: a}",
                        "a has counted as slow for a quarter of an hour")
                + none("23m", "HandoverNodeSlow");
        testRules(test);
    }

    /** Node b is cut off, and has an old copy. The leadership of "full" moves from a to c after 90 s. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireForTheOutboxAndTheSharedStateOfTheLeader() throws Exception {
        String test = "rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
                + series(HandoverMeter.SERVES, "mails", "a", "1x60")
                + series(HandoverMeter.OUTBOX_CAPACITY, "mails", "a", "100x60")
                + series(HandoverMeter.OUTBOX_SIZE, "mails", "a", "80x23 90x16 0x20")
                + series(HandoverMeter.OUTBOX_AGE, "mails", "a", "0+15x40 0x20")
                + series(HandoverMeter.SERVES, "mails", "b", "0x60")
                + series(HandoverMeter.OUTBOX_CAPACITY, "mails", "b", "100x60")
                + series(HandoverMeter.OUTBOX_SIZE, "mails", "b", "99x60")
                + series(HandoverMeter.OUTBOX_AGE, "mails", "b", "900+15x60")
                + series(HandoverMeter.SERVES, "full", "a", "1x5 0x54")
                + series(HandoverMeter.SERVES, "full", "c", "0x5 1x54")
                + series(HandoverMeter.SHARED_CAPACITY, "full", "a", "1000x60")
                + series(HandoverMeter.SHARED_CAPACITY, "full", "c", "1000x60")
                + series(HandoverMeter.SHARED_SIZE, "full", "a", "800x3 850x20 100x36")
                + series(HandoverMeter.SHARED_SIZE, "full", "c", "800x3 850x20 100x36")
                + series(HandoverMeter.SERVES, "new", "a", "1x60")
                + series(
                        HandoverMeter.SHARED_CAPACITY,
                        "new",
                        "a",
                        "NaN ".repeat(60).strip())
                + series(HandoverMeter.SHARED_SIZE, "new", "a", "1000x60")
                + "    alert_rule_test:\n"
                + none("5m", "HandoverOutboxNearlyFull") + none("5m", "HandoverOutboxLate")
                + none("105s", "HandoverSharedStateNearlyFull")
                + fires(
                        "2m",
                        "HandoverSharedStateNearlyFull",
                        "{severity: warning, group: full}",
                        "the shared state full is 85% full, and refuses writes when it is full")
                + fires(
                        "6m",
                        "HandoverOutboxNearlyFull",
                        "{severity: critical, group: mails}",
                        "the outbox of mails is 90% full, and rejects commands when it is full")
                + fires(
                        "6m",
                        "HandoverOutboxLate",
                        "{severity: warning, group: mails}",
                        "the oldest message in the outbox of mails has waited for 6m 0s")
                + none("11m", "HandoverOutboxNearlyFull") + none("11m", "HandoverOutboxLate")
                + none("11m", "HandoverSharedStateNearlyFull");
        testRules(test);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireOnceForAnOverdueJob() throws Exception {
        String overdue = "handover_job_overdue_seconds{leadership=\"billing\", method=\"Billing.bill\", instance=";
        testRules("rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n"
                + series(overdue + "\"a\"}", "0+60x12 0x5") + series(overdue + "\"b\"}", "0+60x12 0x5")
                + "    alert_rule_test:\n" + none("10m", "HandoverJobOverdue")
                + fires(
                        "11m",
                        "HandoverJobOverdue",
                        "{severity: warning, leadership: billing, method: Billing.bill}",
                        "Billing.bill is overdue by 11m 0s")
                + none("14m", "HandoverJobOverdue"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireForAFailedJobUntilItIsPausedButNotForARemovedOne() throws Exception {
        String job = "{leadership=\"billing\", method=\"Billing.bill\"}";
        String labels = "{severity: warning, leadership: billing, method: Billing.bill}";
        testRules("rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 4m\ntests:\n  - interval: 4m\n    input_series:\n"
                + series("handover_job_consecutive_failures" + job, "0 1x400")
                + series("handover_job_paused" + job, "0 0 1x400")
                + series(HandoverMeter.SERVES, "old", "a", "1 stale")
                + series("handover_job_removed{group=\"old\"}", "_ 1x400")
                + "    alert_rule_test:\n" + none("0m", "HandoverJobFailed")
                + fires("4m", "HandoverJobFailed", labels, "the last run of Billing.bill has failed")
                + none("8m", "HandoverJobFailed") + none("20m", "HandoverNoLeader") + none("23h", "HandoverJobPaused")
                + fires("25h", "HandoverJobPaused", labels, "Billing.bill has been paused for a day"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireForASwitchWithoutAnEndThatIsADayOld() throws Exception {
        String alert = "HandoverBreakerSwitched";
        testRules("rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n"
                + series("handover_breaker_switch_age_seconds{node=\"a\"}", "86000+60x20 0x5")
                + series("handover_breaker_switch_age_seconds{node=\"b\"}", "0x25")
                + "    alert_rule_test:\n" + none("6m", alert)
                + fires("15m", alert, "{severity: warning}", "a breaker has been switched for a day")
                + none("23m", alert));
    }

    /** A breaker that probes in between, a full bulkhead, a short outage, and a breaker that belongs to no guard. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFireForAGuardThatStaysOpenOrFull() throws Exception {
        String state = "resilience4j_circuitbreaker_state{instance=\"a\", name=\"%s\", state=\"%s\"}";
        String guard = "handover_guard_given_up_calls{instance=\"a\", name=\"%s\"}";
        String alert = "HandoverGuardRefuses";
        testRules("rule_files: [" + PrometheusFiles.RULES.toAbsolutePath().normalize() + "]\n"
                + "evaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n"
                + series(state.formatted("stock", "open"), "0 1 0 1 0x10")
                + series(state.formatted("stock", "half_open"), "0 0 1 0 0x10")
                + series(state.formatted("brief", "open"), "0 1 1 0x10")
                + series(state.formatted("foreign", "open"), "1x14")
                + series(
                        "resilience4j_bulkhead_available_concurrent_calls{instance=\"a\", name=\"rates\"}",
                        "5x4 0x3 5x5")
                + series(guard.formatted("stock"), "0x14")
                + series(guard.formatted("brief"), "0x14")
                + series(guard.formatted("rates"), "0x14")
                + "    alert_rule_test:\n" + none("2m", alert)
                + fires(
                        "3m",
                        alert,
                        "{severity: warning, name: stock}",
                        "guard stock stays open or full on 1 of its instances")
                + none("5m", alert)
                + fires(
                        "8m",
                        alert,
                        "{severity: warning, name: rates}",
                        "guard rates stays open or full on 1 of its instances")
                + none("10m", alert));
    }

    private static String series(HandoverMeter meter, String group, String node, String values) {
        return series(PrometheusFiles.name(meter) + "{group=\"" + group + "\", node=\"" + node + "\"}", values);
    }

    private static String series(String name, String values) {
        return "      - series: '" + name + "'\n        values: '" + values + "'\n";
    }

    private static String none(String at, String alert) {
        return "      - {eval_time: " + at + ", alertname: " + alert + "}\n";
    }

    private static String fires(String at, String alert, String labels, String summary) {
        return "      - eval_time: " + at + "\n        alertname: " + alert
                + "\n        exp_alerts:\n          - exp_labels: " + labels
                + "\n            exp_annotations: {summary: \"" + summary + "\", remedy: \"" + remedy(alert) + "\"}\n";
    }

    private static String remedy(String name) {
        return PrometheusFiles.alerts().stream()
                .filter(alert -> alert.name().equals(name))
                .findFirst()
                .orElseThrow()
                .remedy();
    }

    private void testRules(String test) throws IOException {
        Path file = Files.writeString(directory.resolve("test.yml"), test);
        Program.of("promtool", "test", "rules", file.toString()).succeed();
    }
}
