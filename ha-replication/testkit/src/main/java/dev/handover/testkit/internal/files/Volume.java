package dev.handover.testkit.internal.files;

import dev.handover.testkit.internal.files.Inode.Directory;
import dev.handover.testkit.internal.files.Inode.RegularFile;
import dev.handover.testkit.internal.files.NameJournal.Edit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The files and directories of a disk, and the space that they take. Errors are those of the JDK on Linux. */
final class Volume {
    private final Directory root = new Directory(1, 0);
    private final NameJournal journal = new NameJournal();
    private long lastNumber = root.number;
    private long capacityBytes = 1L << 40;
    private long usedBytes;

    // ---- names

    /** Returns what has this name; null if its directory has no such entry. */
    @Nullable
    Inode find(Location location) throws IOException {
        return location.isRoot() ? root : parent(location).entries.get(location.name());
    }

    Inode get(Location location) throws IOException {
        Inode found = find(location);
        if (found == null) {
            throw new NoSuchFileException(location.text());
        }
        return found;
    }

    private Directory parent(Location location) throws IOException {
        if (location.isRoot()) {
            throw new FileSystemException(location.text(), null, "Device or resource busy");
        }
        Directory directory = root;
        for (String name : location.names().subList(0, location.names().size() - 1)) {
            Inode next = directory.entries.get(name);
            if (next instanceof Directory below) {
                directory = below;
            } else {
                throw next == null
                        ? new NoSuchFileException(location.text())
                        : new FileSystemException(location.text(), null, "Not a directory");
            }
        }
        return directory;
    }

    RegularFile createFile(Location location, long nowMillis) throws IOException {
        RegularFile file = new RegularFile(++lastNumber, nowMillis);
        add(location, file, nowMillis);
        return file;
    }

    void createDirectory(Location location, long nowMillis) throws IOException {
        add(location, new Directory(++lastNumber, nowMillis), nowMillis);
    }

    /** Gives a file a further name. */
    void link(Location location, Location existing, long nowMillis) throws IOException {
        Inode file = get(existing);
        if (file instanceof Directory && find(location) == null) {
            throw new FileSystemException(location.text(), existing.text(), "Operation not permitted");
        }
        add(location, file, nowMillis);
    }

    private void add(Location location, Inode inode, long nowMillis) throws IOException {
        if (find(location) != null) {
            throw new FileAlreadyExistsException(location.text());
        }
        journal.add(false, edit(parent(location), location.name(), inode, nowMillis));
    }

    void delete(Location location, long nowMillis) throws IOException {
        Inode inode = get(location);
        if (inode instanceof Directory directory && !directory.entries.isEmpty()) {
            throw new DirectoryNotEmptyException(location.text());
        }
        journal.add(inode instanceof Directory, edit(parent(location), location.name(), null, nowMillis));
    }

    /** Renames atomically, and replaces the target if there is one. */
    void rename(Location source, Location target, long nowMillis) throws IOException {
        Directory from = parent(source);
        Directory to = parent(target);
        Inode moved = get(source);
        Inode replaced = find(target);
        if (moved == replaced) {
            return;
        }
        String refusal = to.isWithin(moved) ? "Invalid argument" : refusalToReplace(moved, replaced);
        if (refusal != null) {
            throw new FileSystemException(source.text(), target.text(), refusal);
        }
        journal.add(
                from != to || replaced instanceof Directory,
                edit(from, source.name(), null, nowMillis),
                edit(to, target.name(), moved, nowMillis));
    }

    private static @Nullable String refusalToReplace(Inode moved, @Nullable Inode replaced) {
        if (replaced instanceof Directory directory) {
            if (!directory.entries.isEmpty()) {
                return "Directory not empty";
            }
            return moved instanceof Directory ? null : "Is a directory";
        }
        return replaced != null && moved instanceof Directory ? "Not a directory" : null;
    }

    private Edit edit(Directory directory, String name, @Nullable Inode inode, long nowMillis) {
        directory.modifiedMillis = nowMillis;
        return new Edit(directory, name, set(directory, name, inode), inode);
    }

    /** Sets or removes a name, and returns what had it before. */
    private @Nullable Inode set(Directory directory, String name, @Nullable Inode inode) {
        Inode before = inode == null ? directory.entries.remove(name) : directory.entries.put(name, inode);
        if (inode instanceof Directory child) {
            child.parent = directory;
        }
        retain(inode);
        release(before);
        return before;
    }

