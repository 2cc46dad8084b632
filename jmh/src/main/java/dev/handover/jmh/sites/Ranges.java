package dev.handover.jmh.sites;

import java.io.Serializable;
import java.util.Map;
import java.util.TreeMap;

/** A set of numbers that is small when they are mostly consecutive. Not thread-safe. */
final class Ranges implements Serializable {
    private static final long serialVersionUID = 1;

    /** The first number of each range, and the one after its last. */
    private final TreeMap<Long, long[]> ends = new TreeMap<>();

    /** Adds a number, and returns false if it was there. */
    boolean add(long number) {
        Map.Entry<Long, long[]> before = ends.floorEntry(number);
        if (before == null || before.getValue()[0] < number) {
            ends.put(number, new long[] {number + 1});
        } else if (before.getValue()[0] == number) {
            before.getValue()[0]++;
        } else {
            return false;
        }
        return true;
    }

    /** Returns the numbers that the other set lacks. */
    Ranges minus(Ranges other) {
        Ranges rest = new Ranges();
        ends.forEach((first, end) -> {
            for (long at = first; at < end[0]; ) {
                Map.Entry<Long, long[]> before = other.ends.floorEntry(at);
                if (before != null && before.getValue()[0] > at) {
                    at = before.getValue()[0];
                } else {
                    Long next = other.ends.higherKey(at);
                    long until = next == null ? end[0] : Math.min(next, end[0]);
                    rest.ends.put(at, new long[] {until});
                    at = until;
                }
            }
        });
        return rest;
    }

    void addAll(Ranges other) {
        ends.putAll(other.minus(this).ends);
    }

    Ranges copy() {
        return minus(new Ranges());
    }

    long size() {
        return ends.entrySet().stream()
                .mapToLong(range -> range.getValue()[0] - range.getKey())
                .sum();
    }

    /** Returns the smallest number of a set that is not empty. */
    long first() {
        return ends.firstKey();
    }
}
