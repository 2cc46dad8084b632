package dev.handover.testkit.internal.files;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reports the capacity and the free space of a disk. */
final class DiskStore extends FileStore {
    static final SortedSet<String> VIEWS = Collections.unmodifiableSortedSet(new TreeSet<>(List.of("basic", "unix")));

    private final Mount mount;

    DiskStore(Mount mount) {
        this.mount = mount;
    }

    @Override
    public String name() {
        return "simulated disk";
    }

    @Override
    public String type() {
        return "simulated";
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public long getTotalSpace() throws IOException {
        return mount.toRead().capacityBytes();
    }

    @Override
    public long getUsableSpace() throws IOException {
        return mount.toRead().freeBytes();
    }

    @Override
    public long getUnallocatedSpace() throws IOException {
        return getUsableSpace();
    }

    @Override
    public long getBlockSize() {
        return FileContent.PAGE;
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
        return type == BasicFileAttributeView.class;
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
        return VIEWS.contains(name);
    }

    @Override
    public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
        return null;
    }

    @Override
    public Object getAttribute(String attribute) throws IOException {
        return switch (attribute) {
            case "totalSpace" -> getTotalSpace();
            case "usableSpace", "unallocatedSpace" -> getUsableSpace();
            default -> throw new UnsupportedOperationException("a simulated disk has no attribute " + attribute);
        };
    }

    @Override
    public String toString() {
        return name();
    }
}
