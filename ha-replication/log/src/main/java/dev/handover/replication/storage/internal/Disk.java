package dev.handover.replication.storage.internal;

import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Everything that is read from or changed on the disk passes through here, so that tests can make it fail, and can lose
 * what was not synced.
 */
interface Disk {
    /** The real disk. */
    Disk REAL = new Real();

    /** Opens a file for writing, creating it if it is missing. */
    WritableFile open(Path path) throws IOException;

    /**
     * Opens a file like {@link #open}, but for writing in whole blocks of {@link Block#SIZE} bytes, aligned in the file
     * and in memory. Where the file system allows it, the blocks are written to the device without a copy in the page
     * cache, which would cost more than everything else that a command does.
     */
    default WritableFile openForBlocks(Path path) throws IOException {
        return open(path);
    }

    /** Opens a file for reading. It can be deleted while it is open. An interrupt of a reader does not close it. */
    default ReadableFile openToRead(Path path) throws IOException {
        return REAL.openToRead(path);
    }

    /** Replaces {@code target} in one step. Durable after {@link #forceDirectory}. */
    void rename(Path source, Path target) throws IOException;

    /** Returns whether a directory can be renamed while files in it are open. */
    default boolean renamesDirectoriesInUse() {
        return FileSystemRules.current() == FileSystemRules.POSIX;
    }

    /** Removes a file. Durable after {@link #forceDirectory}. */
    void delete(Path path) throws IOException;

    /** Makes names in a directory durable. */
    void forceDirectory(Path directory) throws IOException;

    /** Returns how many bytes can still be written there. */
    long usableBytes(Path directory) throws IOException;

    /** A file that is open for writing. A write may take fewer bytes than it is given. */
    interface WritableFile extends Closeable {
        int write(ByteBuffer source, long position) throws IOException;

        /** Returns whether data is written to the device directly, and not through the page cache. */
        default boolean isDirect() {
            return false;
        }

        /** Makes the content durable. The file's size is included only if it has changed. */
        void force() throws IOException;
    }

    /** A file that is open for reading, by one thread at a time. Errors name the file, the position and the remedy. */
    interface ReadableFile extends Closeable {
        long length() throws IOException;

        /** Reads {@code length} bytes from {@code position} on into the array, from {@code at} on. */
        void read(long position, byte[] into, int at, int length) throws IOException;
    }

    /** Returns whether the path is in the file system of the operating system, and not in a simulated one. */
    static boolean isOfSystem(Path path) {
        return path.getFileSystem().equals(FileSystems.getDefault());
    }

    /** Writes all of {@code source}. */
    static void writeFully(WritableFile file, ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            int written = file.write(source, at);
            if (written <= 0) {
                throw new IOException("a write of " + source.remaining() + " bytes at byte " + at + " took none");
            }
            at += written;
        }
    }

    /** Returns an exception that names the file, because the system's message does not. */
    static IOException failed(String what, Path path, IOException cause) {
        return new IOException(what + " " + path + " failed: " + IoErrors.reason(cause), cause);
    }

    /** Returns an exception for bytes that could not be read. This need not be damage: a new cable may help. */
    static IOException unreadable(Path path, long position, int length, IOException cause) {
        return new IOException(
                length + " bytes of " + path + ", from byte " + position + " on, cannot be read: "
                        + (cause instanceof EOFException ? "the file ends before" : IoErrors.reason(cause))
                        + ". Check the disk and try again first. " + RebuildAdvice.IF_OTHERS_ARE_IN_SYNC,
                cause);
    }

    /** The files of the file system to which each path belongs. */
    final class Real implements Disk {
        @Override
        public WritableFile open(Path path) throws IOException {
            return writing(
                    path,
                    RetriedOpening.open(
                            path, () -> FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE)),
                    false);
        }

        @Override
        public WritableFile openForBlocks(Path path) throws IOException {
            return RetriedOpening.open(path, () -> {
                FileChannel direct = DirectAccess.open(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
                return direct == null ? open(path) : writing(path, direct, true);
            });
        }

        private static WritableFile writing(Path path, FileChannel channel, boolean direct) {
            return new WritableFile() {
                @Override
                public boolean isDirect() {
                    return direct;
                }

                @Override
                public int write(ByteBuffer source, long position) throws IOException {
                    int length = source.remaining();
                    try {
                        return direct && !source.isDirect()
                                ? writeCopied(source, position)
                                : channel.write(source, position);
                    } catch (IOException e) {
                        throw failed("writing " + length + " bytes at byte " + position + " of", path, e);
                    }
                }

                /**
                 * Writes from aligned memory that is allocated here. JDK 17 would keep the memory that it allocates
                 * itself for such a write, and fail when it has to free it.
                 */
                private int writeCopied(ByteBuffer source, long position) throws IOException {
                    ByteBuffer copy = Block.memory(source.remaining())
                            .put(source.duplicate())
                            .flip();
                    int written = channel.write(copy, position);
                    source.position(source.position() + written);
                    return written;
                }

                @Override
                public void force() throws IOException {
                    try {
                        channel.force(false);
                    } catch (IOException e) {
                        throw failed("forcing", path, e);
                    }
                }

                @Override
                public void close() throws IOException {
                    channel.close();
                }
            };
        }

        @Override
        public ReadableFile openToRead(Path path) throws IOException {
            if (!isOfSystem(path)) {
                return new ChannelFile(path);
            } else if (FileSystemRules.current() == FileSystemRules.WINDOWS) {
                return new DeletableFile(path);
            }
            // deliberately not a channel: an interrupt of one thread that reads would close it for all threads
            RandomAccessFile file = RetriedOpening.open(path, () -> new RandomAccessFile(path.toFile(), "r"));
            return new ReadableFile() {
                @Override
                public long length() throws IOException {
                    return file.length();
                }

                @Override
                public void read(long position, byte[] into, int at, int length) throws IOException {
                    try {
                        file.seek(position);
                        file.readFully(into, at, length);
                    } catch (IOException e) {
                        throw unreadable(path, position, length, e);
                    }
                }

                @Override
                public void close() throws IOException {
                    file.close();
                }
            };
        }

        @Override
        public void rename(Path source, Path target) throws IOException {
            try {
                FileSystemRules.current().rename(source, target);
            } catch (FileSystemException e) {
                throw failed("renaming to " + target.getFileName(), source, e);
            }
        }

        @Override
        public void delete(Path path) throws IOException {
            FileSystemRules.current().delete(path);
        }

        @Override
        public void forceDirectory(Path directory) throws IOException {
            try {
                if (FileSystemRules.current() == FileSystemRules.WINDOWS && isOfSystem(directory)) {
                    FileSystemRules.WINDOWS.syncDirectory(directory);
                    return;
                }
                // Only the opening is repeated: after a failed fsync, a second one can succeed without writing.
                try (FileChannel channel =
                        RetriedOpening.open(directory, () -> FileChannel.open(directory, StandardOpenOption.READ))) {
                    channel.force(true);
                }
            } catch (IOException e) {
                throw failed("forcing the directory", directory, e);
            }
        }

        @Override
        public long usableBytes(Path directory) throws IOException {
            if (!isOfSystem(directory)) {
                return Files.getFileStore(directory).getUsableSpace();
            }
            // without Files.getFileStore, which opens a file to find the mount point
            long usable = directory.toFile().getUsableSpace();
            if (usable == 0) {
                Files.readAttributes(directory, BasicFileAttributes.class); // throws if the directory does not exist
            }
            return usable;
        }
    }
}
