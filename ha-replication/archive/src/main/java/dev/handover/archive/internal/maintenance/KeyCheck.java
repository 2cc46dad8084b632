package dev.handover.archive.internal.maintenance;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.store.BlockedException;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Finds out whether a node's keys are those with which a group's archive is encrypted. Two different keys may have the
 * same name by mistake. In that case, the right one is the key that decrypts what other nodes have stored. Objects of
 * this node count only if there are no others. Any thread.
 */
public final class KeyCheck {
    private static final Logger LOG = Loggers.of(KeyCheck.class);
    /** Maximum number of objects that are read to find one that was encrypted with the newest key. */
    private static final int MAX = 32;

    private final ArchiveStore store;
    private final KeyRing keys;
    private final GroupId group;
    private final NodeId self;
    /** Whether a key has decrypted an object of another node, by name of the key. */
    private final Map<String, Boolean> ofOthers = new HashMap<>();

    private final Map<String, Boolean> own = new HashMap<>();
    private final Set<String> missing = new HashSet<>();

    public KeyCheck(ArchiveStore store, KeyRing keys, GroupId group, NodeId self) {
        this.store = store;
        this.keys = keys;
        this.group = group;
        this.self = self;
    }

    /**
     * Tries the keys on some objects.
     *
     * @throws BlockedException if the archive uses another key with the name of the newest one, or if the archive is
     *     encrypted and there is no key
     */
    public void run() throws IOException {
        run(ArchiveHistory.list(store, group));
    }

    /**
     * Returns the names of keys that differ from the archive's keys of the same name. Empty if any key decrypts an
     * object: the objects that cannot be decrypted are then damaged, and a restore may not need them.
     */
    public static List<String> wrong(ArchiveStore store, KeyRing keys, GroupId group, List<ArchiveHistory> histories)
            throws IOException {
        if (keys.newest().isEmpty()) {
            return List.of();
        }
        KeyCheck keyCheck = new KeyCheck(store, keys, group, NodeId.of("restore"));

        try {
            keyCheck.run(histories);
        } catch (BlockedException e) {
            LOG.debug("{}", e.toString()); // the message is meant for a node that archives
        }
        return keyCheck.wrong();
    }

    private synchronized List<String> wrong() {
        return ofOthers.containsValue(true)
                ? List.of()
                : ofOthers.keySet().stream().sorted().toList();
    }

    private void run(List<ArchiveHistory> histories) throws IOException {
        String newest = keys.newest();
        boolean refused = false;
        int count = 0;
        for (Stored object : sample(histories)) {
            if (count++ >= MAX || count > 5 && (newest.isEmpty() || isRight(newest))) {
                break;
            }
            refused |= !opens(object, newest);
        }
        if (refused && !isRight(newest)) {
            throw new BlockedException("the archive is encrypted with another key '" + newest
                    + "' than this node has, which therefore archives nothing. Give it the key of the other nodes, or all"
                    + " nodes a new key with a new name, and restart it");
        }
    }

    /** Returns the objects to try. The newest and the oldest ones come first. */
    private static List<Stored> sample(List<ArchiveHistory> histories) {
        Set<Stored> sample = new LinkedHashSet<>();
        for (ArchiveHistory history : histories) {
            List<Stored> logs = history.logs();
            List<Stored> snapshots = new ArrayList<>(history.snapshots().values());
            List<Stored> manifests = history.manifests();
            for (List<Stored> all : List.of(manifests, logs, snapshots)) {
                if (!all.isEmpty()) {
                    sample.add(all.get(all.size() - 1));
                }
            }
            for (List<Stored> all : List.of(logs, snapshots)) {
                if (!all.isEmpty()) {
                    sample.add(all.get(0));
                }
            }
            for (List<Stored> all : List.of(manifests, snapshots, logs)) {
                List<Stored> last = new ArrayList<>(all.subList(Math.max(0, all.size() - MAX), all.size()));
                Collections.reverse(last);
                sample.addAll(last);
            }
        }
        return new ArrayList<>(sample);
    }

    /** Returns false only if the object is encrypted with another key of that name. */
    private boolean opens(Stored object, String newest) throws IOException {
        try (ObjectReader in =
                new ObjectReader(object.name(), store.get(object.name().toString()), keys)) {
            if (in.header().keyId().isEmpty()) {
                return true;
            } else if (newest.isEmpty()) {
                throw new BlockedException(
                        "the archive is encrypted, and this node has no key. So that nothing is stored"
                                + " in plain text, it archives nothing. Give it the keys of the other nodes and restart it. To"
                                + " archive without encryption, use another directory or prefix");
            }
            in.verifyFirst();
            return tried(in) || !in.header().keyId().equals(newest);
        } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
            return true; // the scrubber reports it
        }
    }

    /** Records and returns whether an object could be decrypted. At least its first block must have been verified. */
    boolean tried(ObjectReader object) {
        String key = object.header().keyId();
        boolean opened = object.keyProblem().isEmpty();
        if (!key.isEmpty() && keys.has(key)) {
            synchronized (this) {
                (object.header().node().equals(self) ? own : ofOthers).merge(key, opened, Boolean::logicalOr);
            }
        } else if (!opened) {
            reportMissing(key);
        }
        return opened;
    }

    private void reportMissing(String key) {
        boolean isNew;
        synchronized (this) {
            isNew = missing.add(key);
        }
        if (isNew) {
            LOG.warn(
                    "[{} {}] the archive has objects that are encrypted with the key '{}', which this node does not have:"
                            + " it can neither check nor replace them, and a restore may need them. Put that key behind"
                            + " the newest one in the keys of this node's archive until a node logs that it is no longer"
                            + " needed",
                    self,
                    group,
                    key);
        }
    }

    /**
     * Returns whether this key is known to be the right one with its name, so that an object that it does not decrypt
     * is damaged.
     */
    synchronized boolean isRight(String key) {
        return ofOthers.getOrDefault(key, own.getOrDefault(key, false));
    }
}
