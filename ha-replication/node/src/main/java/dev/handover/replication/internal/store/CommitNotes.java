package dev.handover.replication.internal.store;

import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records in the configuration store how far this replica has committed while it leads, about once a second if there
 * are new commits. {@link StartCheck} uses this to recognise a data directory that was rolled back or copied. Commits
 * never wait for it, and a note that fails is written again later. Any thread.
 */
public final class CommitNotes {
    /** The replica whose commits are recorded while it leads. */
    interface Owner {
        long commitIndex();

        /** Returns the last entry that this leader has committed; null if it does not lead. On the event loop. */
        @Nullable
        CommittedPosition committed();
    }

    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final int UNKNOWN = -2;

    private final ReplicaContext replica;
    private final Owner owner;
    private final ConfigurationStore store;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private volatile long noted;
    private volatile int version = UNKNOWN;
    private volatile boolean unsupported;
    private volatile long lastNanos;
    private volatile boolean any;

    CommitNotes(ReplicaContext replica, Owner owner, ConfigurationStore store) {
        this.replica = replica;
        this.owner = owner;
        this.store = store;
        unsupported = replica.guarantees().isElection(); // E3: its log may be replaced
    }

    /** Returns whether this replica leads and has committed more than the store has recorded. */
    public boolean hasMore() {
        return !unsupported && owner.commitIndex() > noted && replica.standing().role() == Role.LEADER;
    }

    /** Writes a note, unless the last one is more recent than this time or still in progress. */
    public void note(long nowNanos, long everyNanos) {
        if ((!any || nowNanos - lastNanos >= everyNanos) && !underWay.get()) {
            any = true;
            lastNanos = nowNanos;
            replica.node().loop().run(() -> note(owner.committed()));
        }
    }

    /**
     * Writes a note. Completes when the store has answered, with success or failure; immediately if there is nothing
     * new.
     */
    public CompletableFuture<Void> note(@Nullable CommittedPosition position) {
        if (position == null || position.index() <= noted || unsupported || !underWay.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> answer;
        try {
            answer = put(store.records(), position);
        } catch (UnsupportedOperationException e) {
            unsupported = true;
            answer = CompletableFuture.completedFuture(null);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return answer.handle((done, failure) -> {
            if (failure != null) {
                version = UNKNOWN;
                LOG.debug("{} has not noted that {} is committed", replica.label(), position.index(), failure);
            }
            underWay.set(false);
            return null;
        });
    }

    private CompletableFuture<Void> put(RecordStore records, CommittedPosition position) {
        String name = CommittedPosition.recordName(replica.group());
        if (version != UNKNOWN) {
            return swap(records, name, version, position);
        }
        return records.read(name).thenCompose(found -> {
            if (found.isEmpty()) {
                return swap(records, name, RecordStore.NOT_EXISTING, position);
            }
            int foundVersion = found.get().version();
            CommittedPosition before = found.flatMap(this::decode).orElse(null);
            if (before == null || !before.lineage().equals(position.lineage())) {
                return isCurrent(position)
                        .thenCompose(current -> current
                                ? swap(records, name, foundVersion, position)
                                : CompletableFuture.completedFuture(null));
            }
            if (before.index() < position.index()) {
                return swap(records, name, foundVersion, position);
            }
            noted = before.index(); // written by a later leader
            return CompletableFuture.completedFuture(null);
        });
    }

    private Optional<CommittedPosition> decode(VersionedRecord found) {
        try {
            return Optional.of(CommittedPosition.decode(replica.group(), found));
        } catch (StoreRefusedException e) {
            LOG.warn("{} replaces a note that it does not understand: {}", replica.label(), e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns whether the group still has this history: a leader that is cut off may not know of a forced recovery. */
    private CompletableFuture<Boolean> isCurrent(CommittedPosition position) {
        return store.read(replica.group())
                .thenApply(found -> found.isPresent()
                        && found.get().configuration().lineage().equals(position.lineage()));
    }

    private CompletableFuture<Void> swap(
            RecordStore records, String name, int expectedVersion, CommittedPosition position) {
        return records.compareAndSet(name, expectedVersion, position.encode()).thenAccept(outcome -> {
            if (outcome instanceof RecordOutcome.Applied applied) {
                version = applied.version();
                noted = position.index();
            } else {
                version = UNKNOWN; // read again next time
            }
        });
    }
}
