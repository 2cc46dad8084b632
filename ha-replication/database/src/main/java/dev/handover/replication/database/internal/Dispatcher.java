package dev.handover.replication.database.internal;

import dev.handover.coordination.StoreRefusedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.Register;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Chooses the next statement and processes its result. There is one statement at a time, so each result is at least as
 * new as all earlier ones, unless the database has lost changes. Used on the store's thread.
 */
final class Dispatcher {
    private static final Logger LOG = Loggers.of("dev.handover.replication.database");
    /** Changes of many groups share a statement, and so a commit. */
    private static final int MAX_WRITES = 64;

    private static final int MAX_WRITTEN_BYTES = 256 * 1024;

    /** Follows the rows of the nodes. */
    interface MemberRows {
        /** Returns the names of the rows of this process. */
        Collection<String> own();

        /** Returns what keeps these rows. */
        Collection<Announcement> announcements();

        /** Rows of nodes may have changed. Called before requests are answered. */
        void changed();

        /** All rows of nodes were read at this time of the database. Called before {@link #changed}. */
        void polled(long nowMillis);

        /** The database has failed, so that nodes may have been unable to renew their rows. */
        void interrupted(boolean hasLostRows);
    }

    private final Environment environment;
    private final PendingStatements requests;
    private final Watchers watchers;
    private final KnownRows known;
    private final KeptConnection connection;
    private final MemberRows members;
    private final DatabaseAvailability availability;
    private final Unconfirmed unconfirmed = new Unconfirmed();
    private final LastCommit lastCommit;
    private final RecordRepair repair = new RecordRepair();
    private long polledNanos;
    /** Whether the next statement must be a poll: the database may be another one after a failure. */
    private boolean mustPoll = true;

    private boolean hasPolled;
    private boolean wroteLast;
    private boolean mustCreate;
    /** Since when the table that was there is missing; 0 if it is not. */
    private long vanishedNanos;

    /** The database's time at the last query. */
    private long nowMillis;

    /** When that query began. */
    private long queriedNanos;

    Dispatcher(
            Environment environment,
            PendingStatements requests,
            Watchers watchers,
            KnownRows known,
            KeptConnection connection,
            MemberRows members) {
        this.environment = environment;
        this.requests = requests;
        this.watchers = watchers;
        this.known = known;
        this.connection = connection;
        this.members = members;
        lastCommit = new LastCommit(connection);
        availability = new DatabaseAvailability(environment, watchers);
    }

    DatabaseAvailability availability() {
        return availability;
    }

    /** Returns as of when the query that is being answered is certainly current. */
    long committedNanos() {
        return lastCommit.begunNanos(environment.nanoTime());
    }

    /** Ends what has taken too long, and sends the next statement if there is one and a connection for it. */
    void turn(long nowNanos) {
        connection.expire(nowNanos);
        requests.expire(nowNanos, availability::reason);
        if (availability.pauseNanos(nowNanos) > 0 || !connection.prepare(nowNanos)) {
            return;
        }
        if (mustCreate) {
            mustCreate = false;
            connection.run(Dispatcher::create, created -> {}, this::failedForAll);
            return;
        }
        List<PendingChange<?>> active = requests.activeChanges(known, repair::isDoubted);
        String doubted = repair.next();
        List<PendingChange<?>> writes = nextWrites(active);
        boolean reads = !requests.reads.isEmpty()
                || !requests.listings.isEmpty()
                || requests.nanosUntilNews(nowNanos) <= 0
                || nowNanos - polledNanos >= Timing.POLL_NANOS
                || active.stream().anyMatch(change -> change.write() == null);
        if (mustPoll || (reads && (wroteLast || (writes.isEmpty() && requests.chores.isEmpty() && doubted == null)))) {
            boolean isPoll = mustPoll || nowNanos - polledNanos >= Timing.EARLY_POLL_NANOS;
            wroteLast = needsCommit(isPoll, nowNanos) && renewOwnRow(nowNanos);
            if (!wroteLast) {
                query(new Query(requests, active, isPoll, nowNanos));
            }
        } else if (!requests.chores.isEmpty()) {
            wroteLast = true;
            requests.chores.remove().send().accept(this::failed);
        } else if (!writes.isEmpty()) {
            wroteLast = true;
            write(writes, nowNanos);
        } else if (doubted != null) {
            wroteLast = true;
            repair(doubted, nowNanos);
        }
    }

