package dev.handover.archive.internal.maintenance;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStore.Item;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveManifest.Lost;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds missing and damaged objects of a history. Each look compares the list of their names with what is known to have
 * been archived, and reads a small share of the objects. Checksums, which need no key, show damage. With a wrong key,
 * every object would seem to be damaged. Therefore, an object that cannot be decrypted counts as damaged only if the
 * key is known to be right.
 *
 * <p>{@link #stored} is called by any thread, other methods by one thread at a time.
 */
final class Scrubber {
    /**
     * An object that is not as it was archived.
     *
     * @param there whether the store has it
     */
    record Finding(Stored object, String what, boolean there) {
        @Override
        public String toString() {
            return object.name() + " " + what;
        }
    }

    private static final String MISSING = "is missing";
    /** Minimum number of bytes that each look reads. */
    private static final long MIN_READ = 1 << 20;

    private static final int MAX_OBJECTS = 50;
    /** Number of looks in a week, at one a minute. Within that time, everything is read once. */
    private static final long CHECKS = 7 * 24 * 60;

    private final Environment environment;
    private final ArchiveStore store;
    private final KeyRing keys;
    private final KeyCheck keyCheck;
    /** Objects that this node has stored and that are not in a manifest yet, by name. */
    private final Map<String, Stored> young = new HashMap<>();
    /** Checksum of the names and lengths of all other objects. */
    private long expectedSum;
    /** Name of the last object that was read; null before the first look. */
    private @Nullable String readTo;

    private long readAhead;
    private final Map<String, Finding> damaged = new HashMap<>();
    private final Set<String> sound = new HashSet<>();
    /** Why this node's keys do not decrypt some objects, by name of the object. */
    private final Map<String, String> undecrypted = new TreeMap<>();
    /** Why some objects cannot be read at present, by name of the object. */
    private final Map<String, String> unread = new TreeMap<>();
    /** The newest manifest that this node has written; null if it has written none. */
    private @Nullable Stored manifest;

    Scrubber(Environment environment, ArchiveStore store, KeyRing keys, KeyCheck keyCheck) {
        this.environment = environment;
        this.store = store;
        this.keys = keys;
        this.keyCheck = keyCheck;
    }

    /** Adds an object that this node has stored. */
    void stored(Stored object) {
        synchronized (young) {
            young.put(object.name().toString(), object);
        }
    }

    /**
     * Returns the objects that each list which begins from now on must contain, in addition to those in a manifest.
     */
    Map<String, Stored> young() {
        synchronized (young) {
            return new HashMap<>(young);
        }
    }

    /**
     * Discards everything that is known, because the archive is another one, or another node has changed it meanwhile.
     */
    void reset() {
        synchronized (young) {
            young.clear();
        }
        damaged.clear();
        sound.clear();
        undecrypted.clear();
        unread.clear();
        manifest = null;
        expectedSum = 0;
    }

    /** Returns whether this node has written the newest manifest of the list. */
    boolean hasWritten(List<Stored> manifests) {
        return !manifests.isEmpty() && manifests.get(manifests.size() - 1).equals(manifest);
    }

    /**
     * Records that a manifest lists all objects.
     *
     * @param before what {@link #young} returned before the objects were listed
     * @param listed the objects that were listed
     * @param present the objects after all changes
     * @param left the remaining damage; its objects are not in {@code present}
     */
    void recorded(Map<String, Stored> before, List<Stored> listed, List<Stored> present, Damage left) {
        synchronized (young) {
            young.keySet().removeAll(before.keySet());
            listed.forEach(one -> young.remove(one.name().toString()));
        }
        List<Stored> all = new ArrayList<>(present);
        left.findings().stream().filter(Finding::there).map(Finding::object).forEach(all::add);
        expectedSum = sum(all, Set.of());
        damaged.keySet().retainAll(left.names());
        sound.clear();
        manifest = present.stream()
                .filter(one -> one.name().kind() == Kind.MANIFEST)
                .max(Comparator.comparing(Stored::name))
                .orElse(null);
    }

    /** Reads these objects and returns whether one of them is damaged. */
    boolean suspects(List<Stored> objects) throws IOException {
        boolean found = false;
        for (Stored object : objects) {
            String what = damage(object);
            if (!what.isEmpty()) {
                damaged.put(object.name().toString(), new Finding(object, what, true));
                found = true;
            }
        }
        return found;
    }

    /**
     * Returns whether the store has exactly the known objects. If not, other nodes may have changed it, or something is
     * wrong.
     */
    boolean isAsExpected(Map<String, Stored> before, List<Stored> listed) {
        Set<String> names = new HashSet<>();
        for (Stored object : listed) {
            if (before.containsKey(object.name().toString())) {
                names.add(object.name().toString());
            }
        }
        return names.size() == before.size() && sum(listed, young().keySet()) == expectedSum;
    }

    private static long sum(List<Stored> objects, Set<String> without) {
        long sum = 0;
        for (Stored object : objects) {
            if (without.isEmpty() || !without.contains(object.name().toString())) {
                long hash = Long.parseUnsignedLong(object.name().id(), 16) + object.bytes();
                sum += hash * 0x9E3779B97F4A7C15L ^ hash >>> 29;
            }
        }
        return sum;
    }

    /** Returns why this node could not restore the group now. Empty if it could, as far as it has read the archive. */
    String obstacle() {
        if (!undecrypted.isEmpty()) {
            return undecrypted.values().iterator().next() + ". Correct the keys of this node's archive";
        }
        return unread.isEmpty()
                ? ""
                : "objects of the archive cannot be read, which a restore may need: "
                        + unread.values().iterator().next();
    }

    /** Reads the objects whose turn it is. Returns whether there are new findings. */
    boolean read(List<Stored> listed, Set<String> lost) throws IOException {
        List<Stored> turn = new ArrayList<>(listed);
        turn.sort(Comparator.comparing(one -> one.name().toString()));
        String after = readTo;
        int next = 0;
        // a random start, so that frequent changes of the uploading node do not read the same objects again
        if (after == null) {
            next = turn.isEmpty() ? 0 : environment.random().nextInt(turn.size());
        } else {
            while (next < turn.size() && turn.get(next).name().toString().compareTo(after) <= 0) {
                next++;
            }
        }
        Set<String> present = turn.stream().map(one -> one.name().toString()).collect(Collectors.toSet());
        undecrypted.keySet().retainAll(present);
        unread.keySet().retainAll(present);
        long share = Math.max(MIN_READ, turn.stream().mapToLong(Stored::bytes).sum() / CHECKS);
        readAhead -= Math.min(readAhead, share);
        long most = Math.min(turn.size(), Math.max(MAX_OBJECTS, turn.size() / CHECKS));
        boolean found = false;
        for (int i = 0; i < most && readAhead < share; i++) {
            Stored object = turn.get((next + i) % turn.size());
            String name = object.name().toString();
            undecrypted.remove(name);
            unread.remove(name);
            String what = damage(object);
            if (what.isEmpty()) {
                found |= damaged.remove(name) != null | lost.contains(name) && sound.add(name);
            } else {
                found |= damaged.put(name, new Finding(object, what, true)) == null && !lost.contains(name);
            }
            readAhead += object.bytes();
            readTo = name;
        }
        return found;
    }

    /** Returns what {@link #read} has found wrong with these objects, and forgets all others. */
    List<Finding> damagedAmong(List<Stored> listed) {
        damaged.values().removeIf(finding -> !listed.contains(finding.object()));
        return List.copyOf(damaged.values());
    }

    /** Returns what is wrong with an object's content; empty if nothing is, or if the object is gone. */
    private String damage(Stored object) throws IOException {
        String what = "";
        for (int attempt = 0; attempt < 2; attempt++) { // the first attempt may have been damaged in transit
            try (ObjectReader in =
                    new ObjectReader(object.name(), store.get(object.name().toString()), keys)) {
                in.verifyRest();
                if (keyCheck.tried(in)) {
                    return "";
                }
                if (keyCheck.isRight(in.header().keyId())) {
                    return "is damaged: it is encrypted with another key '"
                            + in.header().keyId() + "' than the rest of the archive";
                }
                undecrypted.put(object.name().toString(), in.keyProblem());
                return "";
            } catch (NoSuchFileException e) {
                return ""; // probably merged meanwhile; if not, the next list shows that it is missing
            } catch (AccessDeniedException e) {
                unread.put(object.name().toString(), IoErrors.reason(e));
                return "";
            } catch (DamagedObjectException e) {
                what = "is damaged: " + e.what();
            }
        }
        return what;
    }

    /**
     * Returns everything that is missing or damaged, including earlier losses.
     *
     * @param before what {@link #young} returned before the objects were listed
     */
    List<Finding> findings(ArchiveHistory listed, @Nullable ArchiveManifest manifest, Map<String, Stored> before)
            throws IOException {
        List<Finding> found = compare(listed, manifest, before);
        if (!found.stream().allMatch(Finding::there)) {
            // another node may have merged objects during the listing
            ArchiveHistory again = ArchiveHistory.list(store, listed.group(), listed.lineage());
            Set<String> missing = new HashSet<>();
            compare(again, manifest, before)
                    .forEach(one -> missing.add(one.object().name().toString()));
            found.removeIf(
                    one -> !one.there() && !missing.contains(one.object().name().toString()));
        }
        return found;
    }

    private List<Finding> compare(ArchiveHistory listed, @Nullable ArchiveManifest manifest, Map<String, Stored> before)
            throws IOException {
        Map<String, Stored> present = new HashMap<>();
        listed.all().forEach(one -> present.put(one.name().toString(), one));
        Map<String, Finding> found = new HashMap<>();
        damaged.forEach((name, finding) -> {
            if (present.containsKey(name)) {
                found.put(name, finding);
            }
        });
        for (Stored expected : expected(manifest, before)) {
            String name = expected.name().toString();
            Stored there = present.get(name);
            if (there == null) {
                if (!isReplaced(listed, expected.name(), manifest == null ? 0 : manifest.keptFrom())) {
                    found.put(name, new Finding(expected, MISSING, false));
                }
            } else if (there.bytes() != expected.bytes() && !found.containsKey(name)) {
                String what = damage(there);
                if (!what.isEmpty()) {
                    found.put(name, new Finding(there, what, true));
                }
            }
        }
        for (Lost lost : manifest == null ? List.<Lost>of() : manifest.lost()) {
            Stored there = present.get(lost.name());
            ArchiveName name = ArchiveName.parse(lost.name()).orElse(null);
            if (there != null && !sound.contains(lost.name())) {
                found.putIfAbsent(lost.name(), new Finding(there, "is damaged", true));
            } else if (name != null && name.kind() == Kind.MANIFEST) {
                found.put(lost.name(), new Finding(new Stored(name, 0), MISSING, false));
            }
        }
        Stored written = this.manifest;
        if (written != null && listed.manifests().isEmpty()) { // other nodes remove only old manifests
            found.put(written.name().toString(), new Finding(written, MISSING, false));
        }
        List<Finding> all = new ArrayList<>(found.values());
        all.sort(Comparator.comparing(one -> one.object().name().toString()));
        return all;
    }

    private static List<Stored> expected(@Nullable ArchiveManifest manifest, Map<String, Stored> before) {
        List<Stored> expected = new ArrayList<>(before.values());
        for (Item item : manifest == null ? List.<Item>of() : manifest.items()) {
            ArchiveName.parse(item.name()).ifPresent(name -> expected.add(new Stored(name, item.bytes())));
        }
        return expected;
    }

    /** Returns whether an object was merged into others, or deleted because of its age. */
    private static boolean isReplaced(ArchiveHistory present, ArchiveName name, long keptFrom) {
        if (name.kind() == Kind.MANIFEST) {
            return true;
        }
        if (name.kind() != Kind.LOG) {
            return name.first() < keptFrom || present.snapshots().containsKey(name.first());
        }
        long first = Math.max(name.first(), keptFrom + 1);
        Map.Entry<Long, Range> part = present.covered().floorEntry(first);
        return first > name.last() || part != null && part.getValue().to() >= name.last();
    }
}
