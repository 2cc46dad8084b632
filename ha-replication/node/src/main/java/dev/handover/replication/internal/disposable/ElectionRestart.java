package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.database.WriteThroughRows.Mark;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.elections.ElectionRegisters;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.FirstEpochs;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.DisposableGroup.Prefix;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.register.internal.RestartRules.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes this replica the leader of an election whose members are gone. An election has no data to lose, so it needs no
 * archive, and any replica may lead it with the log that it has (E3). When the last member stops, this class records
 * that in the store, so that the next instance need not wait for a lease (D5). Any thread.
 */
final class ElectionRestart implements Restarter {

    private static final Logger LOG = Loggers.of("dev.handover.replication");

    private final Replica replica;
    private final Environment environment;
    private final GroupRegister register;

    /** Null if the database has the group's register. */
    private final @Nullable ElectionRegisters record;

    /** Null unless the marks are in the database's table. */
    private final @Nullable WriteThroughRows rows;

    // Guarded by this.
    /** The last proposal that has continued a closed election. */
    private @Nullable Configuration reopened;

    /** The configuration whose mark is not stored yet. */
    private @Nullable Configuration unmarked;

    private boolean isMarking;
    private boolean ended;

    ElectionRestart(Replica replica, GroupRegister register, @Nullable ElectionRegisters record) {
        this.replica = replica;
        this.register = register;
        this.record = record;
        environment = replica.environment();
        ArchiveSettings table = replica.node().options().persistence().table();
        rows = record == null && table != null && setsMark() ? new WriteThroughRows(table, replica.group()) : null;
    }

    private boolean setsMark() {
        return replica.guarantees().durability().setsMark();
    }

    @Nullable
    WriteThroughRows rows() {
        return rows;
    }

    // ---- marks in the record

    /** L2: stores the mark of this leader, which is alone. */
    synchronized void mark(Configuration led) {
        unmarked = led;
        storeMark();
    }

    /** Stores the mark if that has failed so far. */
    synchronized void storeMark() {
        Configuration led = unmarked;
        if (led != null && record != null && !isMarking && !ended) {
            isMarking = true;
            record.mark(replica.group(), led).whenComplete((done, failure) -> marked(led, failure));
        }
    }

    private synchronized void marked(Configuration led, @Nullable Throwable failure) {
        isMarking = false;
        if (failure != null) {
            LOG.debug("{} has not stored its mark, and tries again", replica.label(), failure);
        } else if (led.equals(unmarked)) {
            unmarked = null;
        } else {
            storeMark();
        }
    }

    @Override
    public boolean mayHaveShortLease(State seen) {
        Configuration stored = seen.configuration();
        return setsMark()
                && stored != null
                && WriteThroughIds.hasShortLease(stored)
                && !seen.group().isClosed()
                && !seen.group().isFrozen();
    }

    private CompletableFuture<Boolean> isMarked(Configuration stored, Executor worker) {
        if (record != null) {
            return record.isMarked(replica.group(), stored);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        Mark mark = rows == null ? null : rows.markOf(stored);
                        return mark != null && !mark.hasEntries();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                worker);
    }

    // ---- a new beginning

    @Override
    public CompletableFuture<Boolean> start(
            State seen, Begins begins, Instant since, BooleanSupplier isWanted, Executor worker) {
        if (begins == Begins.NOT_YET) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> isOver = begins.mayLose()
                ? CompletableFuture.completedFuture(true)
                : isMarked(Objects.requireNonNull(seen.configuration(), "configuration"), worker); // L4: after the wait
        return isOver.thenCompose(over -> over && isWanted.getAsBoolean()
                ? forgetCommitNote().thenCompose(done -> begin(seen)).thenApply(stored -> true)
                : CompletableFuture.completedFuture(over));
    }

    /** A node that keeps the election's log notes its commits, and would refuse a log that lacks one (R12). */
    private CompletableFuture<?> forgetCommitNote() {
        if (record == null) {
            return CompletableFuture.completedFuture(true);
        }
        RecordStore records = replica.node().configurationStore().records();
        String name = CommittedPosition.recordName(replica.group());
        return records.read(name)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : records.delete(name, found.get().version()));
    }

    private synchronized CompletableFuture<Boolean> begin(State seen) {
        if (ended) {
            return CompletableFuture.completedFuture(false);
        }
        Configuration known = Objects.requireNonNull(replica.standing().configuration(), "configuration");
        UUID nonce = environment.randomUuid();
        // Nodes that keep the log on disk refuse to connect across lineages, and others archive by lineage.
        Configuration next = new Configuration(
                record != null ? known.lineage() : environment.randomUuid(),
                RestartRules.firstEpoch(seen.group(), known.epoch(), FirstEpochs.floor(environment.now())),
                replica.self(),
                List.of(replica.self()),
                known.minInSync(),
                known.featureLevel(),
                ElectionIds.tagged(nonce),
                seen.group().isClosed() ? DisposableGroup.CONTINUED : "restarted",
                known.leaseNanos(),
                known.removed(),
                0);
        reopened = seen.group().isClosed() ? next : null;
        long leaseNanos = replica.guarantees().storeLease().toNanos();
        Prefix origin = new Prefix(known.lineage(), replica.board().commitIndex());
        return register.change(RestartRules.begin(seen, next, leaseNanos, origin, null));
    }

    // ---- the end

    /** D5: marks the register if the event loop was told to stop the replica, and it has led until then. */
    CompletableFuture<?> closeIfLast() {
        return onLoop(() -> replica.endReason() != null)
                .thenCompose(stops -> stops && replica.standing().fault() == null
                        ? replica.shutdown()
                                .stopped() // D5: stop first
                                .thenCompose(done -> onLoop(replica.driver()::servedIndexAtEnd))
                                .thenCompose(this::close)
                        : CompletableFuture.completedFuture(false));
    }

    private synchronized CompletableFuture<Boolean> close(long servedIndex) {
        ended = true;
        // It may also have stopped before it could serve.
        Configuration last = servedIndex > 0 ? replica.standing().configuration() : reopened;
        if (last == null) {
            return CompletableFuture.completedFuture(false);
        }
        return register.store(RestartRules.close(last, Math.max(1, servedIndex)));
    }

    private <T> CompletableFuture<T> onLoop(Supplier<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        replica.node().loop().run(() -> answer.complete(question.get()));
        return answer;
    }
}
