package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot into a temporary file, slowly enough not to delay commits ({@link BackgroundIoThrottle}). See
 * {@link SnapshotFiles} for the names and {@link SnapshotBlock} for the format.
 */
final class SnapshotWriter implements SnapshotSink {
    /**
     * Number of bytes between two syncs, each followed by a rest: large enough to be rare, small enough not to delay a
     * sync of the log for long.
     */
    private static final int FORCE_EVERY = 1 << 20;

    private final SnapshotFiles files;
    private final Path temporary;
    private final SnapshotInfo begun;
    private final boolean received;
    private final SnapshotBlock blocks;
    private final Disk.WritableFile file;
    private final ByteBuffer block = ByteBuffer.allocate(SnapshotBlock.SIZE).position(SnapshotBlock.HEADER);
    private final CRC32C content = new CRC32C();
    private final BackgroundIoThrottle throttle;
    private long number;
    private int unforced;
    private boolean failed;
    private boolean closed;

    private SnapshotWriter(SnapshotFiles files, Path temporary, SnapshotInfo begun, boolean received)
            throws IOException {
        this.files = files;
        this.temporary = temporary;
        this.begun = begun;
        this.received = received;
        blocks = new SnapshotBlock(begun.id());
        throttle = new BackgroundIoThrottle(Environment.of(temporary));
        files.checkSpace(FORCE_EVERY);
        file = files.disk().open(temporary);
    }

    /** Begins a snapshot of this replica. Its length and checksum are determined while it is written. */
    static SnapshotWriter create(SnapshotFiles files, Path temporary, SnapshotInfo begun) throws IOException {
        return new SnapshotWriter(files, temporary, begun, false);
    }

    /**
     * Begins to receive another replica's snapshot, or continues. The valid blocks at the beginning of a partial file
     * are reused.
     */
    static SnapshotWriter receive(SnapshotFiles files, Path temporary, SnapshotInfo announced) throws IOException {
        SnapshotWriter writer = new SnapshotWriter(files, temporary, announced, true);
        if (Files.exists(temporary) && !files.isDistrusted(temporary)) {
            writer.takeOver();
        }
        return writer;
    }

    private void takeOver() throws IOException {
        try (Disk.ReadableFile partial = files.disk().openToRead(temporary)) {
            while ((number + 1) * SnapshotBlock.CAPACITY <= begun.bytes()
                    && blocks.read(partial, number, block.array(), SnapshotBlock.CAPACITY)) {
                content.update(block.array(), SnapshotBlock.HEADER, SnapshotBlock.CAPACITY);
                number++;
            }
        }
    }

    @Override
    public long position() {
        return number * SnapshotBlock.CAPACITY + block.position() - SnapshotBlock.HEADER;
    }

    @Override
    public void write(ByteBuffer source) throws IOException {
        checkUsable();
        if (received && source.remaining() > begun.bytes() - position()) {
            throw new IllegalArgumentException("snapshot " + begun.id() + " was announced with " + begun.bytes()
                    + " bytes, and there are " + source.remaining() + " more at " + position());
        }
        throttle.begin();
        while (source.hasRemaining()) {
            int count = Math.min(source.remaining(), block.remaining());
            int at = block.position();
            block.put(at, source, source.position(), count).position(at + count);
            source.position(source.position() + count);
            content.update(block.array(), at, count);
            if (!block.hasRemaining()) {
                writeBlock();
            }
        }
        throttle.end();
    }

    private void writeBlock() throws IOException {
        try {
            int size = block.position();
            Disk.writeFully(file, blocks.seal(block, number), SnapshotBlock.at(number));
            block.clear().position(SnapshotBlock.HEADER);
            number++;
            unforced += size;
            if (unforced >= FORCE_EVERY) {
                file.force();
                unforced = 0;
                files.checkSpace(FORCE_EVERY);
                if (files.spares()) {
                    throttle.rest();
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            failed();
            throw e;
        }
    }

    /**
     * Marks the file as unusable. After a failure, what the system shows of the file may be missing on the disk, and
     * another sync would not write it.
     */
    private void failed() {
        failed = true;
        files.distrust(temporary);
    }

    @Override
    public SnapshotInfo commit() throws IOException {
        checkUsable();
        SnapshotInfo info = new SnapshotInfo(
                begun.id(),
                begun.position(),
                begun.lineage(),
                begun.configuration(),
                begun.featureLevel(),
                begun.createdAtMillis(),
                position(),
                (int) content.getValue());
        if (received && !info.equals(begun)) {
            abort();
            throw new IOException("snapshot " + begun.id() + " at index "
                    + begun.position().index() + " was announced with " + begun.bytes() + " bytes and checksum "
                    + Integer.toHexString(begun.contentChecksum()) + ", and what came has " + info.bytes()
                    + " bytes and checksum " + Integer.toHexString(info.contentChecksum())
                    + "; it was thrown away and must be sent again");
        }
        try {
            if (block.position() > SnapshotBlock.HEADER) {
                int size = block.position();
                Disk.writeFully(file, blocks.seal(block, number), SnapshotBlock.at(number));
                unforced += size;
            }
            file.force(); // the content must be durable before the header, which makes the snapshot valid
            Disk.writeFully(file, SnapshotHeader.encode(files.logId(), info), 0);
            file.force();
            file.close();
            files.complete(temporary, info);
        } catch (IOException | RuntimeException | Error e) {
            failed();
            throw e;
        }
        closed = true;
        return info;
    }

    private void checkUsable() throws IOException {
        if (closed || failed) {
            throw new IOException("snapshot " + temporary + (failed ? " has failed; begin another" : " is closed"));
        }
    }

    @Override
    public void abort() throws IOException {
        if (!closed) {
            closed = true;
            file.close();
            files.remove(temporary);
        }
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        if (!received || failed) {
            abort();
            return;
        }
        closed = true;
        file.close(); // what was received can be resumed
    }
}
