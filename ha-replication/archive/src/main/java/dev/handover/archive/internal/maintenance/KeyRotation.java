package dev.handover.archive.internal.maintenance;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Retires old keys. Most objects that were encrypted with an old key are deleted when the retention has passed. Objects
 * that are kept longer, such as the log of a state machine without snapshots, are then encrypted again with the newest
 * key. Afterwards the old key can be removed, and a log message says when. One thread at a time.
 */
public final class KeyRotation {
    /** Returned by {@link #renew} if there is nothing to wait for. */
    static final long NEVER = Long.MAX_VALUE;

    private static final Logger LOG = Loggers.of(KeyRotation.class);
    /** Limits for one call, because other groups wait for it. */
    private static final int MAX_HEADERS = 500;

    private static final long MAX_BYTES = 256L << 20;
    private static final long SOON_MILLIS = 60_000;

    private final ArchiveStore store;
    private final KeyRing keys;
    private final long retentionMillis;
    private final GroupId group;
    private final NodeId self;
    /** Names of keys, by name of the object. */
    private final Map<String, String> known = new HashMap<>();
    /** Objects that cannot be read, which the scrubber reports. */
    private final Set<String> skipped = new HashSet<>();

    private final Set<String> told = new HashSet<>();
    /** Whether the last call of {@link #renew} has looked at all objects. */
    private boolean isComplete;

    KeyRotation(ArchiveStore store, KeyRing keys, Duration retention, GroupId group, NodeId self) {
        this.store = store;
        this.keys = keys;
        this.retentionMillis = retention.toMillis();
        this.group = group;
        this.self = self;
    }

    void reset() {
        known.clear();
        skipped.clear();
    }

    /**
     * Encrypts again the objects whose retention has passed.
     *
     * @param history the new objects are added to it, and supersede the old ones
     * @return milliseconds until there is more to do; {@link #NEVER} if there is nothing to do until other objects are
     *     stored
     */
    long renew(ArchiveHistory history, ObjectWriter objects, long nowMillis) throws IOException {
        isComplete = false;
        if (keys.newest().isEmpty()) {
            return NEVER;
        }
        List<Stored> all = history.all();
        Set<String> names = all.stream().map(one -> one.name().toString()).collect(Collectors.toSet());
        known.keySet().retainAll(names);
        skipped.retainAll(names);
        all.sort(Comparator.comparingLong(one -> one.name().timeMillis()));
        long soon = Math.min(SOON_MILLIS, retentionMillis / 4);
        long next = NEVER;
        int headers = 0;
        long bytes = 0;
        for (Stored object : all) {
            String name = object.name().toString();
            long left = object.name().timeMillis() + retentionMillis - nowMillis;
            if (left > 0 && keys.older().isEmpty() || skipped.contains(name)) {
                continue; // no old key is in use, or the object expires in time
            }
            if (headers >= MAX_HEADERS || bytes >= MAX_BYTES) {
                return SOON_MILLIS;
            }
            String key = known.get(name);
            if (key == null) {
                headers++;
                key = key(object);
            }
            if (key.equals(keys.newest()) || skipped.contains(name)) {
                continue;
            } else if (object.name().kind() == ArchiveName.Kind.MANIFEST) { // the next three manifests replace it
                next = Math.min(next, soon);
            } else if (left > 0) {
                next = Math.min(next, Math.max(left, soon));
            } else {
                bytes += renew(object, history, objects);
            }
        }
        history.sort();
        isComplete = true;
        return next;
    }

    private String key(Stored object) throws IOException {
        String name = object.name().toString();
        try (ObjectReader in = new ObjectReader(object.name(), store.get(name), keys)) {
            String key = in.header().keyId();
            known.put(name, key);
            return key;
        } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
            skipped.add(name);
            return "";
        }
    }

    /** Encrypts one object again and returns its length. */
    private long renew(Stored object, ArchiveHistory history, ObjectWriter objects) throws IOException {
        String name = object.name().toString();
        try (ObjectReader in = new ObjectReader(object.name(), store.get(name), keys)) {
            String key = in.header().keyId();
            if (!key.isEmpty() && !keys.has(key)) {
                skipped.add(name); // the key check reports it
                return 0;
            }
            Stored renewed = objects.again(object.name(), in);
            history.add(renewed);
            history.supersede(object);
            known.put(renewed.name().toString(), keys.newest());
        } catch (IOException e) {
            if (!isOfObject(e)) {
                throw e;
            }
            skipped.add(name);
        }
        return object.bytes();
    }

    /**
     * Returns whether only this object cannot be read. The store reads the content, so it may have wrapped the
     * exception.
     */
    private static boolean isOfObject(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedObjectException
                    || cause instanceof NoSuchFileException
                    || cause instanceof AccessDeniedException) {
                return true;
            }
        }
        return false;
    }

    /**
     * Logs once for each old key how long it is needed, and once that it can be removed. Call it after {@link #renew},
     * when the superseded objects were deleted.
     */
    void report(ArchiveHistory history) {
        if (!isComplete) {
            return;
        }
        for (String key : keys.older()) {
            List<Stored> left = new ArrayList<>(history.all());

            left.removeIf(one -> !key.equals(known.get(one.name().toString())));
            long last = left.stream()
                    .filter(one -> one.name().kind() != ArchiveName.Kind.MANIFEST)
                    .mapToLong(one -> one.name().timeMillis())
                    .max()
                    .orElse(0);
            if (last > 0 && told.add(key)) {
                LOG.info(
                        "[{} {}] the archive's key '{}' is needed until about {}",
                        self,
                        group,
                        key,
                        Instant.ofEpochMilli(last + retentionMillis).truncatedTo(ChronoUnit.MINUTES));
            } else if (left.isEmpty() && skipped.isEmpty() && told.add(key + " is over")) {
                LOG.info(
                        "[{} {}] the archive's key '{}' is no longer needed: remove it from the keys of all nodes",
                        self,
                        group,
                        key);
            }
        }
    }
}
