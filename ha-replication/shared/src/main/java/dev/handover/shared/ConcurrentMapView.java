package dev.handover.shared;

import dev.handover.shared.Updates.Update;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A shared map as a {@link ConcurrentMap}; {@link SharedMap#asMap} has the contract. {@code computeIfAbsent} is
 * inherited, because a read and {@code putIfAbsent} run its function at most once.
 */
final class ConcurrentMapView<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {
    /** Without a size, because the map can change between the calls for the size and for the iterator. */
    private static final int LIVE = Spliterator.CONCURRENT | Spliterator.NONNULL;

    private final SharedMap<K, V> map;
    private final MapCodec<K, V> codec;

    ConcurrentMapView(SharedMap<K, V> map) {
        this.map = map;
        codec = map.codec();
    }

    // ---- reads

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        K own = asKey(key);
        return own == null ? null : map.get(own);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        K own = asKey(key);
        return own != null && map.containsKey(own);
    }

    /** Returns null if the argument of a query cannot be a key. */
    @SuppressWarnings("unchecked") // checked by textOfQuery
    private @Nullable K asKey(@Nullable Object key) {
        return codec.textOfQuery(key) == null ? null : (K) key;
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        return value != null && map.view().containsValue(value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this || map.view().equals(other);
    }

    @Override
    public int hashCode() {
        return map.view().hashCode();
    }

    // ---- changes

    @Override
    public @Nullable V put(K key, V value) {
        String text = codec.text(key);
        byte[] bytes = codec.encode(text, value);
        return map.update(text, present -> new Update<>(bytes, Batch.ENDLESS, codec.decodeOrNull(text, present)));
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        return map.putIfAbsent(key, value);
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> entries) {
        map.putAll(entries);
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        String text = codec.textOfQuery(key);
        return text == null
                ? null
                : map.update(text, present -> new Update<>(null, Batch.KEPT, codec.decodeOrNull(text, present)));
    }

    @Override
    public boolean remove(@Nullable Object key, @Nullable Object value) {
        String text = codec.textOfQuery(key);
        if (text == null || value == null) {
            return false;
        }
        Boolean removed = map.update(
                text,
                present -> present != null && codec.matchesQuery(text, value, present)
                        ? new Update<>(null, Batch.KEPT, true)
                        : Update.none(present, false));
        return Boolean.TRUE.equals(removed);
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public @Nullable V replace(K key, V value) {
        String text = codec.text(key);
        byte[] bytes = codec.encode(text, value);
        return map.update(
                text,
                present -> new Update<>(present == null ? null : bytes, Batch.KEPT, codec.decodeOrNull(text, present)));
    }

    @Override
    public boolean replace(K key, @Nullable V expected, V value) {
        Objects.requireNonNull(value, "value");
        return expected != null && map.replace(key, expected, value);
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        Objects.requireNonNull(function, "function");
        for (K key : map.view().keySet()) {
            computeIfPresent(key, (same, value) -> Objects.requireNonNull(function.apply(key, value), "value"));
        }
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function, "function");
        return map.compute(key, present -> function.apply(key, present));
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function, "function");
        return map.compute(key, present -> present == null ? null : function.apply(key, present));
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(function, "function");
        return map.compute(key, present -> present == null ? value : function.apply(present, value));
    }

    // ---- views

    @Override
    public Set<K> keySet() {
        return new Keys();
    }

    @Override
    public Collection<V> values() {
        return new Values();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new Entries();
    }

    /** Removes the entries that pass the test, except those whose value has changed since they were tested. */
    private boolean removeEntries(Predicate<? super Entry<K, V>> test) {
        boolean removed = false;
        for (Entry<K, V> entry : map.view().entrySet()) {
            removed |= test.test(entry) && remove(entry.getKey(), entry.getValue());
        }
        return removed;
    }

    /** Iterates over the elements of one moment, and removes from the shared map. */
    private final class Cursor<S, T> implements Iterator<T> {
        private final Iterator<S> source;
        private final Function<S, K> key;
        private final Function<S, T> element;
        private @Nullable K last;

        Cursor(Iterable<S> source, Function<S, K> key, Function<S, T> element) {
            this.source = source.iterator();
            this.key = key;
            this.element = element;
        }

        @Override
        public boolean hasNext() {
            return source.hasNext();
        }

        @Override
        public T next() {
            S next = source.next();
            last = key.apply(next);
            return element.apply(next);
        }

        @Override
        public void remove() {
            if (last == null) {
                throw new IllegalStateException("call next() before each remove()");
            }
            map.remove(last);
            last = null;
        }
    }

    private final class Keys extends AbstractSet<K> {
        @Override
        public int size() {
            return map.size();
        }

        @Override
        public boolean contains(@Nullable Object key) {
            return containsKey(key);
        }

        @Override
        public Iterator<K> iterator() {
            return new Cursor<K, K>(map.view().keySet(), key -> key, key -> key);
        }

        @Override
        public Spliterator<K> spliterator() {
            return Spliterators.spliterator(this, LIVE | Spliterator.DISTINCT);
        }

        @Override
        public boolean remove(@Nullable Object key) {
            K own = asKey(key);
            return own != null && map.remove(own);
        }

        @Override
        public void clear() {
            map.clear();
        }
    }

    private final class Values extends AbstractCollection<V> {
        @Override
        public int size() {
            return map.size();
        }

        @Override
        public boolean contains(@Nullable Object value) {
            return containsValue(value);
        }

        @Override
        public Iterator<V> iterator() {
            return new Cursor<Entry<K, V>, V>(map.view().entrySet(), Entry::getKey, Entry::getValue);
        }

        @Override
        public Spliterator<V> spliterator() {
            return Spliterators.spliterator(this, LIVE);
        }

        @Override
        public boolean remove(@Nullable Object value) {
            for (Entry<K, V> entry : map.view().entrySet()) {
                if (entry.getValue().equals(value) && ConcurrentMapView.this.remove(entry.getKey(), value)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean removeIf(Predicate<? super V> test) {
            Objects.requireNonNull(test, "test");
            return removeEntries(entry -> test.test(entry.getValue()));
        }

        @Override
        public boolean removeAll(Collection<?> values) {
            return removeIf(values::contains);
        }

        @Override
        public boolean retainAll(Collection<?> values) {
            return removeIf(Predicate.not(values::contains));
        }

        @Override
        public void clear() {
            map.clear();
        }
    }

    private final class Entries extends AbstractSet<Entry<K, V>> {
        @Override
        public int size() {
            return map.size();
        }

        @Override
        public boolean contains(@Nullable Object object) {
            if (!(object instanceof Entry<?, ?> entry)) {
                return false;
            }
            V present = get(entry.getKey());
            return present != null && present.equals(entry.getValue());
        }

        @Override
        public Iterator<Entry<K, V>> iterator() {
            return new Cursor<Entry<K, V>, Entry<K, V>>(map.view().entrySet(), Entry::getKey, WritingEntry::new);
        }

        @Override
        public Spliterator<Entry<K, V>> spliterator() {
            return Spliterators.spliterator(this, LIVE | Spliterator.DISTINCT);
        }

        @Override
        public boolean remove(@Nullable Object object) {
            return object instanceof Entry<?, ?> entry
                    && ConcurrentMapView.this.remove(entry.getKey(), entry.getValue());
        }

        @Override
        public boolean removeIf(Predicate<? super Entry<K, V>> test) {
            return removeEntries(Objects.requireNonNull(test, "test"));
        }

        @Override
        public boolean removeAll(Collection<?> entries) {
            return removeIf(entries::contains);
        }

        @Override
        public boolean retainAll(Collection<?> entries) {
            return removeIf(Predicate.not(entries::contains));
        }

        @Override
        public void clear() {
            map.clear();
        }
    }

    /** An entry whose {@code setValue} also sets the value in the shared map. */
    @SuppressWarnings("serial") // cannot be serialized, like its map
    private final class WritingEntry extends SimpleEntry<K, V> {
        WritingEntry(Entry<K, V> entry) {
            super(entry);
        }

        @Override
        public V setValue(V value) {
            map.put(getKey(), value);
            return super.setValue(value);
        }
    }
}
