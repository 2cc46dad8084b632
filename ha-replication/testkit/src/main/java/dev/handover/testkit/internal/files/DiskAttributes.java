package dev.handover.testkit.internal.files;

import dev.handover.testkit.internal.files.Inode.Directory;
import dev.handover.testkit.internal.files.Inode.RegularFile;
import java.io.IOException;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The attributes of a file or directory at one moment. Its key is the number of its inode. */
record DiskAttributes(Long fileKey, boolean isDirectory, long size, FileTime creationTime, FileTime lastModifiedTime)
        implements BasicFileAttributes {

    static DiskAttributes of(Inode inode) {
        return new DiskAttributes(
                inode.number,
                inode instanceof Directory,
                inode instanceof RegularFile file ? file.content.size() : 0,
                FileTime.fromMillis(inode.createdMillis),
                FileTime.fromMillis(inode.modifiedMillis));
    }

    @Override
    public FileTime lastAccessTime() {
        return lastModifiedTime;
    }

    @Override
    public boolean isRegularFile() {
        return !isDirectory;
    }

    @Override
    public boolean isSymbolicLink() {
        return false;
    }

    @Override
    public boolean isOther() {
        return false;
    }

    /** Returns attributes as {@code Files.readAttributes} selects them: the basic ones, and {@code unix:ino}. */
    Map<String, Object> select(String selection) {
        int colon = selection.indexOf(':');
        String view = colon < 0 ? "basic" : selection.substring(0, colon);
        Map<String, Object> all = new TreeMap<>(Map.of(
                "fileKey", fileKey,
                "size", size,
                "creationTime", creationTime,
                "lastModifiedTime", lastModifiedTime,
                "lastAccessTime", lastAccessTime(),
                "isDirectory", isDirectory,
                "isRegularFile", isRegularFile(),
                "isSymbolicLink", isSymbolicLink(),
                "isOther", isOther()));
        if (view.equals("unix")) {
            all.put("ino", fileKey);
        } else if (!view.equals("basic")) {
            throw new UnsupportedOperationException("a simulated disk has no attributes of the view " + view);
        }
        List<String> names = List.of(selection.substring(colon + 1).split(",", -1));
        if (!names.contains("*")) {
            if (!all.keySet().containsAll(names)) {
                throw new IllegalArgumentException("a simulated disk has only " + all.keySet() + ", not " + names);
            }
            all.keySet().retainAll(names);
        }
        return all;
    }

    /** Reads the attributes of a file, and sets its times. */
    record View(Mount mount, Location location) implements BasicFileAttributeView {
        @Override
        public String name() {
            return "basic";
        }

        @Override
        public DiskAttributes readAttributes() throws IOException {
            return of(mount.toRead().get(location));
        }

        @Override
        public void setTimes(@Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
                throws IOException {
            Inode inode = mount.toChange().get(location);
            if (modified != null) { // Linux cannot set the time of creation, either
                inode.modifiedMillis = modified.toMillis();
            }
        }
    }
}
