package dev.handover.replication.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Reads a file on Windows so that it can be deleted meanwhile, as a snapshot is while it is sent. Windows refuses to
 * delete a file that a {@code RandomAccessFile} has open, and an interrupt would close a {@code FileChannel}. An
 * asynchronous channel has neither problem.
 */
final class DeletableFile implements Disk.ReadableFile {
    /** Limits the direct buffer that the JDK allocates for a read, and keeps for the thread. */
    static final int MAX_READ_BYTES = 256 << 10;

    private final Path path;
    private final AsynchronousFileChannel channel;

    DeletableFile(Path path) throws IOException {
        this.path = path;
        channel = AsynchronousFileChannel.open(path, StandardOpenOption.READ);
    }

    @Override
    public long length() throws IOException {
        return channel.size();
    }

    @Override
    public void read(long position, byte[] into, int at, int length) throws IOException {
        try {
            for (int done = 0; done < length; ) {
                ByteBuffer part = ByteBuffer.wrap(into, at + done, Math.min(length - done, MAX_READ_BYTES));
                int count = awaitUninterruptibly(channel.read(part, position + done));
                if (count < 0) {
                    throw new EOFException();
                }
                done += count;
            }
        } catch (IOException e) {
            throw Disk.unreadable(path, position, length, e);
        }
    }

    private static int awaitUninterruptibly(Future<Integer> read) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return read.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
