package dev.handover.io.internal;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file operations that differ between operating systems. The libraries sync directories, and rename, delete and
 * lock files through {@link #current()}. May be used by any thread.
 */
public enum FileSystemRules {
    /** Linux, macOS and every other system except Windows. */
    POSIX,
    /** Windows. */
    WINDOWS;

    private static final FileSystemRules CURRENT = of(System.getProperty("os.name", ""));

    /** With {@link #PAUSE_MILLIS}, an operation is tried for at least 2 s. */
    static final int ATTEMPTS = 101;

    private static final long PAUSE_MILLIS = 20;

    /** A lock of Windows keeps other processes from reading the locked bytes, so it begins far behind the content. */
    private static final long WINDOWS_LOCK_POSITION = 1L << 30;

    private static final Pattern DEVICE = Pattern.compile("(?i)(con|prn|aux|nul|com[1-9]|lpt[1-9])(\\..*)?");
    private static final Pattern FORBIDDEN = Pattern.compile("[<>:\"/\\\\|?*\\x00-\\x1f]");

    /** Renames or deletes a file. */
    @FunctionalInterface
    interface Change {
        void run() throws IOException;
    }

    /** Waits between two attempts. */
    @FunctionalInterface
    interface Pause {
        void run() throws InterruptedException;
    }

    /** Returns the rules of the operating system on which this process runs. */
    public static FileSystemRules current() {
        return CURRENT;
    }

    static FileSystemRules of(String osName) {
        return osName.startsWith("Windows") ? WINDOWS : POSIX;
    }

    /**
     * Makes the names in a directory durable (fsync). On Windows, the JDK cannot open a directory, so this only checks
     * that the directory exists.
     *
     * @throws IOException if the directory does not exist, or the sync fails
     */
    public void syncDirectory(Path directory) throws IOException {
        if (this == POSIX || simulatesPosix(directory.getFileSystem())) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        } else if (!Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) {
            throw new NotDirectoryException(directory.toString());
        }
    }

    private static boolean simulatesPosix(FileSystem files) {
        return !files.equals(FileSystems.getDefault())
                && files.supportedFileAttributeViews().contains("unix");
    }

    /**
     * Renames a file or directory atomically, and replaces a file of that name. Windows refuses this while the target
     * or a file in the directory is open, for example in a virus scanner. There, the call blocks for about 2 s before
     * it fails.
     */
    public void rename(Path source, Path target) throws IOException {
        retryWhileInUse(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Deletes a file or an empty directory. On Windows, waits for a file that is in use like {@link #rename}. */
    public void delete(Path path) throws IOException {
        retryWhileInUse(() -> Files.delete(path));
    }

    /** Deletes like {@link #delete}, but accepts that the file does not exist. */
    public void deleteIfExists(Path path) throws IOException {
        retryWhileInUse(() -> Files.deleteIfExists(path));
    }

    private void retryWhileInUse(Change change) throws IOException {
        retryWhileInUse(change, () -> Thread.sleep(PAUSE_MILLIS));
    }

    void retryWhileInUse(Change change, Pause pause) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                change.run();
                return;
            } catch (FileSystemException e) {
                if (this == POSIX || !mayBeInUse(e)) {
                    throw e;
                } else if (attempt == ATTEMPTS) {
                    throw stillInUse(e);
                }
                await(pause, e);
            }
        }
    }

    /** The JDK has no exception type for a sharing violation, and its message is in the user's language. */
    private static boolean mayBeInUse(FileSystemException failure) {
        return failure instanceof AccessDeniedException || failure.getClass() == FileSystemException.class;
    }

    private static FileSystemException stillInUse(FileSystemException failure) {
        String reason = failure.getReason();
        FileSystemException explained = new FileSystemException(
                failure.getFile(),
                failure.getOtherFile(),
                (reason == null ? "access denied" : reason.strip())
                        + " (Windows also refuses this while another program has the file open; close that program, or"
                        + " exclude the directory from virus scans and file synchronization)");
        explained.initCause(failure);
        return explained;
    }

    private static void await(Pause pause, FileSystemException failure) throws InterruptedIOException {
        try {
            pause.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            InterruptedIOException interrupted = new InterruptedIOException(
                    "interrupted while waiting for " + failure.getFile() + ", which is in use");
            interrupted.initCause(failure);
            throw interrupted;
        }
    }

    /**
     * Locks a file against other processes, which can still read its content. Does not wait.
     *
     * @return null if another process has a conflicting lock
     */
    public @Nullable FileLock tryLock(FileChannel channel, boolean shared) throws IOException {
        long position = this == WINDOWS ? WINDOWS_LOCK_POSITION : 0;
        return channel.tryLock(position, Long.MAX_VALUE - position, shared);
    }

    /**
     * Refuses a name that would not get a file of its own. Windows reserves the names of devices, drops a dot at the
     * end, and ignores case. Other systems are not checked.
     *
     * @param directory need not exist
     * @param name name of one file or directory in it, which need not exist
     * @throws IOException if the name cannot be used; the message says why
     */
    public void checkName(Path directory, String name) throws IOException {
        if (this == POSIX) {
            return;
        }
        String problem = problemOnWindows(directory, name);
        if (problem != null) {
            throw new IOException(
                    "Windows cannot keep '" + name + "' in " + directory + ": " + problem + "; choose another name");
        }
    }

    private static @Nullable String problemOnWindows(Path directory, String name) throws IOException {
        if (DEVICE.matcher(name).matches()) {
            return "it is the name of a device";
        } else if (name.endsWith(".") || name.endsWith(" ")) {
            return "it ends with a dot or a space";
        } else if (FORBIDDEN.matcher(name).find()) {
            return "it has a control character or one of <>:\"/\\|?*";
        }
        try {
            Path real = directory.resolve(name).toRealPath(LinkOption.NOFOLLOW_LINKS);
            String stored = String.valueOf(real.getFileName());
            return stored.equalsIgnoreCase(name) && !stored.equals(name)
                    ? "it differs from the existing '" + stored + "' only in case"
                    : null;
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
