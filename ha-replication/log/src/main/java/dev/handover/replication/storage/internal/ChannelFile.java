package dev.handover.replication.storage.internal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file of a simulated file system, which a {@code RandomAccessFile} cannot open. */
final class ChannelFile implements Disk.ReadableFile {
    private final Path path;
    private final SeekableByteChannel channel;

    ChannelFile(Path path) throws IOException {
        this.path = path;
        channel = Files.newByteChannel(path);
    }

    @Override
    public long length() throws IOException {
        return channel.size();
    }

    @Override
    public void read(long position, byte[] into, int at, int length) throws IOException {
        try {
            channel.position(position);
            ByteBuffer rest = ByteBuffer.wrap(into, at, length);
            while (rest.hasRemaining()) {
                if (channel.read(rest) < 0) {
                    throw new EOFException();
                }
            }
        } catch (IOException e) {
            throw Disk.unreadable(path, position, length, e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
