package dev.handover.spring.internal.cacheaccess;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/**
 * The calls of one cache on this instance.
 *
 * @param size number of the entries that all instances have stored
 */
public record CacheCounts(
        String name, IntSupplier size, LongAdder hits, LongAdder misses, LongAdder puts, LongAdder evictions) {
    public CacheCounts(String name, IntSupplier size) {
        this(name, size, new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
}
