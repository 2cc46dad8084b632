package dev.handover.shared;

import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.RestoreCleanup;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.internal.adapters.DatabaseTransactions;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.shared.internal.locks.ThreadLocks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps, counters, locks and rate limits that all instances share, each with a name. Every instance has a copy. What a
 * method has changed survives the loss of any instance, as long as another one was in sync.
 *
 * <pre>{@code
 * SharedState shared = SharedState.join(node);
 * SharedMap<String, String> prices = shared.map("prices");
 * prices.put("tea", "3.20");
 * }</pre>
 *
 * <p>Methods block, and throw a {@link HandoverException} if they fail. While the leader is replaced, they wait; after
 * the node's command time-out they fail. Any thread may call them, except the node's own threads (in a state machine or
 * a listener of the node).
 *
 * <p>Changes are no part of a database transaction, and only {@link #lockForTransaction} holds a lock until its end.
 */
public final class SharedState {
    private static final String GROUP = "shared";
    private static final int LONGEST_LIMIT_NAME = 1000;

    /** Text as UTF-8. */
    private final SharedClient calls;

    private final SharedMachine machine;
    private final Quota quota;
    private final LockManager locks;
    private final ThreadLocks threadLocks =
            new ThreadLocks(this::tryLock, "Use SharedState.withLock, and pass its token to a fence");
    private final ExpiryScheduler expiry;
    private final LimitReporter limits;
    private final BurstLedger bursts;
    private final KeyExpiry keyExpiry;
    private final CopyConfirmations confirmations;
    private final Updates updates;
    private final EarlySessions earlySessions;
    private final List<Runnable> afterClear = new CopyOnWriteArrayList<>();

    private SharedState(ReplicatedLog log, SharedMachine machine, HeapBudget budget) {
        this.machine = machine;
        calls = new SharedClient(log, machine);
        quota = new Quota(calls, machine, budget);
        locks = new LockManager(calls, machine);
        expiry = new ExpiryScheduler(calls, machine);
        confirmations = new CopyConfirmations(calls, machine);
        LimitGroup group = new LimitGroup(calls, machine, quota, confirmations);
        limits = new LimitReporter(group);
        bursts = new BurstLedger(group, limits);
        machine.beforeBursts(bursts::applying);
        keyExpiry = new KeyExpiry(calls, machine, limits);
        updates = new Updates(calls, machine, locks);
        earlySessions = new EarlySessions(calls, machine);
        calls.start(quota::admit);
    }

    /** Keeps {@link SharedMachine.Front} out of the public type. */
    private record Front(SharedState state) implements SharedMachine.Front {
        @Override
        public CompletableFuture<?> finish(Duration maxWait) {
            return state.locks.finish(maxWait);
        }

        @Override
        public void end() {
            state.locks.end();
            state.expiry.end();
            state.keyExpiry.end();
            state.quota.end();
        }

        @Override
        public Quota quota() {
            return state.quota;
        }

        @Override
        public CompletableFuture<Boolean> remove(String map, @Nullable String key) {
            Request removal = key == null
                    ? new Request.Atomic(new Batch(List.of(), List.of(new Batch.Clear(map))))
                    : new Request.Set(map, key, Request.Condition.NONE, 0, 0, null);
            return state.calls.submitLater(removal).thenApply(answer -> Answers.number(answer) != 0);
        }
    }

    /** Returns the only shared state of this replica, so that its process has one identity. */
    private static SharedState only(ReplicatedLog given, SharedMachine machine, HeapBudget budget) {
        ReplicatedLog log = given instanceof OwnCopy own ? own.direct(ReplicatedLog.class) : given;
        synchronized (machine) {
            if (machine.front() instanceof Front known) {
                if (known.state.log() == log) {
                    return known.state;
                }
                known.end();
            }
            SharedState next = new SharedState(log, machine, budget);
            machine.front(new Front(next));
            return next;
        }
    }

    /** Returns a state machine with another budget than that of its process. */
    static SharedMachine stateMachine(HeapBudget budget) {
        return stateMachine(environment -> budget);
    }

    /**
     * Returns a state machine whose replica announces its memory, frees locks and removes expired entries from its
     * start, whether or not the application uses it. The node that joins with it replaces its environment.
     */
    private static SharedMachine stateMachine(Function<Environment, HeapBudget> budget) {
        return new SharedMachine(Environment.SYSTEM, machine -> {
            ReplicatedLog log = Objects.requireNonNull(machine.host()).log(ReplicatedLog.class);
            if (log != null && machine.front() == null) {
                only(log, machine, budget.apply(machine.environment()));
            }
        });
    }

    /** Does the same as {@link #join(HaNode, String)} with the group {@code shared}. */
    public static SharedState join(HaNode node) {
        return join(node, GROUP);
    }

    /**
     * Joins the group with this name, and waits until this instance is in sync, for up to a minute. Further calls, also
     * concurrent ones, return the same state. On a disposable node, the wait is longer by what a store lease above 30 s
     * adds to a restart of the group, and the node remains in the group if the call fails.
     *
     * @throws IllegalStateException if this node has joined the group with another kind of state machine
     * @throws HandoverException if the group cannot be reached in time, for example because most voters do not run; the
     *     message names the reason, and the call can be repeated
     */
    public static SharedState join(HaNode node, String group) {
        GroupId id = GroupId.of(group);
        return GroupJoins.inTurn(node, id, () -> {
            SharedState known = joined(node, id);
            if (known == null) {
                return joinFirst(node, id);
            }
            if (!known.machine.wasReady()) {
                known.awaitReady();
            }
            return known;
        });
    }

    /** Returns the state of a group that the node has joined, in whichever way; null if it has not joined it. */
    private static @Nullable SharedState joined(HaNode node, GroupId group) {
        StateMachine machine = node.stateMachine(group).orElse(null);
        if (machine == null) {
            return null;
        }
        if (machine.unwrap() instanceof SharedMachine shared && shared.front() instanceof Front front) {
            return front.state;
        }
        ReplicatedLog log = node.log(group).orElse(null);
        if (machine instanceof SharedMachine && log != null) {
            return of(log, machine);
        }
        throw new IllegalStateException("node " + node.id() + " has joined group " + group + " with a "
                + machine.getClass().getName() + ", which is no shared state; give SharedState.join another group");
    }

    /**
     * A node with a disk leaves the group after a failure, so that the next call begins with its directory again. A
     * disposable node stays: its replica may be restarting the group, or have a fault for its liveness check.
     */
    private static SharedState joinFirst(HaNode node, GroupId group) {
        StateMachine machine = stateMachine();
        SharedState state = of(node.join(group, machine), machine);
        try {
            state.awaitReady();
        } catch (RuntimeException e) {
            if (!node.isDisposable()) {
                state.log().close();
            }
            throw e;
        }
        return state;
    }

    private void awaitReady() {
        ReplicatedLog log = log();
        Environment environment = calls.environment();
        try {
            environment.get(calls.ready());
            // The first command shows this instance the time of the log. Without it, calls wait for it themselves.
            environment.get(environment
                    .timers()
                    .completeOnTimeout(
                            calls.session().copy(), null, calls.timeout().toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof HandoverException known) {
                throw known;
            }
            throw new IllegalStateException(
                    "group " + log.group() + " cannot be joined: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted before group " + log.group() + " was in sync", e);
        }
    }

    /**
     * Returns a new state machine for {@link #of}. For tests, and for applications that join groups in their own way.
     */
    public static StateMachine stateMachine() {
        return stateMachine(HeapBudget::of);
    }

    /**
     * Returns the shared state of a group that was joined with a {@link #stateMachine()}. Does not block: the first
     * calls wait until this instance is in sync, for up to a minute.
     *
     * @throws IllegalArgumentException if this is another state machine
     */
    public static SharedState of(ReplicatedLog log, StateMachine stateMachine) {
        if (!(stateMachine instanceof SharedMachine machine)) {
            throw new IllegalArgumentException("a " + stateMachine.getClass().getName()
                    + " holds no shared state; join the group with SharedState.stateMachine()");
        }
        if (log instanceof Environment.Holder holder) { // a wrapper may have hidden the state machine from the node
            machine.runIn(holder.environment());
        }
        return only(log, machine, HeapBudget.of(machine.environment()));
    }

    /** Returns a map of text. Nothing is created: all maps exist, and are empty at first. */
    public SharedMap<String, String> map(String name) {
        return map(name, MapCodec.TEXT);
    }

    /**
     * Returns a map with other values.
     *
     * @param codec the same on all instances. A newer release of the application must read what older ones have written
     */
    public <V> SharedMap<String, V> map(String name, Codec<V> codec) {
        return new SharedMap<>(calls, machine, updates, MapCodec.of(Caches.checkMap(name), codec));
    }

    /**
     * Returns a map with other keys and values. Two keys are the same if their bytes are. A key whose bytes are text in
     * UTF-8 names the same entry as that text in {@link #map(String, Codec)}.
     *
     * @param keyCodec must give equal keys the same bytes, on all instances and in all releases of the application
     * @param valueCodec as for {@link #map(String, Codec)}
     */
    public <K, V> SharedMap<K, V> map(String name, Codec<K> keyCodec, Codec<V> valueCodec) {
        return new SharedMap<>(calls, machine, updates, MapCodec.of(Caches.checkMap(name), keyCodec, valueCodec));
    }

    /**
     * Returns a map that evicts entries instead of refusing new ones: expired ones first, then those that were written
     * longest ago. It also evicts when maps, counters, locks or limits need the room. A value that is larger than the
     * cache is evicted at once, with the older value of its key. A map with the same name is another one.
     *
     * <p>{@code get(key)} and {@code containsKey} read this instance's copy, and may miss the newest entries of others.
     * They never find one that was removed or replaced: a hit needs a read lease, or the leader's confirmation within
     * 100 ms. A site that follows finds nothing once its copy is five seconds old.
     *
     * <p>Several shared states with caches divide the free room of a process equally. When room is needed, the largest
     * cache shrinks. The status and the metrics list a cache as the map {@code handover.cache/NAME}, and leave it out
     * of the total that they compare with the room.
     *
     * @param codec as for {@link #map(String, Codec)}
     * @param maxBytes memory for the entries on each instance, including about 210 bytes for each. Every write applies
     *     the size that its instance has given last for this name, so instances may differ
     */
    public <V> SharedMap<String, V> cache(String name, Codec<V> codec, long maxBytes) {
        String map = calls.cacheSizes().declare(name, maxBytes);
        calls.cacheAge().start(machine.wasReady());
        return new SharedMap<>(calls, machine, updates, MapCodec.of(map, codec));
    }

    /** Begins an atomic change of several entries and counters of this state. Does not block. */
    public SharedTransaction transaction() {
        return new SharedTransaction(calls, machine, quota);
    }

    /** Returns a counter, which begins with 0. */
    public SharedCounter counter(String name) {
        return new SharedCounter(calls, machine, quota, name);
    }

    /**
     * Returns a rate limit for all instances together. It spreads calls evenly: 100 a minute is one call every 600 ms.
     * {@link SharedLimit#withBurst} allows several at once, and {@link SharedLimit#forKey} limits each user.
     *
     * <pre>{@code
     * SharedLimit limit = shared.limit("payments", 100, Duration.ofSeconds(1));
     * if (limit.tryAcquire()) {
     *     ...
     * }
     * }</pre>
     *
     * @param name up to 1,000 characters
     * @param permits how many calls all instances may make in each {@code per}; up to a million in a second. Other
     *     numbers for the same name apply after the time of one new permit
     * @param per up to a day
     */
    public SharedLimit limit(String name, long permits, Duration per) {
        if (name.length() > LONGEST_LIMIT_NAME) { // a report that cannot be sent has no caller who would learn of it
            throw new IllegalArgumentException("limit '" + name.substring(0, 20) + "...': its name has " + name.length()
                    + " characters; choose one of at most " + LONGEST_LIMIT_NAME);
        }
        if (per.isNegative() || per.isZero() || per.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "limit '" + name + "': a time of " + per + " is not above zero and at most a day");
        }
        if (permits < 1 || permits > Math.max(1, per.toNanos() / 1000)) {
            throw new IllegalArgumentException("limit '" + name + "': " + permits + " permits in " + per
                    + " are not between 1 and a million in a second");
        }
        return new SharedLimit(limits.bucket(name, permits, per.toNanos()), bursts);
    }

    /**
     * Does some work while it holds a lock that only one caller on all instances can have, and returns its result. The
     * lock is then free, also if the work has thrown an exception, which the caller gets unchanged.
     *
     * <pre>{@code
     * int bills = shared.withLock("billing", Duration.ofSeconds(5), token -> billAll(token));
     * }</pre>
     *
     * <p>A process that is silent for ten seconds loses its locks, and the work is not stopped. So pass the token to
     * resources that must not be written twice, see {@link SharedLock}.
     *
     * @throws HandoverException as {@link #lock} does; the work has not begun
     */
    public <T extends @Nullable Object, E extends Exception> T withLock(
            String name, Duration timeout, SharedLock.Work<T, E> work) throws E {
        Objects.requireNonNull(work, "work");
        try (SharedLock lock = lock(name, timeout)) {
            return work.run(lock.token());
        }
    }

    /**
     * Does the same as {@link #withLock} for work without a result. If that throws checked exceptions, use {@link
     * #lock} in a {@code try} statement.
     */
    public void runWithLock(String name, Duration timeout, LongConsumer work) {
        Objects.requireNonNull(work, "work");
        try (SharedLock lock = lock(name, timeout)) {
            work.accept(lock.token());
        }
    }

    /**
     * Gets a lock that only one caller on all instances can have at a time. Callers that wait get it in their order. It
     * is not re-entrant: a second call of the same thread waits as well.
     *
     * <pre>{@code
     * try (SharedLock lock = shared.lock("billing", Duration.ofSeconds(5))) {
     *     billAll(lock.token());
     * }
     * }</pre>
     *
     * @param timeout how long to wait if another caller has it; zero does not wait
     * @throws LockTimeoutException if the lock was not free in time; the message names its holder
     * @throws dev.handover.OverloadedException if this thread was interrupted, which it then remains
     * @throws HandoverException if the group does not answer; the request is withdrawn, so the call can be repeated
     */
    public SharedLock lock(String name, Duration timeout) {
        SharedLock lock = tryLock(name, timeout);
        if (lock == null) {
            throw locks.notAcquired(name, timeout);
        }
        return lock;
    }

    /**
     * Gets the {@linkplain #lock lock with this name}, and holds it until this thread's Spring transaction has
     * committed or rolled back. The next holder therefore reads what this one has written. Call it before the
     * transaction's first query, which may fix its snapshot. The same transaction can call it again. Another one on
     * this thread, as with {@code REQUIRES_NEW}, waits for the lock until its time-out.
     *
     * <p>If the lock is no longer {@linkplain SharedLock#isValid valid} just before the commit, the transaction rolls
     * back with a {@link java.util.ConcurrentModificationException}.
     *
     * @return the {@linkplain SharedLock#token fencing token}
     * @throws IllegalStateException if the thread has no transaction; reactive ones do not count
     * @throws HandoverException as {@link #lock} does
     */
    public long lockForTransaction(String name, Duration timeout) {
        DatabaseTransactions transactions = DatabaseTransactions.FOUND;
        SharedLock lock =
                transactions == null ? null : transactions.hold(List.of(this, name), () -> lock(name, timeout));
        if (lock == null) {
            throw new IllegalStateException("lock '" + name + "' cannot be held for a transaction, because this thread"
                    + " has none. Call it in a @Transactional method, with Handover's Spring Boot starter,"
                    + " or use withLock");
        }
        return lock.token();
    }

    /**
     * Returns the {@linkplain #lock lock with this name} as a {@link Lock}, for code that expects one. Sends no
     * message. All objects for a name are the same lock, which takes memory only while it is held or awaited.
     *
     * <ul>
     *   <li>It belongs to a thread, which can acquire it again. {@code unlock} on another thread throws an {@link
     *       IllegalMonitorStateException}. It has no conditions.
     *   <li>It is lost if its process is silent for ten seconds. Acquiring it again and the last {@code unlock}
     *       therefore ask the other instances, and throw a {@link java.util.ConcurrentModificationException} if it was
     *       lost or cannot be confirmed. The thread must still unlock it as often as it has acquired it.
     *   <li>If the group does not answer, acquiring it throws a {@link HandoverException} after the command time-out,
     *       even if {@code tryLock} was given less time. The call can be repeated.
     * </ul>
     */
    public Lock asLock(String name) {
        return threadLocks.obtain(Objects.requireNonNull(name, "name"));
    }

    /**
     * Does the same as {@link #lock}, but returns null instead of the lock if that was not free in time. Check the
     * result: a {@code try} statement also runs its body for null.
     *
     * @param maxWait how long to wait if another caller has it; zero does not wait
     * @return null if the lock was not free in time, or this thread was interrupted, which it then remains
     * @throws HandoverException if the group does not answer; the request is withdrawn, so the call can be repeated
     */
    public @Nullable SharedLock tryLock(String name, Duration maxWait) {
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("lock '" + name + "': a wait of " + maxWait + " is below zero");
        }
        quota.checkLock(name);
        return locks.tryLock(name, TimeUnit.NANOSECONDS.convert(maxWait));
    }

    /**
     * Empties all maps and caches, also those with HTTP sessions, and sets all counters to 0, on all instances. For use
     * between tests: the steps are not atomic, so a concurrent write may remain. Locks stay with their holders, and
     * rate limits are not refilled.
     */
    public void clear() {
        SharedContent all = calls.read(machine::content, SharedClient.UNLIMITED);
        all.maps().forEach((map, entries) -> {
            if (!all.isHeldByJob(map)) {
                calls.submit(new Request.Atomic(new Batch(List.of(), List.of(new Batch.Clear(map)))));
            }
        });
        all.counters().forEach((counter, value) -> calls.submit(new Request.Reset(counter, 0)));
        afterClear.forEach(Runnable::run);
    }

    /**
     * Returns what this state has now, according to this instance's copy, without a message. For operators and metrics:
     * names and sizes of the maps, counters, owners of locks, and limits.
     */
    public SharedStatus status() {
        return SharedStatus.of(calls.log().group(), machine.content(), quota.capacity(), Integer.MAX_VALUE);
    }

    /**
     * Returns the status of a node's shared state in a time that does not depend on its size, for monitoring. Totals
     * are exact. If there are more than {@value SharedStatus#MOST_ITEMS} names of a kind, their list has arbitrary
     * ones, where {@link #status()} looks at all to find the first.
     *
     * @return empty if the node has not joined the group, or the group holds no shared state
     */
    public static Optional<SharedStatus> sample(HaNode node, GroupId group) {
        if (!(node.stateMachine(group).map(StateMachine::unwrap).orElse(null) instanceof SharedMachine machine)) {
            return Optional.empty();
        }
        long capacity = machine.front() instanceof Front front ? front.state.quota.capacity() : Long.MAX_VALUE;
        return Optional.of(SharedStatus.of(group, machine.content(), capacity, SharedStatus.MOST_ITEMS));
    }

    ReplicatedLog log() {
        return calls.log();
    }

    SharedClient calls() {
        return calls;
    }

    Updates updates() {
        return updates;
    }

    BurstLedger bursts() {
        return bursts;
    }

    ExpiryScheduler expiry() {
        return expiry;
    }

    LockManager locks() {
        return locks;
    }

    /**
     * Returns what the adapters for sessions, caches and locks need. Not for applications.
     *
     * @hidden
     */
    public SharedAccess internals() {
        return new AdapterAccess(calls, machine, updates, earlySessions, afterClear);
    }

    /**
     * Returns what removes HTTP sessions, cache entries and held locks from a restored group. Not for applications.
     *
     * @hidden
     */
    public static RestoreCleanup restoreCleanup() {
        return new SharedCleanup();
    }

    /**
     * Returns what sets a counter in a restored group. Not for applications.
     *
     * @hidden
     */
    public static RestoreCleanup counterAmendment(
            String counter, long value, boolean isSharedState, Consumer<Map<String, Long>> check) {
        return new CounterAmendment(counter, value, isSharedState, check);
    }

    @Override
    public String toString() {
        return "SharedState[" + calls.log().group() + "]";
    }
}
