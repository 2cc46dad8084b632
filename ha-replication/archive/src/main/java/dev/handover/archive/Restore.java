package dev.handover.archive;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.reader.ArchivedSite;
import dev.handover.archive.internal.reader.LaterHistories;
import dev.handover.archive.internal.reader.RestoreChoice;
import dev.handover.archive.internal.reader.RestoreClock;
import dev.handover.archive.internal.reader.RestoreFailedException;
import dev.handover.archive.internal.reader.RestoreObjects;
import dev.handover.archive.internal.reader.RestorePoint;
import dev.handover.archive.internal.reader.TableWithRows;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.NewHistory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a group from an archive, when all of its nodes are lost:
 *
 * <pre>{@code
 * RestorePlan plan = Restore.from(ArchiveStores.open("file:/mnt/backup"), GroupId.of("orders"))
 *         .plan(configurationStore, List.of());
 * plan.carryOut(Path.of("/var/lib/orders"), progress -> {});
 * }</pre>
 *
 * The result is the data directory of one node, which leads the group alone after its next start. The group then has a
 * new history, with {@link RestorePlan#firstEpoch a higher epoch}. Data, sessions and positions of the old history are
 * refused.
 *
 * <p>Not thread-safe.
 */
public final class Restore {
    private final ArchiveStore archive;
    private final GroupId group;
    private ArchiveKeys keys = ArchiveKeys.none();
    private ArchiveStore store;
    private @Nullable UUID lineage;
    private @Nullable Long index;
    private @Nullable Instant time;
    private @Nullable NodeId node;
    private boolean replayed;
    private boolean otherSiteWasLost;
    private List<InetSocketAddress> stopped = List.of();
    private Duration timeout = Duration.ofSeconds(10);

    private Restore(ArchiveStore archive, GroupId group) {
        this.archive = archive;
        this.group = group;
        store = TableWithRows.reading(archive, keys);
    }

    /**
     * Begins a restore of the newest state.
     *
     * @param store is not closed by this class
     */
    public static Restore from(ArchiveStore store, GroupId group) {
        return new Restore(store, group);
    }

    /** Sets the keys of an encrypted archive. */
    public Restore keys(ArchiveKeys value) {
        keys = value;
        store = TableWithRows.reading(archive, keys);
        return this;
    }

    /** Selects the state after this entry instead of the newest one. */
    public Restore toIndex(long value) {
        if (value < 1) {
            throw new IllegalArgumentException("index " + value + " is below 1, where the log begins");
        }
        index = value;
        time = null;
        return this;
    }

    /** Selects the state at this moment, by the log's time, instead of the newest one. */
    public Restore toTime(Instant value) {
        time = value;
        index = null;
        return this;
    }

    /**
     * Selects the history to restore from. The default is the history that the configuration store names for the group.
     * If that is not known, the default is the history that began last. Each forced recovery and each restore begins a
     * new history.
     */
    public Restore history(UUID value) {
        lineage = value;
        return this;
    }

    /**
     * Rebuilds the state by applying the log to an older state, even if there is a snapshot of it. This allows a
     * comparison of both ways.
     */
    public Restore replayed() {
        replayed = true;
        return this;
    }

    /** Sets the node whose data directory is created; by default the node that has archived the state. */
    public Restore node(NodeId value) {
        node = value;
        return this;
    }

    /**
     * Declares that no node of the group runs at these addresses any more. Without this, a restore is refused while any
     * process listens at the last leader's address, even if it is another program.
     */
    public Restore stopped(List<InetSocketAddress> value) {
        stopped = List.copyOf(value);
        return this;
    }

    /**
     * Declares that the group had a second site, which is lost for good. The new history then begins above the epochs
     * that this site may have had.
     */
    public Restore otherSiteWasLost() {
        otherSiteWasLost = true;
        return this;
    }

    /** Sets the time-out for each answer of the configuration store and each connection; 10 s by default. */
    public Restore timeout(Duration value) {
        timeout = value;
        return this;
    }

    /**
     * Finds the state in the archive, and checks that no node of the group is running. Changes nothing.
     *
     * @param configurationStore where the restored group will be registered; is not closed by this class
     * @param others addresses of the group's old nodes. A node that cannot reach the store may still serve clients. It
     *     can only be found by connecting to it
     * @throws RestoreRefusedException if the state is not in the archive, or a node is running
     * @throws IOException if the archive cannot be read
     */
    public RestorePlan plan(ConfigurationStore configurationStore, List<InetSocketAddress> others)
            throws IOException, RestoreRefusedException {
        NewHistory next;
        try {
            next = NewHistory.plan(group, configurationStore, others, stopped, timeout);
        } catch (RecoveryRefusedException e) {
            throw new RestoreRefusedException(String.valueOf(e.getMessage()), e);
        }
        return plan(next);
    }

    /**
     * Finds the state for this new history. Not for applications.
     *
     * @hidden
     */
    public RestorePlan plan(NewHistory next) throws IOException, RestoreRefusedException {
        RestoreObjects objects = objects(bytes -> {});
        List<ArchiveHistory> histories = RestoreChoice.list(
                store,
                keys,
                group,
                next.configuration().map(Configuration::lineage).orElse(null));
        objects.checkKeys(group, histories);
        RestorePoint point = RestorePoint.find(objects, group, histories, new RestorePoint.Wanted(lineage, index, time))
                .replayed(replayed);
        if (time != null) {
            RestoreClock.check(objects, point, time);
        }
        UUID present = next.configuration()
                // a restore may be repeated
                .filter(configuration -> !configuration.reason().contains(RestorePlan.RESTORED))
                .map(Configuration::lineage)
                .orElse(null);
        if (lineage == null
                && present != null
                && histories.stream().noneMatch(one -> one.lineage().equals(present))) {
            throw new RestoreRefusedException("the archive has nothing of the present history of group " + group + ", "
                    + present
                    + ": everything that was written in it would be lost. To restore another one all the same,"
                    + " name it (--lineage): " + RestorePoint.described(point.history()));
        }
        return new RestorePlan(
                this,
                point,
                next,
                node == null ? archivedBy(objects, point) : node,
                firstEpoch(histories, next),
                ArchivedSite.otherSite(objects, histories.get(0)),
                RestorePlan.loss(point, givenUp(histories, point), next),
                index == null && time == null ? later(objects, histories, point, next) : List.of());
    }

    /**
     * Returns the history that shows what is lost. A restored group continues the numbering of entries, so that is the
     * present history if it has entries after an older state.
     */
    private ArchiveHistory givenUp(List<ArchiveHistory> histories, RestorePoint point) {
        ArchiveHistory present = histories.get(0);
        return lineage == null && !present.ranges().isEmpty() && present.archivedTo() > point.index()
                ? present
                : point.history();
    }

    private List<RestoreHistory> later(
            RestoreObjects objects, List<ArchiveHistory> histories, RestorePoint point, NewHistory next)
            throws IOException {
        boolean isPresent = next.configuration()
                .filter(configuration ->
                        configuration.lineage().equals(point.history().lineage()))
                .isPresent();
        List<RestoreHistory> later = new ArrayList<>();
        for (ArchiveHistory history :
                new LaterHistories(objects, point.history(), point.timeMillis()).among(histories, isPresent)) {
            later.add(RestoreHistory.of(store, history));
        }
        return List.copyOf(later);
    }

    private FirstEpoch firstEpoch(List<ArchiveHistory> histories, NewHistory next) throws RestoreRefusedException {
        try {
            return next.firstEpoch(
                    histories.stream().mapToLong(ArchiveHistory::epoch).max().orElse(0), otherSiteWasLost);
        } catch (RecoveryRefusedException e) {
            throw new RestoreRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the node that archived the state. The headers of all objects name a node, so a nearby object is
     * sufficient.
     */
    private static NodeId archivedBy(RestoreObjects objects, RestorePoint point) throws IOException {
        ArchiveHistory history = point.history();
        List<Stored> all = new ArrayList<>(history.logs());
        all.addAll(history.snapshots().values());
        all.sort(Comparator.comparingLong(one -> Math.abs(one.name().last() - point.index())));
        IOException failure = new RestoreFailedException("the archive has no object of group " + history.group());
        for (Stored object : all) {
            try {
                return objects.retries().call(() -> {
                    try (ObjectReader reader = objects.open(object)) {
                        return reader.header().node();
                    }
                });
            } catch (DamagedObjectException | NoSuchFileException e) {
                failure = e;
            }
        }
        throw failure;
    }

    GroupId group() {
        return group;
    }

    RestoreObjects objects(LongConsumer progress) {
        return new RestoreObjects(store, keys, progress);
    }
}
