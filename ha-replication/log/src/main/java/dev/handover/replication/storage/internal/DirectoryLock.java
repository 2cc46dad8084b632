package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import dev.handover.io.internal.FileSystemRules;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Restricts a directory to one owner. The file {@code lock} is locked by the operating system for as long as the
 * process lives, and contains the process id in decimal digits. The file itself stays.
 *
 * <p>There is also a lock within the process, because a POSIX lock is lost when the process closes any descriptor of
 * the file.
 */
final class DirectoryLock implements Closeable {
    static final String FILE = "lock";

    /**
     * The directories that one process has locked. The system's lock belongs to the process, and closing any descriptor
     * of the file releases it. Therefore no other code of this process may even open the file.
     */
    private static final class Held {
        final Set<Path> directories = ConcurrentHashMap.newKeySet();
    }

    private final Path directory;
    private final FileChannel channel;
    private final Set<Path> held;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
        held = heldHere(directory);
    }

    private static Set<Path> heldHere(Path directory) {
        return Environment.of(directory).shared(Held.class, environment -> new Held()).directories;
    }

    /** Takes the lock of a directory, given by its real path. */
    static DirectoryLock acquire(Path directory) throws IOException {
        Set<Path> held = heldHere(directory);
        boolean free;
        synchronized (held) {
            free = held.add(directory);
        }
        if (!free) {
            throw new IOException(
                    "data directory " + directory + " is open in this process already; close that replica first");
        }
        boolean locked = false;
        try {
            DirectoryLock lock = lock(directory);
            locked = true;
            return lock;
        } finally {
            if (!locked) {
                held.remove(directory);
            }
        }
    }

    /** Returns whether this process has the lock of a directory, given by its real path. */
    static boolean isHeldHere(Path directory) {
        return heldHere(directory).contains(directory);
    }

    /** Refuses a directory that another process has open. Changes nothing; leaves no lock behind. */
    static void checkFreeOfOthers(Path directory) throws IOException {
        Set<Path> held = heldHere(directory);
        // Without this, another thread could take the lock meanwhile, and lose it when the descriptor is closed here.
        synchronized (held) {
            if (!held.contains(directory)) {
                checkFree(directory, "; stop it, or give this one a data directory of its own");
            }
        }
    }

    /** Refuses a directory that this or another process has open. Changes nothing; leaves no lock behind. */
    static void checkFree(Path directory) throws IOException {
        Set<Path> held = heldHere(directory);
        synchronized (held) {
            if (held.contains(directory)) {
                throw new IOException(
                        "data directory " + directory + " is open in this process already; close that replica first");
            }
            checkFree(directory, "; stop it first, or look at a copy made while it was stopped");
        }
    }

    private static void checkFree(Path directory, String remedy) throws IOException {
        Path path = directory.resolve(FILE);
        if (!Files.exists(path)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
                FileLock lock = FileSystemRules.current().tryLock(channel, true)) {
            if (lock == null) {
                throw new IOException("data directory " + directory + " is in use by process "
                        + Files.readString(path, StandardCharsets.US_ASCII).strip()
                        + remedy);
            }
        }
    }

    private static DirectoryLock lock(Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        FileChannel channel = RetriedOpening.open(
                path,
                () -> FileChannel.open(
                        path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE));
        boolean locked = false;
        try {
            FileLock lock = FileSystemRules.current().tryLock(channel, false);
            if (lock == null) {
                String owner = Files.readString(path, StandardCharsets.US_ASCII).strip();
                throw new IOException("data directory " + directory + " is in use by "
                        + (owner.isEmpty() ? "another process" : "process " + owner)
                        + "; stop it, or give this one a data directory of its own");
            }
            channel.truncate(0);
            String pid = (Disk.isOfSystem(directory) ? ProcessHandle.current().pid() : 0) + "\n";
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
            locked = true;
            return new DirectoryLock(directory, channel);
        } finally {
            if (!locked) {
                channel.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            channel.close();
            held.remove(directory);
        }
    }
}
