package dev.handover.metrics;

import dev.handover.ProjectFiles;
import dev.handover.event.HaEvent.SnapshotStep;
import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.nio.file.Path;
import java.util.List;

/** The alert rules. {@link PrometheusFilesTest} writes their file. */
final class PrometheusFiles {
    static final Path RULES = ProjectFiles.ROOT.resolve("docs/prometheus/handover-rules.yml");
    static final Path BOARD = ProjectFiles.ROOT.resolve("docs/grafana/handover.json");

    /**
     * An alert.
     *
     * @param condition the expression in words, for the reference
     * @param remedy ends with the pages that have the details
     */
    record Alert(
            String name,
            String condition,
            String expression,
            String lasting,
            String severity,
            String summary,
            String remedy) {}

    private PrometheusFiles() {}

    static Meter.Type type(HandoverMeter meter) {
        return switch (meter) {
            case TAKE_OVER, TRANSFER_PAUSE -> Meter.Type.TIMER;
            case FAILED_TRANSFERS,
                    CONFIGURATIONS,
                    CONFIGURATION_FAILURES,
                    REPLICAS_DIFFER,
                    SNAPSHOTS,
                    LOST_CONNECTIONS,
                    DROPPED_EVENTS,
                    SESSIONS_EVICTED,
                    SWITCH_STEPS,
                    BUDGET_EVENTS,
                    PARTITION_MOVES -> Meter.Type.COUNTER;
            default -> Meter.Type.GAUGE;
        };
    }

    /** The name under which Prometheus sees it; of a timer without _count and _sum. */
    static String name(HandoverMeter meter) {
        Meter.Type type = type(meter);
        String name = new PrometheusNamingConvention()
                .name(meter.id(), type, meter.unit().isEmpty() ? null : meter.unit());
        return type == Meter.Type.COUNTER && !name.endsWith("_total") ? name + "_total" : name;
    }

