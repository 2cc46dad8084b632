package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * The real disk, which a benchmark can slow down. Each fsync and each direct write is then followed by a pause in
 * proportion to its duration. This class is in the storage package because {@link Disk} is not public.
 */
@NullMarked
public final class SlowDisk {
    private final AtomicLong delayed = new AtomicLong();
    private volatile int factor = 1;

    /** Creates a disk of normal speed. */
    public SlowDisk() {}

    /** Sets how many times as long the device takes; 1 is its normal speed. */
    public void slowDown(int times) {
        factor = times;
    }

    /** Returns the number of operations that were delayed since the last call. */
    public long takeDelayed() {
        return delayed.getAndSet(0);
    }

    /** Opens a log with default options on this disk. */
    public LogStore open(Path directory, GroupId group, NodeId node, OpeningListener listener) throws IOException {
        return SegmentedLog.open(directory, group, node, StorageOptions.defaults(), new Device(), listener);
    }

    private void delay(long begunNanos) {
        int times = factor;
        if (times > 1) {
            delayed.incrementAndGet();
            long end = begunNanos + times * (System.nanoTime() - begunNanos);
            for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
        }
    }

    private final class Device implements Disk {
        @Override
        public WritableFile open(Path path) throws IOException {
            return new SlowFile(REAL.open(path));
        }

        @Override
        public WritableFile openForBlocks(Path path) throws IOException {
            return new SlowFile(REAL.openForBlocks(path));
        }

        @Override
        public void rename(Path source, Path target) throws IOException {
            REAL.rename(source, target);
        }

        @Override
        public void delete(Path path) throws IOException {
            REAL.delete(path);
        }

        @Override
        public void forceDirectory(Path directory) throws IOException {
            long begun = System.nanoTime();
            REAL.forceDirectory(directory);
            delay(begun);
        }

        @Override
        public long usableBytes(Path directory) throws IOException {
            return REAL.usableBytes(directory);
        }
    }

    private final class SlowFile implements Disk.WritableFile {
        private final Disk.WritableFile file;

        SlowFile(Disk.WritableFile file) {
            this.file = file;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            long begun = System.nanoTime();
            int written = file.write(source, position);
            if (file.isDirect()) { // other writes only reach the page cache
                delay(begun);
            }
            return written;
        }

        @Override
        public boolean isDirect() {
            return file.isDirect();
        }

        @Override
        public void force() throws IOException {
            long begun = System.nanoTime();
            file.force();
            delay(begun);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
