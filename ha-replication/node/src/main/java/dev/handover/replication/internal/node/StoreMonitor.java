package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.event.HaEvent;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.StoreStatus;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.store.CommitNotes;
import dev.handover.replication.register.internal.PolledRegisters;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Sends the configuration store a request every two seconds, so that an outage is noticed even if nothing else fails.
 * There is one request for the whole node, about one group after another. After an outage, all groups are compared with
 * the store, because it may have been restored from an older state. This class also triggers the recording of commits
 * in the store ({@link CommitNotes}).
 */
public final class StoreMonitor {
    /**
     * Time without an answer after which the store is considered unavailable. ZooKeeper takes a second or two to change
     * its leader.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * Interval between two calls of {@link #checkStore} from which the whole process is considered to have been paused.
     */
    private static final long PAUSE_NANOS = 2 * CHECK_NANOS;

    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /**
     * Time after which a request is repeated although it has not completed. Only a store that violates its contract
     * causes this.
     */
    private static final long GIVEN_UP_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Time for which the absence of the other voters is no warning at a start, because nodes start one by one. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int COMPARED_AT_ONCE = 50;
    private static final long NOTE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int NOTES_A_SECOND = 20;

    private final NodeRuntime node;
    private volatile String unreachable = "";
    private volatile Reachability connection = new Reachability(true, "");
    private volatile boolean reconnected;
    private final Set<GroupId> rolledBack = ConcurrentHashMap.newKeySet();
    private final Map<GroupId, String> refused = new ConcurrentHashMap<>();
    private volatile @Nullable Registration connectionWatch;
    private volatile @Nullable Registration rollbackWatch;
    private volatile @Nullable Registration looks;

    // Used only by {@link #look}, which runs once at a time.
    private @Nullable CompletableFuture<Void> question;
    private String failure = "";
    private boolean hasAnswered;
    private boolean warned;
    private long lookedNanos;
    private long nextNanos;
    private long notedNanos;
    private long unansweredNanos;
    private long unansweredSinceNanos;
    private Iterator<Replica> turns = Collections.emptyIterator();
    private final Queue<Replica> toCompare = new ArrayDeque<>();
    private final Set<GroupId> toldAway = new HashSet<>();

    StoreMonitor(NodeRuntime node) {
        this.node = node;
        lookedNanos = node.environment().nanoTime();
        nextNanos = lookedNanos;
        notedNanos = lookedNanos - NOTE_NANOS;
    }

    void start() {
        connectionWatch = node.configurationStore().watchReachability(this::connectionChanged);
        if (node.configurationStore() instanceof PolledRegisters.Holder database) {
            rollbackWatch = DatabaseRegisters.of(database).watchRollbacks(cause -> {
                reconnected = true;
                node.shutdown().jobs().storeRestored(node.environment().now());
            });
        }
        looks = node.environment().timers().every(CHECK_NANOS, TimeUnit.NANOSECONDS, this::checkStoreGuarded);
    }

    /** Ends the watch. Call it before the store is closed. Calling it twice has no effect. */
    void end() {
        for (Registration registration : new @Nullable Registration[] {looks, connectionWatch, rollbackWatch}) {
            if (registration != null) {
                registration.close();
            }
        }
    }

    /** Returns the state of the store. Any thread. */
    public StoreStatus status() {
        String reason = unreachable;
        return new StoreStatus(reason.isEmpty(), reason, rolledBack, refused);
    }

    /** Notes whether the store has an older state of that group. Any thread. */
    void rolledBack(GroupId group, boolean back) {
        if (back) {
            rolledBack.add(group);
            node.shutdown().jobs().storeRestored(node.environment().now());
        } else {
            rolledBack.remove(group);
        }
    }

    /**
     * Returns why the store does not answer at this moment, even if it has not been away for long. Empty if it answers.
     * Any thread.
     */
    String trouble() {
        Reachability now = connection;
        return unreachable.isEmpty() && !now.reachable() ? now.detail() : unreachable;
    }

    private void connectionChanged(Reachability now) {
        boolean before = connection.reachable();
        connection = now;
        reconnected |= now.reachable() && !before;
    }

    private void checkStoreGuarded() {
        try {
            checkStore(node.environment().nanoTime());
        } catch (RuntimeException | Error e) {
            Loggers.failure(LOG, Level.ERROR, "[{}] defect: the configuration store is not watched", node.self(), e);
        }
    }

    private void checkStore(long nowNanos) {
        node.pauses().beat(nowNanos, node.environment().currentTimeMillis());
        if (nowNanos - lookedNanos > PAUSE_NANOS) {
            node.extensions().paused(Duration.ofNanos(nowNanos - lookedNanos - CHECK_NANOS));
        }
        // A pause of the whole process counts for at most two intervals, because an answer could not be received,
        // either.
        long step = Math.min(nowNanos - lookedNanos, 2 * CHECK_NANOS);
        if (node.peers().isIsolated()) {
            step = 0; // a drill, which cuts off the voters, too, is no outage of the store
        }
        lookedNanos = nowNanos;
        CompletableFuture<Void> asked = question;
        if (asked != null && asked.isDone()) {
            question = null;
            Throwable failed = failureOf(asked);
            if (failed == null || failed instanceof StoreRefusedException) {
                answered(nowNanos);
                nextNanos = nowNanos + EVERY_NANOS;
            } else {
                failure = String.valueOf(failed.getMessage());
                nextNanos = nowNanos + AGAIN_NANOS;
            }
        }
        if (question != null || !failure.isEmpty()) {
            if (unansweredNanos == 0) {
                unansweredSinceNanos = nowNanos - step;
            }
            unansweredNanos += step;
            if (unansweredNanos >= TIMEOUT.toNanos()) {
                away();
            }
        }
        if (question == null && nowNanos - nextNanos >= 0) {
            ask();
        } else if (question != null && nowNanos - nextNanos >= GIVEN_UP_NANOS) {
            question = null;
            nextNanos = nowNanos;
        }
        compareSome();
        noteCommits(nowNanos);
        reportRefusals();
    }

