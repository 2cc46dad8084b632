package dev.handover.replication.database.internal;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which processes use the same table as this one. Certificates do not show that, because instances on a
 * copy of the database can have them, too. Any thread.
 *
 * <ul>
 *   <li>A process is admitted if its row has its incarnation. A copy has the rows of the original, but the original has
 *       no row of a process that uses the copy, and refuses it.
 *   <li>A node that wraps its store refuses no one, and its row has no incarnation. Such a row admits one process,
 *       once it was written while this process was reading the table. Copied rows are never written.
 *   <li>An admission lasts, so that peers reconnect while the database is away, or after a restore.
 * </ul>
 */
public final class SharedTable {
    /** Polls after which a process without a row and a connection is forgotten. An outage uses none of them. */
    private static final int RETAINED_POLLS = 40;

    /** A node renews its row within this time if it reaches the database. */
    private static final long RENEWAL_NANOS = Timing.RENEW_NANOS + Timing.STATEMENT_NANOS;

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * A node's row.
     *
     * @param content null if it was not read yet, or cannot be read
     * @param written whether it was written while this process was reading the table
     */
    private record Seen(long stamp, int version, @Nullable MemberRow content, boolean written) {}

    /** The admission of one process. */
    private static final class Admission {
        long seenAtPoll;
    }

    private final DatabaseRegisters registers;
    private final Environment environment;

    // Guarded by this.
    /** By incarnation. A row without one that has admitted a process shares its admission. */
    private final Map<UUID, Admission> admitted = new HashMap<>();

    private long polls;

    private Map<String, Seen> rows = Map.of();
    /** The database's time at the first poll since the start or the last restore; null before that poll. */
    private @Nullable Long sinceMillis;

    private boolean hasAllRows;

    SharedTable(DatabaseRegisters registers) {
        this.registers = registers;
        environment = registers.environment();
    }

    /** Returns whether this process may be a peer, as far as the rows were read. */
    public synchronized boolean admits(NodeId node, UUID incarnation) {
        if (admitted.containsKey(incarnation)) {
            admit(incarnation);
            return true;
        }
        Seen row = rows.get(MemberRow.name(node));
        MemberRow content = row == null || !row.written ? null : row.content;
        if (content == null || content.hasIncarnation() || admitted.containsKey(content.process())) {
            return false;
        }
        admitted.put(content.process(), admit(incarnation));
        return true;
    }

    private Admission admit(UUID process) {
        Admission admission = admitted.computeIfAbsent(process, first -> new Admission());
        admission.seenAtPoll = polls;
        return admission;
    }

    /** Returns whether the node has a row without an incarnation, which was not written yet. */
    public synchronized boolean awaitsRenewal(NodeId node) {
        Seen row = rows.get(MemberRow.name(node));
        return row != null && !row.written && row.content != null && !row.content.hasIncarnation();
    }

    /** Returns whether the node's row was written while this process was reading the table. */
    public synchronized boolean isWritten(NodeId node) {
        Seen row = rows.get(MemberRow.name(node));
        return row != null && row.written;
    }

    /** Reads a node's row. Completes with false if the database has not answered. */
    public CompletableFuture<Boolean> read(NodeId node) {
        return registers.read(MemberRow.name(node)).handle((row, failure) -> failure == null);
    }

    /**
     * Waits until the node {@linkplain #isWritten writes} its row. Completes with false if it does not within the time
     * between two renewals, and fails if the database does not answer.
     */
    public CompletableFuture<Boolean> awaitWritten(NodeId node) {
        CompletableFuture<Boolean> written = environment.newFuture();
        if (isWritten(node)) {
            written.complete(true);
        } else {
            pollMemberRow(node, environment.nanoTime(), written);
        }
        return written;
    }

    private void pollMemberRow(NodeId node, long begunNanos, CompletableFuture<Boolean> written) {
        long waited = environment.nanoTime() - begunNanos;
        registers.read(MemberRow.name(node)).whenComplete((row, failure) -> {
            if (failure != null) {
                written.completeExceptionally(failure);
            } else if (isWritten(node) || waited >= RENEWAL_NANOS) {
                written.complete(isWritten(node));
            } else {
                long pause = Math.min(CHECK_NANOS + waited / 4, MAX_CHECK_NANOS);
                environment.timers().after(pause, TimeUnit.NANOSECONDS, () -> pollMemberRow(node, begunNanos, written));
            }
        });
    }

    // ---- on the store's thread

    /** Forgets which rows were written, because the table may now have those of another database. */
    synchronized void replaced() {
        rows = Map.of();
        sinceMillis = null;
        hasAllRows = false;
    }

    synchronized void polled(long nowMillis) {
        polls++;
        admitted.values().removeIf(admission -> polls - admission.seenAtPoll > RETAINED_POLLS);
        if (sinceMillis == null) {
            sinceMillis = nowMillis;
        }
    }

    synchronized void update(KnownRows known) {
        Map<String, Seen> next = new HashMap<>();
        for (Row row : known.withPrefix(KnownRows.MEMBERS)) {
            Seen before = rows.get(row.name());
            Seen now;
            if (before != null && before.stamp == row.stamp()) {
                MemberRow content = before.content == null ? decode(row) : before.content;
                now = new Seen(row.stamp(), row.version(), content, before.written || row.version() > before.version);
            } else { // a restore that is in progress adds rows, too, but with an earlier time
                boolean isNew = hasAllRows && sinceMillis != null && row.writtenMillis() >= sinceMillis;
                now = new Seen(row.stamp(), row.version(), decode(row), isNew);
            }
            next.put(row.name(), now);
            if (now.content != null && (now.content.hasIncarnation() || admitted.containsKey(now.content.process()))) {
                admit(now.content.process());
            }
        }
        rows = next;
        hasAllRows = sinceMillis != null;
    }

    private static @Nullable MemberRow decode(Row row) {
        byte[] content = row.content();
        try {
            return content == null ? null : MemberRow.of(content);
        } catch (IllegalArgumentException e) {
            return null; // MemberList reports it
        }
    }
}
