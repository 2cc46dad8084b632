package dev.handover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Remembers the test or seed that last found each mutation, so that a search is needed only after a miss. The record
 * decides only the order of the trials: a mutation counts as found if a trial fails now.
 */
public final class MutationFindings {
    private static final String REWRITE = "handover.write.reference";
    private static final String HEADER =
            "# The test or seed that last found each mutation. Rewrite with -Pmutation -D" + REWRITE + "=true";

    /** Runs a test or a seed on a mutant. */
    public interface Trial {
        /** Returns the failure, or an empty string if the mutant has passed. */
        String run(String testOrSeed) throws ReflectiveOperationException;
    }

    private final Path file;
    private final boolean rewrites;
    private final Map<String, String> findings = new ConcurrentSkipListMap<>();

    MutationFindings(Path file, Collection<String> mutations, boolean rewrites) throws IOException {
        this.file = file;
        this.rewrites = rewrites;
        for (String line : Files.readAllLines(file)) {
            String[] words = line.split(" ", 2);
            if (words.length == 2 && mutations.contains(words[0])) {
                findings.put(words[0], words[1]);
            }
        }
    }

    /** Reads the findings of the current module, and drops those of mutations that no longer exist. */
    public static MutationFindings of(Collection<String> mutations) throws IOException {
        return new MutationFindings(Path.of("mutation-findings.txt"), mutations, Boolean.getBoolean(REWRITE));
    }

    /** Tries the recorded candidate, and then the others in order. Returns the first failure, or an empty string. */
    public String hunt(String mutation, List<String> candidates, Trial trial)
            throws IOException, ReflectiveOperationException {
        String recorded = findings.get(mutation);
        List<String> ordered = new ArrayList<>(candidates);
        if (ordered.remove(recorded)) {
            ordered.add(0, recorded);
        }
        for (String candidate : ordered) {
            String failure = trial.run(candidate);
            if (!failure.isEmpty()) {
                if (!candidate.equals(recorded)) {
                    System.out.println("SEARCHED " + mutation + ": found by " + candidate);
                }
                record(mutation, candidate);
                return failure;
            }
        }
        return "";
    }

    /** Writes after each finding, so that an interrupted search is not lost. */
    private synchronized void record(String mutation, String candidate) throws IOException {
        findings.put(mutation, candidate);
        if (rewrites) {
            List<String> lines = new ArrayList<>(List.of(HEADER));
            findings.forEach((name, finding) -> lines.add(name + " " + finding));
            Files.write(file, lines);
        }
    }
}
