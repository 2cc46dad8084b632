package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** The real disk, of which a test overrides what is to be different. */
class AlteredDisk implements Disk {
    @Override
    public WritableFile open(Path path) throws IOException {
        return REAL.open(path);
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
        REAL.forceDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return REAL.usableBytes(directory);
    }

    /** A file of the real disk that is written through the page cache, for the same purpose. */
    static class AlteredFile implements WritableFile {
        private final WritableFile file;

        AlteredFile(Path path) throws IOException {
            file = REAL.open(path);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            return file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
