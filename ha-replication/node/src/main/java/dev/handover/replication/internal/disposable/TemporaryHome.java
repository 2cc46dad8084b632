package dev.handover.replication.internal.disposable;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.ProcessLock;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The generated id and the temporary directory of a disposable node. The directory is locked while the process runs,
 * so that the next one can remove the directories of processes that were killed. Its files are kept from looking unused
 * to cleaners of temporary files.
 */
public final class TemporaryHome implements AutoCloseable {
    private static final Logger LOG = Loggers.of(TemporaryHome.class);
    private static final String PREFIX = "handover-node-";
    /** Also the name of the file that each log locks. */
    static final String LOCK = "lock";
    /** Created after the lock is held, so a directory that has it and a free lock is abandoned. */
    private static final String DATA = "data";

    private static final String DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";
    private static final int SUFFIX_LENGTH = 8;
    private static final int MAX_HOST_LENGTH = 48;

    private final NodeId id;
    private final Path directory;
    private final ProcessLock lock;
    private final FileTimeRefresher times;

    private TemporaryHome(NodeId id, Path directory, ProcessLock lock) {
        this.id = id;
        this.directory = directory;
        this.lock = lock;
        times = new FileTimeRefresher(Environment.of(directory), directory);
    }

    /**
     * Creates an id and its directory.
     *
     * @param given the directory in which to create it; null for that of {@code java.io.tmpdir}
     * @throws UncheckedIOException if the directory cannot be created; the message names the remedy
     */
    public static TemporaryHome create(@Nullable Path given) {
        Path parent = given != null ? given : Path.of(System.getProperty("java.io.tmpdir"));
        Environment environment = Environment.of(parent);
        NodeId id = idOf(environment.variable("HOSTNAME"), environment);
        Path directory = parent.resolve(PREFIX + id);
        try {
            Files.createDirectories(parent);
            createPrivate(directory);
            ProcessLock lock = ProcessLock.tryAcquire(directory, LOCK);
            if (lock == null) {
                throw new IOException("another process has locked it");
            }
            TemporaryHome home = new TemporaryHome(id, directory, lock);
            home.prepare(parent);
            if (environment == Environment.SYSTEM) { // a simulated disk has no cleaner
                home.times.start();
            }
            return home;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "a disposable instance keeps its logs in a temporary directory, and " + directory
                            + " cannot be created: " + IoErrors.reason(e) + ". Mount a writable volume at " + parent
                            + ", or set temporaryDirectory to one",
                    e);
        }
    }

    /** Returns an id that begins with the host's name, so that operators can find the instance. */
    static NodeId idOf(@Nullable String host, Environment environment) {
        String name =
                host == null ? "" : host.replaceAll("\\..*|[^A-Za-z0-9_-]", "").replaceAll("^[_-]+", "");
        StringBuilder id = new StringBuilder(name.isEmpty() ? "node" : name);
        id.setLength(Math.min(id.length(), MAX_HOST_LENGTH));
        id.append('-');
        long bits = environment.randomUuid().getLeastSignificantBits();
        for (int i = 0; i < SUFFIX_LENGTH; i++, bits >>>= 5) {
            id.append(DIGITS.charAt((int) (bits & 31)));
        }
        return NodeId.of(id.toString());
    }

    private static void createPrivate(Path directory) throws IOException {
        if (directory.getFileSystem().equals(FileSystems.getDefault())
                && directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectory(directory);
        }
    }

    private void prepare(Path parent) throws IOException {
        try {
            Files.createDirectory(data());
        } catch (IOException e) {
            close();
            throw e;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(
                parent, other -> other.getFileName().toString().startsWith(PREFIX) && !other.equals(directory))) {
            all.forEach(this::removeIfAbandoned);
        } catch (IOException e) {
            LOG.warn("{} cannot be searched for directories of killed instances: {}", parent, IoErrors.reason(e));
        }
    }

    private void removeIfAbandoned(Path other) {
        try {
            if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                    && isOfSameUser(other)
                    && Files.exists(other.resolve(DATA))
                    && Files.exists(other.resolve(LOCK))) { // if a cleaner has removed it, its owner may still run
                ProcessLock free = ProcessLock.tryAcquire(other, LOCK);
                if (free != null) {
                    remove(other, free);
                    LOG.info("removed {}, which a killed instance had left", other);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("{} was not removed; another instance may be removing it", other, e);
        }
    }

    /** Other users could exchange parts of their directories for links while these are being removed. */
    private boolean isOfSameUser(Path other) throws IOException {
        return !other.getFileSystem().equals(FileSystems.getDefault())
                || Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(directory));
    }

    private static void remove(Path directory, ProcessLock lock) throws IOException {
        try (lock) {
            if (Files.exists(directory.resolve(DATA))) {
                List<Path> all;
                try (Stream<Path> found = Files.walk(directory.resolve(DATA))) {
                    all = found.sorted(Comparator.reverseOrder()).toList();
                }
                for (Path path : all) {
                    Files.deleteIfExists(path);
                }
            }
        }
        Files.deleteIfExists(directory.resolve(LOCK));
        Files.deleteIfExists(directory);
    }

    public NodeId id() {
        return id;
    }

    /** Returns the node's data directory. */
    public Path data() {
        return directory.resolve(DATA);
    }

    /** Removes the directory. Closing twice has no effect. */
    @Override
    public void close() {
        try (times) {
            remove(directory, lock);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} was not removed, and the next instance tries again: {}", directory, IoErrors.reason(e));
        }
    }
}
