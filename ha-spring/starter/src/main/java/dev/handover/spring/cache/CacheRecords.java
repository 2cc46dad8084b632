package dev.handover.spring.cache;

import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the instances record about the caches of one manager bean. Other managers and the application can have caches
 * in the same shared state, with other codecs and settings. Any thread.
 *
 * <pre>
 * "cache/" name of the bean "/" name of the cache = nothing
 * "cleared/" reason                               = nothing
 * </pre>
 *
 * The records are in a cache, so one can be lost. The next put restores a name, and a clearing is repeated.
 */
final class CacheRecords {
    private static final String NAME = "handover.caches";
    private static final String CLEARED = "cleared/";
    private static final long BYTES = 1 << 20;

    private final SharedAccess access;
    private final SharedMap<String, byte[]> records;
    private volatile @Nullable String prefix;

    CacheRecords(SharedState shared) {
        access = shared.internals();
        records = shared.cache(NAME, EntryFormat.BYTES, BYTES);
    }

    void belongTo(String beanName) {
        prefix = "cache/" + beanName + "/";
    }

    /** Lets a put record its cache, unless that is known or the manager is no bean. */
    void add(SharedTransaction put, String cache) {
        String own = prefix;
        if (own != null && access.peek(records, own + cache) == null) {
            put.put(records, own + cache, new byte[0]);
        }
    }

    boolean wasClearedFor(String reason) {
        return access.peek(records, CLEARED + reason) != null;
    }

    /** Waits for the group. */
    void setClearedFor(String reason) {
        records.put(CLEARED + reason, new byte[0]);
    }

    /** Returns the caches that have entries in this instance's copy. */
    List<String> filled() {
        String own = prefix;
        List<String> names = new ArrayList<>();
        access.follow(records, (key, value, version) -> {
                    if (own != null && key.startsWith(own)) {
                        names.add(key.substring(own.length()));
                    }
                })
                .run();
        names.removeIf(name -> access.sizeOfCache(name) == 0);
        return names;
    }
}
