package dev.handover.archive.internal.reader;

import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.internal.reader.ArchiveVerification.Finding;
import dev.handover.archive.internal.reader.ArchiveVerification.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds out which keys an archive needs, and whether the given ones are right. A key that decrypts nothing is a wrong
 * key with the right name. If a key decrypts some objects, it is right, and the other objects are damaged.
 */
final class VerificationKeys {
    private final ArchiveKeys keys;
    private final Map<String, Integer> missing = new TreeMap<>();
    private final Set<String> right = new HashSet<>();
    private final Map<String, List<Problem>> refused = new TreeMap<>();

    VerificationKeys(ArchiveKeys keys) {
        this.keys = keys;
    }

    void missing(String key) {
        missing.merge(key, 1, Integer::sum);
    }

    /** Records that a key has decrypted an object. */
    void opened(String key) {
        right.add(key);
    }

    /** Records that a key has not decrypted an object whose checksums are right. */
    void refused(String key, Problem damage) {
        refused.computeIfAbsent(key, none -> new ArrayList<>()).add(damage);
    }

    List<String> missing() {
        return List.copyOf(missing.keySet());
    }

    /**
     * Returns the problems with keys. If no key was given, only checksums are compared, and a missing key is no
     * problem.
     */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (!keys.internals().newest().isEmpty()) {
            missing.forEach((key, objects) -> problems.add(new Problem(
                    Finding.KEY,
                    key,
                    "the key '" + key + "' is missing, which " + count(objects) + " encrypted with")));
        }
        refused.forEach((key, damages) -> {
            if (right.contains(key)) {
                problems.addAll(damages);
            } else {
                problems.add(new Problem(
                        Finding.KEY,
                        key,
                        "the key '" + key + "' is another one than the archive was encrypted with; "
                                + count(damages.size()) + " encrypted with a key of that name"));
            }
        });
        return problems;
    }

    private static String count(int objects) {
        return objects == 1 ? "1 object is" : objects + " objects are";
    }
}
