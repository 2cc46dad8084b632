package dev.handover.archive.internal.store;

import dev.handover.archive.ArchiveStore;
import dev.handover.internal.Environment;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.PrivateDirectories;
import dev.handover.logging.internal.Loggers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An archive in a directory, such as a mounted network volume. Each object is a file. It is written under another name,
 * synced, and then renamed, so that a crash or a full disk leaves no partial object. Several nodes may use the same
 * directory. Lists leave out hidden files, {@code lost+found}, and foreign directories that cannot be read. Only
 * the owner and the group of its folders may enter them.
 */
public final class FileArchiveStore implements ArchiveStore, Environment.Holder {
    private static final Logger LOG = Loggers.of(FileArchiveStore.class);
    private static final String INCOMING = ".incoming";
    /** The folders below that of a group, see {@code ArchiveName}. */
    private static final Pattern OWN_FOLDER = Pattern.compile("[^/]+/[0-9a-f-]{36}/((snapshot|log|manifest)/)?");

    private static final int PAGE = 10_000;
    private static final Duration ABANDONED = Duration.ofDays(1);

    private final Environment environment;
    private final Path root;
    private final ArchiveDirectory directory;
    private final AtomicBoolean cleaned = new AtomicBoolean();
    private final NewFileWriter writer = new NewFileWriter();

    private FileArchiveStore(Path root, @Nullable Path data) {
        environment = Environment.of(root);
        this.root = root;
        directory = new ArchiveDirectory(environment, root, data);
    }

    /**
     * Returns the archive in this directory. The directory is never created, because an archive in an unmounted mount
     * point would fill the wrong disk. While the directory does not exist, all other methods throw an
     * {@link IOException} that says so.
     *
     * <p>Storing the first object also creates the file {@code .handover-archive}, which identifies the directory. From
     * then on, neither an empty mount point nor another volume is mistaken for the archive.
     *
     * <p>Each node remembers that identity in the file {@code _archive} of its data directory. If it differs, the node
     * reports {@code BLOCKED} until the right volume is back. The event shows the command that starts an empty archive
     * instead. If the volume hangs, only the archive and new groups wait for it.
     */
    public static FileArchiveStore open(Path directory) throws IOException {
        return new FileArchiveStore(directory.toAbsolutePath().normalize(), null);
    }

    /** Returns the same store for a node, which remembers in its data directory which archive it has used. */
    public FileArchiveStore rememberedIn(Path data) {
        return new FileArchiveStore(root, data);
    }

    @Override
    public Environment environment() {
        return environment;
    }

    private Path path(String name) throws IOException {
        Path path = root.resolve(name).normalize();
        if (name.isEmpty() || !path.startsWith(root) || path.equals(root) || isInternal(name)) {
            throw new IllegalArgumentException("'" + name + "' is no name of an object in an archive");
        }
        checkGroup(name);
        return path;
    }

    /** Checks the first part of a name, which is the group. The other parts are generated, and valid everywhere. */
    private void checkGroup(String name) throws IOException {
        int slash = name.indexOf('/');
        if (slash > 0) {
            FileSystemRules.current().checkName(root, name.substring(0, slash));
        }
    }

    private static boolean isInternal(String name) {
        return name.startsWith(INCOMING) || name.startsWith(ArchiveDirectory.MARKER);
    }

