package dev.handover.simulation;

import java.util.List;

/** The rules of disposable groups, weakened, and the fixes by which their waits end, taken back. */
final class DisposableMutations {

    static final List<NodeMutation> ALL = List.of(
            NodeMutation.of(
                    "d1-lease-never-ends", CutOffInstances.class, "Quorum", "|| state.now >= storeLeaseEndNanos()", ""),
            NodeMutation.of(
                    "d1-lease-without-commit",
                    CutOffInstances.class,
                    "DisposableExtension",
                    "lease.read(now, begunNanos, committedNanos);",
                    "lease.read(now, begunNanos, begunNanos);"),
            NodeMutation.of(
                    "d2-no-notice",
                    KilledMembers.class,
                    "RestartRules",
                    "group.withNotice(number, new Notice(0, null))",
                    "null"),
            NodeMutation.of(
                    "d3-no-objection",
                    CutOffInstances.class,
                    "StoreLeaseRenewal",
                    "register.offer(RestartRules.object(replica.self()));",
                    ""),
            NodeMutation.of(
                    "d4-short-wait",
                    CutOffInstances.class,
                    "Guarantees",
                    "withDrift(storeLeaseNanos) + trust;",
                    "storeLeaseNanos / 2;"),
            NodeMutation.of(
                            "d5-closed-before-archived",
                            Scaling.class,
                            "GroupClosing",
                            "completeArchive(last, committed, deadline);",
                            "true;")
                    .and("ArchiveExtension", "archiver.finish(", "if (false) archiver.finish("),
            NodeMutation.of(
                    "d8-read-lease-outlasts-the-history",
                    CutOffInstances.class,
                    "BorrowedLease",
                    "request.sentNanos + durationNanos",
                    "request.sentNanos + durationNanos + 100_000_000_000L"),
            NodeMutation.of("d5-never-closed", Scaling.class, "RestartRules", "group.closedAt(index)", "null"),
            NodeMutation.of(
                    "d2-leader-without-database-counts",
                    LostDatabase.class,
                    "GroupRestart",
                    "(known == null || isAnyAnnounced(known))",
                    "true"),
            NodeMutation.of(
                    "d6-no-bound",
                    StuckArchive.class,
                    "LossBound",
                    "restorableTo() < Math.min(dueIndex, writtenThroughAfter())",
                    "false"),
            NodeMutation.of(
                            "d6-newcomer-gains-time",
                            StuckArchive.class,
                            "LossBound",
                            "dueIndex = replica.driver().commitIndex();",
                            "")
                    .and("LossBound", "dueIndex = entries.get(0).index() - 1;", ""),
            NodeMutation.of(
                    "d6-new-standby-gains-time",
                    StuckArchive.class,
                    "LossBound",
                    "replica.news().reportedRole()",
                    "replica.standing().role()"),
            NodeMutation.of("d6-leader-stays", StuckArchive.class, "LossBound", "giveWay(nowNanos);", ""),
            NodeMutation.of(
                    "d7-no-check", UnseenRemoval.class, "disposable/StoreLeaseRenewal", "rollback.begin();", ""),
            NodeMutation.of(
                    "d11-leader-stays",
                    SplitNetwork.class,
                    "disposable/StoreLeaseRenewal",
                    "&& !stepDown.leavesNotice(now)",
                    ""),
            NodeMutation.of(
                    "d11-partners-stay",
                    SplitNetwork.class,
                    "MinorityStepDown",
                    "new Event.GiveWay(true)",
                    "new Event.GiveWay(false)"),
            NodeMutation.of(
                            "d11-gives-way-at-a-loss",
                            SplitNetwork.class,
                            "MinorityStepDown",
                            "|| !isAllStored(stored)",
                            "")
                    .and("MinorityStepDown", "longWaitNanos(now) / 2", "Long.MAX_VALUE"),
            NodeMutation.of("d12-wait-begins-again", CrashLoop.class, "DisposableExtension", "waits.advance();", ""),
            NodeMutation.of(
                    "d12-parallel-waits-add-up",
                    CrashLoop.class,
                    "WaitRecord",
                    "next.merge(id, age, Math::max)",
                    "next.merge(id, age, (stored, own) -> stored + 2_000_000_000L)"),
            NodeMutation.of(
                    "d12-age-of-another-notice",
                    CrashLoop.class,
                    "NoticeWaits",
                    "stored.nonce().getLeastSignificantBits(), number);",
                    "stored.lineage().getLeastSignificantBits(), 0);"),
            NodeMutation.of(
                    "l1-commit-without-database",
                    LoneInstance.class,
                    "RowWriter",
                    "batch.entries().size() - 1).index();",
                    "batch.entries().size() - 1).index();"
                            + " replica.post(new Event.WrittenThrough(batch.epoch(), last, false));"),
            NodeMutation.of("l1-long-lease", LoneInstance.class, "Quorum", "through.hasShortLease() ?", "false ?"),
            NodeMutation.of(
                    "l2-mark-before-complete", LoneInstance.class, "Inheritance", "reached.reaches(last);", "true;"),
            NodeMutation.of(
                    "l2-deleted-before-archived",
                    LoneInstance.class,
                    "RowWriter",
                    "hasState ? restorableTo(present) : stored",
                    "stored"),
            NodeMutation.of(
                    "l3-mark-outlasts-admission",
                    LoneInstance.class,
                    "RestartAttempt",
                    "&& WriteThroughIds.appliesTo(stored)",
                    ""),
            NodeMutation.of(
                    "l3-ends-with-proposal",
                    LoneInstance.class,
                    "Quorum",
                    "through.follow(group.configuration,",
                    "through.follow(agent.proposal() == null ? group.configuration : agent.proposal(),"),
            NodeMutation.of(
                    "l4-no-wait",
                    LoneInstance.class,
                    "Guarantees",
                    "withDrift(durability().loneLeaseNanos()) + trust;",
                    "0;"),
            NodeMutation.of(
                    "l4-entries-ignored",
                    LoneInstance.class,
                    "Inheritance",
                    "batches = rows.sound(lineage);",
                    "batches = List.of();"),
            NodeMutation.of(
                    "l5-partner-is-enough",
                    WrittenThrough.class,
                    "protocol/internal/WriteThrough",
                    "!WriteThroughIds.appliesTo(stored)",
                    "stored.inSync().size() > 1"),
            NodeMutation.of(
                    "l5-own-mark-only",
                    WrittenThrough.class,
                    "WriteThroughRows",
                    "WriteThroughIds.unbrokenSince(stored)",
                    "stored.epoch()"),
            NodeMutation.of(
                    "l5-no-wait-for-the-long-lease",
                    WrittenThrough.class,
                    "Guarantees",
                    "withDrift(storeLeaseNanos) + readTrustNanos(readLeaseNanos);",
                    "storeLeaseNanos / 2;"),
            NodeMutation.of(
                    "l7-leader-stays", LostDatabase.class, "RowWriter", "if (table.canStore()) {", "if (false) {"),
            NodeMutation.of(
                    "r31-leader-stays",
                    LostDatabase.class,
                    "ReplicaProtocol",
                    "failover.replaceLeaderWithoutStore();",
                    ""),
            NodeMutation.of(
                    "r31-any-target",
                    LostDatabase.class,
                    "TransferTargets",
                    "&& !state.withoutStore.contains(member.node())",
                    ""),
            NodeMutation.of(
                    "member-leaves-in-outage",
                    DatabaseOutage.class,
                    "OrderlyStop",
                    "Math.max(deadlineNanos, heirDeadlineNanos)",
                    "deadlineNanos"),
            NodeMutation.of(
                    "join-leaves-after-time-out",
                    ImpatientCallers.class,
                    "shared/SharedState",
                    "if (!node.isDisposable()) {",
                    "{"),
            NodeMutation.of(
                    "join-ends-before-long-lease",
                    ImpatientCallers.class,
                    "shared/SharedClient",
                    "host.restartDelay()",
                    "Duration.ZERO"),
            NodeMutation.of(
                    "join-begins-wait-again",
                    ImpatientCallers.class,
                    "DisposableExtension",
                    "waits.left(replica.group());",
                    "waits.rolledBack();"),
            NodeMutation.of(
                    "join-finds-failed-log",
                    ImpatientCallers.class,
                    "DisposableExtension",
                    "discard(replica.group());",
                    "if (false) discard(replica.group());"));

    private DisposableMutations() {}
}