    /** Removes a name with everything below it, durably. The root stays. Accepts that there is no such name. */
    void deleteRecursively(Location location) {
        Directory parent = root;
        Inode found = root;
        for (String name : location.names()) {
            if (!(found instanceof Directory directory)) {
                return;
            }
            parent = directory;
            found = directory.entries.get(name);
        }
        clear(found);
        if (!location.isRoot()) {
            set(parent, location.name(), null);
        }
        journal.syncAll();
    }

    private void clear(@Nullable Inode inode) {
        if (inode instanceof Directory directory) {
            for (String name : List.copyOf(directory.entries.keySet())) {
                clear(set(directory, name, null));
            }
        }
    }

    /** Returns all files by their absolute paths. */
    SortedMap<String, RegularFile> files() {
        SortedMap<String, RegularFile> files = new TreeMap<>();
        collect("", root, files);
        return files;
    }

    private static void collect(String path, Inode inode, Map<String, RegularFile> into) {
        if (inode instanceof RegularFile file) {
            into.put(path, file);
        } else if (inode instanceof Directory directory) {
            directory.entries.forEach((name, child) -> collect(path + "/" + name, child, into));
        }
    }

    // ---- space

    long capacityBytes() {
        return capacityBytes;
    }

    void capacityBytes(long bytes) {
        capacityBytes = bytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    long freeBytes() {
        return Math.max(0, capacityBytes - usedBytes);
    }

    /** Notes a further name or channel. */
    void retain(@Nullable Inode inode) {
        if (inode instanceof RegularFile file && file.references++ == 0) {
            usedBytes += file.content.allocatedBytes();
        }
    }

    /** Notes that a name or channel is gone. */
    void release(@Nullable Inode inode) {
        if (inode instanceof RegularFile file && --file.references == 0) {
            usedBytes -= file.content.allocatedBytes();
        }
    }

    /** Writes all of the source, which has at least one byte, or nothing. */
    void write(RegularFile file, ByteBuffer source, long position, long nowMillis) throws IOException {
        if (position > FileContent.MAX_BYTES - source.remaining()) {
            throw new IOException("File too large");
        }
        long growth = file.content.growthBy(position, source.remaining());
        if (growth > freeBytes()) {
            throw new IOException("No space left on device");
        }
        file.content.write(source, position);
        file.modifiedMillis = nowMillis;
        usedBytes += growth;
    }

    void truncate(RegularFile file, long length, long nowMillis) {
        usedBytes -= file.content.allocatedBytes();
        file.content.truncate(Math.min(length, file.content.size()));
        file.modifiedMillis = nowMillis;
        usedBytes += file.content.allocatedBytes();
    }

    // ---- durability

    void sync(Inode inode) {
        if (inode instanceof RegularFile file) {
            file.content.sync();
        } else if (inode instanceof Directory directory) {
            journal.sync(directory);
        }
    }

    void losePower(RandomGenerator random) {
        journal.losePower(random).forEach(edit -> set(edit.directory(), edit.name(), edit.before()));
        for (RegularFile file : files().values()) {
            usedBytes -= file.content.allocatedBytes();
            file.content.losePower(random);
            usedBytes += file.content.allocatedBytes();
        }
    }

    /** Returns a volume with the same content, numbers and times, in which everything is synced. */
    Volume copy() {
        Volume copy = new Volume();
        copy.lastNumber = lastNumber;
        copy.capacityBytes = capacityBytes;
        copy.fill(copy.root, root, new HashMap<>());
        return copy;
    }

    /** {@code copies} has the inodes that were copied so far by their numbers, because a file can have two names. */
    private void fill(Inode empty, Inode original, Map<Long, Inode> copies) {
        copies.put(empty.number, empty);
        empty.modifiedMillis = original.modifiedMillis;
        if (original instanceof RegularFile file) {
            file.content.copyTo(((RegularFile) empty).content);
            return;
        }
        ((Directory) original).entries.forEach((name, child) -> {
            Inode copy = copies.get(child.number);
            if (copy == null) {
                copy = child instanceof Directory
                        ? new Directory(child.number, child.createdMillis)
                        : new RegularFile(child.number, child.createdMillis);
                fill(copy, child, copies);
            }
            set((Directory) empty, name, copy);
        });
    }
}
