package dev.handover.jmh.process;

import dev.handover.examples.harness.FileTrees;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Creates and removes the directories of a run. */
public final class Directories {
    private Directories() {}

    /** Creates a new directory for the data and logs of a run. */
    public static Path createIn(Path parent) throws IOException {
        return Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "run");
    }

    /** Returns the directory that has the jar or the classes of the benchmarks. */
    public static Path ofBenchmarks() throws IOException {
        try {
            Path own = Path.of(Directories.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return Objects.requireNonNull(own.getParent());
        } catch (URISyntaxException e) {
            throw new IOException("the location of the benchmarks' jar is not a valid path", e);
        }
    }

    /** Deletes a directory with its content, if it exists. */
    public static void delete(Path directory) {
        FileTrees.delete(directory);
    }
}
