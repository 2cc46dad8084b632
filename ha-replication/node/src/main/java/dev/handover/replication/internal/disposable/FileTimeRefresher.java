package dev.handover.replication.internal.disposable;

import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Keeps the files of a directory from looking unused. Cleaners such as systemd-tmpfiles, tmpwatch and {@code find
 * -mtime} remove files by their times of access, modification or change, also files that are open. Many files of a log
 * are written only once. Any thread.
 *
 * <p>systemd-tmpfiles would also spare a directory with a BSD lock, but Java cannot take one.
 */
final class FileTimeRefresher implements AutoCloseable {
    private static final Logger LOG = Loggers.of(FileTimeRefresher.class);

    /** Cleaners wait for days, but all files look old at once when a machine wakes up or its clock is set. */
    private static final long MIN_PAUSE_MILLIS = 3000;
    /** Bounds the effort of a node with many groups. */
    private static final long PAUSE_MILLIS_PER_FILE = 20;

    private final Environment environment;
    private final Path directory;

    // Guarded by this.
    /** By file key. They stay open, because closing any descriptor of a file releases its POSIX lock. */
    private final Map<Object, RandomAccessFile> lockFiles = new HashMap<>();

    private boolean warned;
    private boolean closed;

    /** @param directory a directory of the system's file system */
    FileTimeRefresher(Environment environment, Path directory) {
        this.environment = environment;
        this.directory = directory;
    }

    /** Refreshes the files regularly until this is closed. */
    void start() {
        refreshAfter(MIN_PAUSE_MILLIS);
    }

    private void refreshAfter(long millis) {
        environment.timers().after(millis, TimeUnit.MILLISECONDS, this::refreshAndRepeat);
    }

    private synchronized void refreshAndRepeat() {
        if (!closed) {
            refreshAfter(Math.max(MIN_PAUSE_MILLIS, refresh() * PAUSE_MILLIS_PER_FILE));
        }
    }

    /** Sets the times of all files and directories to the present, and returns their number. */
    synchronized int refresh() {
        Walk walk = new Walk(FileTime.fromMillis(environment.currentTimeMillis()));
        try {
            Files.walkFileTree(directory, walk);
        } catch (IOException e) {
            failed(directory, e);
        }
        return walk.files;
    }

    private final class Walk extends SimpleFileVisitor<Path> {
        private final FileTime now;
        private int files;

        Walk(FileTime now) {
            this.now = now;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
            return visitFile(path, attributes);
        }

        @Override
        public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
            files++;
            try {
                if (attributes.isRegularFile() && path.endsWith(TemporaryHome.LOCK)) {
                    touchLockFile(path, attributes, now);
                } else if (attributes.isRegularFile() || attributes.isDirectory()) {
                    Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                            .setTimes(now, now, null);
                }
            } catch (IOException e) {
                failed(path, e);
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path path, IOException e) {
            failed(path, e);
            return FileVisitResult.CONTINUE;
        }
    }

    /**
     * {@code setTimes} would open and close the file. {@code File.setLastModified} does not, and a read sets the time
     * of access. Windows has no file keys, and does not need the read, because it does not delete a locked file.
     */
    private void touchLockFile(Path path, BasicFileAttributes attributes, FileTime now) throws IOException {
        if (!path.toFile().setLastModified(now.toMillis())) {
            throw new IOException("its time of modification cannot be set");
        }
        Object key = attributes.fileKey();
        if (key != null) {
            RandomAccessFile file = lockFiles.get(key);
            if (file == null) {
                file = new RandomAccessFile(path.toFile(), "r");
                lockFiles.put(key, file);
            }
            file.seek(0);
            file.read();
        }
    }

    private void failed(Path path, IOException e) {
        if (warned || e instanceof NoSuchFileException || Files.notExists(path)) { // logs delete files all the time
            LOG.debug("the times of {} were not refreshed", path, e);
        } else {
            warned = true;
            LOG.warn(
                    "The times of {} cannot be refreshed: {}. A cleaner of temporary files may remove it. Set"
                            + " temporaryDirectory to a directory that is not cleaned",
                    path,
                    IoErrors.reason(e));
        }
    }

    /** Stops refreshing. This releases all locks that the process has in the directory. */
    @Override
    public synchronized void close() {
        closed = true;
        for (RandomAccessFile file : lockFiles.values()) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.debug("a lock file in {} was not closed", directory, e);
            }
        }
        lockFiles.clear();
    }
}
