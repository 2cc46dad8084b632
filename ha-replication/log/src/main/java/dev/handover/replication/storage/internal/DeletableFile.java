package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.CompletionHandler;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads a file on Windows so that it can be deleted meanwhile, as a snapshot is while it is sent. Windows refuses to
 * delete a file that a {@code RandomAccessFile} has open, and an interrupt would close a {@code FileChannel}. An
 * asynchronous channel has neither problem.
 */
final class DeletableFile implements Disk.ReadableFile {
    /** Limits the direct buffer that the JDK allocates for a read, and keeps for the thread. */
    static final int MAX_READ_BYTES = 256 << 10;

    private static final CompletionHandler<Integer, CompletableFuture<Integer>> COMPLETES = new CompletionHandler<>() {
        @Override
        public void completed(Integer count, CompletableFuture<Integer> read) {
            read.complete(count);
        }

        @Override
        public void failed(Throwable failure, CompletableFuture<Integer> read) {
            read.completeExceptionally(failure);
        }
    };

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
                int count = readUninterruptibly(part, position + done);
                if (count < 0) {
                    throw new EOFException();
                }
                done += count;
            }
        } catch (IOException e) {
            throw Disk.unreadable(path, position, length, e);
        }
    }

    private int readUninterruptibly(ByteBuffer part, long position) throws IOException {
        CompletableFuture<Integer> read = new CompletableFuture<>();
        channel.read(part, position, read, COMPLETES);
        try {
            return Environment.of(path).join(read);
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
