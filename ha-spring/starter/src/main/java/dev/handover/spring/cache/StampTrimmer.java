package dev.handover.spring.cache;

import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Removes the oldest stamps of all caches before the cache of stamps is full. A full one would also drop the anchors of
 * {@code KeyIndex}, so that the evictions of one cache would empty the others. Any thread.
 *
 * <p>About the last 7,000 evictions and puts have a stamp, so that a delayed put cannot undo them. The oldest 1,700 are
 * removed together, and delayed puts of that moment are dropped.
 *
 * <p>An anchor shows that no later stamp of a preview is missing. So it is removed together with such a stamp.
 */
final class StampTrimmer {
    /** The size of the cache of stamps. It has room for those that arrive during a removal. */
    static final long MAX_BYTES = 4 << 20;

    /** The key of a stamp that each removal changes. A key without a stamp may have been evicted before that. */
    static final String LAST_TRIM = "trimmed";

    private static final Logger LOG = Loggers.of(StampTrimmer.class);

    /** Has room for about 7,000 stamps. */
    private static final long KEPT_BYTES = 2 << 20;

    private static final long TRIMMED_FROM_BYTES = KEPT_BYTES + (512 << 10);
    /** Further anchors count as stamps, so that they cannot take all the room. */
    private static final int MAX_ANCHORS = 1000;

    private static final int MAX_IN_A_COMMAND = 128;

    private record Stamp(String name, byte[] value, long version) {}

    private final SharedState shared;
    private final SharedAccess access;
    private final SharedMap<String, byte[]> stamps;
    private final AtomicBoolean isTrimming = new AtomicBoolean();

    StampTrimmer(SharedState shared, SharedMap<String, byte[]> stamps) {
        this.shared = shared;
        this.stamps = stamps;
        access = shared.internals();
    }

    /** Begins a removal if one is due. Never waits for the group. */
    void trim() {
        long bytes = access.bytesOf(stamps);
        if (bytes > TRIMMED_FROM_BYTES && isTrimming.compareAndSet(false, true)) {
            List<CompletableFuture<Boolean>> commits = new ArrayList<>();
            try {
                removals(bytes).forEach(removal -> commits.add(removal.commitAsync()));
            } finally {
                CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new))
                        .whenComplete((done, failure) -> {
                            isTrimming.set(false);
                            if (failure != null) {
                                LOG.debug("Old stamps stay until the next eviction", failure);
                            }
                        });
            }
        }
    }

    /** Each removal fails if one of its keys was evicted again, or if another instance was faster. */
    private List<SharedTransaction> removals(long bytes) {
        List<Stamp> all = new ArrayList<>();
        access.follow(
                        stamps,
                        (name, value, version) -> all.add(new Stamp(name, Objects.requireNonNull(value), version)))
                .run();
        all.removeIf(stamp -> stamp.name.equals(LAST_TRIM));
        all.sort(Comparator.comparingLong(Stamp::version));

        List<String> anchors = new ArrayList<>();
        List<SharedTransaction> removals = new ArrayList<>();
        int removed = 0;
        for (Stamp stamp : all.subList(0, (int) (all.size() * (bytes - KEPT_BYTES) / bytes))) {
            if (stamp.name.endsWith(EntryFormat.ANCHOR) && anchors.size() < MAX_ANCHORS) {
                anchors.add(stamp.name);
                continue;
            }
            if (removed++ % MAX_IN_A_COMMAND == 0) {
                removals.add(shared.transaction().put(stamps, LAST_TRIM, stamp.value));
            }
            SharedTransaction removal = removals.get(removals.size() - 1);
            removal.ifEquals(stamps, stamp.name, stamp.value).remove(stamps, stamp.name);
            if (EntryFormat.isStampOfPreview(stamp.value)) {
                anchors.stream()
                        .filter(anchor -> stamp.name.startsWith(prefixOf(anchor)))
                        .forEach(anchor -> removal.remove(stamps, anchor));
            }
        }
        return removals;
    }

    /** Returns the prefix of the stamps that an anchor vouches for. */
    private static String prefixOf(String anchor) {
        return anchor.substring(0, anchor.length() - EntryFormat.ANCHOR.length());
    }
}
