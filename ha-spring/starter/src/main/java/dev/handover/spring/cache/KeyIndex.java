package dev.handover.spring.cache;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds the entries of {@linkplain Key.Opaque opaque keys} in this instance's copy. Equal keys can have different
 * bytes, and hash codes differ between processes, so each instance decodes the stored keys into a hash table of its
 * own. Each call first applies what has changed in the copy. Never waits for the group. Any thread.
 *
 * <p>Previews 4 and 5 put and evicted such keys under a text that cannot be traced to them. So each of these writes
 * that is still stored outdates all earlier entries. Stamps are dropped oldest first, so an entry also needs an
 * <em>anchor</em>: a stamp from before it, which shows that no later one of those previews is missing. {@link
 * StampTrimmer} keeps it.
 */
final class KeyIndex {
    private static final Logger LOG = Loggers.of(KeyIndex.class);
    private static final Comparator<Slot> OLDEST_FIRST =
            Comparator.comparingLong(Slot::version).thenComparing(Slot::name);

    /** @param key null if it is not known, so that it may be any */
    private record Slot(String name, long version, Key.@Nullable Opaque key) {}

    private final Codec<Object> codec;
    private final String stampPrefix;
    private final Runnable readEntries;
    private final Runnable readStamps;

    // Guarded by this.
    private final StoredHashes storedHashes;
    private final Map<String, Slot> byName = new HashMap<>();
    private final Map<Integer, List<Slot>> byHash = new HashMap<>();
    private final SortedSet<Slot> byAge = new TreeSet<>(OLDEST_FIRST);
    /** Those that a hash code may not find, because their key is unknown or has {@link StoredHashes}. */
    private final SortedSet<Slot> unhashed = new TreeSet<>(OLDEST_FIRST);

    private long anchorVersion = Long.MAX_VALUE;
    private long previewVersion;

    KeyIndex(
            SharedAccess access,
            SharedMap<String, byte[]> map,
            SharedMap<String, byte[]> stamps,
            String stampPrefix,
            Codec<Object> codec) {
        this.codec = codec;
        this.stampPrefix = stampPrefix;
        storedHashes = new StoredHashes(codec);
        readEntries = access.follow(map, this::entryChanged);
        readStamps = access.follow(stamps, this::stampChanged);
    }

    /** Returns the key of the anchor among the stamps. */
    String anchor() {
        return stampPrefix + EntryFormat.ANCHOR;
    }

    /** Returns the name of the key's entry; null if it has none, or several after concurrent puts. */
    synchronized @Nullable String find(Key.Opaque key) {
        long outdated = update();
        Slot only = null;
        for (Slot slot : withHashOf(key)) {
            if (key.equals(slot.key)) {
                if (only != null) {
                    return null;
                }
                only = slot;
            }
        }
        return only != null && only.version > outdated ? only.name : null;
    }

    private List<Slot> withHashOf(Key.Opaque key) {
        return byHash.getOrDefault(key.hashCode(), List.of());
    }

    /**
     * The names of the entries that a change of some keys supersedes.
     *
     * @param doubtful those that are outdated or have an unknown key. The oldest come first, so that the entry of a
     *     preview is removed only after those that it has outdated
     */
    record Matches(List<String> equal, List<String> doubtful) {}

    Matches matches(List<Key.Opaque> keys) {
        SortedSet<Slot> doubtful;
        List<Slot> anyHash;
        List<List<Slot>> sameHash = new ArrayList<>();
        synchronized (this) { // keys are compared afterwards, so that hits do not wait for that
            long outdated = update();
            doubtful =
                    new TreeSet<>(outdated == Long.MAX_VALUE ? byAge : byAge.headSet(new Slot("", outdated + 1, null)));
            anyHash = List.copyOf(unhashed);
            keys.forEach(key -> sameHash.add(List.copyOf(withHashOf(key))));
        }
        SortedSet<Slot> equal = new TreeSet<>(OLDEST_FIRST);
        for (int i = 0; i < keys.size(); i++) {
            for (List<Slot> candidates : List.of(sameHash.get(i), anyHash)) {
                for (Slot slot : candidates) {
                    if (slot.key == null) {
                        doubtful.add(slot);
                    } else if (keys.get(i).mayEqual(slot.key) && !doubtful.contains(slot)) {
                        equal.add(slot);
                    }
                }
            }
        }
        return new Matches(names(equal), names(doubtful));
    }

    private static List<String> names(Collection<Slot> slots) {
        return slots.stream().map(Slot::name).toList();
    }

    /** Returns the version up to which entries are outdated. */
    private synchronized long update() {
        readEntries.run();
        readStamps.run();
        return Math.max(anchorVersion, previewVersion);
    }

    private void stampChanged(String name, byte @Nullable [] stamp, long version) {
        if (name.equals(anchor())) {
            anchorVersion = stamp == null ? Long.MAX_VALUE : version;
        } else if (stamp != null && EntryFormat.isStampOfPreview(stamp) && name.startsWith(stampPrefix)) {
            previewVersion = Math.max(previewVersion, version);
        }
    }

    private void entryChanged(String name, byte @Nullable [] entry, long version) {
        Slot before = byName.remove(name);
        if (before != null) {
            remove(before);
        }
        if (entry != null && name.startsWith(EntryFormat.OPAQUE)) {
            add(new Slot(name, version, keyOf(entry)));
        } else if (entry != null && EntryFormat.isGuessed(name, entry)) {
            add(new Slot(name, version, null));
            previewVersion = Math.max(previewVersion, version);
        }
    }

    private void add(Slot slot) {
        byName.put(slot.name, slot);
        byAge.add(slot);
        if (slot.key == null || storedHashes.occurIn(slot.key.object())) {
            unhashed.add(slot);
        }
        if (slot.key != null) {
            byHash.computeIfAbsent(slot.key.hashCode(), first -> new ArrayList<>(1))
                    .add(slot);
        }
    }

    private void remove(Slot slot) {
        byAge.remove(slot);
        unhashed.remove(slot);
        if (slot.key != null) {
            byHash.computeIfPresent(
                    slot.key.hashCode(),
                    (hash, slots) -> slots.removeIf(one -> one == slot) && slots.isEmpty() ? null : slots);
        }
    }

    private Key.@Nullable Opaque keyOf(byte[] entry) {
        try {
            return new Key.Opaque(codec.decode(EntryFormat.key(entry)));
        } catch (IOException | RuntimeException e) {
            LOG.debug("A key of another release cannot be read; the next write removes its entry", e);
            return null;
        }
    }
}
