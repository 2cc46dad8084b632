package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveManifest.Gap;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.reader.ArchiveVerification.Finding;
import dev.handover.archive.internal.reader.ArchiveVerification.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Finds the missing objects of one history, by comparing the newest manifest with the names in the store. */
final class ArchiveVerificationOfNames {
    private final ArchiveStore store;
    private final ArchiveKeys keys;
    private final ArchiveHistory history;
    private final Map<String, Long> listed = new LinkedHashMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private long keptFrom;
    /** Whether the manifest cannot be read without its key, so that it is unknown which entries may be missing. */
    private boolean sealed;

    /** Lists the history again, because objects may have been merged or removed while others were read. */
    ArchiveVerificationOfNames(ArchiveStore store, ArchiveKeys keys, GroupId group, UUID lineage) throws IOException {
        this.store = store;
        this.keys = keys;
        history = ArchiveHistory.list(store, group, lineage);
    }

    void check(Consumer<Problem> problems) {
        readNewestManifest();
        checkManifests(problems);
        Set<String> present = new HashSet<>();
        history.snapshots().values().forEach(one -> present.add(one.name().toString()));
        history.logs().forEach(one -> present.add(one.name().toString()));
        List<ArchiveName> missing = new ArrayList<>();
        for (String name : listed.keySet()) {
            ArchiveName parsed = ArchiveName.parse(name).orElse(null);
            if (parsed != null && !present.contains(name) && isNeeded(parsed)) {
                missing.add(parsed);
                problems.accept(new Problem(
                        Finding.MISSING,
                        name,
                        parsed.kind() == Kind.SNAPSHOT
                                ? "the snapshot at entry " + parsed.first() + " is gone"
                                : "entries " + parsed.first() + " to " + parsed.last() + " are gone, or some of them"));
            }
        }
        if (!sealed) {
            checkHoles(missing, problems);
        }
    }

    /**
     * Reads the manifests with the highest readable number. Two nodes may have written one with the same number; both
     * count.
     */
    private void readNewestManifest() {
        List<Stored> manifests = history.manifests();
        for (int i = manifests.size() - 1; i >= 0; i--) {
            Stored manifest = manifests.get(i);
            boolean found = !listed.isEmpty() || keptFrom > 0;
            if (found && manifest.name().first() < manifests.get(i + 1).name().first()) {
                return;
            }
            try (ObjectReader in = open(manifest)) {
                String key = in.header().keyId();
                if (!key.isEmpty() && !keys.internals().has(key)) {
                    sealed = true;
                    return;
                } else if (isOfAnotherKey(manifest)) {
                    sealed = true;
                    continue;
                }
                sealed = false;
                ArchiveManifest read = ArchiveManifest.read(in);
                read.items().forEach(item -> listed.put(item.name(), item.bytes()));
                gaps.addAll(read.gaps());
                keptFrom = Math.max(keptFrom, read.keptFrom());
            } catch (IOException e) {
                continue; // already reported when the objects were read; try an older one
            }
        }
    }

    private ObjectReader open(Stored manifest) throws IOException {
        return new ObjectReader(manifest.name(), store.get(manifest.name().toString()), keys.internals());
    }

    private boolean isOfAnotherKey(Stored manifest) throws IOException {
        try (ObjectReader in = open(manifest)) {
            in.verifyFirst();
            return !in.keyProblem().isEmpty();
        }
    }

    /** Reports holes in the numbers of the manifests. The last three are kept. */
    private void checkManifests(Consumer<Problem> problems) {
        long before = 0;
        for (Stored manifest : history.manifests()) {
            long number = manifest.name().first();
            for (long lost = before + 1; before > 0 && lost < number; lost++) {
                problems.accept(new Problem(
                        Finding.MISSING,
                        ArchiveName.prefix(history.group(), history.lineage(), Kind.MANIFEST) + lost,
                        "manifest " + lost + " is gone; a restore does not need it"));
            }
            before = number;
        }
    }

    private boolean isNeeded(ArchiveName name) {
        return name.kind() == Kind.SNAPSHOT
                ? name.first() >= keptFrom
                : name.kind() == Kind.LOG
                        && name.last() > keptFrom
                        && history.coveredTo(Math.max(name.first(), keptFrom + 1)) < name.last();
    }

    /** Reports missing parts of the log that are neither known gaps nor explained by missing objects. */
    private void checkHoles(List<ArchiveName> missing, Consumer<Problem> problems) {
        long to = 0;
        for (Stored log : history.logs()) {
            long first = to + 1;
            long last = log.name().first() - 1;
            boolean known = to == 0
                    || last <= keptFrom
                    || gaps.stream().anyMatch(gap -> gap.first() <= first && gap.last() >= last)
                    || missing.stream().anyMatch(one -> one.first() <= last && one.last() >= first);
            if (last >= first && !known) {
                problems.accept(new Problem(
                        Finding.MISSING,
                        ArchiveName.prefix(history.group(), history.lineage(), Kind.LOG),
                        "entries " + first + " to " + last + " are in no object"));
            }
            to = Math.max(to, log.name().last());
        }
    }
}
