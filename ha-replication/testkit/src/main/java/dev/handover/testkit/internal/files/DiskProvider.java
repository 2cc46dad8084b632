package dev.handover.testkit.internal.files;

import dev.handover.testkit.internal.files.Inode.Directory;
import dev.handover.testkit.internal.files.Inode.RegularFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operations of {@link Files} for one view. The JDK copies and moves between two views as between any two
 * providers. There are no symbolic links and no permissions.
 */
final class DiskProvider extends FileSystemProvider {
    private final FileSystem view;
    private final Mount mount;
    private final FileStore store;

    DiskProvider(FileSystem view, Mount mount, FileStore store) {
        this.view = view;
        this.mount = mount;
        this.store = store;
    }

    private Location at(Path path) {
        return DiskPath.of(view, path).location();
    }

    private Inode get(Path path) throws IOException {
        return mount.toRead().get(at(path));
    }

    private static void refuse(FileAttribute<?>[] attributes) {
        if (attributes.length > 0) {
            throw new UnsupportedOperationException("a simulated disk cannot set " + attributes[0].name());
        }
    }

    @Override
    public String getScheme() {
        return DiskPath.SCHEME;
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
        throw new FileSystemAlreadyExistsException(uri.toString());
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        if (!getScheme().equals(uri.getScheme())) {
            throw new IllegalArgumentException(uri + " does not begin with " + getScheme() + ":");
        }
        return view;
    }

    @Override
    public Path getPath(URI uri) {
        return getFileSystem(uri).getPath(uri.getPath());
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        refuse(attributes);
        return DiskChannel.open(mount, at(path), options, false);
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        refuse(attributes);
        return DiskChannel.open(mount, at(path), options, true);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        if (!(get(path) instanceof Directory directory)) {
            throw new NotDirectoryException(path.toString());
        }
        List<Path> accepted = new ArrayList<>();
        for (String name : List.copyOf(directory.entries.keySet())) {
            Path child = path.resolve(name);
            if (filter.accept(child)) {
                accepted.add(child);
            }
        }
        return new Listing(accepted);
    }

    private record Listing(List<Path> paths) implements DirectoryStream<Path> {
        @Override
        public Iterator<Path> iterator() {
            return paths.iterator();
        }

        @Override
        public void close() {
            // nothing is open
        }
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        refuse(attributes);
        mount.toChange().createDirectory(at(path), mount.nowMillis());
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        mount.toChange().link(at(link), at(existing), mount.nowMillis());
    }

    @Override
    public void delete(Path path) throws IOException {
        mount.toChange().delete(at(path), mount.nowMillis());
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        Inode original = get(source);
        if (!makeRoom(original, target, options)) {
            return;
        }
        if (original instanceof Directory) {
            createDirectory(target);
        } else {
            try (InputStream content = newInputStream(source)) {
                Files.copy(content, target);
            }
        }
        if (List.of(options).contains(StandardCopyOption.COPY_ATTRIBUTES)) {
            get(target).modifiedMillis = original.modifiedMillis;
        }
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        if (List.of(options).contains(StandardCopyOption.ATOMIC_MOVE) || makeRoom(get(source), target, options)) {
            mount.toChange().rename(at(source), at(target), mount.nowMillis());
        }
    }

    /** Deletes the target if the options allow it. Returns false if it is the source, so that nothing is to be done. */
    private boolean makeRoom(Inode source, Path target, CopyOption[] options) throws IOException {
        Inode existing = mount.toRead().find(at(target));
        if (existing != null && existing != source) {
            if (!List.of(options).contains(StandardCopyOption.REPLACE_EXISTING)) {
                throw new FileAlreadyExistsException(target.toString());
            }
            delete(target);
        }
        return existing != source;
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return one.equals(other) || (other.getFileSystem() == view && get(one) == get(other));
    }

    @Override
    public boolean isHidden(Path path) {
        Path name = path.getFileName();
        return name != null && name.toString().startsWith(".");
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        checkAccess(path);
        return store;
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        if (get(path) instanceof RegularFile && List.of(modes).contains(AccessMode.EXECUTE)) {
            throw new AccessDeniedException(path.toString());
        }
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return type == BasicFileAttributeView.class ? type.cast(new DiskAttributes.View(mount, at(path))) : null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        if (type != BasicFileAttributes.class) {
            throw new UnsupportedOperationException("a simulated disk has no " + type.getSimpleName());
        }
        return type.cast(DiskAttributes.of(get(path)));
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String selection, LinkOption... options) throws IOException {
        return DiskAttributes.of(get(path)).select(selection);
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        if (!List.of("lastModifiedTime", "basic:lastModifiedTime").contains(attribute)) {
            throw new UnsupportedOperationException("a simulated disk cannot set " + attribute);
        }
        Files.setLastModifiedTime(path, (FileTime) value);
    }
}
