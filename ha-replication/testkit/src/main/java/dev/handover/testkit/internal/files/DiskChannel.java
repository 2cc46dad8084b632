package dev.handover.testkit.internal.files;

import dev.handover.testkit.internal.files.Inode.RegularFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An open file, or a directory that is open to be synced. It cannot be mapped into memory. */
final class DiskChannel extends FileChannel {
    private static final int TRANSFER_BYTES = 64 << 10;

    private final Mount mount;
    private final Inode inode;
    private final boolean readable;
    private final boolean writable;
    private final boolean appends;
    private final boolean syncsWrites;
    private final boolean interruptible;
    private long position;

    private DiskChannel(Mount mount, Inode inode, Set<? extends OpenOption> options, boolean interruptible) {
        this.mount = mount;
        this.inode = inode;
        this.interruptible = interruptible;
        writable = writes(options);
        readable = options.contains(StandardOpenOption.READ) || !writable;
        appends = options.contains(StandardOpenOption.APPEND);
        syncsWrites = options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC);
    }

    private static boolean writes(Set<? extends OpenOption> options) {
        return options.contains(StandardOpenOption.WRITE) || options.contains(StandardOpenOption.APPEND);
    }

    /**
     * Opens a channel like {@link FileChannel#open}.
     *
     * @param interruptible whether an interrupt closes it, as it does with the JDK's channels but not with its streams
     */
    static DiskChannel open(Mount mount, Location location, Set<? extends OpenOption> options, boolean interruptible)
            throws IOException {
        for (OpenOption option : options) {
            if (!(option instanceof StandardOpenOption || option instanceof LinkOption)) {
                throw new UnsupportedOperationException("a simulated disk does not support " + option);
            }
        }
        Inode inode = writes(options)
                ? openToWrite(mount, location, options)
                : mount.toRead().get(location);
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            mount.toChange().delete(location, mount.nowMillis()); // at once, as the JDK does on Linux
        }
        DiskChannel channel = new DiskChannel(mount, inode, options, interruptible);
        mount.opened(channel, inode);
        return channel;
    }

    private static Inode openToWrite(Mount mount, Location location, Set<? extends OpenOption> options)
            throws IOException {
        if (options.contains(StandardOpenOption.CREATE_NEW)
                || (options.contains(StandardOpenOption.CREATE)
                        && mount.toRead().find(location) == null)) {
            return mount.toChange().createFile(location, mount.nowMillis());
        }
        boolean truncates = options.contains(StandardOpenOption.TRUNCATE_EXISTING);
        Volume volume = truncates ? mount.toChange() : mount.toRead();
        if (!(volume.get(location) instanceof RegularFile file)) {
            throw new FileSystemException(location.text(), null, "Is a directory");
        }
        if (truncates) {
            volume.truncate(file, 0, mount.nowMillis());
        }
        return file;
    }

    private void checkUsable() throws IOException {
        mount.checkOpen();
        if (!isOpen()) {
            throw new ClosedChannelException();
        } else if (interruptible && Thread.currentThread().isInterrupted()) {
            throw closeByInterrupt();
        }
    }

    private IOException closeByInterrupt() throws IOException {
        Thread.currentThread().interrupt();
        close();
        return new ClosedByInterruptException();
    }

    private RegularFile file() throws IOException {
        checkUsable();
        if (inode instanceof RegularFile file) {
            return file;
        }
        throw new IOException("Is a directory");
    }

    private RegularFile toRead() throws IOException {
        RegularFile file = file();
        if (!readable) {
            throw new NonReadableChannelException();
        }
        return file;
    }

    private RegularFile toWrite() throws IOException {
        RegularFile file = file();
        if (!writable) {
            throw new NonWritableChannelException();
        }
        return file;
    }

    private static long notNegative(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("position or size " + bytes + " is below 0");
        }
        return bytes;
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        return toRead().content.read(target, notNegative(at));
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int count = read(target, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        long total = 0;
        for (int i = offset; i < offset + length; i++) {
            int count = read(targets[i]);
            if (count < 0) {
                return total == 0 ? -1 : total;
            }
            total += count;
        }
        return total;
    }

    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        RegularFile file = toWrite();
        int count = source.remaining();
        if (count > 0) {
            mount.toChange().write(file, source, notNegative(at), mount.nowMillis());
            if (syncsWrites) {
                force(false);
            }
        }
        return count;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        long at = position();
        int count = write(source, at);
        position = at + count;
        return count;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long total = 0;
        for (int i = offset; i < offset + length; i++) {
            total += write(sources[i]);
        }
        return total;
    }

    @Override
    public long position() throws IOException {
        checkUsable();
        return appends ? size() : position;
    }

    @Override
    public FileChannel position(long next) throws IOException {
        checkUsable();
        position = notNegative(next);
        return this;
    }

    @Override
    public long size() throws IOException {
        checkUsable();
        return inode instanceof RegularFile file ? file.content.size() : 0;
    }

    @Override
    public FileChannel truncate(long length) throws IOException {
        RegularFile file = toWrite();
        if (notNegative(length) < file.content.size()) {
            mount.toChange().truncate(file, length, mount.nowMillis());
        }
        position = Math.min(position, length);
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        checkUsable();
        try {
            mount.sync(inode);
        } catch (InterruptedException e) {
            throw closeByInterrupt();
        }
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        return read(part, at) <= 0 ? 0 : target.write(part.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) throws IOException {
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        return source.read(part) <= 0 ? 0 : write(part.flip(), at);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long size) {
        throw new UnsupportedOperationException("a file of a simulated disk cannot be mapped; read it instead");
    }

    @Override
    public @Nullable FileLock tryLock(long at, long size, boolean shared) throws IOException {
        RegularFile file = shared ? toRead() : toWrite();
        FileLock lock = new FileLock(this, at, size, shared) {
            @Override
            public boolean isValid() {
                return mount.locks.contains(this);
            }

            @Override
            public void release() throws IOException {
                if (!isOpen()) {
                    throw new ClosedChannelException();
                }
                mount.locks.removeIf(this::equals);
            }
        };
        return mount.locks.tryAdd(mount, file, lock) ? lock : null;
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) throws IOException {
        while (true) {
            FileLock lock = tryLock(at, size, shared);
            if (lock != null) {
                return lock;
            }
            try {
                mount.environment.sleep(Mount.SLICE_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FileLockInterruptionException();
            }
        }
    }

    @Override
    protected void implCloseChannel() {
        mount.closed(this, inode);
    }
}
