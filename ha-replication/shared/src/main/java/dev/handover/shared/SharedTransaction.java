package dev.handover.shared;

import dev.handover.OverloadedException;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.Codec.Revision;
import dev.handover.shared.AsyncCalls.Kind;
import dev.handover.shared.AsyncCalls.Operation;
import dev.handover.shared.AsyncCalls.Progress;
import dev.handover.shared.Batch.Check;
import dev.handover.shared.Request.Key;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.internal.adapters.DatabaseTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Changes several entries and counters of one {@link SharedState} atomically, if all conditions hold.
 *
 * <pre>{@code
 * boolean placed = shared.transaction()
 *         .ifAbsent(orders, id)
 *         .ifEquals(stock, "tea", 3L)
 *         .put(orders, id, "1 tea")
 *         .put(stock, "tea", 2L)
 *         .commit();
 * }</pre>
 *
 * <p>Conditions refer to the state before the changes, whatever the order of the calls. An entry whose time to live has
 * ended is absent. If a key is changed twice, the last change counts. Only {@link #get} and {@link #commit} block. A
 * transaction holds no lock, so one that is not committed needs no clean-up.
 *
 * <p>A transaction is for one thread at a time and for one commit. Afterwards its methods throw an {@link
 * IllegalStateException}. They throw an {@link IllegalArgumentException} for a map or counter of another shared state.
 */
public final class SharedTransaction {
    /** A command is not repeated in the last part of the time-out, because its outcome would probably stay unknown. */
    private static final int RESERVED_PART = 5;

    private final SharedClient calls;
    private final SharedMachine machine;
    private final Quota quota;
    private final Set<Check> checks = new LinkedHashSet<>();
    private final List<Comparison<?>> comparisons = new ArrayList<>();
    private final Map<Key, Batch.Change> writes = new LinkedHashMap<>();
    private final List<Batch.Add> additions = new ArrayList<>();
    /** The values that {@link #get} has returned. A {@link #put} with the same codec continues them. */
    private final Map<Key, Map<Codec<?>, Revision<?>>> reads = new HashMap<>();
    /** The new values that have not taken over anything of the old ones. */
    private final Map<Key, PlainPut> plainPuts = new HashMap<>();
    /** A new value for one of these keys continues nothing. */
    private final Set<Key> removed = new HashSet<>();
    /** The state that {@link #get} reads. */
    private @Nullable Reading snapshot;

    private boolean ended;

    private record PlainPut(Codec<?> codec, Object value) {}

    /** A condition on a value. Only the caller has the codec, so it is sent as the version of a matching entry. */
    private record Comparison<V>(Key key, MapCodec<?, V> codec, V expected) {
        /** Returns whether the entry matches. A new value for it then becomes its successor. */
        boolean holds(Entry entry, Map<Key, Batch.Change> changes, Map<Key, PlainPut> plainPuts) {
            Revision<V> before = codec.revise(key.key(), entry.value(), expected);
            if (!codec.matches(key.key(), expected, before.value(), entry)) {
                return false;
            }
            PlainPut plain = plainPuts.get(key);
            if (plain != null && plain.codec == codec.values() && changes.get(key) instanceof Batch.Put put) {
                @SuppressWarnings("unchecked") // this codec has encoded it
                byte[] bytes = codec.succeeding(key.key(), (V) plain.value, put.value(), before);
                changes.put(key, new Batch.Put(key.map(), key.key(), put.liveMillis(), bytes));
            }
            return true;
        }
    }

    /** The state at one moment, in log time. */
    record Reading(SharedContent content, long millis) {
        private @Nullable Entry entry(Key key) {
            return content.living(key.map(), key.key(), millis);
        }
    }

    SharedTransaction(SharedClient calls, SharedMachine machine, Quota quota) {
        this.calls = calls;
        this.machine = machine;
        this.quota = quota;
    }

    /** Adds the condition that the key has no value. */
    public <K> SharedTransaction ifAbsent(SharedMap<K, ?> map, K key) {
        return check(key(map, key), Check.ABSENT);
    }

    /** Adds the condition that the key has a value. */
    public <K> SharedTransaction ifPresent(SharedMap<K, ?> map, K key) {
        return check(key(map, key), Check.PRESENT);
    }

    /**
     * Adds the condition that the key's value equals this one or is encoded as the same bytes, as for {@link
     * SharedMap#replace(Object, Object, Object)}. The value must not be modified before the commit.
     */
    public <K, V> SharedTransaction ifEquals(SharedMap<K, V> map, K key, V value) {
        Key stored = key(map, key);
        Objects.requireNonNull(value, "value");
        comparisons.add(new Comparison<>(stored, map.codec(), value));
        return this;
    }

    /**
     * Returns the key's value, or null, and adds the condition that the entry is not written or removed and does not
     * expire before the commit. For a key that this transaction has already changed, it returns that change and adds no
     * condition.
     *
     * <p>The first read waits for everything that was written before it on any instance. All further ones read the same
     * moment without a message, so the values are consistent with each other even if the commit fails or is omitted.
     */
    public <K, V> @Nullable V get(SharedMap<K, V> map, K key) {
        Key stored = key(map, key);
        Batch.Change own = writes.get(stored);
        if (own != null) {
            return own instanceof Batch.Put put ? read(map, stored, put.value()) : null;
        }
        if (snapshot == null) {
            snapshot = calls.readEntries(this::local, SharedClient.UNLIMITED);
        }
        Entry entry = snapshot.entry(stored);
        check(stored, entry == null ? Check.ABSENT : entry.version());
        return entry == null ? null : read(map, stored, entry.value());
    }

    private <V> V read(SharedMap<?, V> map, Key key, byte[] bytes) {
        Revision<V> revision = map.codec().revise(key.key(), bytes);
        reads.computeIfAbsent(key, any -> new HashMap<>()).put(map.codec().values(), revision);
        return revision.value();
    }

    /** Sets the value, which then has no time to live. */
    public <K, V> SharedTransaction put(SharedMap<K, V> map, K key, V value) {
        return put(map, key, value, Batch.ENDLESS);
    }

    /** Sets the value with a time to live, which begins at the commit. */
    public <K, V> SharedTransaction put(SharedMap<K, V> map, K key, V value, Duration timeToLive) {
        return put(map, key, value, map.codec().millis(timeToLive));
    }

    private <K, V> SharedTransaction put(SharedMap<K, V> map, K key, V value, long liveMillis) {
        Key stored = key(map, key);
        @SuppressWarnings("unchecked") // this codec has decoded it
        Revision<V> before = (Revision<V>)
                reads.getOrDefault(stored, Map.of()).get(map.codec().values());
        byte[] bytes = map.codec().encode(stored.key(), value, before).clone(); // a codec may reuse its array
        writes.put(stored, new Batch.Put(stored.map(), stored.key(), liveMillis, bytes));
        plainPuts.remove(stored);
        if ((before == null || before.encoder() == null) && !removed.contains(stored)) {
            plainPuts.put(stored, new PlainPut(map.codec().values(), value));
        }
        return this;
    }

    /** Removes the value, if there is one. */
    public <K> SharedTransaction remove(SharedMap<K, ?> map, K key) {
        Key stored = key(map, key);
        writes.put(stored, new Batch.Remove(stored.map(), stored.key()));
        removed.add(stored);
        reads.remove(stored);
        return this;
    }

    /** Adds to a counter. */
    public SharedTransaction add(SharedCounter counter, long delta) {
        checkUsable(counter, counter.calls());
        additions.add(new Batch.Add(counter.name(), delta));
        return this;
    }

    /**
     * Applies all changes in one command if all conditions hold, and otherwise none. Without changes, it checks the
     * conditions with a read.
     *
     * <p>After an {@link dev.handover.OutcomeUnknownException}, all changes may have been applied, or none. To repeat a
     * transaction safely, include {@code ifAbsent} and {@code put} for a key that identifies it.
     *
     * @return true if the conditions held; false if one did not hold at some moment during this call. To try again,
     *     build a new transaction
     * @throws OverloadedException if the shared state has no room for the changes, or if entries of {@link #ifEquals}
     *     were rewritten with equal values throughout the command time-out; nothing has changed
     * @throws dev.handover.CommandRejectedException if a counter would not fit into 64 bits; nothing has changed
     * @throws IllegalArgumentException if the command is longer than {@code maxCommandBytes}, or values of {@link
     *     #ifEquals} cannot be compared; nothing has changed
     */
    public boolean commit() {
        end();
        calls.opened();
        if (isReadOnly()) {
            return request(calls.readEntries(this::local, SharedClient.UNLIMITED)) != null;
        }
        long deadlineNanos = calls.environment().nanoTime() + calls.timeout().toNanos();
        Request request = firstRequest();
        for (int attempts = 1; ; attempts++) {
            if (request == null) {
                request = request(calls.readEntries(this::local, nanosUntil(deadlineNanos)));
                if (request == null) {
                    return false;
                }
                checkTime(attempts, nanosUntil(deadlineNanos));
            }
            byte[] answer = calls.submit(request, nanosUntil(deadlineNanos));
            if (isFinal(answer)) {
                if (answer[0] == Answers.STORED) {
                    reportChanges();
                }
                return answer[0] == Answers.STORED;
            }
            request = null;
        }
    }

    /**
     * Does the same as {@link #commit} without blocking. The future fails with the same exceptions, and has the threads
     * and bounds of {@link AsyncSharedMap}. There is no order with other calls that have not ended. Because {@link
     * #get} blocks, read with {@link AsyncSharedMap#get} instead, and add {@link #ifEquals} or {@link #ifAbsent}.
     */
    public CompletableFuture<Boolean> commitAsync() {
        return calls.async().call(() -> {
            end();
            reportChanges(); // the outcome arrives on another thread
            long bytes = writes.values().stream().mapToLong(AsyncCalls::bytes).sum();
            return isReadOnly()
                    ? new Operation<>(
                            null, Kind.READ, 0, progress -> requestLater().thenApply(Objects::nonNull), held -> held)
                    : new Operation<Boolean, Boolean>(null, Kind.UPDATE, bytes, this::commitLater, held -> held);
        });
    }

    private void reportChanges() {
        writes.keySet().forEach(key -> DatabaseTransactions.changed(key.map()));
        additions.forEach(addition -> DatabaseTransactions.changed(addition.counter()));
    }

    private CompletableFuture<Boolean> commitLater(Progress progress) {
        if (comparisons.isEmpty()) {
            return sendLater(request(List.copyOf(checks), writes), 1, progress);
        }
        return CompletableFuture.supplyAsync(this::firstRequest, calls.async().threads())
                .thenCompose(request -> request == null ? attemptLater(1, progress) : sendLater(request, 1, progress));
    }

    private CompletableFuture<Boolean> attemptLater(int attempt, Progress progress) {
        return requestLater().thenCompose(request -> {
            if (request == null) {
                return CompletableFuture.completedFuture(false);
            }
            checkTime(attempt, nanosUntil(progress.deadlineNanos()));
            return sendLater(request, attempt, progress);
        });
    }

    /** Returns the request for the newest state. Comparisons run codecs, so they leave the node's thread. */
    private CompletableFuture<@Nullable Request> requestLater() {
        return calls.readEntriesLater(this::local)
                .thenApplyAsync(this::request, calls.async().threads());
    }

    private CompletableFuture<Boolean> sendLater(Request request, int attempt, Progress progress) {
        progress.checkAwaited();
        return calls.submitLater(request)
                .thenCompose(answer -> isFinal(answer)
                        ? CompletableFuture.completedFuture(answer[0] == Answers.STORED)
                        : attemptLater(attempt + 1, progress));
    }

    private long nanosUntil(long deadlineNanos) {
        return deadlineNanos - calls.environment().nanoTime();
    }

    // ---- the steps of a commit, none of which waits

    /** Refuses further use, and new counters for which there is no room. */
    void end() {
        checkOpen();
        ended = true;
        snapshot = null;
        additions.forEach(add -> quota.checkCounter(add.counter(), add.delta()));
    }

    boolean isReadOnly() {
        return writes.isEmpty() && additions.isEmpty();
    }

    /** Lets {@link #get} read this instance's copy as it is now. If that is old, the commit fails. */
    void readOwnCopy() {
        calls.opened();
        snapshot = machine.doubtsTime() ? null : local();
    }

    /** Returns the state of this instance's copy. */
    Reading local() {
        return new Reading(machine.content(), calls.log().timeMillis());
    }

    /** Returns the request according to this instance's copy, which may be old; null if a read must decide. */
    @Nullable
    Request firstRequest() {
        if (comparisons.isEmpty()) {
            return request(List.copyOf(checks), writes);
        }
        try {
            return request(local());
        } catch (IllegalArgumentException | IllegalStateException oldValue) {
            return null; // thrown again if the newest value cannot be compared either
        }
    }

    /** Returns the request for this state; null if a condition does not hold in it. */
    @Nullable
    Request request(Reading state) {
        List<Check> all = new ArrayList<>(checks);
        if (BatchOutcome.firstFailed(all, state.content, state.millis) >= 0) {
            return null;
        }
        Map<Key, Batch.Change> changes = new LinkedHashMap<>(writes);
        for (Comparison<?> comparison : comparisons) {
            Entry entry = state.entry(comparison.key);
            if (entry == null || !comparison.holds(entry, changes, plainPuts)) {
                return null;
            }
            all.add(new Check(comparison.key.map(), comparison.key.key(), entry.version()));
        }
        return request(all, changes);
    }

    private Request request(List<Check> all, Map<Key, Batch.Change> entries) {
        List<Batch.Change> changes = new ArrayList<>(entries.values());
        changes.addAll(additions);
        return new Request.Atomic(new Batch(all, changes));
    }

    /** Returns false if only a compared entry has another version, whose value may still match. */
    boolean isFinal(byte[] answer) {
        return answer[0] != Answers.CONFLICT || Answers.number(answer) < checks.size();
    }

    /** Throws if too little time is left to repeat the request. */
    void checkTime(int attempt, long nanosLeft) {
        if (attempt > 1 && nanosLeft <= calls.timeout().toNanos() / RESERVED_PART) {
            throw new OverloadedException("a transaction has changed nothing: other calls have rewritten an entry of"
                    + " ifEquals during each of " + (attempt - 1) + " attempts within the command time-out of "
                    + calls.timeout() + " (" + calls.log() + "). Try again, or write that entry less often");
        }
    }

    // ---- arguments

    private SharedTransaction check(Key key, long version) {
        checks.add(new Check(key.map(), key.key(), version));
        return this;
    }

    private <K> Key key(SharedMap<K, ?> map, K key) {
        checkUsable(map, map.calls());
        return new Key(map.codec().name(), map.codec().text(key));
    }

    private void checkUsable(Object part, SharedClient owner) {
        checkOpen();
        if (owner != calls) {
            throw new IllegalArgumentException(part + " belongs to another SharedState (" + owner.log()
                    + ") than this transaction (" + calls.log() + "). Get both from the same SharedState: only"
                    + " changes within one group can be atomic");
        }
    }

    private void checkOpen() {
        if (ended) {
            throw new IllegalStateException(
                    "commit was already called on this transaction; begin a new one with SharedState.transaction()");
        }
    }

    @Override
    public String toString() {
        return "SharedTransaction[" + (checks.size() + comparisons.size()) + " conditions, "
                + (writes.size() + additions.size()) + " changes]";
    }
}
