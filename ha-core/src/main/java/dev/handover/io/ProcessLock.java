package dev.handover.io;

import dev.handover.io.internal.FileSystemRules;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
            acquired = lock(file);
            return acquired;
        } finally {
            if (acquired == null) {
                HELD_HERE.remove(file);
            }
        }
    }

    /** A simulated process may end without closing its locks, so they must not be registered here. */
    private static @Nullable ProcessLock lockSimulated(Path file) throws IOException {
        try {
            return lock(file);
        } catch (OverlappingFileLockException e) {
            return null; // the owner is in the same process
        }
    }

    private static @Nullable ProcessLock lock(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = FileSystemRules.current().tryLock(channel, false);
            return lock == null ? null : new ProcessLock(file, channel);
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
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
