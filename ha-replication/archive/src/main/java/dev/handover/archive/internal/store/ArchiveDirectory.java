package dev.handover.archive.internal.store;

import dev.handover.internal.Environment;
import dev.handover.internal.Mutex;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.WholeFile;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The directory of a {@link FileArchiveStore}. It has a marker file with an id, so that neither an empty mount point
 * nor another volume is mistaken for the archive. A node remembers the id in a file of its data directory. Any thread.
 */
public final class ArchiveDirectory {
    /** Name of the marker file. No object has this name. */
    public static final String MARKER = ".handover-archive";

    private static final Logger LOG = Loggers.of(ArchiveDirectory.class);
    private static final String MEMORY = "_archive"; // no group has such a name

    /** Creates the marker file if there is none. */
    @FunctionalInterface
    public interface Marking {
        void mark(Path marker) throws IOException;
    }

    /** Held while the marker and the remembered id are written and synced. */
    private final Mutex comparing;

    private final Path root;
    private final @Nullable Path data;
    private volatile String known = "";
    private boolean saidUnsaved;

    /**
     * Creates the check for a directory.
     *
     * @param data data directory of the node, where the id is remembered; null if it is only remembered in memory
     */
    public ArchiveDirectory(Environment environment, Path root, @Nullable Path data) {
        comparing = new Mutex(environment);
        this.root = root;
        this.data = data;
    }

    /**
     * Checks that this is the directory that was used before.
     *
     * @param marking creates a missing marker; null if nothing is going to be stored, so that a directory without a
     *     marker stays as it is
     * @throws BlockedException if it is another directory, or does not exist
     */
    public void check(@Nullable Marking marking) throws IOException {
        String here = marker();
        if (marking != null && !Files.isWritable(root)) {
            throw new BlockedException(
                    "the archive's directory " + root + " cannot be written by user " + System.getProperty("user.name")
                            + "; mount its volume for reading and writing, or change its permissions");
        }
        if (here.isEmpty() || !here.equals(known)) {
            comparing.lock();
            try {
                compare(marker(), marking); // another thread may have created the marker meanwhile
            } finally {
                comparing.unlock();
            }
        }
    }

    /** Returns the id in the marker file; empty if there is none. */
    private String marker() throws IOException {
        try {
            return Files.readString(root.resolve(MARKER), StandardCharsets.ISO_8859_1)
                    .strip();
        } catch (NoSuchFileException e) {
            requireDirectory();
            return "";
        } catch (FileSystemException e) {
            requireDirectory();
            throw e;
        }
    }

    private void requireDirectory() throws BlockedException {
        if (!Files.isDirectory(root)) {
            throw new BlockedException("the archive's directory " + root + " does not exist, or is none;"
                    + " mount its volume, or create it");
        }
    }

    private void compare(String here, @Nullable Marking marking) throws IOException {
        Path memory = data != null && Files.isDirectory(data) ? data.resolve(MEMORY) : null;
        String used = memory == null ? known : remembered(memory);
        if (!used.isEmpty() && !used.equals(here)) {
            throw new BlockedException(here.isEmpty() ? missing(used) : another(memory));
        }
        String now = here;
        if (here.isEmpty() && marking != null) {
            marking.mark(root.resolve(MARKER));
            now = marker();
            if (now.isEmpty()) {
                throw new BlockedException("the file " + root.resolve(MARKER) + " is empty; delete it");
            }
        }
        if (!now.isEmpty() && (memory == null || !used.isEmpty() || remember(memory, now))) {
            known = now;
        }
    }

    private String missing(String used) {
        return "the archive's directory " + root + " is not the one that was used before: it has no file " + MARKER
                + ". Mount its volume. Only if the archive should start empty in this directory, run: echo " + used
                + " > "
                + root.resolve(MARKER);
    }

    private String another(@Nullable Path memory) {
        return "the archive's directory " + root + " is not the one that was used before: its file " + MARKER
                + " has another id. Mount the right volume. Only if this is the right one, "
                + (memory == null ? "restart" : "delete " + memory.toAbsolutePath());
    }

    /**
     * Returns the id that this node has remembered; empty if there is none, or if the archive was in another place.
     */
    private String remembered(Path memory) throws IOException {
        try {
            String[] parts = Files.readString(memory).strip().split(" ", 2);
            return parts.length == 2 && parts[1].equals(root.toString()) ? parts[0] : "";
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /**
     * Saves the id and returns whether that succeeded. A failure, such as a full disk, does not stop archiving; the
     * next check tries again.
     */
    private boolean remember(Path memory, String id) {
        try {
            WholeFile.replace(memory, (id + " " + root + "\n").getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (IOException e) {
            if (!saidUnsaved) {
                saidUnsaved = true;
                LOG.warn("{} could not be written: {}", memory, IoErrors.reason(e));
            }
            return false;
        }
    }
}
