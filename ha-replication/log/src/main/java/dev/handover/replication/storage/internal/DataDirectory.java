package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.PrivateDirectories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;

/** Checks at the start of a node that its data directory can hold logs, and says what is wrong with it if not. */
final class DataDirectory {
    private static final String ANOTHER = "choose another directory (HaNode.Builder.dataDirectory)";
    private static final int PROBE_BYTES = 4096;

    private final Disk disk;
    private final Path path;

    DataDirectory(Disk disk, Path path) {
        this.disk = disk;
        this.path = path.toAbsolutePath().normalize();
    }

    /**
     * Creates the directory if it is missing, and tries what logs need: writing and locking files.
     *
     * @throws IOException if logs could not be kept there, or another process uses the directory; the message names the
     *     remedy
     */
    void check() throws IOException {
        for (Path part = path; part != null; part = part.getParent()) {
            if (Files.exists(part) && !Files.isDirectory(part)) {
                throw new IOException(part + " is a file, not a directory; remove it, or " + ANOTHER);
            }
        }
        Path real;
        try {
            // An existing one keeps its permissions, because other programs may use it, too.
            real = Files.isDirectory(path) ? path.toRealPath() : LogDirectory.create(disk, path);
        } catch (IOException e) {
            throw unusable("it cannot be created", e);
        }
        List<Path> groups;
        try {
            groups = StoredGroups.list(real);
        } catch (IOException e) {
            throw unusable("it cannot be read", e);
        }
        for (Path group : groups) {
            checkFree(group);
            if (Files.exists(new LogDirectory(disk, group).log().resolve(LogIdentity.FILE))) {
                PrivateDirectories.close(group); // also if the group is never joined again
            }
        }
        checkFree(real.resolve(Journals.DIRECTORY));
        probe(real, groups.isEmpty() && !Files.isDirectory(VoterFile.directoryIn(real)));
    }

    /** Skips a lock that this user cannot read. It is another program's, or opening the log reports it. */
    private static void checkFree(Path directory) throws IOException {
        Path lock = directory.resolve(DirectoryLock.FILE);
        if (Files.isRegularFile(lock) && Files.isReadable(lock)) {
            DirectoryLock.checkFreeOfOthers(directory.toRealPath());
        }
    }

    /**
     * Creates, locks and removes a file. It writes only if there are no logs yet: existing logs have space of their own
     * even if the disk is full, and report it if they need more.
     */
    private void probe(Path real, boolean mustHaveRoom) throws IOException {
        UUID id = Environment.of(real).randomUuid();
        Path file = real.resolve("_start-" + id + ".tmp"); // no group can have this name
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            try (FileLock lock = FileSystemRules.current().tryLock(channel, false)) {
                if (lock == null) {
                    throw new IOException("the lock of a new file is taken");
                }
            } catch (IOException e) {
                throw new IOException(
                        "files in " + path + " cannot be locked (" + IoErrors.reason(e)
                                + "), so that two processes could write the same log. Use a local disk, or a network volume with locks",
                        e);
            }
            if (mustHaveRoom) {
                writeProbe(channel);
            }
        } catch (FileSystemException e) {
            throw unusable("no file can be created in it", e);
        }
    }

    private void writeProbe(FileChannel channel) throws IOException {
        try {
            ByteBuffer zeros = ByteBuffer.allocate(PROBE_BYTES);
            while (zeros.hasRemaining()) {
                channel.write(zeros);
            }
            channel.force(false);
        } catch (IOException e) {
            throw unusable("nothing can be written to it", e);
        }
    }

    private IOException unusable(String what, IOException e) {
        String remedy = e instanceof AccessDeniedException
                ? "Give user " + System.getProperty("user.name") + " the right to write there, or "
                : "Correct that, or ";
        return new IOException(
                path + " cannot be used, " + what + ": " + IoErrors.reason(e) + ". " + remedy + ANOTHER, e);
    }
}
