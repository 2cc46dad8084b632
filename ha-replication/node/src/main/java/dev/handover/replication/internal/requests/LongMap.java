package dev.handover.replication.internal.requests;

import org.jspecify.annotations.Nullable;

/**
 * A map from positive numbers to objects that does not box the numbers: open addressing, linear probing, at most half
 * full. Not thread-safe.
 */
public final class LongMap<V> {
    private static final int INITIAL = 64;

    private long[] keys = new long[INITIAL];
    private @Nullable Object[] values = new Object[INITIAL];
    private int size;

    public int size() {
        return size;
    }

    public void put(long key, V value) {
        if (key <= 0) {
            throw new IllegalArgumentException("key " + key + " is below 1");
        }
        if (size * 2 >= keys.length) {
            grow();
        }
        int at = find(key);
        if (keys[at] == 0) {
            keys[at] = key;
            size++;
        }
        values[at] = value;
    }

    @SuppressWarnings("unchecked")
    public @Nullable V get(long key) {
        return key <= 0 ? null : (V) values[find(key)];
    }

    @SuppressWarnings("unchecked")
    public @Nullable V remove(long key) {
        if (key <= 0) {
            return null;
        }
        int at = find(key);
        if (keys[at] == 0) {
            return null;
        }
        V value = (V) values[at];
        int mask = keys.length - 1;
        int hole = at;
        // Entries after the hole move into it, unless their own slot is between the hole and their present position.
        for (int i = hole + 1 & mask; keys[i] != 0; i = i + 1 & mask) {
            int home = slot(keys[i], mask);
            if ((i - home & mask) >= (i - hole & mask)) {
                keys[hole] = keys[i];
                values[hole] = values[i];
                hole = i;
            }
        }
        keys[hole] = 0;
        values[hole] = null;
        size--;
        return value;
    }

    private int find(long key) {
        int mask = keys.length - 1;
        int at = slot(key, mask);
        while (keys[at] != 0 && keys[at] != key) {
            at = at + 1 & mask;
        }
        return at;
    }

    private static int slot(long key, int mask) {
        return (int) (key * 0x9E3779B97F4A7C15L >>> 40) & mask;
    }

    private void grow() {
        long[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        keys = new long[oldKeys.length * 2];
        values = new Object[oldKeys.length * 2];
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldKeys[i] != 0) {
                int at = find(oldKeys[i]);
                keys[at] = oldKeys[i];
                values[at] = oldValues[i];
            }
        }
    }
}
