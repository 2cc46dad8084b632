package dev.handover.archive.internal.format;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Chooses one of several objects that have the same entries or the same state. Two nodes may remove duplicates at the
 * same time, each from its own list. All nodes therefore use the order of {@link #isPreferred}, so that none of them
 * removes the best object.
 */
public final class Duplicates {
    private static final Logger LOG = Loggers.of(Duplicates.class);

    private record Content(Kind kind, long first, long last) {}

    private record Candidate(Stored object, int generation) {}

    private Duplicates() {}

    /**
     * Returns whether an object is kept rather than another one with the same content. The higher {@linkplain
     * ArchiveHeader#generation generation} is kept. Within a generation, it is the log object with the lower name, and
     * the snapshot with the higher one.
     */
    private static boolean isPreferred(ArchiveName name, int generation, ArchiveName other, int otherGeneration) {
        if (generation != otherGeneration) {
            return generation > otherGeneration;
        }
        return name.kind() == Kind.LOG ? name.compareTo(other) < 0 : name.compareTo(other) > 0;
    }

    /**
     * {@linkplain ArchiveHistory#supersede Supersedes} each object to which a duplicate is preferred. An object whose
     * header cannot be read stays and supersedes no other one, because its generation is not known.
     */
    public static void resolve(ArchiveStore store, ArchiveHistory history) throws IOException {
        Map<Content, List<Stored>> byContent = new LinkedHashMap<>();
        for (Stored object : history.all()) {
            ArchiveName name = object.name();
            if (name.kind() != Kind.MANIFEST) {
                byContent
                        .computeIfAbsent(new Content(name.kind(), name.first(), name.last()), none -> new ArrayList<>())
                        .add(object);
            }
        }
        for (List<Stored> same : byContent.values()) {
            if (same.size() > 1) {
                keepBest(readable(store, same), history);
            }
        }
    }

    private static List<Candidate> readable(ArchiveStore store, List<Stored> objects) throws IOException {
        List<Candidate> candidates = new ArrayList<>();
        for (Stored object : objects) {
            ArchiveName name = object.name();
            try (ObjectReader in = new ObjectReader(name, store.get(name.toString()), KeyRing.NONE)) {
                candidates.add(new Candidate(object, in.header().generation()));
            } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
                LOG.debug("{} is not compared with its duplicates; the scrubber reports it", name, e);
            }
        }
        return candidates;
    }

    private static void keepBest(List<Candidate> candidates, ArchiveHistory history) {
        Candidate best = null;
        for (Candidate one : candidates) {
            if (best == null) {
                best = one;
            } else if (isPreferred(one.object.name(), one.generation, best.object.name(), best.generation)) {
                history.supersede(best.object);
                best = one;
            } else {
                history.supersede(one.object);
            }
        }
    }
}
