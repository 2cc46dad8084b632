package dev.handover.jmh.sites;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Passes Ethernet frames between two {@link Namespace namespaces} after a delay. TCP sees the round trip, so its slow
 * start and its retransmissions are part of every figure. A cut link drops frames silently.
 */
final class SlowLink implements AutoCloseable {
    /** The kernel passes several segments of TCP as one frame. */
    private static final int MAX_FRAME_BYTES = 128 << 10;
    /** A router drops the frames that would wait longer for their turn. */
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Frame(long dueNanos, byte[] bytes) {}

    private final long delayNanos;
    private final int megabits;
    private volatile boolean isCut;
    private volatile boolean isClosed;

    SlowLink(Path one, Path other, long roundTripMillis, int megabits) throws IOException {
        this.megabits = Math.max(1, megabits);
        delayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis) / 2;
        RandomAccessFile first = new RandomAccessFile(one.toFile(), "rw");
        RandomAccessFile second = new RandomAccessFile(other.toFile(), "rw");
        carry(first, second);
        carry(second, first);
    }

    private void carry(RandomAccessFile from, RandomAccessFile to) {
        BlockingQueue<Frame> underWay = new LinkedBlockingQueue<>();
        AtomicLong freeNanos = new AtomicLong(System.nanoTime());
        byte[] buffer = new byte[MAX_FRAME_BYTES];
        repeat(() -> {
            int length = from.read(buffer);
            long now = System.nanoTime();
            long waits = Math.max(0, freeNanos.get() - now);
            if (!isCut && waits < QUEUE_NANOS) {
                freeNanos.set(now + waits + length * 8000L / megabits);
                underWay.put(new Frame(freeNanos.get() + delayNanos, Arrays.copyOf(buffer, length)));
            }
        });
        repeat(() -> {
            Frame frame = underWay.take();
            while (frame.dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(frame.dueNanos - System.nanoTime());
            }
            to.write(frame.bytes);
        });
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    /** The thread ends when the namespaces do, because their devices then fail. */
    private void repeat(Step step) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!isClosed) {
                            step.run();
                        }
                    } catch (IOException | InterruptedException e) {
                        if (!isClosed) {
                            throw new IllegalStateException("the link has failed", e);
                        }
                    }
                },
                "link");
        thread.setDaemon(true);
        thread.start();
    }

    /** Drops all frames from now on, or lets them pass again. */
    void cut(boolean value) {
        isCut = value;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
