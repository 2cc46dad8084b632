package dev.handover.archive;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.reader.RestoreDirectory;
import dev.handover.archive.internal.reader.RestoreLog;
import dev.handover.archive.internal.reader.RestoreMeter;
import dev.handover.archive.internal.reader.RestoreObjects;
import dev.handover.archive.internal.reader.RestorePoint;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.SpareSetting;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.NewHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Describes what a {@link Restore} will do. Nothing is changed before {@link #carryOut}, which can be repeated if it
 * was interrupted. Blocks; not thread-safe.
 */
public final class RestorePlan {
    /** Prefix of the reason in the first configuration of a restored group. */
    static final String RESTORED = ArchivedState.RESTORED;

    private final Restore restore;
    private final RestorePoint point;
    private final NewHistory history;
    private final NodeId node;
    private final FirstEpoch firstEpoch;
    private final String otherSite;
    private final RestoreLoss loss;
    private final List<RestoreHistory> later;

    RestorePlan(
            Restore restore,
            RestorePoint point,
            NewHistory history,
            NodeId node,
            FirstEpoch firstEpoch,
            String otherSite,
            RestoreLoss loss,
            List<RestoreHistory> later) {
        this.restore = restore;
        this.point = point;
        this.history = history;
        this.node = node;
        this.firstEpoch = firstEpoch;
        this.otherSite = otherSite;
        this.loss = loss;
        this.later = later;
    }

    /** Returns the group. */
    public GroupId group() {
        return restore.group();
    }

    /** Returns the history that the state comes from. The restored group begins a new one. */
    public UUID lineage() {
        return point.history().lineage();
    }

    /** Returns the node whose data directory is created, and which has to start first. */
    public NodeId node() {
        return node;
    }

    /** Returns the state that is restored, and what is lost. */
    public RestoreLoss loss() {
        return loss;
    }

    /**
     * Returns the other histories of the group that have later states by the log's time, or that another cluster wrote
     * at the same time. Empty if an older state was asked for. {@link Restore#history} selects another history.
     */
    public List<RestoreHistory> later() {
        return later;
    }

    /**
     * Returns what should be checked before {@link #carryOut}, each with its reason and remedy; empty if there is
     * nothing.
     */
    public List<String> warnings() {
        return history.warning().map(List::of).orElse(List.of());
    }

    /**
     * Returns the epoch with which the new history will begin. Check {@link FirstEpoch#displacesOtherSite} before
     * {@link #carryOut} if the group has a second site.
     */
    public FirstEpoch firstEpoch() {
        return firstEpoch;
    }

    /**
     * Returns the ids of the nodes of the cluster's second site, separated by commas. Its copy is usually newer than
     * the archive. Empty if there is none, or the archive does not tell, as those of earlier releases.
     */
    public Optional<String> otherSite() {
        return otherSite.isEmpty() ? Optional.empty() : Optional.of(otherSite);
    }

    /**
     * Returns the epoch of the last entry that is restored. Of two copies of a group, the one that ends in the later
     * epoch is newer, and then the one with more entries. Reads one object of the archive.
     */
    public long lastEpoch() throws IOException {
        return point.epoch(restore.objects(bytes -> {}));
    }

    /**
     * Returns the state that was chosen. Not for applications.
     *
     * @hidden
     */
    public RestorePoint point() {
        return point;
    }

    /**
     * Returns a reader of the objects. Not for applications.
     *
     * @hidden
     */
    public RestoreObjects objects(LongConsumer progress) {
        return restore.objects(progress);
    }

    /** Returns how many bytes have to be read from the archive. */
    public long bytes() {
        return RestoreLog.bytes(point);
    }

    /**
     * Returns the present configuration of the group, which the restore replaces; empty if the configuration store has
     * none. As long as one of its in-sync replicas can be started, nothing is lost without a restore. After a restore,
     * the data of these replicas is refused.
     */
    public Optional<Configuration> replaced() {
        return history.configuration();
    }

    /**
     * Restores the group. Its other nodes must start without the directory of this group, and keep all other files.
     *
     * @param dataDirectory data directory of the node, as in {@code HaNode.Builder.dataDirectory}. The group gets a
     *     directory in it, which must not exist yet
     * @param progress called about twice a second on the calling thread
     * @throws RestoreRefusedException if the directory exists, or a node of the group has started meanwhile
     * @throws IOException if the archive cannot be read, the directory cannot be written, or the configuration store
     *     does not answer; this method can then be called again
     */
    public RestoreResult carryOut(Path dataDirectory, Consumer<RestoreProgress> progress)
            throws IOException, RestoreRefusedException {
        Environment environment = Environment.of(dataDirectory);
        RestoreMeter meter = new RestoreMeter(environment, progress);
        try (RestoreDirectory directory = RestoreDirectory.create(dataDirectory, group())) {
            UUID lineage = SpareSetting.lineageAfter(point.history().lineage(), environment.randomUuid());
            long epoch = firstEpoch.epoch();
            RestoreLog log = new RestoreLog(restore.objects(meter::read), meter, point, lineage, epoch);
            ReplicaId replica = log.make(directory.group(), group(), node);
            directory.checkAbsent();
            Configuration stored = history.begin(replica, lineage, epoch, log.featureLevel(), RESTORED + "; " + loss);
            directory.complete();
            return new RestoreResult(node, dataDirectory, stored, loss, meter.elapsed());
        } catch (RecoveryRefusedException e) {
            throw new RestoreRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Checks that the group can be restored in a directory, so that an operator is not asked to confirm an impossible
     * restore.
     *
     * @param dataDirectory as in {@link #carryOut}
     * @throws RestoreRefusedException if it cannot
     */
    public void check(Path dataDirectory) throws RestoreRefusedException {
        RestoreDirectory.checkAbsent(dataDirectory.resolve(group().value()));
    }

    /**
     * Calculates what is lost.
     *
     * @param archived the history that is given up: the one of the state, or a later one that has continued it
     */
    static RestoreLoss loss(RestorePoint point, ArchiveHistory archived, NewHistory history) {
        List<ArchiveHistory.Range> ranges = archived.ranges();
        ArchiveHistory.Range newest = ranges.get(ranges.size() - 1);
        long known = Math.max(newest.to(), archived.archivedTo()); // includes entries after a hole
        if (known == newest.to() && archived.newestMillis() > newest.toMillis()) {
            known++; // the last objects are missing, but a manifest knows their time
        }
        Instant until = Instant.ofEpochMilli(archived.newestMillis());
        CommittedPosition committed = history.committed().orElse(null);
        if (committed != null && committed.lineage().equals(archived.lineage()) && committed.index() > known) {
            known = committed.index();
            until = committed.at();
        }
        known = Math.max(known, point.index());
        return new RestoreLoss(
                point.index(), Instant.ofEpochMilli(point.timeMillis()), known, known == point.index() ? null : until);
    }
}