    /** Returns the parent of a file or directory below the root. */
    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent(), "parent");
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        Path target = path(name);
        directory.check(marker -> store(
                marker,
                new ByteArrayInputStream((environment.randomUuid() + "\n").getBytes(StandardCharsets.US_ASCII))));
        return store(target, content);
    }

    private boolean store(Path target, InputStream content) throws IOException {
        if (Files.exists(target)) {
            return false;
        }
        Path incoming = root.resolve(INCOMING);
        createDirectories(incoming);
        PrivateDirectories.closeUnlessShared(incoming);
        Path temporary = incoming.resolve(environment.randomUuid().toString());
        try {
            write(temporary, content);
            if (cleaned.compareAndSet(false, true)) {
                removeAbandoned(incoming, Files.getLastModifiedTime(temporary).toInstant());
                closeEarlierGroups();
            }
            createDirectories(parent(target));
            if (!parent(target).equals(root)) {
                PrivateDirectories.closeUnlessShared(
                        root.resolve(root.relativize(target).getName(0)));
            }
            boolean stored = moveIfAbsent(temporary, target);
            FileSystemRules.current().syncDirectory(parent(target));
            return stored;
        } finally {
            FileSystemRules.current().deleteIfExists(temporary);
        }
    }

    /** Closes the folders of all groups, because some may never be written again. Foreign folders stay as they are. */
    private void closeEarlierGroups() throws IOException {
        for (String group : children("")) {
            Path folder = root.resolve(group);
            if (Files.isReadable(folder) && children(group).stream().anyMatch(child -> isHistory(group + child))) {
                PrivateDirectories.closeUnlessShared(folder);
            }
        }
    }

    private boolean isHistory(String folder) {
        return OWN_FOLDER.matcher(folder).matches()
                && (Files.isDirectory(root.resolve(folder + "log"))
                        || Files.isDirectory(root.resolve(folder + "snapshot")));
    }

    private void write(Path file, InputStream content) throws IOException {
        try {
            writer.write(file, content);
        } catch (FileSystemException e) {
            throw e; // its message names the file
        } catch (IOException e) {
            throw new IOException("writing to " + root + " failed: " + IoErrors.reason(e), e);
        }
    }

    /**
     * Moves the file unless the target exists. A hard link checks that atomically, but not every file system has links.
     */
    private static boolean moveIfAbsent(Path temporary, Path target) throws IOException {
        try {
            Files.createLink(target, temporary);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } catch (FileSystemException | UnsupportedOperationException e) {
            if (Files.exists(target)) {
                return false;
            }
            rename(temporary, target);
            return true;
        }
    }

    private static void rename(Path temporary, Path target) throws IOException {
        try {
            FileSystemRules.current().rename(temporary, target);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (FileSystemException e) { // for example, on a bucket that is mounted as a directory
            throw new IOException(
                    "the archive's volume can neither link nor rename files (" + IoErrors.reason(e)
                            + "). Use another volume; for a bucket, write s3://bucket/prefix instead of a directory",
                    e);
        }
    }

    /** Creates a folder with its parents, and makes their names durable. */
    private void createDirectories(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            return;
        }
        if (folder.equals(root)) {
            throw new NoSuchFileException(root + " was unmounted or deleted meanwhile");
        }
        createDirectories(parent(folder));
        try {
            Files.createDirectory(folder);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(folder)) {
                throw e;
            }
        }
        FileSystemRules.current().syncDirectory(parent(folder));
    }

    /** Lets the next object that is stored trigger the removal. */
    @Override
    public void removeAbandoned() {
        cleaned.set(false);
    }

    /**
     * Deletes unfinished files that are older than a day.
     *
     * @param now current time of the clock that sets the files' times, which may be another computer's
     */
    private static void removeAbandoned(Path incoming, Instant now) throws IOException {
        Instant before = now.minus(ABANDONED);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(incoming)) {
            for (Path file : files) {
                try {
                    if (Files.isRegularFile(file)
                            && Files.getLastModifiedTime(file).toInstant().isBefore(before)) {
                        FileSystemRules.current().deleteIfExists(file);
                    }
                } catch (NoSuchFileException e) {
                    continue; // another node has finished or removed it
                }
            }
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        Path path = path(name);
        directory.check(null);
        return Files.newInputStream(path);
    }

    @Override
    public Page list(String prefix, String after) throws IOException {
        directory.check(null);
        checkGroup(prefix);
        List<Item> items = new ArrayList<>();
        int slash = prefix.lastIndexOf('/') + 1;
        boolean more = collect(prefix.substring(0, slash), prefix, after, items);
        return new Page(items, more);
    }

    /** Adds the objects below a folder, whose name ends with a slash or is empty. Returns whether the page is full. */
    private boolean collect(String folder, String prefix, String after, List<Item> items) throws IOException {
        for (String child : children(folder)) {
            String name = folder + child;
            boolean isFolder = child.endsWith("/");
            if (!name.startsWith(prefix) && !prefix.startsWith(name)) {
                continue;
            }
            if (name.compareTo(after) <= 0 && !(isFolder && after.startsWith(name))) {
                continue;
            }
            if (isFolder) {
                if (!isForeign(name, prefix) && collect(name, prefix, after, items)) {
                    return true;
                }
            } else {
                try {
                    items.add(new Item(name, Files.size(root.resolve(name))));
                } catch (NoSuchFileException e) {
                    continue; // deleted meanwhile
                } catch (FileSystemException e) {
                    if (!Files.isSymbolicLink(root.resolve(name)) || prefix.startsWith(name)) {
                        throw e;
                    }
                    continue; // objects are never links
                }
                if (items.size() == PAGE) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether a list skips this folder, because it is a link or cannot be read. A folder that the caller has
     * named, or that belongs to a history, is never skipped: its objects must not look as if they were missing.
     */
    private boolean isForeign(String folder, String prefix) {
        if (prefix.startsWith(folder) || OWN_FOLDER.matcher(folder).matches()) {
            return false;
        }
        Path path = root.resolve(folder);
        boolean mayBeGroup = root.equals(path.getParent());
        if (Files.isReadable(path) && Files.isExecutable(path)) {
            return !mayBeGroup && Files.isSymbolicLink(path);
        }
        if (mayBeGroup) {
            LOG.warn("{} is not listed, because user {} cannot read it", path, System.getProperty("user.name"));
        }
        return true;
    }

    /**
     * Returns the names in a folder. Names of folders end with a slash, so that the order is that of the complete names
     * below them.
     */
    private List<String> children(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (!ForeignFiles.isOfSystem(file)) {
                    names.add(Files.isDirectory(file) ? name + "/" : name);
                }
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        names.sort(null);
        return names;
    }

    @Override
    public void delete(String name) throws IOException {
        Path path = path(name);
        directory.check(null);
        FileSystemRules.current().deleteIfExists(path);
    }

    /** Returns the location, as {@code ArchiveStores.open} takes it. */
    @Override
    public String location() {
        return "file:" + root.toAbsolutePath();
    }

    @Override
    public String toString() {
        return "file:" + root;
    }
}