    /** Returns the time until {@link #turn} has something to do, unless a request or a result comes earlier. */
    long nanosUntilDue(long nowNanos) {
        long due = Math.min(requests.nanosUntilExpiry(nowNanos), connection.nanosUntilDue(nowNanos));
        long pause = availability.pauseNanos(nowNanos);
        if (pause > 0) {
            return Math.min(due, pause);
        }
        if (!connection.isIdle()) {
            return Math.min(due, Timing.RETRY_NANOS);
        }
        long poll = mustPoll ? 0 : polledNanos + Timing.POLL_NANOS - nowNanos;
        return Math.min(due, Math.min(poll, requests.nanosUntilNews(nowNanos)));
    }

    /** Lets the next statement be a poll. */
    void pollNow() {
        mustPoll = true;
    }

    private static boolean create(StoreTable table) throws DatabaseException {
        table.create();
        return true;
    }

    // ---- queries

    /** After a failure, the poll comes first. So reads continue while no commit succeeds. */
    private boolean needsCommit(boolean isPoll, long nowNanos) {
        return !mustPoll
                && !lastCommit.isRecent(nowNanos)
                && (isPoll ? watchers.names().stream() : requests.reads.stream().map(PendingStatements.Read::name))
                        .anyMatch(watchers::givesLease);
    }

    /** Returns false if this process has no row that it could renew. */
    private boolean renewOwnRow(long begunNanos) {
        for (Announcement own : members.announcements()) {
            Row row = own.stored();
            if (row != null) {
                connection.run(
                        table -> table.renew(row.name(), row.stamp(), row.version()),
                        done -> {
                            own.renewed(row, done, begunNanos);
                            if (done) {
                                lastCommit.succeeded(begunNanos, environment.nanoTime());
                            }
                        },
                        this::failed);
                return true;
            }
        }
        return false;
    }

    private void query(Query query) {
        members.own().forEach(query::include); // they show a restored backup before anything of it is reported
        if (query.isPoll) {
            watchers.names().forEach(query::include);
            if (!hasPolled) {
                query.withContent.prefixes().add(KnownRows.MEMBERS);
            }
        }
        connection.run(unconfirmed.select(query.rows, query.withContent), found -> answered(query, found), failure -> {
            query.withContent.names().forEach(name -> requests.news.put(name, query.begunNanos));
            failedForAll(failure);
        });
    }

    private void answered(Query query, StoreTable.Snapshot found) {
        nowMillis = found.nowMillis();
        queriedNanos = query.begunNanos;
        vanishedNanos = 0;
        unconfirmed.answered(found);
        if (query.isPoll) {
            polledNanos = query.begunNanos;
            mustPoll = false;
            hasPolled = true;
            known.prune(query.begunNanos);
        }
        String loss = known.loss(query.rows, found, environment.nanoTime());
        if (loss != null) {
            rolledBack(loss);
            mustPoll = !query.isPoll;
        }
        known.merge(query.rows, found, query.begunNanos);
        repair.read(query.rows, found);
        availability.answered();
        for (Row row : found.rows().values()) {
            if (!row.isComplete() && (row.name().startsWith(KnownRows.MEMBERS) || watchers.isWatched(row.name()))) {
                requests.news.put(row.name(), query.begunNanos);
            }
        }
        if (query.isPoll) {
            members.polled(nowMillis);
        }
        members.changed();
        query.answer(found, repair::isDoubted, name -> {
            known.written(Objects.requireNonNull(found.rows().get(name)), query.begunNanos - Timing.REQUEST_NANOS);
            Watchers.report(watchers.changes, name);
        });
        for (String name : query.rows.prefixes().isEmpty() ? query.rows.names() : watchers.names()) {
            Register value = query.rows.contains(name) ? Query.valueIn(found, name) : null;
            if (value != null && !repair.isDoubted(name)) {
                watchers.report(name, value, query.begunNanos, true);
            }
        }
    }

    private void rolledBack(String evidence) {
        String description = "the database has lost committed changes: " + evidence
                + ". A backup was restored, a standby that was behind was promoted, or rows were deleted";
        LOG.error("{}. See \"The database was restored\" in docs/operations/runbook.md", description);
        known.clear();
        if (!members.own().isEmpty()) { // a tool may have deleted the rows itself
            repair.rolledBack();
        }
        members.interrupted(true);
        Watchers.report(watchers.rollbacks, description);
    }

