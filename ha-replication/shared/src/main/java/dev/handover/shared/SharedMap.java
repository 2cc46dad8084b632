package dev.handover.shared;

import dev.handover.Registration;
import dev.handover.replication.Consistency;
import dev.handover.replication.typed.Codec.Revision;
import dev.handover.shared.Request.Condition;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.Updates.Update;
import dev.handover.shared.internal.adapters.DatabaseTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A map that all instances share. Changes block until they are replicated: to disks, or on disposable nodes to the
 * other instances or the database. {@code docs/start/guarantees.md} says what each failure loses.
 *
 * <p>Every method throws a {@link dev.handover.HandoverException} if it fails, and its {@code retry()} says whether the
 * call may be repeated: after an {@link dev.handover.OutcomeUnknownException}, {@link #put} and {@link #remove} can be,
 * but may undo a later change by another instance; before {@link #replace} and {@link #compute}, look at the entry
 * first.
 *
 * <p>An entry, and all entries of one {@code putAll}, must fit into one command (1 MiB by default, {@code
 * HaNode.Builder.maxCommandBytes}). Any thread may call all methods, except the node's own threads.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values, which must not be modified after they were passed to this map
 */
public final class SharedMap<K, V> {
    private final SharedClient calls;
    private final SharedMachine machine;
    private final Updates updates;
    private final String name;
    private final MapCodec<K, V> codec;

    /**
     * A change of one entry, for listeners.
     *
     * @param before null if the entry is new
     * @param after null if the entry was removed
     */
    public record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}

    SharedMap(SharedClient calls, SharedMachine machine, Updates updates, MapCodec<K, V> codec) {
        this.calls = calls;
        this.machine = machine;
        this.updates = updates;
        this.codec = codec;
        name = codec.name();
    }

    /**
     * Returns the value, with everything that was written before this call on any instance; null if there is none. A
     * cache may have a miss instead, see {@link SharedState#cache}.
     */
    public @Nullable V get(K key) {
        String text = codec.text(key);
        return codec.decodeOrNull(text, entry(text));
    }

    private @Nullable Entry newest(String key) {
        return calls.readEntries(
                CommandKeys.ofEntry(name, key), () -> updates.local(name, key), SharedClient.UNLIMITED);
    }

    private @Nullable Entry entry(String key) {
        if (!Caches.isCache(name)) {
            return newest(key);
        }
        return machine.wasReady() ? calls.readCached(name, key, () -> updates.local(name, key)) : null;
    }

    /**
     * Returns the value; null if there is none. With {@link Consistency#LOCAL}, this instance answers from its own
     * copy, as for {@link #view(Consistency)}.
     */
    public @Nullable V get(K key, Consistency consistency) {
        String text = codec.text(key);
        return codec.decodeOrNull(
                text,
                consistency == Consistency.LOCAL ? read(consistency, () -> updates.local(name, text)) : newest(text));
    }

    /** Returns whether {@link #get(Object)} would return a value, without decoding it. */
    public boolean containsKey(K key) {
        return entry(codec.text(key)) != null;
    }

    /** Returns the number of entries in {@link #view()}, without visiting them. */
    public int size() {
        return view().size();
    }

    private <T extends @Nullable Object> T read(Consistency consistency, Supplier<T> reader) {
        if (consistency != Consistency.LOCAL) {
            return calls.readEntries(reader, SharedClient.UNLIMITED);
        }
        calls.awaitOwnChanges();
        return reader.get();
    }

    /** Sets the value, which then has no time to live. */
    public void put(K key, V value) {
        write(setting(key, Condition.NONE, value, Batch.ENDLESS));
    }

    /**
     * Sets the value, and removes it when the time has passed. It never lives shorter, and is not returned
     * afterwards. {@code replace} and {@code compute} change the time only if they are given one, and {@link
     * #put(Object, Object)} ends it.
     *
     * @param timeToLive above zero, in milliseconds. Monotonic clocks measure it. The exception is an instance that has
     *     seen no recent write, and becomes the leader or cannot write: its wall clock decides how long it was down or
     *     behind. This happens after a restart of all instances, and when a restarted one becomes the leader at once
     */
    public void put(K key, V value, Duration timeToLive) {
        write(setting(key, Condition.NONE, value, codec.millis(timeToLive)));
    }

    /**
     * Sets all these values in one command, so that either all are set or none. They then have no time to live.
     *
     * @throws IllegalArgumentException if they do not fit into one command together; nothing has changed
     */
    public void putAll(Map<? extends K, ? extends V> entries) {
        putAll(entries, Batch.ENDLESS);
    }

    /** Does the same as {@link #putAll(Map)}, and gives each value this time to live. */
    public void putAll(Map<? extends K, ? extends V> entries, Duration timeToLive) {
        putAll(entries, codec.millis(timeToLive));
    }

    private void putAll(Map<? extends K, ? extends V> entries, long liveMillis) {
        if (!entries.isEmpty()) {
            write(settingAll(entries, liveMillis));
        }
    }

    /** Sets the value if there is none. Returns null if it was set; otherwise the present value. */
    public @Nullable V putIfAbsent(K key, V value) {
        return putIfAbsent(key, value, Batch.ENDLESS);
    }

    /**
     * Sets the value if there is none, and removes it when the time has passed, as {@link #put(Object, Object,
     * Duration)} does. Returns null if it was set; otherwise the present value, whose time does not change.
     */
    public @Nullable V putIfAbsent(K key, V value, Duration timeToLive) {
        return putIfAbsent(key, value, codec.millis(timeToLive));
    }

    private @Nullable V putIfAbsent(K key, V value, long liveMillis) {
        Request.Set request = setting(key, Condition.ABSENT, value, liveMillis);
        byte[] answer = calls.submit(request);
        return changed(answer[0] == Answers.STORED) ? null : codec.decodeOrNull(request.key(), Answers.present(answer));
    }

    /** Removes the value, and returns whether there was one. */
    public boolean remove(K key) {
        return changed(Answers.number(calls.submit(removing(key))) != 0);
    }

    /** Removes all entries in one command, whose cost does not depend on their number. */
    public void clear() {
        write(clearing());
    }

    /**
     * Replaces the value if it equals {@code expected} or is encoded as the same bytes, and returns whether it did. The
     * entry keeps its time to live.
     *
     * @throws IllegalArgumentException if values cannot be compared in either way
     */
    public boolean replace(K key, V expected, V value) {
        return replace(key, expected, value, Batch.KEPT);
    }

    /** Does the same as {@link #replace(Object, Object, Object)}, and gives a replaced value this time to live. */
    public boolean replace(K key, V expected, V value, Duration timeToLive) {
        return replace(key, expected, value, codec.millis(timeToLive));
    }

    private boolean replace(K key, V expected, V value, long liveMillis) {
        String text = codec.text(key);
        return changed(Boolean.TRUE.equals(updates.update(name, text, replacing(text, expected, value, liveMillis))));
    }

    /**
     * Changes a value depending on the present one, as if nobody else changed it meanwhile: {@code
     * stock.compute("tea", left -> left == null ? 10 : left - 1)}. The entry keeps its time to live.
     *
     * @param change gets the present value, or null if there is none, and returns the new one, or null to remove it. It
     *     runs on the calling thread, and again if another instance has changed the value meanwhile. Calls that wait
     *     together on one instance are stored as one change, so it may get the result of an earlier call that is not
     *     stored yet; if that fails, it runs again. It may
     *     modify its argument and return it. If it throws for the newest value, nothing has changed, and the caller
     *     gets the exception
     * @return what the function has returned at last
     * @throws dev.handover.OverloadedException if other calls have kept this one from its turn for the command
     *     time-out, or this thread was interrupted while it waited; nothing has changed
     */
    public @Nullable V compute(K key, UnaryOperator<@Nullable V> change) {
        String text = codec.text(key);
        return update(text, computing(text, change, Batch.KEPT));
    }

    /**
     * Does the same as {@link #compute(Object, UnaryOperator)}, and gives the result this time to live, also if the
     * value stays the same.
     */
    public @Nullable V compute(K key, UnaryOperator<@Nullable V> change, Duration timeToLive) {
        String text = codec.text(key);
        return update(text, computing(text, change, codec.millis(timeToLive)));
    }

    /** Returns all entries as they are now, with everything that was written before this call on any instance. */
    public Map<K, V> view() {
        return view(Consistency.LINEARIZABLE);
    }

    /**
     * Returns all entries at one moment. The result never changes, and costs nothing but the values that are read from
     * it. With {@link Consistency#LOCAL}, this instance answers without a message, also while the others are away. The
     * result then has all changes that this instance has made, and may lack the newest ones of other instances.
     *
     * @throws dev.handover.StaleReadException if this instance's copy is so far behind that it lacks one of its own
     *     changes for the command time-out
     */
    public Map<K, V> view(Consistency consistency) {
        return read(consistency, this::localView);
    }

    /** Returns this map with methods that return futures instead of blocking, for example for WebFlux. */
    public AsyncSharedMap<K, V> async() {
        return new AsyncSharedMap<>(this, machine, updates);
    }

    /**
     * Returns this map as a {@link ConcurrentMap}, for code that expects one. Its calls block and fail like those of
     * this class, and see the changes of all instances. Null is refused as a key or value, and a query with null or an
     * object of another type finds nothing. The calls have these costs:
     *
     * <ul>
     *   <li>{@code get}, {@code containsKey}, {@code size} and {@code isEmpty} are one read each, as in this class.
     *   <li>{@code containsValue}, {@code equals}, {@code hashCode}, {@code toString} and each iteration are one read
     *       of a {@link #view()}, whose entries they decode. An iterator does not show later changes.
     *   <li>{@code putIfAbsent}, {@code putAll}, {@code clear}, {@code Entry.setValue} and the removal of a key through
     *       {@code keySet()} or an iterator are one command each.
     *   <li>{@code put}, {@code remove}, {@code replace}, {@code compute}, {@code computeIfPresent} and {@code merge}
     *       work like {@link #compute(Object, UnaryOperator)}: they decode the old value and send one command, or read
     *       if nothing changes. They start again after a conflict, so a function may run several times, also with an
     *       outdated value. If you do not need the old value, {@link #put(Object, Object)} and {@link #remove} of this
     *       class are cheaper and have no conflicts.
     *   <li>{@code computeIfAbsent} is a read, and a command if the key is absent. Its function runs at most once in
     *       each call, but possibly in several calls at the same time. All of them return the value that was stored.
     *   <li>{@code replaceAll}, {@code removeIf}, {@code removeAll} and {@code retainAll} send one command for each
     *       entry that they change, and are not atomic.
     * </ul>
     *
     * <p>{@code put}, {@code putAll} and {@code setValue} end an entry's time to live. All other changes keep it.
     */
    public ConcurrentMap<K, V> asMap() {
        return new ConcurrentMapView<>(this);
    }

    /**
     * Calls the listener with all present entries and then after each change, on a thread of its own. If it is slow, it
     * skips intermediate values, but never the last one. Calls of {@code compute} that are stored together are one
     * change. It also skips keys and values that cannot be decoded. These and its exceptions are logged. An entry whose
     * time to live has ended is reported when the leader has removed it.
     *
     * @return ends the thread, which also ends with the node
     */
    public Registration onChange(Consumer<Change<K, V>> listener) {
        return ChangeNotifier.start(
                machine,
                name,
                (key, entry) -> {
                    codec.key(key); // skips the entry if its key cannot be decoded
                    return codec.decode(key, entry.value());
                },
                (key, before, after) -> listener.accept(new Change<>(codec.key(key), before, after)));
    }

    private void write(Request request) {
        calls.submit(request);
        changed(true);
    }

    <R> @Nullable R update(String key, Updates.Updater<R> updater) {
        R result = updates.update(name, key, updater);
        changed(true);
        return result;
    }

    /** Reports a change to the caller's database transaction, and returns the argument. */
    boolean changed(boolean isChanged) {
        if (isChanged) {
            DatabaseTransactions.changed(name);
        }
        return isChanged;
    }

    // ---- requests and local reads, none of which waits

    SharedClient calls() {
        return calls;
    }

    MapCodec<K, V> codec() {
        return codec;
    }

    Map<K, V> localView() {
        Trie<Entry> entries = machine.content().map(name);
        return new MapView<>(
                codec,
                entries,
                entries.dueMillis() == Trie.Timed.NEVER ? 0 : calls.log().timeMillis());
    }

    Request.Set setting(K key, Condition condition, V value, long liveMillis) {
        String text = codec.text(key);
        return new Request.Set(name, text, condition, 0, liveMillis, codec.encode(text, value));
    }

    Request settingAll(Map<? extends K, ? extends V> entries, long liveMillis) {
        List<Batch.Change> changes = new ArrayList<>();
        entries.forEach((key, value) -> {
            String text = codec.text(key);
            byte[] bytes = codec.encode(text, value).clone(); // a codec may reuse its array
            changes.add(new Batch.Put(name, text, liveMillis, bytes));
        });
        return new Request.Atomic(new Batch(List.of(), changes));
    }

    Request removing(K key) {
        return new Request.Set(name, codec.text(key), Condition.NONE, 0, 0, null);
    }

    Request clearing() {
        return new Request.Atomic(new Batch(List.of(), List.of(new Batch.Clear(name))));
    }

    Updates.Updater<Boolean> replacing(String key, V expected, V value, long liveMillis) {
        Objects.requireNonNull(expected, "expected");
        byte[] bytes = codec.encode(key, value);
        return present -> {
            Revision<V> before = present == null ? null : codec.revise(key, present.value(), expected);
            return present != null && before != null && codec.matches(key, expected, before.value(), present)
                    ? new Update<>(codec.succeeding(key, value, bytes, before), liveMillis, true)
                    : Update.none(present, false);
        };
    }

    Updates.Updater<V> computing(String key, UnaryOperator<@Nullable V> change, long liveMillis) {
        return present -> {
            Revision<V> before = present == null ? null : codec.revise(key, present.value());
            V after = change.apply(before == null ? null : before.value());
            return new Update<>(after == null ? null : codec.encode(key, after, before), liveMillis, after);
        };
    }

    @Override
    public String toString() {
        return "SharedMap[" + name + "]";
    }
}
