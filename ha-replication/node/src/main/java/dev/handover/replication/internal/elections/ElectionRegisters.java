package dev.handover.replication.internal.elections;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.elections.ElectionRecord.Entry;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RecordRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RegisterRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Reads and writes the store for all elections of a node together, so that renewing their leases costs one read,
 * however many there are (E4). Requests are served in rounds. Each reads the {@link ElectionRecord}, then the
 * configurations that may have changed, and then stores all changed entries together.
 *
 * <p>A read may miss a configuration of another member that this node's replica has not seen, either. It never misses
 * that of a replica outside the in-sync set, which changes the entry first. Any thread.
 */
public final class ElectionRegisters implements PolledRegisters {

    private static final Logger LOG = Loggers.of("dev.handover.replication");

    private static final String RECORD = RegisterRecords.PREFIX + ElectionRecord.NAME;

    /** Rounds for requests may be frequent. Elections that have not changed learn of them only this often. */
    private static final long ALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_CONFLICTS = 20;

    /** A read of the record. */
    private record Reading(Register register, long begunNanos, long committedNanos) {}

    /** A read of one election, and the change of its entry that follows from it. */
    private record Request(
            GroupId group,
            Function<ElectionView, Entry> edit,
            CompletableFuture<ElectionView> answer,
            long askedNanos,
            int conflicts) {}

    private record Known(ElectionView view, Register register) {}

    private final Environment environment;
    private final ConfigurationStore store;
    private final PolledRegisters records;
    private final Function<GroupId, @Nullable Replica> replicas;
    private final Map<GroupId, List<LeaseObserver>> observers = new ConcurrentSkipListMap<>();

    // Guarded by this.
    private final List<Request> waiting = new ArrayList<>();
    private List<Registration> watches = List.of();
    private @Nullable Reading unprocessed;
    private boolean isAsking;
    private boolean isInRound;
    private boolean isClosed;

    // Used by one round at a time.
    private final Map<GroupId, Known> known = new HashMap<>();
    private byte @Nullable [] parsedBytes;
    private ElectionRecord parsed = ElectionRecord.of(null);
    private long allNanos;
    private String damage = "";

    private final AtomicLong connections = new AtomicLong();

    /** @param replicas returns this node's replica of a group */
    public ElectionRegisters(
            Environment environment, ConfigurationStore store, Function<GroupId, @Nullable Replica> replicas) {
        this.environment = environment;
        this.store = store;
        this.replicas = replicas;
        records = RecordRegisters.of(environment, store);
        allNanos = environment.nanoTime();
    }

    // ---- requests

    @Override
    public CompletableFuture<Register> read(String name) {
        return request(GroupRecord.group(name), ElectionView::entry).thenApply(ElectionView::register);
    }