    private void repair(String name, long begunNanos) {
        connection.run(
                repair.statements(name, environment.randomUuid().getLeastSignificantBits()),
                done -> {
                    if (done) {
                        repair.repaired(name);
                        known.remove(name);
                        requests.news.put(name, begunNanos);
                        Watchers.report(watchers.changes, name);
                    }
                },
                this::failed);
    }

    // ---- changes

    /** Returns the oldest write and others of its kind: insertions or updates. */
    private static List<PendingChange<?>> nextWrites(List<PendingChange<?>> active) {
        List<PendingChange<?>> chosen = new ArrayList<>();
        boolean inserts = false;
        long bytes = 0;
        for (PendingChange<?> change : active) {
            StoreTable.Write write = change.write();
            if (write != null && (chosen.isEmpty() || (write.baseVersion() < 0) == inserts)) {
                inserts = write.baseVersion() < 0;
                chosen.add(change);
                byte[] content = write.content();
                bytes += content == null ? 0 : content.length;
                if (chosen.size() == MAX_WRITES || bytes >= MAX_WRITTEN_BYTES) {
                    break;
                }
            }
        }
        chosen.sort(Comparator.comparing(change -> change.name)); // all nodes lock rows in the same order
        return chosen;
    }

    private void write(List<PendingChange<?>> changes, long begunNanos) {
        List<StoreTable.Write> writes = new ArrayList<>();
        changes.forEach(change -> writes.add(Objects.requireNonNull(change.write())));
        StoreTable.Write first = writes.get(0);
        connection.run(
                table -> first.baseVersion() >= 0 ? table.update(writes) : table.insert(writes),
                count -> {
                    if (count == writes.size()) {
                        lastCommit.succeeded(begunNanos, environment.nanoTime());
                        for (int i = 0; i < count; i++) {
                            stored(changes.get(i), writes.get(i), begunNanos);
                        }
                    } else {
                        changes.forEach(change -> change.notStored(count > 0)); // the stamps show which were stored
                    }
                },
                failure -> {
                    if (!failure.isRefusal()) {
                        writes.forEach(unconfirmed::failed);
                    }
                    for (PendingChange<?> change : changes) {
                        change.notStored(!failure.isRefusal());
                        if (failure.kind() == DatabaseException.Kind.REFUSED) {
                            change.future.completeExceptionally(new StoreRefusedException(failure.reason()));
                        }
                    }
                    failed(failure);
                });
    }

    private void stored(PendingChange<?> change, StoreTable.Write write, long begunNanos) {
        byte[] content = write.content();
        Row row = new Row(write.name(), write.baseVersion() + 1, write.stamp(), nowMillis, content == null, content);
        known.written(row, begunNanos);
        repair.seen(row, nowMillis + TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - queriedNanos) + 1);
        if (row.name().startsWith(KnownRows.MEMBERS)) {
            members.changed();
        }
        change.stored();
        watchers.report(row.name(), row.register(), begunNanos, false);
        Watchers.report(watchers.changes, row.name());
    }

    // ---- failures

    /** Handles a failure that no request can avoid: of a query, or of an attempt to connect. */
    void failedForAll(DatabaseException failure) {
        failed(failure);
        if (failure.isRefusal() && !mustCreate) {
            requests.failAll(new StoreRefusedException(failure.reason()));
        }
    }

    private void failed(DatabaseException failure) {
        long nowNanos = environment.nanoTime();
        mustPoll = true;
        members.interrupted(false);
        if (failure.kind() == DatabaseException.Kind.NO_TABLE) {
            if (known.expectsTable()) {
                vanishedNanos = nowNanos;
                rolledBack("the table " + StoreTable.NAME + " is missing");
            }
            mustCreate = vanishedNanos == 0 || nowNanos - vanishedNanos >= Timing.RECREATE_NANOS;
        }
        availability.failed(
                mustCreate && failure.kind() == DatabaseException.Kind.NO_TABLE
                        ? new DatabaseException(failure.kind(), "the table " + StoreTable.NAME + " is being created")
                        : failure);
    }
}
