package dev.handover.testkit.internal.files;

import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The advisory locks on the files of a disk. */
final class LockTable {
    private record Held(Object process, Inode file, FileLock lock) {}

    private final List<Held> held = new ArrayList<>();

    /**
     * Adds a lock, unless another process has one that conflicts with it.
     *
     * @throws OverlappingFileLockException if the same process has locked a part of the region
     */
    boolean tryAdd(Object process, Inode file, FileLock lock) {
        boolean free = true;
        for (Held other : held) {
            if (other.file == file && other.lock.overlaps(lock.position(), lock.size())) {
                if (other.process == process) {
                    throw new OverlappingFileLockException();
                }
                free &= lock.isShared() && other.lock.isShared();
            }
        }
        return free && held.add(new Held(process, file, lock));
    }

    boolean contains(FileLock lock) {
        return held.stream().anyMatch(one -> one.lock == lock);
    }

    void removeIf(Predicate<FileLock> released) {
        held.removeIf(one -> released.test(one.lock));
    }
}