    @Override
    public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
        GroupId group = GroupRecord.group(name);
        Change<T> own = new Change<>(group, change);
        return request(group, own::edit).thenCompose(own::complete);
    }

    /** D1: raises the group's lease to that of this node. */
    public CompletableFuture<?> join(GroupId group, long leaseNanos) {
        return request(group, view -> view.joined(leaseNanos));
    }

    /** L2: stores that the leader of this configuration has the short lease. */
    public CompletableFuture<?> mark(GroupId group, Configuration led) {
        return request(group, view -> {
            VersionedConfiguration stored = view.stored();
            return stored != null && stored.configuration().nonce().equals(led.nonce())
                    ? view.entry().marking(ElectionView.nameOf(led))
                    : view.entry();
        });
    }

    /** Returns whether the leader of this configuration has stored its mark. */
    public CompletableFuture<Boolean> isMarked(GroupId group, Configuration led) {
        return request(group, ElectionView::entry).thenApply(view -> view.isMarked(led));
    }

    /** A change of one register. Its result counts only if it changes nothing, or all its steps are stored. */
    private final class Change<T> {

        private final GroupId group;
        private final RegisterChange<T> rule;
        private volatile RegisterChange.@Nullable Decision<T> decision;
        private volatile ElectionView.@Nullable Steps steps;

        Change(GroupId group, RegisterChange<T> rule) {
            this.group = group;
            this.rule = rule;
        }

        Entry edit(ElectionView view) {
            RegisterChange.Decision<T> decided = rule.apply(view.register());
            byte[] content = decided.content();
            Replica replica = replicas.apply(group);
            Configuration seen = replica == null ? null : replica.standing().configuration();
            ElectionView.Steps next = content == null ? null : view.towards(content, seen, environment.randomUuid());
            decision = decided;
            steps = next;
            return next == null ? view.entry() : next.entry();
        }

        CompletableFuture<T> complete(ElectionView view) {
            RegisterChange.Decision<T> decided = Objects.requireNonNull(decision, "decision");
            ElectionView.Steps taken = steps;
            if (taken == null && decided.store()) {
                return failed("its leader may be of an earlier release, which has no store lease");
            } else if (taken == null || taken.proposal() == null) {
                return CompletableFuture.completedFuture(decided.result());
            }
            return store.compareAndSet(group, view.version(), taken.proposal()).thenCompose(outcome -> {
                if (outcome instanceof CasOutcome.InDoubt doubt) {
                    return failed(doubt.cause());
                } else if (outcome instanceof CasOutcome.Conflict) {
                    return change(GroupRecord.name(group), rule); // it finds that the register has changed
                }
                return taken.entry().notice() == 0
                        ? CompletableFuture.completedFuture(decided.result())
                        : request(group, now -> now.after(taken)).thenApply(now -> decided.result());
            });
        }

        private CompletableFuture<T> failed(String cause) {
            return CompletableFuture.failedFuture(new IOException("election " + group + " was not changed: " + cause));
        }
    }

    /** Completes with the view on which the edit was made, when that is stored. */
    private CompletableFuture<ElectionView> request(GroupId group, Function<ElectionView, Entry> edit) {
        CompletableFuture<ElectionView> answer = environment.newFuture();
        enqueue(new Request(group, edit, answer, environment.nanoTime(), 0));
        return answer;
    }

    private void enqueue(Request request) {
        boolean isTaken;
        synchronized (this) {
            isTaken = !isClosed;
            if (isTaken) {
                watch();
                waiting.add(request);
            }
        }
        if (!isTaken) {
            request.answer.completeExceptionally(new IOException("the node is closed"));
        }
        advance();
    }

    // ---- observers

    @Override
    public Registration observe(String name, Observer observer) {
        return observeForLease(name, (register, begunNanos, committedNanos) -> observer.read(register, begunNanos));
    }

    @Override
    public synchronized Registration observeForLease(String name, LeaseObserver observer) {
        GroupId group = GroupRecord.group(name);
        watch();
        observers.computeIfAbsent(group, any -> new CopyOnWriteArrayList<>()).add(observer);
        return () -> forget(group, observer);
    }

    private synchronized void forget(GroupId group, LeaseObserver observer) {
        observers.computeIfPresent(group, (any, all) -> all.remove(observer) && all.isEmpty() ? null : all);
    }

    @Override
    public Registration watchRollbacks(Consumer<String> listener) {
        return records.watchRollbacks(description -> {
            connections.incrementAndGet();
            listener.accept(description);
        });
    }

    /** Begins to poll with the first election, so that a node without one sends nothing. */
    private void watch() {
        if (watches.isEmpty() && !isClosed) {
            watches = List.of(
                    records.observeForLease(RECORD, this::polled),
                    store.watchReachability(now -> connections.incrementAndGet()));
        }
    }

    /** Ends the polls, and fails the waiting requests. */
    public void close() {
        List<Registration> open;
        synchronized (this) {
            isClosed = true;
            open = watches;
        }
        open.forEach(Registration::close);
        fail(take(environment.nanoTime()), new IOException("the node is closed"));
    }

    // ---- rounds

    private void polled(Register register, long begunNanos, long committedNanos) {
        synchronized (this) {
            unprocessed = new Reading(register, begunNanos, committedNanos);
        }
        environment.timers().execute(this::advance); // the store's thread must not wait for all observers
    }

    /** Begins the next round, or the read for it. */
    private void advance() {
        Reading reading;
        synchronized (this) {
            reading = unprocessed;
            if (isInRound || isClosed || reading == null && (isAsking || waiting.isEmpty())) {
                return;
            }
            unprocessed = null;
            isInRound = reading != null;
            isAsking |= reading == null;
        }
        if (reading == null) {
            ask();
            return;
        }
        List<Request> requests = take(reading.begunNanos);
        CompletableFuture.completedFuture(reading)
                .thenCompose(read -> round(read, requests))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        fail(requests, failure);
                    }
                    synchronized (this) {
                        isInRound = false;
                    }
                    environment.timers().execute(this::advance);
                });
    }

    private void ask() {
        long askedNanos = environment.nanoTime();
        records.read(RECORD).whenComplete((register, failure) -> {
            if (failure != null) {
                fail(take(askedNanos), failure);
            }
            synchronized (this) {
                isAsking = false;
            }
            environment.timers().execute(this::advance);
        });
    }

    /** Removes the requests that a read can answer which has begun at this time. */
    private synchronized List<Request> take(long begunNanos) {
        List<Request> taken = waiting.stream()
                .filter(request -> begunNanos - request.askedNanos >= 0)
                .toList();
        waiting.removeIf(request -> begunNanos - request.askedNanos >= 0);
        return taken;
    }

    private static void fail(List<Request> requests, Throwable failure) {
        requests.forEach(request -> request.answer.completeExceptionally(RegisterGroups.cause(failure)));
    }

    private CompletableFuture<?> round(Reading reading, List<Request> requests) {
        ElectionRecord record = parse(reading.register.content());
        long connection = connections.get();
        known.keySet().retainAll(observers.keySet());
        Set<GroupId> reported = new TreeSet<>();
        requests.forEach(request -> reported.add(request.group));
        boolean isForAll = reading.begunNanos - allNanos >= ALL_NANOS;
        allNanos = isForAll ? reading.begunNanos : allNanos;
        if (isForAll) {
            reported.addAll(observers.keySet());
        }
        Map<GroupId, CompletableFuture<Known>> reads = new LinkedHashMap<>();
        for (GroupId group : reported) {
            reads.put(group, view(group, record.entry(group), connection));
        }
        return CompletableFuture.allOf(reads.values().toArray(CompletableFuture[]::new))
                .handleAsync((all, failure) -> report(reading, reads), environment.timers())
                .thenCompose(views -> edit(requests, reads));
    }

    private ElectionRecord parse(byte @Nullable [] content) {
        if (!Arrays.equals(content, parsedBytes)) {
            try {
                parsed = ElectionRecord.of(content);
            } catch (IllegalArgumentException e) {
                if (!damage.equals(e.getMessage())) {
                    damage = String.valueOf(e.getMessage());
                    LOG.error("no job runs, because {}", damage);
                }
                throw e;
            }
            parsedBytes = content;
        }
        return parsed;
    }

    /** Reads the configuration, unless the last one is known to be right for this entry. */
    private CompletableFuture<Known> view(GroupId group, Entry entry, long connection) {
        Known last = known.get(group);
        VersionedConfiguration stored = last == null ? null : last.view.stored();
        Replica replica = replicas.apply(group);
        Configuration seen = replica == null || replica.storeClient().isRolledBack()
                ? null
                : replica.standing().configuration();
        if (last != null
                && stored != null
                && seen != null
                && stored.configuration().nonce().equals(seen.nonce())
                && last.view.entry().stamp() == entry.stamp() // E4: each replacement changes the entry first
                && last.view.connection() == connection
                && !last.view.mayBeReplaced()) {
            return CompletableFuture.completedFuture(
                    entry.equals(last.view.entry())
                            ? last
                            : new Known(new ElectionView(entry, stored, connection), last.register));
        }
        return store.read(group).thenApply(found -> {
            ElectionView view = new ElectionView(entry, found.orElse(null), connection);
            return new Known(view, view.register());
        });
    }

    private boolean report(Reading reading, Map<GroupId, CompletableFuture<Known>> reads) {
        reads.forEach((group, read) -> {
            known.remove(group);
            read.thenAccept(now -> {
                        known.put(group, now);
                        for (LeaseObserver observer : observers.getOrDefault(group, List.of())) {
                            observer.read(now.register, reading.begunNanos, reading.committedNanos);
                        }
                    })
                    .exceptionally(failure -> {
                        boolean isUnanswered = RegisterGroups.cause(failure) instanceof IOException;
                        Loggers.log(
                                LOG,
                                isUnanswered ? Level.DEBUG : Level.ERROR,
                                "election {} gets no store lease",
                                group,
                                failure);
                        return null;
                    });
        });
        return true;
    }

    /** Stores the edits together. Each counts only if its entry is still the one that was read. */
    private CompletableFuture<?> edit(List<Request> requests, Map<GroupId, CompletableFuture<Known>> reads) {
        long stamp = environment.random().nextLong();
        Map<GroupId, Edit> edits = new LinkedHashMap<>();
        for (Request request : requests) {
            Objects.requireNonNull(reads.get(request.group), "read")
                    .thenAccept(now -> plan(request, now.view, stamp, edits))
                    .exceptionally(failure -> {
                        fail(List.of(request), failure);
                        return null;
                    });
        }
        if (edits.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return records.change(RECORD, present -> stored(ElectionRecord.of(present.content()), edits, stamp))
                .thenAccept(stored -> edits.forEach((group, edit) -> {
                    if (stored.contains(group)) {
                        edit.request.answer.complete(edit.view);
                    } else {
                        again(edit.request);
                    }
                }));
    }

    private record Edit(Request request, ElectionView view, Entry next) {}

    private void plan(Request request, ElectionView view, long stamp, Map<GroupId, Edit> edits) {
        Entry present = view.entry();
        Entry next = request.edit.apply(view);
        if (next.equals(present)) {
            request.answer.complete(view);
        } else if (edits.containsKey(request.group)) {
            again(request);
        } else {
            boolean isOnlyMarked = next.equals(present.marking(next.marked()));
            edits.put(request.group, new Edit(request, view, isOnlyMarked ? next : next.withStamp(stamp)));
        }
    }

    private static RegisterChange.Decision<Set<GroupId>> stored(
            ElectionRecord present, Map<GroupId, Edit> edits, long stamp) {
        Map<GroupId, Entry> changed = new LinkedHashMap<>();
        edits.forEach((group, edit) -> {
            if (present.entry(group).equals(edit.view.entry())) {
                changed.put(group, edit.next);
            }
        });
        return changed.isEmpty()
                ? RegisterChange.Decision.keep(Set.of())
                : RegisterChange.Decision.store(present.with(changed, stamp).toBytes(), changed.keySet());
    }

    private void again(Request request) {
        if (request.conflicts < MAX_CONFLICTS) {
            enqueue(new Request(
                    request.group, request.edit, request.answer, environment.nanoTime(), request.conflicts + 1));
        } else {
            fail(List.of(request), new IOException("other nodes keep changing election " + request.group));
        }
    }
}
