package dev.handover.shared;

import dev.handover.replication.Consistency;
import dev.handover.shared.AsyncCalls.Kind;
import dev.handover.shared.AsyncCalls.Operation;
import dev.handover.shared.Request.Condition;
import dev.handover.shared.Request.Key;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.Updates.Updater;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a {@link SharedMap} as futures, for event loops such as those of WebFlux. No method blocks or
 * throws, and any thread may call them. A future fails with the exception that the blocking method would throw.
 *
 * <pre>{@code
 * AsyncSharedMap<String, String> prices = shared.map("prices").async();
 * Mono<String> price = Mono.fromFuture(() -> prices.get("tea"));
 * }</pre>
 *
 * <p><b>Threads.</b> Keys and values are encoded on the calling thread, except in {@code replace} and {@code compute}.
 * Functions, decoding and dependent stages run on the same threads as the stages of a {@link
 * dev.handover.replication.ReplicatedLog}'s futures, and may block there.
 *
 * <p><b>Order.</b> Asynchronous calls of this instance for one key take effect in the order in which they were made, so
 * a {@code get} sees an earlier {@code put} that was not awaited. A call that fails does not stop later ones. There is
 * no order between different keys, or with calls for the whole map, transactions and blocking calls.
 *
 * <p><b>Bounds.</b> A shared state accepts 16,384 calls at a time, with 64 MiB of values. Further ones fail with an
 * {@link dev.handover.OverloadedException}, as does a call that has waited for earlier ones for most of the command
 * time-out. Until this instance is in sync, calls wait for up to a minute. From then on, a future completes within
 * three times the command time-out, even if a function blocks. Cancelling a future does not stop its call.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values, which must not be modified after they were passed to this map
 */
public final class AsyncSharedMap<K, V> {
    private final SharedMap<K, V> map;
    private final SharedMachine machine;
    private final Updates updates;
    private final SharedClient calls;
    private final AsyncCalls async;
    private final MapCodec<K, V> codec;

    AsyncSharedMap(SharedMap<K, V> map, SharedMachine machine, Updates updates) {
        this.map = map;
        this.machine = machine;
        this.updates = updates;
        calls = map.calls();
        async = calls.async();
        codec = map.codec();
    }

    /** Returns the value, or null, as {@link SharedMap#get(Object)} does. */
    public CompletableFuture<@Nullable V> get(K key) {
        return async.call(() -> {
            String text = codec.text(key);
            return usualRead(text, entry -> codec.decodeOrNull(text, entry));
        });
    }

    /** Returns the value, or null, as {@link SharedMap#get(Object, Consistency)} does. */
    public CompletableFuture<@Nullable V> get(K key, Consistency consistency) {
        return async.call(() -> {
            String text = codec.text(key);
            return read(key(text), consistency, () -> local(text), entry -> codec.decodeOrNull(text, entry));
        });
    }

    /** Returns whether the key has a value, as {@link SharedMap#containsKey} does. */
    public CompletableFuture<Boolean> containsKey(K key) {
        return async.call(() -> usualRead(codec.text(key), Objects::nonNull));
    }

    /** Returns the number of entries, as {@link SharedMap#size} does. */
    public CompletableFuture<Integer> size() {
        return async.call(() -> read(null, Consistency.LINEARIZABLE, map::localView, Map::size));
    }

    /** Returns all entries, as {@link SharedMap#view()} does. The result decodes them on the thread that reads it. */
    public CompletableFuture<Map<K, V>> view() {
        return view(Consistency.LINEARIZABLE);
    }

    /** Returns all entries, as {@link SharedMap#view(Consistency)} does. */
    public CompletableFuture<Map<K, V>> view(Consistency consistency) {
        return async.call(() -> read(null, consistency, map::localView, view -> view));
    }

    /** Sets the value, as {@link SharedMap#put(Object, Object)} does. */
    public CompletableFuture<@Nullable Void> put(K key, V value) {
        return async.call(() -> write(setting(key, Condition.NONE, value, Batch.ENDLESS), answer -> null));
    }

    /** Sets the value with a time to live, as {@link SharedMap#put(Object, Object, Duration)} does. */
    public CompletableFuture<@Nullable Void> put(K key, V value, Duration timeToLive) {
        return async.call(() -> write(setting(key, Condition.NONE, value, codec.millis(timeToLive)), answer -> null));
    }

    /** Sets all values in one command, as {@link SharedMap#putAll(Map)} does. */
    public CompletableFuture<@Nullable Void> putAll(Map<? extends K, ? extends V> entries) {
        return async.call(() -> writeAll(entries, Batch.ENDLESS));
    }

    /** Sets all values in one command with a time to live, as {@link SharedMap#putAll(Map, Duration)} does. */
    public CompletableFuture<@Nullable Void> putAll(Map<? extends K, ? extends V> entries, Duration timeToLive) {
        return async.call(() -> writeAll(entries, codec.millis(timeToLive)));
    }

    /** Sets the value if there is none, as {@link SharedMap#putIfAbsent(Object, Object)} does. */
    public CompletableFuture<@Nullable V> putIfAbsent(K key, V value) {
        return async.call(() -> writeIfAbsent(key, value, Batch.ENDLESS));
    }

    /** Sets the value if there is none, as {@link SharedMap#putIfAbsent(Object, Object, Duration)} does. */
    public CompletableFuture<@Nullable V> putIfAbsent(K key, V value, Duration timeToLive) {
        return async.call(() -> writeIfAbsent(key, value, codec.millis(timeToLive)));
    }