    static List<Alert> alerts() {
        String leads = name(HandoverMeter.SERVES);
        String redundancy = name(HandoverMeter.REDUNDANCY) + " and " + leads + " == 1";
        String cluster = " by (cluster, namespace, job, group) ";
        String jobs = " by (cluster, namespace, job, leadership, method) ";
        String nodes = " by (cluster, namespace, job) ";
        String snapshots = "increase(" + name(HandoverMeter.SNAPSHOTS) + "{step=\"";
        String failingSnapshots = "(" + snapshots + HandoverMeter.tag(SnapshotStep.TAKING_FAILED)
                + "\"}[%1$s]) >= 2 unless ignoring (step) " + snapshots + "taken\"}[%1$s]) > 0)";
        // with an odd number of voters: above 0 if most of them are missing, and -1 if one more would be too many
        String spare = "(2 * " + name(HandoverMeter.VOTERS_MISSING) + " - " + name(HandoverMeter.VOTERS) + ")";
        return List.of(
                new Alert(
                        "HandoverReplicaFaulted",
                        "A replica has stopped itself.",
                        name(HandoverMeter.FAULTED) + " == 1",
                        "0s",
                        "critical",
                        "{{ $labels.group }} on {{ $labels.node }} has stopped itself",
                        "Read the node's log, which names the cause and the remedy. See "
                                + "docs/operations/runbook.md#messages"),
                new Alert(
                        "HandoverReplicasDiffer",
                        "The state machines of two replicas were found to differ within the last hour.",
                        // a finding before the first scrape is no increase
                        "increase(%1$s[1h]) > 0 or (%1$s > 0 unless last_over_time(%1$s[1d] offset 1h))"
                                .formatted(name(HandoverMeter.REPLICAS_DIFFER)),
                        "0s",
                        "critical",
                        "replicas of {{ $labels.group }} differ, as its leader {{ $labels.node }} has found",
                        "Read the leader's log, which names the replicas and the entries. See "
                                + "docs/operations/runbook.md#replicas-that-differ"),
                new Alert(
                        "HandoverSnapshotsFailing",
                        "Several snapshots of a replica have failed, and none has succeeded, within 15 minutes or 3 hours.",
                        failingSnapshots.formatted("15m") + " or " + failingSnapshots.formatted("3h"),
                        "0s",
                        "warning",
                        "snapshots of {{ $labels.group }} keep failing on {{ $labels.node }}, so its log grows",
                        "Read the node's log, which has the exception. See docs/operations/runbook.md#snapshots-keep-failing"),
                new Alert(
                        "HandoverLeaderStalled",
                        "A leader can commit nothing. Its disk hangs, or an in-sync replica does not answer "
                                + "and the configuration store does not confirm its removal. A disposable group also"
                                + " stalls without its database, or while its archive is too far behind.",
                        name(HandoverMeter.STALLED) + " == 1",
                        "0s",
                        "critical",
                        "{{ $labels.group }} can commit nothing: its leader {{ $labels.node }} waits for a replica that "
                                + "does not answer, its disk, the database or the archive",
                        "The leader's log says what has to come back. Restart nothing before, because a "
                                + "starting node needs the configuration store. See "
                                + "docs/operations/runbook.md#a-group-does-not-serve"),
                new Alert(
                        "HandoverNoLeader",
                        "A group has no leader, or a following site hears none. This includes a group whose "
                                + "nodes have all stopped within the last day, but not a job that a"
                                + " release has removed.",
                        // also when no node is left to say so, and whatever another cluster with such a group does
                        "max by (group) (max" + cluster + "(last_over_time(" + leads + "[1d])) * 0 unless max" + cluster
                                + "(" + leads + " == 1) unless max" + cluster + "(" + name(HandoverMeter.STALLED)
                                + " == 1) unless max" + cluster + "(" + name(HandoverMeter.SITE_LEADS) + " == 0 and "
                                + name(HandoverMeter.SITE_AGE)
                                + " < 10)" // how preview 3 shows that the other site leads
                                + " unless max" + cluster + "(" + name(HandoverMeter.SITE_OTHER_LEADS)
                                + " == 1) unless max" + cluster + "(last_over_time(handover_job_removed[5m]) == 1))",
                        "10s",
                        "critical",
                        "nobody leads {{ $labels.group }}",
                        "Run 'ha-admin status'. Start an in-sync node, or bring the configuration store or "
                                + "the other site back. See docs/operations/runbook.md#a-group-does-not-serve"),
                new Alert(
                        "HandoverWritesRefused",
                        "Fewer than 'minInSync' replicas are in sync, so writes are refused.",
                        "(" + redundancy + ") == 0",
                        "10s",
                        "critical",
                        "{{ $labels.group }} has fewer copies than minInSync: writes are refused",
                        "Bring a missing node back. See docs/operations/runbook.md#a-group-does-not-serve"),
                new Alert(
                        "HandoverLastCopy",
                        "Only one copy of a group is left. If its disk is lost, data is lost.",
                        "(" + redundancy + ") == 1",
                        "1m",
                        "critical",
                        "{{ $labels.group }} has one copy left, on {{ $labels.node }}",
                        "Bring a missing node back. Do not restart the last one. See "
                                + "docs/operations/runbook.md#a-node-is-missing"),
                new Alert(
                        "HandoverReducedRedundancy",
                        "A node of a group is missing, and at least two copies are left.",
                        "(" + redundancy + ") == 2",
                        "5m",
                        "warning",
                        "a node is missing in {{ $labels.group }}",
                        "Bring the node back, or remove it for good. See "
                                + "docs/operations/runbook.md#a-node-is-missing"),
                new Alert(
                        "HandoverFollowerLags",
                        "An in-sync follower is more than 10,000 entries behind.",
                        name(HandoverMeter.FOLLOWER_LAG) + " > 10000",
                        "5m",
                        "warning",
                        "a follower of {{ $labels.group }} has been 10,000 entries behind for five minutes",
                        "Check the follower's disk and network. See docs/operations/runbook.md#slow-nodes"),
                new Alert(
                        "HandoverNothingLive",
                        "The live colour of a blue-green service has no instance that can serve.",
                        name(HandoverMeter.NOTHING_LIVE) + " == 1",
                        "15s",
                        "critical",
                        "{{ $labels.node }} sees no instance of the live colour",
                        "Start one, or switch to another colour. See docs/operations/runbook.md#nothing-is-live"),
                new Alert(
                        "HandoverStandIn",
                        "Another version serves in place of the wanted one.",
                        name(HandoverMeter.STAND_IN) + " == 1",
                        "5m",
                        "warning",
                        "{{ $labels.node }} sees a stand-in for the wanted version",
                        "Start the wanted version, or keep the stand-in. See docs/operations/runbook.md#a-version-stands-in"),
                new Alert(
                        "HandoverReleaseWorse",
                        "A job, listener or route has turned out worse after the commit of a release.",
                        name(HandoverMeter.WORSE) + " == 1",
                        "1m",
                        "warning",
                        "{{ $labels.service }} {{ $labels.version }} on {{ $labels.colour }} is worse than the version before it",
                        "Release a fix, or go back with ha-admin switch --back. See docs/operations/runbook.md#a-release-is-worse"),
                new Alert(
                        "HandoverNodeSlow",
                        "A node counts as slow, compared with the others.",
                        name(HandoverMeter.SLOW) + " == 1",
                        "15m", // a node that has handed over counts as slow for ten minutes after it is well again
                        "warning",
                        "{{ $labels.node }} has counted as slow for a quarter of an hour",
                        "Read the reason on the node's operations page or in its log. See "
                                + "docs/operations/runbook.md#slow-nodes"),
                new Alert(
                        "HandoverStoreUnreachable",
                        "A node does not reach the configuration store, or is refused by it. No failover is "
                                + "possible, and writes of disposable instances fail.",
                        name(HandoverMeter.STORE_REACHABLE) + " == 0",
                        "10s",
                        "warning",
                        "{{ $labels.node }} does not reach the configuration store, or is refused by it",
                        "Bring the database, the missing voters or ZooKeeper back, and restart nothing else. "
                                + "If the node is refused, correct the credentials that its log names. See "
                                + "docs/operations/runbook.md#the-database-does-not-answer, "
                                + "docs/operations/runbook.md#voters-are-missing or docs/operations/zookeeper.md"),
                new Alert(
                        "HandoverStoreRolledBack",
                        "The configuration store has an older state than a node has seen. No failover is "
                                + "possible.",
                        name(HandoverMeter.STORE_ROLLED_BACK) + " == 1",
                        "0s",
                        "critical",
                        "the configuration store has an older state of {{ $labels.group }} than {{ $labels.node }} has seen",
                        "Start no further node. Give the database or ZooKeeper its newest data back. See "
                                + "docs/operations/runbook.md#the-database-was-restored or "
                                + "docs/operations/zookeeper.md#zookeeper-is-lost-or-restored"),
                new Alert(
                        "HandoverWritesMayBeLost",
                        "In the last hour, a disposable group has continued from a copy that may lack acknowledged writes.",
                        name(HandoverMeter.LOSS_AGE) + " < 3600",
                        "0s",
                        "critical",
                        "acknowledged writes may be lost, as {{ $labels.node }} reports",
                        "ha-admin proofs names the group and the time of its state. Check the writes after that time. "
                                + "See docs/start/guarantees.md#what-a-failure-loses"),
                new Alert(
                        "HandoverVotersLost",
                        "Most voters are missing. No failover is possible, but a group writes while its leader "
                                + "and the followers that it waits for run.",
                        "min" + nodes + spare + " > 0",
                        "2m",
                        "critical",
                        "most voters are missing: failovers wait, and groups write while all their nodes in sync run",
                        "Start the missing voters, and restart nothing else. The operations page names them. "
                                + "See docs/operations/runbook.md#voters-are-missing"),
                new Alert(
                        "HandoverVoterMissing",
                        "Voters are missing, and the loss of another one would stop failovers.",
                        // one voter of three, or two of five; a single one cannot be spared at any time
                        "max" + nodes + spare + " >= -1 and max" + nodes + "(" + name(HandoverMeter.VOTERS_MISSING)
                                + ") > 0 unless min" + nodes + spare + " > 0",
                        "10m",
                        "warning",
                        "the loss of another voter stops failovers",
                        "Start the missing voters, or name other nodes in their place. The operations page "
                                + "names them. See docs/operations/runbook.md#voters-are-missing"),
                new Alert(
                        "HandoverArchiveBehind",
                        "The archive has lacked the newest entries for a minute longer than its 'interval'. "
                                + "They would be lost if all nodes were lost.",
                        // the other nodes know less than the one that uploads; earlier releases have no interval
                        "%1$s > 60 unless %1$s <= 60 + max%2$s(%3$s)"
                                .formatted(
                                        "min" + cluster + "(" + name(HandoverMeter.ARCHIVE_AGE) + ")",
                                        cluster,
                                        name(HandoverMeter.ARCHIVE_INTERVAL)),
                        "0s",
                        "warning",
                        "the newest entries of {{ $labels.group }} are not archived",
                        "Read the reason in the log of the node that uploads. See "
                                + "docs/operations/runbook.md#the-archive-is-behind"),
                new Alert(
                        "HandoverArchiveDamaged",
                        "Objects of the archive were deleted or damaged.",
                        "max" + cluster + "(" + name(HandoverMeter.ARCHIVE_DAMAGED) + ") > 0",
                        "0s",
                        "warning",
                        "objects of the archive of {{ $labels.group }} were deleted or damaged",
                        "Find out what deletes or changes them. See "
                                + "docs/operations/runbook.md#the-archive-is-damaged"),
                new Alert(
                        "HandoverArchiveShared",
                        "Another cluster archives a group of the same name in the same place.",
                        "max" + cluster + "(" + name(HandoverMeter.ARCHIVE_SHARED) + ") > 0",
                        "0s",
                        "critical",
                        "another cluster archives {{ $labels.group }} in the same place",
                        "Give one of the two clusters its own archive. See "
                                + "docs/operations/runbook.md#two-clusters-in-one-archive"),
                new Alert(
                        "HandoverOutboxNearlyFull",
                        "An outbox is more than 80 % full. A full one rejects commands that add a message.",
                        ofLeader(name(HandoverMeter.OUTBOX_SIZE) + " / " + name(HandoverMeter.OUTBOX_CAPACITY))
                                + " > 0.8",
                        "0s",
                        "critical",
                        "the outbox of {{ $labels.group }} is {{ $value | humanizePercentage }} full, and rejects commands when it is full",
                        "The leader's log says why its sender fails. Bring the receiver back, or make the "
                                + "sender faster. See docs/operations/runbook.md#an-outbox-does-not-deliver"),
                new Alert(
                        "HandoverJobOverdue",
                        "A run of a scheduled job has been due for more than ten minutes, and has not begun.",
                        "max by (cluster, namespace, job, leadership, method) (handover_job_overdue_seconds) > 600",
                        "0s",
                        "warning",
                        "{{ $labels.method }} is overdue by {{ $value | humanizeDuration }}",
                        "The job has no leader, its last run hangs, or its scheduler is busy. See "
                                + "docs/operations/runbook.md#a-job-does-not-run"),
                new Alert(
                        "HandoverJobFailed",
                        "The last run of a job has failed, timed out, or was lost or missed. A paused job is exempt.",
                        "max" + jobs + "(handover_job_consecutive_failures) > 0 unless max" + jobs
                                + "(handover_job_paused) == 1",
                        "0s",
                        "warning",
                        "the last run of {{ $labels.method }} has failed",
                        "The operations page and 'ha-admin job list' show the error. See "
                                + "docs/operations/runbook.md#a-job-does-not-run"),
                new Alert(
                        "HandoverJobPaused",
                        "A job is paused.",
                        "max" + jobs + "(handover_job_paused) == 1",
                        "1d",
                        "warning",
                        "{{ $labels.method }} has been paused for a day",
                        "Resume it with 'ha-admin job resume'. See docs/operations/runbook.md#a-job-does-not-run"),
                new Alert(
                        "HandoverOutboxLate",
                        "The oldest message of an outbox has waited for more than five minutes.",
                        ofLeader(name(HandoverMeter.OUTBOX_AGE)) + " > 300",
                        "0s",
                        "warning",
                        "the oldest message in the outbox of {{ $labels.group }} has waited for {{ $value | humanizeDuration }}",
                        "The leader's log says why its sender fails. See "
                                + "docs/operations/runbook.md#an-outbox-does-not-deliver"),
                new Alert(
                        "HandoverSharedStateNearlyFull",
                        "A shared state is more than 80 % full. A full one refuses writes that add data.",
                        ofLeader(name(HandoverMeter.SHARED_SIZE) + " / " + name(HandoverMeter.SHARED_CAPACITY))
                                + " > 0.8",
                        "1m",
                        "warning",
                        "the shared state {{ $labels.group }} is {{ $value | humanizePercentage }} full, and refuses writes when it is full",
                        "Remove entries, give them a time to live, or give all instances more memory (-Xmx). "
                                + "The operations page names the largest maps. See "
                                + "docs/operations/runbook.md#shared-state-is-nearly-full"),
                new Alert(
                        "HandoverBreakerSwitched",
                        "An operator opened or disabled a breaker more than a day ago, without an end.",
                        "max by (cluster, namespace, job) (" + name(HandoverMeter.BREAKER_SWITCH_AGE) + ") > 86400",
                        "5m",
                        "warning",
                        "a breaker has been switched for a day",
                        "Find it with 'ha-admin guard list', and resume it or give the switch an end. See "
                                + "docs/operations/runbook.md#a-breaker-must-be-opened-or-disabled"),
                new Alert(
                        "HandoverGuardRefuses",
                        "The circuit breaker of a guard does not close, or its bulkhead has no free permit.",
                        // only guards have the last series, so other users of Resilience4j cause no alert
                        "count by (cluster, namespace, job, name) (max by (cluster, namespace, job, instance, name)"
                                + " (resilience4j_circuitbreaker_state{state=~\"open|half_open\"} == 1"
                                + " or resilience4j_bulkhead_available_concurrent_calls == 0)"
                                + " and on (job, instance, name) handover_guard_given_up_calls)",
                        "2m",
                        "warning",
                        "guard {{ $labels.name }} stays open or full on {{ $value }} of its instances",
                        "Check the service that the guard calls, and give its client a time-out. See "
                                + "docs/operations/runbook.md#a-guard-refuses-calls"),
                new Alert(
                        "HandoverFlapping",
                        "The leader or an in-sync replica has failed more than ten times in ten minutes. "
                                + "Orderly stops do not count.",
                        "increase(" + name(HandoverMeter.CONFIGURATION_FAILURES) + "[10m]) > 10",
                        "0s",
                        "warning",
                        "{{ $labels.group }} changes leader or in-sync set again and again",
                        "Check the node that is removed each time. See "
                                + "docs/operations/runbook.md#the-in-sync-set-keeps-changing"),
                new Alert(
                        "HandoverPartitionsUnsettled",
                        "Partitions are still moving, or an instance is awaited.",
                        name(HandoverMeter.PARTITIONS_SETTLED) + " == 0",
                        "15m",
                        "warning",
                        "partitions {{ $labels.partitions }} have not come to rest for a quarter of an hour, as {{ $labels.node }} sees it",
                        "Read the 'PartitionBalance' events in the log. Bring an awaited instance back. If "
                                + "partitions move back and forth, give all instances the same weights and zones. See "
                                + "docs/guides/partitions.md#monitor-the-balance"),
                new Alert(
                        "HandoverProofMissing",
                        "The last proof that the application survives a failure is too old, or missed its "
                                + "target. A site that only follows is exempt.",
                        "min by (cluster, namespace, job, failure) (" + name(HandoverMeter.PROOF_GOOD) + ") == 0"
                                // a site that only follows cannot drill
                                + " unless on (cluster, namespace, job) max" + nodes + "("
                                + name(HandoverMeter.SITE_LEADS) + ") == 0",
                        "1h",
                        "warning",
                        "the last proof of surviving '{{ $labels.failure }}' is too old (90 days, or "
                                + "handover.continuity.max-proof-age), or missed its target",
                        "Run a drill, or find out what took so long. See docs/operations/prevention.md#drills"),
                new Alert(
                        "HandoverSiteBehind",
                        "The following site's copy is more than a minute old, or its age is not known.", // also if the
                        // age is not
                        // known
                        "max" + cluster + "(" + name(HandoverMeter.SITE_LEADS) + " >= 0) unless max" + cluster + "("
                                + name(HandoverMeter.SITE_AGE) + " <= 60)",
                        "1m",
                        "warning",
                        "the following site has no recent copy of {{ $labels.group }}",
                        "Run 'ha-admin site status' on both sites. See "
                                + "docs/operations/second-site.md#while-a-site-follows"),
                new Alert(
                        "HandoverSiteBlocked",
                        "Copying between the sites is blocked, or a switch of sites has not ended.",
                        "max" + cluster + "(" + name(HandoverMeter.SITE_BLOCKED) + ") > 0",
                        "30s",
                        "critical",
                        "{{ $labels.group }} is not copied between the sites, or its switch has not ended",
                        "Run 'ha-admin site status', which names the remedy. See "
                                + "docs/operations/second-site.md#when-something-else-fails"),
                new Alert(
                        "HandoverBudgetBurns",
                        "An error budget is used 14.4 times too fast over an hour, or 6 times over six hours.",
                        burns("14.4", "1h", "5m") + " or " + burns("6", "6h", "30m"),
                        "0s",
                        "critical",
                        "the error budget {{ $labels.budget }} burns quickly",
                        "Look at the open incidents on the operations page. See "
                                + "docs/operations/prevention.md#error-budgets"),
                new Alert(
                        "HandoverBudgetDrains",
                        "An error budget will not last for 30 days, at the rate of the last day or the last "
                                + "three days.",
                        burns("3", "1d", "2h") + " or " + burns("1", "3d", "6h"),
                        "0s",
                        "warning",
                        "the error budget {{ $labels.budget }} will not last for 30 days",
                        "Find the cause of the errors before the next change. See "
                                + "docs/operations/prevention.md#error-budgets"),
                new Alert(
                        "HandoverActionBlocked",
                        "An action of the application had no effect twice, and no longer runs.",
                        "max" + nodes + "(" + name(HandoverMeter.ACTIONS_BLOCKED) + ") > 0",
                        "0s",
                        "critical",
                        "an action of the application had no effect twice, and no longer runs",
                        "'ha-admin proofs' names the action. Find the cause, then run 'ha-admin drills "
                                + "acknowledge'. See docs/operations/prevention.md#actions"),
                new Alert(
                        "HandoverClockWrong",
                        "The clock of a node is wrong by more than a second.",
                        "abs(" + name(HandoverMeter.CLOCK_ERROR) + ") > 1",
                        "1m",
                        "warning",
                        "the clock of {{ $labels.node }} is wrong by {{ $value | humanizeDuration }}",
                        "Check its time synchronisation with 'timedatectl' or 'chronyc tracking'. See "
                                + "docs/operations/runbook.md#clocks"),
                new Alert(
                        "HandoverClocksDiffer",
                        "The clocks of the nodes differ by more than a second, and it is not known which one "
                                + "is right.",
                        "max by (cluster, namespace, job) (" + name(HandoverMeter.CLOCK_SPREAD) + ") > 1 unless"
                                + " max by (cluster, namespace, job) (abs(" + name(HandoverMeter.CLOCK_ERROR)
                                + ")) > 1",
                        "1m",
                        "warning",
                        "the clocks of the nodes differ by {{ $value | humanizeDuration }}, and it is not known which "
                                + "one is right",
                        "Check the time synchronisation of each host. See docs/operations/runbook.md#clocks"),
                new Alert(
                        "HandoverCriticalRisk",
                        "One failure would lose data or stop the service.",
                        "max by (cluster, namespace, job) (" + name(HandoverMeter.RISKS)
                                + "{severity=\"critical\"}) > 0",
                        "30m",
                        "warning",
                        "{{ $value }} critical risks: one failure would lose data or stop the service",
                        "Run 'ha-admin risks', which names the risks and their remedies. See "
                                + "docs/operations/prevention.md#risks"),
                new Alert(
                        "HandoverEventsDropped",
                        "Events were dropped in the last ten minutes, because their listeners are too slow.",
                        "increase(" + name(HandoverMeter.DROPPED_EVENTS) + "[10m]) > 0",
                        "0s",
                        "warning",
                        "listeners on {{ $labels.node }} are too slow, events were dropped",
                        "Make the listeners of 'HaNode.events()' faster, or let them only pass each event on."
                                + " See docs/operations/monitor.md#events"));
    }

