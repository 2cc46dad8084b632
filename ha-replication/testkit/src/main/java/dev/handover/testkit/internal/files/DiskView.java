package dev.handover.testkit.internal.files;

import dev.handover.internal.Environment;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Set;

/** A disk as one process sees it. Code that is given one of its paths finds the process's environment here. */
final class DiskView extends FileSystem implements Environment.Holder {
    private final Mount mount;
    private final FileStore store;
    private final FileSystemProvider provider;

    DiskView(Mount mount) {
        this.mount = mount;
        store = new DiskStore(mount);
        provider = new DiskProvider(this, mount, store);
    }

    @Override
    public Environment environment() {
        return mount.environment;
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public void close() throws IOException {
        mount.close();
    }

    @Override
    public boolean isOpen() {
        return mount.isOpen();
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of(store);
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return DiskStore.VIEWS;
    }

    @Override
    public Path getPath(String first, String... more) {
        StringBuilder text = new StringBuilder(first);
        for (String next : more) {
            text.append(text.isEmpty() ? "" : "/").append(next);
        }
        return DiskPath.parse(this, text.toString());
    }

    /** Uses the patterns of the default file system, which only compares text for this. */
    @Override
    public PathMatcher getPathMatcher(String syntaxAndPattern) {
        FileSystem system = FileSystems.getDefault();
        PathMatcher matcher = system.getPathMatcher(syntaxAndPattern);
        return path -> matcher.matches(system.getPath(path.toString()));
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException("a simulated disk has no users");
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException("a simulated disk cannot be watched");
    }
}
