package dev.handover.replication.protocol.internal;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The results of a session's commands in a ring buffer, by ascending sequence. Sequences arrive nearly in order and are
 * removed from the front, so there is usually no search, and no object for each command. Results are found in whatever
 * order they arrived.
 */
public final class Results {
    private static final int INITIAL = 8;

    private long[] sequences = new long[INITIAL];
    private byte[] @Nullable [] results = new byte[INITIAL][];
    /** Position of the first result in the arrays. {@link #place} computes the position of the others. */
    private int first;

    private int size;

    public int size() {
        return size;
    }

    public byte @Nullable [] get(long sequence) {
        int at = firstNotBelow(sequence);
        return at < size && sequences[place(at)] == sequence ? results[place(at)] : null;
    }

    /** Adds a result. There must be none for this sequence. */
    public void put(long sequence, byte[] result) {
        if (size == sequences.length) {
            grow();
        }
        int at = firstNotBelow(sequence);
        for (int i = size; i > at; i--) {
            sequences[place(i)] = sequences[place(i - 1)];
            results[place(i)] = results[place(i - 1)];
        }
        sequences[place(at)] = sequence;
        results[place(at)] = result;
        size++;
    }

    /** Removes all results of lower sequences. */
    public void forgetBelow(long sequence) {
        while (size > 0 && sequences[first] < sequence) {
            results[first] = null;
            first = place(1);
            size--;
        }
    }

    public SortedMap<Long, byte[]> copy() {
        TreeMap<Long, byte[]> copy = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            byte[] result = results[place(i)];
            if (result != null) {
                copy.put(sequences[place(i)], result);
            }
        }
        return copy;
    }

    /** Returns the number of results of lower sequences. */
    private int firstNotBelow(long sequence) {
        if (size == 0 || sequences[place(size - 1)] < sequence) {
            return size;
        }
        int low = 0;
        int high = size - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sequences[place(middle)] < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int place(int at) {
        return first + at & sequences.length - 1;
    }

    private void grow() {
        long[] moreSequences = new long[2 * size];
        byte[] @Nullable [] moreResults = new byte[2 * size][];
        for (int i = 0; i < size; i++) {
            moreSequences[i] = sequences[place(i)];
            moreResults[i] = results[place(i)];
        }
        sequences = moreSequences;
        results = moreResults;
        first = 0;
    }
}
