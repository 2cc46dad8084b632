package dev.handover.testkit.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes directories, so that they can be compared. */
final class Trees {
    private Trees() {}

    /** Returns the size and a hash of the content of everything below a directory, by relative path. */
    static Map<String, String> describe(Path root) throws IOException {
        Map<String, String> found = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.toList()) {
                found.put(
                        root.relativize(path).toString(),
                        Files.isDirectory(path)
                                ? "directory"
                                : Files.size(path) + " bytes, " + Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        return found;
    }
}
