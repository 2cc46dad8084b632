package dev.handover.replication.internal.extensions;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.Archiver;
import dev.handover.archive.internal.cluster.RecordUpload;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.values.Standing;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Copies the cluster's records to the outside archive while this node leads its first group (D10). Elections count only
 * on a node that has no group with state. Any thread.
 */
final class ClusterArchiver {
    private static final Logger LOG = Loggers.of(ClusterArchiver.class);
    private static final long EVERY_MILLIS = 2000;
    /** Other stores than a database need one read for each record. */
    private static final long EVERY_MILLIS_WITHOUT_DATABASE = 10_000;

    private static final long STOP_MILLIS = 1000;
    /** Shorter failures are reported by the store and by the archives of the groups. */
    private static final int QUIET_FAILURES = 15;

    private final NodeRuntime node;
    private final Environment environment;
    private final Archiver archiver;
    private final RecordUpload upload;

    // Guarded by this.
    private Registration timer = () -> {};
    private CompletableFuture<Boolean> running = CompletableFuture.completedFuture(true);
    /** The histories at the last upload; null if it has never been this node's turn. */
    private @Nullable SortedMap<GroupId, UUID> histories;

    private boolean hasLed;
    private boolean isStopping;
    private int failures;

    ClusterArchiver(NodeRuntime node, Archiver archiver, ArchiveSettings settings) {
        this.node = node;
        this.archiver = archiver;
        environment = node.environment();
        upload = new RecordUpload(
                environment,
                node.configurationStore(),
                node.options().cluster(),
                settings,
                node.self(),
                node.options().isDisposable());
    }

    synchronized void start() {
        long millis = node.configurationStore() instanceof DatabaseStore ? EVERY_MILLIS : EVERY_MILLIS_WITHOUT_DATABASE;
        timer = environment.timers().every(millis, TimeUnit.MILLISECONDS, this::look);
    }

    /**
     * Looks at once, because a history may have begun. With data directories, that happens only at a start, so a
     * failover of many groups is not delayed.
     */
    synchronized void led() {
        if (!hasLed || node.options().isDisposable()) {
            hasLed = true;
            look();
        }
    }

    /** Uploads what has changed, if it is this node's turn. Does not block. */
    private synchronized void look() {
        if (isStopping) {
            return;
        }
        SortedMap<GroupId, UUID> present = historiesIfDue();
        if (present != null && running.isDone()) {
            histories = present;
            running = archiver.run(store -> upload.run(store, present, false)).handle(this::ended);
        }
    }

    /**
     * Returns the histories of the groups with state; null if it is not this node's turn. A group without a
     * configuration may wait for a recovery, and the store then lacks the records, too.
     */
    private @Nullable SortedMap<GroupId, UUID> historiesIfDue() {
        SortedMap<GroupId, UUID> all = new TreeMap<>();
        SortedMap<GroupId, Boolean> leads = new TreeMap<>();
        List<Replica> replicas = List.copyOf(node.replicas());
        boolean hasState =
                replicas.stream().anyMatch(replica -> replica.guarantees().hasState());
        for (Replica replica : replicas) {
            Standing standing = replica.standing();
            Configuration configuration = standing.configuration();
            if (replica.guarantees().hasState() != hasState) {
                continue;
            } else if (configuration == null) {
                return null;
            } else if (standing.fault() == null && standing.leader() != null && !standing.followsOtherSite()) {
                leads.put(replica.group(), node.self().equals(standing.leader()));
                if (hasState) {
                    all.put(replica.group(), configuration.lineage());
                }
            }
        }
        return leads.values().stream().findFirst().orElse(false) ? all : null;
    }

    private synchronized boolean ended(@Nullable Boolean done, @Nullable Throwable failure) {
        failures = failure == null ? 0 : failures + 1;
        if (failures == QUIET_FAILURES) {
            LOG.warn(
                    "[{}] the cluster's records are not being archived in {}, so a recovery would lack the latest"
                            + " decisions of operators. It is tried again: {}",
                    node.self(),
                    archiver,
                    String.valueOf(failure));
        } else if (failure != null) {
            LOG.debug("[{}] has not archived the cluster's records", node.self(), failure);
        }
        return failure == null;
    }

    /**
     * Stores a last backup, whose time shows how far the archive reaches. Waits for up to a second. Nodes with data
     * directories store none, because their voters may have stopped already.
     */
    void close() {
        CompletableFuture<Boolean> last;
        synchronized (this) {
            isStopping = true;
            timer.close();
            SortedMap<GroupId, UUID> present = histories;
            if (present == null || !node.options().isDisposable()) {
                upload.cancel();
                return;
            }
            last = running.thenCompose(ended -> archiver.run(store -> upload.run(store, present, true)))
                    .handle(this::ended);
        }
        environment.join(environment.timers().completeOnTimeout(last, false, STOP_MILLIS, TimeUnit.MILLISECONDS));
        upload.cancel();
    }
}
