# Generated from PrometheusFiles. docs/reference/alerts.md describes the alerts.
groups:
  - name: handover
    rules:
      - alert: HandoverReplicaFaulted
        expr: handover_faulted == 1
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.group }} on {{ $labels.node }} has stopped itself"
          remedy: "Read the node's log, which names the cause and the remedy. See docs/operations/runbook.md#messages"
      - alert: HandoverReplicasDiffer
        expr: increase(handover_replicas_differ_findings_total[1h]) > 0 or (handover_replicas_differ_findings_total > 0 unless last_over_time(handover_replicas_differ_findings_total[1d] offset 1h))
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "replicas of {{ $labels.group }} differ, as its leader {{ $labels.node }} has found"
          remedy: "Read the leader's log, which names the replicas and the entries. See docs/operations/runbook.md#replicas-that-differ"
      - alert: HandoverSnapshotsFailing
        expr: (increase(handover_snapshots_steps_total{step="taking_failed"}[15m]) >= 2 unless ignoring (step) increase(handover_snapshots_steps_total{step="taken"}[15m]) > 0) or (increase(handover_snapshots_steps_total{step="taking_failed"}[3h]) >= 2 unless ignoring (step) increase(handover_snapshots_steps_total{step="taken"}[3h]) > 0)
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "snapshots of {{ $labels.group }} keep failing on {{ $labels.node }}, so its log grows"
          remedy: "Read the node's log, which has the exception. See docs/operations/runbook.md#snapshots-keep-failing"
      - alert: HandoverLeaderStalled
        expr: handover_stalled == 1
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.group }} can commit nothing: its leader {{ $labels.node }} waits for a replica that does not answer, its disk, the database or the archive"
          remedy: "The leader's log says what has to come back. Restart nothing before, because a starting node needs the configuration store. See docs/operations/runbook.md#a-group-does-not-serve"
      - alert: HandoverNoLeader
        expr: max by (group) (max by (cluster, namespace, job, group) (last_over_time(handover_leads[1d])) * 0 unless max by (cluster, namespace, job, group) (handover_leads == 1) unless max by (cluster, namespace, job, group) (handover_stalled == 1) unless max by (cluster, namespace, job, group) (handover_site_leads == 0 and handover_site_age_seconds < 10) unless max by (cluster, namespace, job, group) (handover_site_other_leads == 1) unless max by (cluster, namespace, job, group) (last_over_time(handover_job_removed[5m]) == 1))
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "nobody leads {{ $labels.group }}"
          remedy: "Run 'ha-admin status'. Start an in-sync node, or bring the configuration store or the other site back. See docs/operations/runbook.md#a-group-does-not-serve"
      - alert: HandoverWritesRefused
        expr: (handover_redundancy and handover_leads == 1) == 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.group }} has fewer copies than minInSync: writes are refused"
          remedy: "Bring a missing node back. See docs/operations/runbook.md#a-group-does-not-serve"
      - alert: HandoverLastCopy
        expr: (handover_redundancy and handover_leads == 1) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.group }} has one copy left, on {{ $labels.node }}"
          remedy: "Bring a missing node back. Do not restart the last one. See docs/operations/runbook.md#a-node-is-missing"
      - alert: HandoverReducedRedundancy
        expr: (handover_redundancy and handover_leads == 1) == 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a node is missing in {{ $labels.group }}"
          remedy: "Bring the node back, or remove it for good. See docs/operations/runbook.md#a-node-is-missing"
      - alert: HandoverFollowerLags
        expr: handover_follower_lag_entries > 10000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a follower of {{ $labels.group }} has been 10,000 entries behind for five minutes"
          remedy: "Check the follower's disk and network. See docs/operations/runbook.md#slow-nodes"
      - alert: HandoverNothingLive
        expr: handover_switch_nothing_live == 1
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} sees no instance of the live colour"
          remedy: "Start one, or switch to another colour. See docs/operations/runbook.md#nothing-is-live"
      - alert: HandoverStandIn
        expr: handover_switch_stand_in == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} sees a stand-in for the wanted version"
          remedy: "Start the wanted version, or keep the stand-in. See docs/operations/runbook.md#a-version-stands-in"
      - alert: HandoverReleaseWorse
        expr: handover_switch_worse == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.service }} {{ $labels.version }} on {{ $labels.colour }} is worse than the version before it"
          remedy: "Release a fix, or go back with ha-admin switch --back. See docs/operations/runbook.md#a-release-is-worse"
      - alert: HandoverNodeSlow
        expr: handover_slow == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} has counted as slow for a quarter of an hour"
          remedy: "Read the reason on the node's operations page or in its log. See docs/operations/runbook.md#slow-nodes"
      - alert: HandoverStoreUnreachable
        expr: handover_store_reachable == 0
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} does not reach the configuration store, or is refused by it"
          remedy: "Bring the database, the missing voters or ZooKeeper back, and restart nothing else. If the node is refused, correct the credentials that its log names. See docs/operations/runbook.md#the-database-does-not-answer, docs/operations/runbook.md#voters-are-missing or docs/operations/zookeeper.md"
      - alert: HandoverStoreRolledBack
        expr: handover_store_rolled_back == 1
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "the configuration store has an older state of {{ $labels.group }} than {{ $labels.node }} has seen"
          remedy: "Start no further node. Give the database or ZooKeeper its newest data back. See docs/operations/runbook.md#the-database-was-restored or docs/operations/zookeeper.md#zookeeper-is-lost-or-restored"
      - alert: HandoverWritesMayBeLost
        expr: handover_loss_age_seconds < 3600
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "acknowledged writes may be lost, as {{ $labels.node }} reports"
          remedy: "ha-admin proofs names the group and the time of its state. Check the writes after that time. See docs/start/guarantees.md#what-a-failure-loses"
      - alert: HandoverVotersLost
        expr: min by (cluster, namespace, job) (2 * handover_voters_missing_voters - handover_voters) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "most voters are missing: failovers wait, and groups write while all their nodes in sync run"
          remedy: "Start the missing voters, and restart nothing else. The operations page names them. See docs/operations/runbook.md#voters-are-missing"
      - alert: HandoverVoterMissing
        expr: max by (cluster, namespace, job) (2 * handover_voters_missing_voters - handover_voters) >= -1 and max by (cluster, namespace, job) (handover_voters_missing_voters) > 0 unless min by (cluster, namespace, job) (2 * handover_voters_missing_voters - handover_voters) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the loss of another voter stops failovers"
          remedy: "Start the missing voters, or name other nodes in their place. The operations page names them. See docs/operations/runbook.md#voters-are-missing"
      - alert: HandoverArchiveBehind
        expr: min by (cluster, namespace, job, group) (handover_archive_age_seconds) > 60 unless min by (cluster, namespace, job, group) (handover_archive_age_seconds) <= 60 + max by (cluster, namespace, job, group) (handover_archive_interval_seconds)
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "the newest entries of {{ $labels.group }} are not archived"
          remedy: "Read the reason in the log of the node that uploads. See docs/operations/runbook.md#the-archive-is-behind"
      - alert: HandoverArchiveDamaged
        expr: max by (cluster, namespace, job, group) (handover_archive_damaged_objects) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "objects of the archive of {{ $labels.group }} were deleted or damaged"
          remedy: "Find out what deletes or changes them. See docs/operations/runbook.md#the-archive-is-damaged"
      - alert: HandoverArchiveShared
        expr: max by (cluster, namespace, job, group) (handover_archive_shared) > 0
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "another cluster archives {{ $labels.group }} in the same place"
          remedy: "Give one of the two clusters its own archive. See docs/operations/runbook.md#two-clusters-in-one-archive"
      - alert: HandoverOutboxNearlyFull
        expr: max by (cluster, namespace, job, group) (handover_outbox_size_bytes / handover_outbox_capacity_bytes and handover_leads == 1) > 0.8
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "the outbox of {{ $labels.group }} is {{ $value | humanizePercentage }} full, and rejects commands when it is full"
          remedy: "The leader's log says why its sender fails. Bring the receiver back, or make the sender faster. See docs/operations/runbook.md#an-outbox-does-not-deliver"
      - alert: HandoverJobOverdue
        expr: max by (cluster, namespace, job, leadership, method) (handover_job_overdue_seconds) > 600
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.method }} is overdue by {{ $value | humanizeDuration }}"
          remedy: "The job has no leader, its last run hangs, or its scheduler is busy. See docs/operations/runbook.md#a-job-does-not-run"
      - alert: HandoverJobFailed
        expr: max by (cluster, namespace, job, leadership, method) (handover_job_consecutive_failures) > 0 unless max by (cluster, namespace, job, leadership, method) (handover_job_paused) == 1
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "the last run of {{ $labels.method }} has failed"
          remedy: "The operations page and 'ha-admin job list' show the error. See docs/operations/runbook.md#a-job-does-not-run"
      - alert: HandoverJobPaused
        expr: max by (cluster, namespace, job, leadership, method) (handover_job_paused) == 1
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.method }} has been paused for a day"
          remedy: "Resume it with 'ha-admin job resume'. See docs/operations/runbook.md#a-job-does-not-run"
      - alert: HandoverOutboxLate
        expr: max by (cluster, namespace, job, group) (handover_outbox_age_seconds and handover_leads == 1) > 300
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "the oldest message in the outbox of {{ $labels.group }} has waited for {{ $value | humanizeDuration }}"
          remedy: "The leader's log says why its sender fails. See docs/operations/runbook.md#an-outbox-does-not-deliver"
      - alert: HandoverSharedStateNearlyFull
        expr: max by (cluster, namespace, job, group) (handover_shared_size_bytes / handover_shared_capacity_bytes and handover_leads == 1) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the shared state {{ $labels.group }} is {{ $value | humanizePercentage }} full, and refuses writes when it is full"
          remedy: "Remove entries, give them a time to live, or give all instances more memory (-Xmx). The operations page names the largest maps. See docs/operations/runbook.md#shared-state-is-nearly-full"
      - alert: HandoverBreakerSwitched
        expr: max by (cluster, namespace, job) (handover_breaker_switch_age_seconds) > 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a breaker has been switched for a day"
          remedy: "Find it with 'ha-admin guard list', and resume it or give the switch an end. See docs/operations/runbook.md#a-breaker-must-be-opened-or-disabled"
      - alert: HandoverGuardRefuses
        expr: count by (cluster, namespace, job, name) (max by (cluster, namespace, job, instance, name) (resilience4j_circuitbreaker_state{state=~"open|half_open"} == 1 or resilience4j_bulkhead_available_concurrent_calls == 0) and on (job, instance, name) handover_guard_given_up_calls)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "guard {{ $labels.name }} stays open or full on {{ $value }} of its instances"
          remedy: "Check the service that the guard calls, and give its client a time-out. See docs/operations/runbook.md#a-guard-refuses-calls"
      - alert: HandoverFlapping
        expr: increase(handover_configuration_failures_changes_total[10m]) > 10
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} changes leader or in-sync set again and again"
          remedy: "Check the node that is removed each time. See docs/operations/runbook.md#the-in-sync-set-keeps-changing"
      - alert: HandoverPartitionsUnsettled
        expr: handover_partitions_settled == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "partitions {{ $labels.partitions }} have not come to rest for a quarter of an hour, as {{ $labels.node }} sees it"
          remedy: "Read the 'PartitionBalance' events in the log. Bring an awaited instance back. If partitions move back and forth, give all instances the same weights and zones. See docs/guides/partitions.md#monitor-the-balance"
      - alert: HandoverProofMissing
        expr: min by (cluster, namespace, job, failure) (handover_proof_good) == 0 unless on (cluster, namespace, job) max by (cluster, namespace, job) (handover_site_leads) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the last proof of surviving '{{ $labels.failure }}' is too old (90 days, or handover.continuity.max-proof-age), or missed its target"
          remedy: "Run a drill, or find out what took so long. See docs/operations/prevention.md#drills"
      - alert: HandoverSiteBehind
        expr: max by (cluster, namespace, job, group) (handover_site_leads >= 0) unless max by (cluster, namespace, job, group) (handover_site_age_seconds <= 60)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the following site has no recent copy of {{ $labels.group }}"
          remedy: "Run 'ha-admin site status' on both sites. See docs/operations/second-site.md#while-a-site-follows"
      - alert: HandoverSiteBlocked
        expr: max by (cluster, namespace, job, group) (handover_site_blocked) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.group }} is not copied between the sites, or its switch has not ended"
          remedy: "Run 'ha-admin site status', which names the remedy. See docs/operations/second-site.md#when-something-else-fails"
      - alert: HandoverBudgetBurns
        expr: (sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[1h])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[1h])) > clamp_max(14.4 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[5m])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[5m])) > clamp_max(14.4 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and max by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[1h])) > 2.5) or (sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[6h])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[6h])) > clamp_max(6 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[30m])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[30m])) > clamp_max(6 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and max by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[6h])) > 2.5)
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "the error budget {{ $labels.budget }} burns quickly"
          remedy: "Look at the open incidents on the operations page. See docs/operations/prevention.md#error-budgets"
      - alert: HandoverBudgetDrains
        expr: (sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[1d])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[1d])) > clamp_max(3 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[2h])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[2h])) > clamp_max(3 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and max by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[1d])) > 2.5) or (sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[3d])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[3d])) > clamp_max(1 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[6h])) / sum by (cluster, namespace, job, budget) (increase(handover_budget_events_total[6h])) > clamp_max(1 * (1 - max by (cluster, namespace, job, budget) (handover_budget_target)), 0.9) and max by (cluster, namespace, job, budget) (increase(handover_budget_events_total{outcome="bad"}[3d])) > 2.5)
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "the error budget {{ $labels.budget }} will not last for 30 days"
          remedy: "Find the cause of the errors before the next change. See docs/operations/prevention.md#error-budgets"
      - alert: HandoverActionBlocked
        expr: max by (cluster, namespace, job) (handover_actions_blocked) > 0
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: "an action of the application had no effect twice, and no longer runs"
          remedy: "'ha-admin proofs' names the action. Find the cause, then run 'ha-admin drills acknowledge'. See docs/operations/prevention.md#actions"
      - alert: HandoverClockWrong
        expr: abs(handover_clock_error_seconds) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the clock of {{ $labels.node }} is wrong by {{ $value | humanizeDuration }}"
          remedy: "Check its time synchronisation with 'timedatectl' or 'chronyc tracking'. See docs/operations/runbook.md#clocks"
      - alert: HandoverClocksDiffer
        expr: max by (cluster, namespace, job) (handover_clock_spread_seconds) > 1 unless max by (cluster, namespace, job) (abs(handover_clock_error_seconds)) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the clocks of the nodes differ by {{ $value | humanizeDuration }}, and it is not known which one is right"
          remedy: "Check the time synchronisation of each host. See docs/operations/runbook.md#clocks"
      - alert: HandoverCriticalRisk
        expr: max by (cluster, namespace, job) (handover_risks{severity="critical"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} critical risks: one failure would lose data or stop the service"
          remedy: "Run 'ha-admin risks', which names the risks and their remedies. See docs/operations/prevention.md#risks"
      - alert: HandoverEventsDropped
        expr: increase(handover_events_dropped_events_total[10m]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: "listeners on {{ $labels.node }} are too slow, events were dropped"
          remedy: "Make the listeners of 'HaNode.events()' faster, or let them only pass each event on. See docs/operations/monitor.md#events"
