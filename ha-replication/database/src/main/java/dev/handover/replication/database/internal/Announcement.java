package dev.handover.replication.database.internal;

import dev.handover.GroupId;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.internal.NodeIdInUseException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.register.internal.RegisterGroups;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the row of one node of this process: stores it, renews it, and stores it again if it is lost. The row of
 * another process with the same id is replaced only if that process has ended. Used on the store's thread.
 */
final class Announcement {
    private static final Logger LOG = Loggers.of(Announcement.class);

    private final DatabaseRegisters registers;
    private final Environment environment;
    private final KnownRows known;
    private final UUID process;
    private final boolean hasIncarnation;
    private final String name;
    private final DuplicateCheck check;
    /** Completes when what is wanted now is stored. */
    private CompletableFuture<Void> visible;

    private Member wanted;
    private byte[] wantedBytes;
    /** The groups with which this process was announced. */
    private Set<GroupId> decided = Set.of();
    /** The last process with this id that was found to have ended. */
    private @Nullable UUID ended;
    /** The last process with this id that was found to run, unless it has ended since. */
    private @Nullable MemberRow rival;

    private CompletableFuture<?> step = CompletableFuture.completedFuture(null);
    private boolean wasStored;
    private boolean busy;
    private boolean renewsNow;
    private long renewNanos;
    private long retryNanos;
    private boolean warned;
    private @Nullable IOException closed;

    Announcement(DatabaseRegisters registers, KnownRows known, MemberRow first, DuplicateCheck check) {
        Member self = first.member();
        this.registers = registers;
        this.known = known;
        process = first.process();
        hasIncarnation = first.hasIncarnation();
        this.check = check;
        environment = registers.environment();
        name = MemberRow.name(self.node());
        visible = environment.newFuture();
        wanted = self;
        wantedBytes = first.toBytes();
        retryNanos = environment.nanoTime();
    }

    /** Replaces the announcement; the future completes when it is stored. */
    CompletableFuture<Void> announce(Member self) {
        if (closed != null) {
            return CompletableFuture.failedFuture(closed);
        }
        wanted = self;
        wantedBytes = new MemberRow(process, hasIncarnation, self).toBytes();
        if (visible.isDone()) {
            visible = environment.newFuture();
        }
        retryNanos = environment.nanoTime();
        return visible;
    }

    /** Completes when no other process can have announced this group under this id first. */
    CompletableFuture<Void> undisputed(GroupId group) {
        if (closed instanceof NodeIdInUseException) {
            return CompletableFuture.failedFuture(closed);
        }
        return closed != null || decided.contains(group) || !wanted.logs().containsKey(group)
                ? CompletableFuture.completedFuture(null)
                : visible;
    }

    /** Returns why the node is not announced yet. */
    String obstacle() {
        MemberRow other = rival;
        return other == null
                ? "node " + wanted.node() + " could not be announced in the database yet"
                : "another process runs as node " + wanted.node() + " at "
                        + other.member().host() + ":"
                        + other.member().port() + ". Give each process a node id of its own, and each application"
                        + " that uses this database a cluster name of its own" + ifCopy();
    }

    /** Returns the end of a message about a running process with this id. */
    private String ifCopy() {
        return registers.members().sharedTable().isWritten(wanted.node())
                ? ""
                : ". That process has not renewed its row, so this may be a copy of the database that it uses. "
                        + DatabaseOrigin.ADVICE;
    }

    /** Returns the row if it is as wanted; null otherwise. */
    @Nullable
    Row stored() {
        Row row = known.get(name);
        return row != null && visible.isDone() && Arrays.equals(row.content(), wantedBytes) ? row : null;
    }

    long nanosUntilDue(long nowNanos) {
        if (busy || closed != null) {
            return Environment.FOREVER;
        }
        return Math.max(retryNanos - nowNanos, stored() == null || renewsNow ? 0 : renewNanos - nowNanos);
    }

    /** Lets the next renewal be due. One that is in progress does not count. */
    void renewNow() {
        renewsNow = wasStored;
    }

    /** Stores or renews the row if that is due. */
    void turn(long nowNanos) {
        if (nanosUntilDue(nowNanos) > 0) {
            return;
        }
        busy = true;
        renewsNow = false;
        Row row = stored();
        step = row == null ? publish() : renew(row, nowNanos);
        step.whenComplete((done, failure) -> registers.run(() -> finished(nowNanos, failure)));
    }