    /** Removes the value and returns whether there was one, as {@link SharedMap#remove} does. */
    public CompletableFuture<Boolean> remove(K key) {
        return async.call(() -> write(map.removing(key), answer -> Answers.number(answer) != 0));
    }

    /** Removes all entries in one command, as {@link SharedMap#clear} does. */
    public CompletableFuture<@Nullable Void> clear() {
        return async.call(() -> write(map.clearing(), answer -> null));
    }

    /** Replaces the expected value, as {@link SharedMap#replace(Object, Object, Object)} does. */
    public CompletableFuture<Boolean> replace(K key, V expected, V value) {
        return async.call(() -> replacing(key, expected, value, Batch.KEPT));
    }

    /** Replaces the expected value, as {@link SharedMap#replace(Object, Object, Object, Duration)} does. */
    public CompletableFuture<Boolean> replace(K key, V expected, V value, Duration timeToLive) {
        return async.call(() -> replacing(key, expected, value, codec.millis(timeToLive)));
    }

    /**
     * Changes a value depending on the present one, as {@link SharedMap#compute(Object, UnaryOperator)} does. The
     * function must not wait for another asynchronous call for the same key, which starts only after this one.
     */
    public CompletableFuture<@Nullable V> compute(K key, UnaryOperator<@Nullable V> change) {
        return async.call(() -> computing(key, change, Batch.KEPT));
    }

    /** Changes a value and its time to live, as {@link SharedMap#compute(Object, UnaryOperator, Duration)} does. */
    public CompletableFuture<@Nullable V> compute(K key, UnaryOperator<@Nullable V> change, Duration timeToLive) {
        return async.call(() -> computing(key, change, codec.millis(timeToLive)));
    }

    // ---- reads

    private Key key(String text) {
        return new Key(codec.name(), text);
    }

    private @Nullable Entry local(String text) {
        return updates.local(codec.name(), text);
    }

    /** A cache answers from this instance's copy, and has nothing until that was in sync. */
    private <T extends @Nullable Object> Operation<@Nullable Entry, T> usualRead(
            String text, Function<@Nullable Entry, T> result) {
        return Caches.isCache(codec.name())
                ? new Operation<>(key(text), Kind.LOCAL_READ, 0, progress -> cached(text), result)
                : read(key(text), Consistency.LINEARIZABLE, () -> local(text), result);
    }

    private CompletableFuture<@Nullable Entry> cached(String text) {
        return calls.readCachedLater(codec.name(), text, () -> machine.wasReady() ? local(text) : null);
    }

    private <A extends @Nullable Object, T extends @Nullable Object> Operation<A, T> read(
            @Nullable Key key, Consistency consistency, Supplier<A> reader, Function<A, T> result) {
        return consistency == Consistency.LOCAL
                ? new Operation<>(key, Kind.LOCAL_READ, 0, progress -> calls.readOwnChangesLater(reader), result)
                : new Operation<>(key, Kind.READ, 0, progress -> calls.readEntriesLater(reader), result);
    }

    // ---- changes

    private Request.Set setting(K key, Condition condition, V value, long liveMillis) {
        String text = codec.text(key);
        byte[] bytes = codec.encode(text, value).clone(); // a codec may reuse its array before the request is sent
        return new Request.Set(codec.name(), text, condition, 0, liveMillis, bytes);
    }

    private <T extends @Nullable Object> Operation<byte[], T> write(Request request, Function<byte[], T> result) {
        map.changed(true); // the outcome arrives on another thread
        return new Operation<>(
                request instanceof Request.Set set ? key(set.key()) : null,
                calls.awaitsLevel(request) ? Kind.UPDATE : Kind.WRITE,
                AsyncCalls.bytes(request),
                progress -> calls.submitLater(request),
                result);
    }

    private Operation<byte[], @Nullable Void> writeAll(Map<? extends K, ? extends V> entries, long liveMillis) {
        return entries.isEmpty()
                ? new Operation<>(
                        null,
                        Kind.LOCAL_READ,
                        0,
                        progress -> CompletableFuture.completedFuture(new byte[0]),
                        answer -> null)
                : write(map.settingAll(entries, liveMillis), answer -> null);
    }

    private Operation<byte[], @Nullable V> writeIfAbsent(K key, V value, long liveMillis) {
        Request.Set request = setting(key, Condition.ABSENT, value, liveMillis);
        return write(
                request,
                answer -> answer[0] == Answers.STORED
                        ? null
                        : codec.decodeOrNull(request.key(), Answers.present(answer)));
    }

    private Operation<@Nullable Boolean, Boolean> replacing(K key, V expected, V value, long liveMillis) {
        String text = codec.text(key);
        Objects.requireNonNull(expected, "expected");
        Objects.requireNonNull(value, "value");
        return update(
                text,
                present -> map.replacing(text, expected, value, liveMillis).apply(present),
                Boolean.TRUE::equals);
    }

    private Operation<@Nullable V, @Nullable V> computing(K key, UnaryOperator<@Nullable V> change, long liveMillis) {
        String text = codec.text(key);
        return update(text, map.computing(text, Objects.requireNonNull(change, "change"), liveMillis), value -> value);
    }

    private <R, T extends @Nullable Object> Operation<@Nullable R, T> update(
            String text, Updater<R> function, Function<@Nullable R, T> result) {
        Key key = key(text);
        map.changed(true);
        return new Operation<>(
                key,
                Kind.UPDATE,
                0,
                progress -> new AsyncUpdate<>(calls, updates, key, function, progress).start(),
                result);
    }

    @Override
    public String toString() {
        return "Async" + map;
    }
}
