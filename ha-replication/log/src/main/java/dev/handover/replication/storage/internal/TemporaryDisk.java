package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Files that only the process that writes them ever reads. They stay in the page cache, and nothing is synced. */
final class TemporaryDisk implements Disk {
    static final Disk INSTANCE = new TemporaryDisk();

    private TemporaryDisk() {}

    @Override
    public WritableFile open(Path path) throws IOException {
        WritableFile file = REAL.open(path);
        return new WritableFile() {
            @Override
            public int write(ByteBuffer source, long position) throws IOException {
                return file.write(source, position);
            }

            @Override
            public void force() {}

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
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
    public void forceDirectory(Path directory) {}

    @Override
    public long usableBytes(Path directory) throws IOException {
        return REAL.usableBytes(directory);
    }
}
