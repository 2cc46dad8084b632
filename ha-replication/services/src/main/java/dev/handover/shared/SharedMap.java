package dev.handover.shared;

import dev.handover.Registration;
import dev.handover.replication.Consistency;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.Content.Entry;
import dev.handover.shared.Request.Condition;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A map that all instances share. Changes block until they are on the disks of the in-sync replicas. Every method
 * throws a {@link dev.handover.HandoverException} if it fails, and its {@code retry()} says whether the call may be
 * repeated: after an {@link dev.handover.OutcomeUnknownException}, {@link #put} and {@link #remove} can be, but may
 * undo a later change by another instance; before {@link #replace} and {@link #compute}, look at the entry first.
 *
 * <p>An entry must fit into one command (1 MiB by default, {@code HaNode.Builder.maxCommandBytes}). Any thread may call
 * all methods, except the node's own threads.
 *
 * @param <K> the type of the keys, at present always {@link String}
 * @param <V> the type of the values, which must not be modified after they were passed to this map
 */
public final class SharedMap<K, V> {
    private static final int STRIPES = 64;
    /** Whatever lives longer lives for ever. */
    private static final Duration LONGEST = Duration.ofDays(365 * 1000L);

    private final Calls calls;
    private final SharedMachine machine;
    private final String name;
    private final Codec<V> codec;
    /** Calls that depend on the present value wait for each other here, instead of competing in the group. */
    private final ReentrantLock[] turns = new ReentrantLock[STRIPES];

    /**
     * A change of one entry, for listeners.
     *
     * @param before null if the entry is new
     * @param after null if the entry was removed
     */
    public record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}

    SharedMap(Calls calls, SharedMachine machine, String name, Codec<V> codec) {
        this.calls = calls;
        this.machine = machine;
        this.name = name;
        this.codec = codec;
        for (int i = 0; i < STRIPES; i++) {
            turns[i] = new ReentrantLock();
        }
    }

    private static String text(Object key) {
        return (String) Objects.requireNonNull(key, "key");
    }

    private byte[] encode(String key, V value) {
        Objects.requireNonNull(value, "value");
        try {
            return codec.encode(value);
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "map '" + name + "': the value for '" + key + "' cannot be encoded, and nothing has changed: " + e,
                    e);
        }
    }

    V decode(String key, Entry entry) {
        try {
            return codec.decode(entry.value().clone());
        } catch (Exception e) {
            throw new IllegalStateException(
                    "map '" + name + "': the value of '" + key + "' cannot be decoded: " + e
                            + ". Use the same codec on all instances, and one that still reads older values",
                    e);
        }
    }

    private @Nullable V decodeOrNull(String key, @Nullable Entry entry) {
        return entry == null ? null : decode(key, entry);
    }

    /** Returns the value, with everything that was written before this call on any instance; null if there is none. */
    public @Nullable V get(K key) {
        String text = text(key);
        return decodeOrNull(text, newest(text));
    }

    private @Nullable Entry newest(String key) {
        return calls.read(() -> machine.content().map(name).get(key));
    }

    /** Sets the value, which then has no time to live. */
    public void put(K key, V value) {
        put(text(key), value, 0);
    }

    /**
     * Sets the value, and removes it when the time has passed. It never lives shorter, and a little longer if the
     * leader is replaced or busy then. {@link #replace} and {@link #compute} do not change the time, and {@link
     * #put(Object, Object)} ends it.
     *
     * @param timeToLive above zero, in milliseconds, which the leader's clock measures
     */
    public void put(K key, V value, Duration timeToLive) {
        put(text(key), value, millis(timeToLive));
    }

    private void put(String key, V value, long liveMillis) {
        calls.submit(new Request.Set(name, key, Condition.NONE, 0, liveMillis, encode(key, value)));
    }

    /** Sets the value if there is none. Returns null if it was set; otherwise the present value. */
    public @Nullable V putIfAbsent(K key, V value) {
        return putIfAbsent(text(key), value, 0);
    }

    /**
     * Sets the value if there is none, and removes it when the time has passed, as {@link #put(Object, Object,
     * Duration)} does. Returns null if it was set; otherwise the present value, whose time does not change.
     */
    public @Nullable V putIfAbsent(K key, V value, Duration timeToLive) {
        return putIfAbsent(text(key), value, millis(timeToLive));
    }

    private @Nullable V putIfAbsent(String key, V value, long liveMillis) {
        byte[] answer = calls.submit(new Request.Set(name, key, Condition.ABSENT, 0, liveMillis, encode(key, value)));
        return answer[0] == Answers.STORED ? null : decodeOrNull(key, Answers.present(answer));
    }

    private long millis(Duration timeToLive) {
        if (timeToLive.isNegative() || timeToLive.isZero()) {
            throw new IllegalArgumentException("map '" + name + "': a time to live of " + timeToLive
                    + " is not above zero; to remove an entry, call remove");
        }
        return timeToLive.compareTo(LONGEST) >= 0
                ? 0
                : timeToLive.plusNanos(999_999).toMillis(); // never shorter
    }

    /** Removes the value, and returns whether there was one. */
    public boolean remove(K key) {
        return Answers.number(calls.submit(new Request.Set(name, text(key), Condition.NONE, 0, 0, null))) != 0;
    }

    /** Replaces the value if it equals {@code expected}, and returns whether it did. */
    public boolean replace(K key, V expected, V value) {
        Objects.requireNonNull(expected, "expected");
        String text = text(key);
        byte[] bytes = encode(text, value);
        Boolean replaced = update(
                text,
                present -> expected.equals(decodeOrNull(text, present))
                        ? new Update<>(bytes, true)
                        : new Update<>(present == null ? null : present.value(), false));
        return Boolean.TRUE.equals(replaced);
    }

    /**
     * Changes a value depending on the present one, as if nobody else changed it meanwhile: {@code
     * stock.compute("tea", left -> left == null ? 10 : left - 1)}.
     *
     * @param change gets the present value, or null if there is none, and returns the new one, or null to remove it. It
     *     runs on the calling thread, and again if another instance has changed the value meanwhile. It may
     *     modify its argument and return it. If it throws for the newest value, nothing has changed, and the caller
     *     gets the exception
     * @return what the function has returned at last
     */
    public @Nullable V compute(K key, UnaryOperator<@Nullable V> change) {
        String text = text(key);
        return update(text, present -> {
            V after = change.apply(decodeOrNull(text, present));
            return new Update<>(after == null ? null : encode(text, after), after);
        });
    }

    /**
     * What a call makes of an entry.
     *
     * @param value the new value; null removes the entry
     * @param result what the call returns
     */
    private record Update<R>(byte @Nullable [] value, @Nullable R result) {}

    private interface Updater<R> {
        Update<R> apply(@Nullable Entry present);
    }

    /**
     * Begins with the local copy of the entry, which may be old. So every outcome of the function is confirmed, also an
     * exception and a value that stays the same.
     */
    private <R> @Nullable R update(String key, Updater<R> function) {
        ReentrantLock turn = turns[Math.floorMod(key.hashCode(), STRIPES)];
        turn.lock();
        try {
            Entry present = machine.content().map(name).get(key);
            while (true) {
                long version = version(present);
                Update<R> update;
                try {
                    update = function.apply(present);
                } catch (RuntimeException e) {
                    present = newest(key);
                    if (version(present) == version) {
                        throw e;
                    }
                    continue;
                }
                if (Arrays.equals(update.value, present == null ? null : present.value())) {
                    present = newest(key);
                    if (version(present) == version) {
                        return update.result;
                    }
                    continue;
                }
                Condition condition = present == null ? Condition.ABSENT : Condition.VERSION;
                byte[] answer = calls.submit(new Request.Set(name, key, condition, version, 0, update.value));
                if (answer[0] == Answers.STORED) {
                    return update.result;
                }
                present = Answers.present(answer);
            }
        } finally {
            turn.unlock();
        }
    }

    /** After a snapshot was installed, all entries are other objects. */
    private static boolean isSame(@Nullable Entry one, @Nullable Entry other) {
        return one != null
                && other != null
                && one.version() == other.version()
                && Arrays.equals(one.value(), other.value());
    }

    private static long version(@Nullable Entry entry) {
        return entry == null ? 0 : entry.version();
    }

    /** Returns all entries as they are now, with everything that was written before this call on any instance. */
    public Map<K, V> view() {
        return view(Consistency.LINEARIZABLE);
    }

    /**
     * Returns all entries at one moment. The result never changes, and costs nothing but the values that are read from
     * it. With {@link Consistency#LOCAL}, this instance answers without a message, also while the others are away; the
     * newest changes of other instances may be missing.
     */
    public Map<K, V> view(Consistency consistency) {
        Trie<Entry> entries = consistency == Consistency.LOCAL
                ? machine.content().map(name)
                : calls.read(() -> machine.content().map(name));
        return new MapView<>(this, entries);
    }

    /**
     * Calls the listener with all present entries and then after each change, on a thread of its own. If it is slow, it
     * skips intermediate values, but never the last one. Its exceptions are logged.
     *
     * @return ends the thread. Close it before the node
     */
    public Registration onChange(Consumer<Change<K, V>> listener) {
        return ChangeWatch.start("handover-" + name + "-changes", machine, new ChangeWatch.Step() {
            private Trie<Entry> seen = Trie.empty();

            @Override
            @SuppressWarnings("unchecked") // keys are text
            public void run(ChangeWatch watch) {
                Trie<Entry> now = machine.content().map(name);
                Trie<Entry> before = seen;
                seen = now;
                now.differences(before, (key, old, changed) -> {
                    if (!isSame(old, changed)) {
                        watch.call(() -> listener.accept(
                                new Change<>((K) key, decodeOrNull(key, old), decodeOrNull(key, changed))));
                    }
                });
            }
        });
    }

    @Override
    public String toString() {
        return "SharedMap[" + name + "]";
    }
}
