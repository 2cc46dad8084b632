package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.replication.GroupStatus;
import dev.handover.testkit.internal.memory.TestNodes;
import java.util.List;

/** After the faults, the archive catches up, has every state, and can be verified. */
final class ArchiveWorkload implements Workload {

    private final World world;

    /** Whether a node has shortened its log while it was out of sync. */
    private boolean shortenedOutOfSync;

    /** Whether a gap has followed, at which no other node that was running and in sync had the missing entries. */
    private boolean entriesWereGone;

    private ArchiveWorkload(World world) {
        this.world = world;
    }

    /** Gives the world an archive, and returns the writes by which a loss is measured. */
    static LedgerWorkload addTo(World world) {
        world.leadingSite().archive = new ArchiveVolume(world);
        LedgerWorkload ledger = new LedgerWorkload(world);
        world.workloads.add(ledger);
        world.workloads.add(new ArchiveWorkload(world));
        return ledger;
    }

    static List<ArchiveStatus> statuses(World world, GroupId group) {
        return world.running().stream()
                .flatMap(instance -> instance.node.archiveStatus(group).stream())
                .toList();
    }

    static long commitIndex(World world, GroupId group) {
        return world.running().stream()
                .mapToLong(instance -> instance.node.status(group).orElseThrow().commitIndex())
                .max()
                .orElseThrow();
    }

    /** Waits until a node that uploads reports this entry as archived and restorable. */
    static void awaitArchived(World world, GroupId group, long index) {
        world.await(
                World.RECOVERY,
                () -> "entry " + index + " is archived: " + statuses(world, group),
                () -> statuses(world, group).stream()
                        .anyMatch(status -> status.uploads()
                                && status.archivedIndex() >= index
                                && status.restorableSince() != null
                                && status.problem().isEmpty()));
    }

    @Override
    public GroupId group() {
        return world.groups.first();
    }

    @Override
    public void startOn(Instance instance) {
        instance.node.events().subscribe(event -> {
            if (event instanceof HaEvent.Snapshot snapshot && snapshot.step() != HaEvent.SnapshotStep.SENT) {
                GroupStatus status = instance.node.status(snapshot.group()).orElse(null);
                shortenedOutOfSync |= snapshot.step() == HaEvent.SnapshotStep.RECEIVED
                        || status != null
                                && status.configuration() != null
                                && !status.configuration().isInSync(status.self());
            } else if (event instanceof HaEvent.Archive gap && gap.step() == HaEvent.ArchiveStep.GAP) {
                entriesWereGone |= shortenedOutOfSync
                        && world.running().stream().noneMatch(other -> canUpload(other, gap.group(), gap.index() + 1));
            }
        });
    }

    private static boolean canUpload(Instance instance, GroupId group, long index) {
        GroupStatus status = instance.node.status(group).orElse(null);
        return status != null
                && status.fault() == null
                && status.configuration() != null
                && status.configuration().isInSync(status.self())
                && TestNodes.firstIndex(instance.node, group) <= index;
    }

    @Override
    public void checkAtEnd() {
        Site site = world.leadingSite();
        for (GroupId group : world.groups) {
            long committed = commitIndex(world, group);
            awaitArchived(world, group, committed);
            new Shell(world, site.machines.get(0)).run(session -> {
                try (ArchiveStore store = site.archive.open(session.process);
                        ConfigurationStore voters = session.connect()) {
                    ArchiveVerification.Report report =
                            ArchiveVerification.verify(store, site.archive.keys, group, progress -> {});
                    world.check(
                            report.problems().stream().allMatch(this::isExcusedGap),
                            () -> "the archive is not sound: " + report);
                    checkStates(
                            RestoreHistory.list(store, site.archive.keys, group, voters)
                                    .get(0),
                            committed);
                    return report;
                }
            });
        }
    }

    /** A node keeps no log for the archive while it is out of sync, or its disk is full. */
    private boolean mayHaveGap() {
        return entriesWereGone || world.counts.of("full disk") > 0;
    }

    private boolean isExcusedGap(ArchiveVerification.Problem problem) {
        return mayHaveGap()
                && problem.finding() == ArchiveVerification.Finding.MISSING
                && problem.name().endsWith("/log/");
    }

    private void checkStates(RestoreHistory history, long committed) {
        List<RestoreHistory.States> states = history.states();
        world.check(
                !states.isEmpty() && states.get(states.size() - 1).to() >= committed,
                () -> "entry " + committed + " is reported as archived, but cannot be restored: " + history);
        world.check(states.size() == 1 || mayHaveGap(), () -> "the archive has a gap: " + history);
    }
}