    /**
     * The windows of the nodes, for the events of all nodes together. One node has to see three bad events. With a low
     * target, a rate would need more than all events to be bad, so 90 % are enough.
     */
    private static String burns(String rate, String longWindow, String shortWindow) {
        String by = " by (cluster, namespace, job, budget) ";
        String all = name(HandoverMeter.BUDGET_EVENTS);
        String bad = all + "{outcome=\"bad\"}";
        String exceeds = "sum" + by + "(increase(" + bad + "[%1$s])) / sum" + by + "(increase(" + all + "[%1$s])) > "
                + "clamp_max(" + rate + " * (1 - max" + by + "(" + name(HandoverMeter.BUDGET_TARGET) + ")), 0.9)";
        return "(" + exceeds.formatted(longWindow) + " and " + exceeds.formatted(shortWindow) + " and max" + by
                + "(increase(" + bad + "[" + longWindow + "])) > 2.5)";
    }

    /** One value for each group, which a failover does not interrupt. The copy of a follower may be old. */
    private static String ofLeader(String value) {
        return "max by (cluster, namespace, job, group) (" + value + " and " + name(HandoverMeter.SERVES) + " == 1)";
    }

    static String rules() {
        StringBuilder out =
                new StringBuilder("# Generated from PrometheusFiles. docs/reference/alerts.md describes the alerts.\n"
                        + "groups:\n  - name: handover\n    rules:\n");
        for (Alert alert : alerts()) {
            out.append("      - alert: ").append(alert.name).append('\n');
            out.append("        expr: ").append(alert.expression).append('\n');
            out.append("        for: ").append(alert.lasting).append('\n');
            out.append("        labels:\n          severity: ")
                    .append(alert.severity)
                    .append('\n');
            out.append("        annotations:\n");
            out.append("          summary: ").append(quoted(alert.summary)).append('\n');
            out.append("          remedy: ").append(quoted(alert.remedy)).append('\n');
        }
        return out.toString();
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\"", "\\\"") + "\"";
    }
}