    private void finished(long begunNanos, @Nullable Throwable failure) {
        busy = false;
        if (failure == null) {
            renewNanos = begunNanos + Timing.RENEW_NANOS;
            warned = false;
            return;
        }
        retryNanos = environment.nanoTime() + Timing.RETRY_NANOS;
        Throwable cause = RegisterGroups.cause(failure);
        boolean refused = cause instanceof StoreRefusedException
                || (cause instanceof DatabaseException statement && statement.isRefusal());
        if (refused && !warned) { // an outage is reported by the node
            warned = true;
            LOG.warn("[{}] cannot announce itself, and tries again: {}", wanted.node(), cause.getMessage());
        }
    }

    private CompletableFuture<?> renew(Row row, long begunNanos) {
        return registers.execute(
                table -> table.renew(name, row.stamp(), row.version()), done -> renewed(row, done, begunNanos));
    }

    /** Takes the result of a renewal of the {@linkplain #stored row}. */
    void renewed(Row row, boolean done, long begunNanos) {
        Row last = known.get(name);
        if (!done) {
            registers.pollNow(); // finds out what has become of the row
        } else if (last != null && last.stamp() == row.stamp()) {
            int version = Math.max(last.version(), row.version() + 1);
            known.written(new Row(name, version, row.stamp(), last.writtenMillis(), false, row.content()), begunNanos);
            renewNanos = begunNanos + Timing.RENEW_NANOS;
        }
    }

    private CompletableFuture<?> publish() {
        Member member = wanted;
        byte[] bytes = wantedBytes;
        return registers
                .change(name, present -> {
                    MemberRow other = otherIn(present.content());
                    return other == null && closed == null
                            ? Decision.store(bytes, Optional.<MemberRow>empty())
                            : Decision.keep(Optional.ofNullable(other));
                })
                .thenCompose(other -> {
                    if (other.isPresent()) {
                        return check.isRunning(other.get().member())
                                .thenCompose(runs -> runs // the question has made it renew its row
                                        ? registers
                                                .members()
                                                .sharedTable()
                                                .read(member.node())
                                                .thenApply(read -> true)
                                        : CompletableFuture.completedFuture(false))
                                .thenAccept(runs -> registers.run(() -> found(other.get(), runs)));
                    }
                    rival = null;
                    if (!wasStored) { // of two nodes that start together, the later one then finds the other
                        wasStored = true;
                        registers.pollNow();
                    }
                    decided = member.logs().keySet();
                    if (member.equals(wanted)) {
                        visible.complete(null);
                    }
                    return CompletableFuture.completedFuture(null);
                });
    }

    /** Returns the content if it is of another process that may run. */
    private @Nullable MemberRow otherIn(byte @Nullable [] content) {
        try {
            MemberRow row = content == null ? null : MemberRow.of(content);
            return row == null || row.process().equals(process) || row.process().equals(ended) ? null : row;
        } catch (IllegalArgumentException e) {
            return null; // MemberList has reported it, and it names no process that could be asked
        }
    }

    private void found(MemberRow other, boolean runs) {
        if (!runs) {
            ended = other.process();
            rival = null;
            return;
        }
        SortedSet<GroupId> common = new TreeSet<>(wanted.logs().keySet());
        common.retainAll(other.member().logs().keySet());
        common.removeAll(decided);
        if (!common.isEmpty()) {
            close(new NodeIdInUseException(other.member(), common, ifCopy()));
            return;
        }
        boolean isNew = rival == null || !rival.process().equals(other.process());
        rival = other;
        retryNanos = environment.nanoTime() + Timing.RETRY_NANOS;
        if (isNew) {
            LOG.warn("[{}] is not announced: {}", wanted.node(), obstacle());
        }
    }

    /** Ends the renewals, and fails what waits. */
    void close(IOException cause) {
        if (closed == null) {
            closed = cause;
            visible.completeExceptionally(cause);
        }
    }

    /** Ends the renewals, and removes the row if it is of this process. */
    CompletableFuture<?> withdraw() {
        close(new IOException("node " + wanted.node() + " is closed"));
        return step.handle((done, failure) -> name).thenCompose(registers::read).thenCompose(present -> {
            byte[] content = present.content();
            if (content == null || !MemberRow.of(content).process().equals(process)) {
                return CompletableFuture.completedFuture(false);
            }
            registers.run(() -> known.disown(name)); // the step may have ended on another thread
            return registers.execute(table -> table.remove(name, present.change(), Integer.MAX_VALUE), removed -> {
                known.remove(name);
                registers.removed(name);
            });
        });
    }
}
