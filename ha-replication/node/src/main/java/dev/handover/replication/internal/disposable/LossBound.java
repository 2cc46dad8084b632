package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.Role;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.replication.internal.context.GroupExtension.Intake;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what a group loses if all its members are killed (D6): a leader accepts commands only while the archive has
 * everything that was committed a store lease ago, or its rows do. Followers keep the times, too, so a new leader gains
 * none. Belongs to the event loop.
 */
final class LossBound {
    /** Time for noticing an uploader that has failed, and for the next one's work. A shorter lease does not count. */
    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(14);
    /** Commits within this time share a {@link Slice}. The bound also leaves it for the last accepted commands. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** For how long this leader asks the members to replace it. */
    private static final long ASKING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_DOUBLINGS = 5;

    /** Entries that were committed at about the same time. */
    private static final class Slice {
        final long sinceNanos;
        long lastIndex;

        Slice(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final Replica replica;
    private final ArchiveExtension archive;
    private final UploadProgress progress;
    private final ArchiveSettings settings;
    private final long boundNanos;
    private final long holdNanos;
    private final Deque<Slice> slices = new ArrayDeque<>();

    private @Nullable UUID lineage;
    private long lastIndex;
    /** The archive must have the entries up to this one. */
    private long dueIndex;

    /** The first epoch of the leaders that have written through until now (L5); 0 if the present one does not. */
    private long rowsSince;
    /** All later entries have been written through. */
    private long beforeRows;

    private Intake intake = Intake.OPEN;
    private long heldSinceNanos;
    private long askedNanos;
    private volatile long gaveWayNanos;
    /** How often this replica has given way since the archive was last in time. */
    private int attempts;

    LossBound(Replica replica, ArchiveExtension archive) {
        this.replica = replica;
        this.archive = archive;
        progress = archive.progress(replica.group());
        NodeOptions options = replica.node().options();
        settings = Objects.requireNonNull(options.persistence().primary(), "archive");
        boundNanos = Math.max(
                options.topology().storeLease().toNanos(),
                MIN_NANOS + settings.interval().toNanos());
        holdNanos = options.timeouts().command().toNanos() / 2;
        gaveWayNanos = replica.environment().nanoTime() - boundNanos;
    }

    void committed(List<LogEntry> entries) {
        long nowNanos = replica.nowNanos();
        followHistory();
        if (entries.get(0).index() > lastIndex + 1) { // the age of what a snapshot has is unknown
            dueIndex = entries.get(0).index() - 1;
            beforeRows = rowsSince == 1 ? 0 : entries.get(0).index() - 1;
        }
        lastIndex = entries.get(entries.size() - 1).index();
        if (entries.get(0).epoch() < rowsSince) {
            beforeRows = lastIndex;
        }
        progress.writtenThroughAfter(writtenThroughAfter());
        if (replica.news().reportedRole() == Role.LEARNER) { // and so is that of entries with which it catches up
            dueIndex = replica.driver().commitIndex();
        }
        if (!replica.standing().role().leads()) {
            intake = Intake.OPEN;
        }
        Slice last = slices.peekLast();
        if (last == null || nowNanos - last.sinceNanos >= SLICE_NANOS) {
            last = new Slice(nowNanos);
            slices.add(last);
        }
        last.lastIndex = lastIndex;
        expire(nowNanos);
    }

    /** The archive of a new history begins with that history, so nothing is late yet. */
    private void followHistory() {
        UUID present = replica.lineage();
        if (lineage != null && !lineage.equals(present)) {
            slices.clear();
            dueIndex = 0;
            lastIndex = replica.board().commitIndex();
        }
        lineage = present;
        Configuration known = replica.standing().configuration();
        long since = known != null && WriteThroughIds.always(known.leader()) ? WriteThroughIds.unbrokenSince(known) : 0;
        if (since != rowsSince) {
            rowsSince = since;
            beforeRows = lastIndex;
        }
    }

    private long writtenThroughAfter() {
        return rowsSince == 0 ? Long.MAX_VALUE : beforeRows;
    }

    /** D6: returns whether the archive lacks an entry that is older than the bound, and that no row has. */
    private boolean isLate() {
        return restorableTo() < Math.min(dueIndex, writtenThroughAfter());
    }

    private void expire(long nowNanos) {
        while (!slices.isEmpty() && nowNanos - slices.getFirst().sinceNanos >= boundNanos - SLICE_NANOS) {
            dueIndex = Math.max(dueIndex, slices.removeFirst().lastIndex);
        }
    }

    private long restorableTo() {
        UUID own = lineage;
        return own == null ? 0 : progress.recoverableTo(own);
    }

    /** Commands first wait, because a new leader may only have to look at the archive. */
    Intake intake(long nowNanos) {
        followHistory();
        expire(nowNanos);
        if (!isLate()) {
            attempts = 0;
            intake = Intake.OPEN;
            return intake;
        }
        if (intake == Intake.OPEN) {
            intake = Intake.HELD;
            heldSinceNanos = nowNanos;
            askedNanos = nowNanos + SLICE_NANOS; // a new leader's status does not show its configuration yet
        } else if (intake == Intake.HELD && nowNanos - heldSinceNanos >= holdNanos) {
            intake = Intake.CLOSED;
        }
        if (nowNanos - askedNanos >= 0) {
            askedNanos = nowNanos + SLICE_NANOS;
            if (!problem().isEmpty()) {
                giveWay(nowNanos);
            }
        }
        return intake;
    }

    /** Another member may reach the archive. If none does, the leadership moves ever more seldom. */
    private void giveWay(long nowNanos) {
        if (nowNanos - gaveWayNanos >= boundNanos << Math.min(attempts, MAX_DOUBLINGS)
                && replica.storeProblem() == null) {
            gaveWayNanos = nowNanos;
            attempts++;
        }
    }

    /** L7: returns whether a member that can use the table should take over. Any thread. */
    boolean givesWay(long nowNanos) {
        return nowNanos - gaveWayNanos < ASKING_NANOS;
    }

    /** The archive's status reports a silent store later than the shortest bound ends. */
    String problem() {
        String reported =
                archive.status(replica.group()).map(ArchiveStatus::problem).orElse("");
        return reported.isEmpty() && progress.isStoreAway()
                ? "it has not answered for some seconds. Check this node's connection, and locks on the table"
                : reported;
    }

    /** Only members follow the archive's progress. */
    String backlog() {
        followHistory();
        expire(replica.nowNanos());
        return replica.standing().isInSync(replica.self()) && isLate() ? explained() : "";
    }

    private String explained() {
        String problem = problem();
        return "the archive " + settings.store().location() + " lacks changes that are older than "
                + TimeUnit.NANOSECONDS.toSeconds(boundNanos)
                + " s, and more would be lost if all instances were killed."
                + " Keep the instances running; writes continue when it has caught up. "
                + (problem.isEmpty() ? "It is slow, or this node has only begun to use it" : "Cause: " + problem);
    }
}
