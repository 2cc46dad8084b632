package dev.handover.archive.internal.maintenance;

import dev.handover.internal.Environment;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The content of a snapshot that is being archived. Its reader is slowed down so that compression uses at most a third
 * of a processor and commits keep their latency. Not thread-safe.
 */
final class ThrottledSnapshot extends InputStream {
    private static final int PORTION = 1 << 20;
    private static final int PAUSE_PER_WORK = 2;
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Environment environment;
    private final SnapshotSource source;
    private final BooleanSupplier throttles;
    private long position;
    private long restedAt;
    private long begunNanos;

    /** @param throttles false while the snapshot is more urgent than the latency of commits */
    ThrottledSnapshot(Environment environment, SnapshotSource source, BooleanSupplier throttles) {
        this.throttles = throttles;
        this.environment = environment;
        this.source = source;
        begunNanos = environment.nanoTime();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (position - restedAt >= PORTION && throttles.getAsBoolean()) {
            long workNanos = environment.nanoTime() - begunNanos;
            environment.park(Math.min(PAUSE_PER_WORK * workNanos, LONGEST_PAUSE_NANOS));
            restedAt = position;
            begunNanos = environment.nanoTime();
        }
        int count = source.read(position, ByteBuffer.wrap(bytes, from, length));
        position += Math.max(0, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
