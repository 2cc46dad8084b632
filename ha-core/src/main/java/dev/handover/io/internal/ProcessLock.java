package dev.handover.io.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A lock that has at most one owner on this host, in this process or another one. The operating system releases it when
 * the process ends. The file itself remains.
 */
public final class ProcessLock implements AutoCloseable {
    // The operating system's lock belongs to the process, which loses it when it closes any descriptor of the file.
    // Therefore a file that is locked here must not be opened a second time.
    private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();
    /** Files that a copy of this class in another class loader has locked, and that were opened here nevertheless. */
    private static final Map<Path, FileChannel> KEPT_OPEN = new ConcurrentHashMap<>();

    private final Path file;
    private final FileChannel channel;

    private ProcessLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Returns the lock; null if it has an owner. Does not wait.
     *
     * @param directory an existing directory
     * @param name name of a file in it, which is created if it is missing
     * @throws IOException if the file cannot be opened
     */
    public static @Nullable ProcessLock tryAcquire(Path directory, String name) throws IOException {
        Path file = directory.toRealPath().resolve(name);
        if (!file.getFileSystem().equals(FileSystems.getDefault())) {
            return lockSimulated(file);
        } else if (!HELD_HERE.add(file)) {
            return null;
        }
        ProcessLock acquired = null;
        try {
            acquired = lockBesideOtherClassLoaders(file);
            return acquired;
        } finally {
            if (acquired == null) {
                HELD_HERE.remove(file);
            }
        }
    }

    private static @Nullable ProcessLock lockBesideOtherClassLoaders(Path file) throws IOException {
        FileChannel kept = KEPT_OPEN.remove(file);
        if (kept != null) {
            ProcessLock free = lockOrKeepOpen(file, kept);
            if (KEPT_OPEN.containsKey(file)) {
                return null;
            } else if (free != null) {
                kept.close(); // the file may have been replaced meanwhile
            }
        }
        return lockOrKeepOpen(file, open(file));
    }

    private static @Nullable ProcessLock lockOrKeepOpen(Path file, FileChannel channel) throws IOException {
        try {
            return lock(file, channel);
        } catch (OverlappingFileLockException e) {
            KEPT_OPEN.put(file, channel);
            return null;
        }
    }

    /** A simulated process may end without closing its locks, so they must not be registered here. */
    private static @Nullable ProcessLock lockSimulated(Path file) throws IOException {
        FileChannel channel = open(file);
        try {
            return lock(file, channel);
        } catch (OverlappingFileLockException e) {
            channel.close();
            return null; // the owner is in the same process
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Closes the channel if another process has the lock, or it cannot be asked for. */
    private static @Nullable ProcessLock lock(Path file, FileChannel channel) throws IOException {
        try {
            if (FileSystemRules.current().tryLock(channel, false) != null) {
                return new ProcessLock(file, channel);
            }
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        return null;
    }

    /** Releases the lock. Closing twice has no effect. */
    @Override
    public synchronized void close() throws IOException {
        if (channel.isOpen()) {
            try {
                channel.close();
            } finally {
                HELD_HERE.remove(file);
            }
        }
    }
}
