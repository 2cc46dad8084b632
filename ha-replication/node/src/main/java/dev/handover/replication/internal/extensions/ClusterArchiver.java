package dev.handover.replication.internal.extensions;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.Archiver;
import dev.handover.archive.internal.cluster.RecordUpload;
import dev.handover.internal.Environment;
import dev.handover.logging.Loggers;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.values.Standing;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Has the leader of the first group with state copy the cluster's records to the archive outside the database (D10).
 * Any thread.
 */
final class ClusterArchiver {
    private static final Logger LOG = Loggers.of(ClusterArchiver.class);
    private static final long EVERY_MILLIS = 2000;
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
    /** The histories at the last upload; empty if it has never been this node's turn. */
    private SortedMap<GroupId, UUID> histories = Collections.emptySortedMap();

    private boolean isStopping;
    private int failures;

    ClusterArchiver(NodeRuntime node, DatabaseStore store, Archiver archiver, ArchiveKeys keys) {
        this.node = node;
        this.archiver = archiver;
        environment = node.environment();
        upload = new RecordUpload(store, keys, node.self());
    }

    synchronized void start() {
        timer = environment.timers().every(EVERY_MILLIS, TimeUnit.MILLISECONDS, this::look);
    }

    /** Uploads what has changed, if it is this node's turn. Does not block. */
    synchronized void look() {
        if (isStopping) {
            return;
        }
        SortedMap<GroupId, UUID> present = historiesIfDue();
        if (!present.isEmpty() && running.isDone()) {
            histories = present;
            running = archiver.run(store -> upload.run(store, present, false)).handle(this::ended);
        }
    }

    /** A group without a configuration may wait for a recovery, and the database then lacks the records, too. */
    private SortedMap<GroupId, UUID> historiesIfDue() {
        SortedMap<GroupId, UUID> all = new TreeMap<>();
        SortedMap<GroupId, Boolean> leads = new TreeMap<>();
        for (Replica replica : node.replicas()) {
            Standing standing = replica.standing();
            Configuration configuration = standing.configuration();
            if (!replica.guarantees().hasState()) {
                continue;
            } else if (configuration == null) {
                return Collections.emptySortedMap();
            } else if (standing.fault() == null && standing.leader() != null) {
                all.put(replica.group(), configuration.lineage());
                leads.put(replica.group(), node.self().equals(standing.leader()));
            }
        }
        return leads.values().stream().findFirst().orElse(false) ? all : Collections.emptySortedMap();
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

    /** Stores a last backup, whose time shows how far the archive reaches. Waits for up to a second. */
    void close() {
        CompletableFuture<Boolean> last;
        synchronized (this) {
            isStopping = true;
            timer.close();
            SortedMap<GroupId, UUID> present = histories;
            if (present.isEmpty()) {
                return;
            }
            last = running.thenCompose(ended -> archiver.run(store -> upload.run(store, present, true)))
                    .handle(this::ended);
        }
        environment.join(environment.timers().completeOnTimeout(last, false, STOP_MILLIS, TimeUnit.MILLISECONDS));
    }
}