    /**
     * Records commits. With many busy groups, each has its turn less often, so that the store gets about 20 notes a
     * second at most. A database gets the notes of all groups together, in one statement.
     */
    private void noteCommits(long nowNanos) {
        if (unreachable.isEmpty()) {
            List<CommitNotes> busy = node.replicas().stream()
                    .map(replica -> replica.storeClient().commitNotes())
                    .filter(CommitNotes::hasMore)
                    .toList();
            long everyNanos = Math.max(NOTE_NANOS, busy.size() * NOTE_NANOS / NOTES_A_SECOND);
            if (!(node.configurationStore() instanceof PolledRegisters.Holder)) {
                busy.forEach(notes -> notes.note(nowNanos, everyNanos));
            } else if (!busy.isEmpty()
                    && nowNanos - notedNanos >= Math.max(everyNanos, Math.min(busy.size(), 2) * NOTE_NANOS)) {
                notedNanos = nowNanos;
                busy.forEach(notes -> notes.note(nowNanos, 0));
            }
        }
    }

    /**
     * Reports groups for which the store answers, but refuses requests, for example because the credentials of this
     * process are wrong.
     */
    private void reportRefusals() {
        refused.keySet().removeIf(group -> node.replica(group) == null);
        for (Replica replica : node.replicas()) {
            GroupId group = replica.group();
            String reason = replica.storeClient().refusal();
            if (reason.isEmpty() && refused.remove(group) != null) {
                publishReachability(replica, true, "the configuration store no longer refuses this node");
            } else if (!reason.isEmpty() && !refused.containsKey(group)) {
                if (refused.isEmpty()) { // one line for the node, because the reason is usually the same for all groups
                    LOG.warn("[{}] the configuration store refuses this node: {}", node.self(), reason);
                }
                refused.put(group, reason);
                publishReachability(replica, false, "the configuration store refuses this node: " + reason);
            }
        }
    }

    private void ask() {
        if (!turns.hasNext()) {
            turns = node.replicas().iterator();
        }
        if (turns.hasNext()) {
            question = turns.next().storeClient().probeStore();
        }
    }

    private static @Nullable Throwable failureOf(CompletableFuture<Void> done) {
        try {
            done.getNow(null);
            return null;
        } catch (CompletionException e) {
            return e.getCause() == null ? e : e.getCause();
        }
    }

    private void answered(long nowNanos) {
        if (!unreachable.isEmpty()) {
            unreachable = "";
            reconnected = true;
            String back = "the configuration store answers again after "
                    + TimeUnit.NANOSECONDS.toSeconds(nowNanos - unansweredSinceNanos) + " s";
            LOG.info("[{}] {}", node.self(), back);
            for (Replica replica : node.replicas()) {
                if (toldAway.contains(replica.group()) && !refused.containsKey(replica.group())) {
                    publishReachability(replica, true, back);
                }
            }
            toldAway.clear();
        }
        hasAnswered = true;
        warned = false;
        failure = "";
        unansweredNanos = 0;
    }

    private void away() {
        Reachability now = connection;
        String reason = !now.reachable() && !now.detail().isEmpty()
                ? now.detail()
                : failure.isEmpty() ? "it has not answered for " + TIMEOUT.toSeconds() + " s" : failure;
        if (!hasAnswered
                && unansweredNanos < START_NANOS
                && node.configurationStore().voterStatus().isPresent()) {
            if (unreachable.isEmpty()) {
                LOG.info("[{}] waits for the other voters: {}", node.self(), reason);
            }
        } else if (!warned) {
            warned = true;
            LOG.warn(
                    "[{}] the configuration store does not answer: {}. Groups that have a leader go on while all of their nodes in sync run{}; a failover, a change of members and a node that starts wait until it is back",
                    node.self(),
                    reason,
                    node.options().isDisposable()
                            ? ", for at most the store lease of "
                                    + node.options().topology().storeLease().toSeconds()
                                    + " s, and not if only one is in sync. Writes that need the database wait, and then fail"
                            : "");
        }
        unreachable = reason;
        for (Replica replica : node.replicas()) { // includes groups that were joined since
            if (toldAway.add(replica.group())) {
                publishReachability(replica, false, reason);
            }
        }
    }

    private void publishReachability(Replica replica, boolean reachable, String detail) {
        replica.publish(
                new HaEvent.Coordination(node.environment().now(), node.self(), replica.group(), reachable, detail));
    }

    private void compareSome() {
        if (reconnected && unreachable.isEmpty()) {
            reconnected = false;
            toCompare.clear();
            toCompare.addAll(node.replicas());
        }
        for (int left = COMPARED_AT_ONCE; left > 0 && !toCompare.isEmpty(); left--) {
            toCompare.remove().storeClient().probeStore(); // an unanswered request is repeated in its turn
        }
    }
}
