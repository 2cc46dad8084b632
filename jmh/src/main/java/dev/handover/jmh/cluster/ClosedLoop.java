package dev.handover.jmh.cluster;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Keeps a fixed number of commands in flight. Each answer is followed by the next command immediately. */
final class ClosedLoop implements Contender.Replies {
    private static final long HIGHEST_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int DIGITS = 3;
    private static final long RAMP_STEP_MILLIS = 200;
    private static final int MAX_RAMP_STEPS = 10;

    private final Contender.Client client;
    private final int window;
    private final byte[] payload;
    private final int readPercent;
    private final long[] startedNanos;
    private final long[] turns;
    private final Recorder latencies = new Recorder(HIGHEST_NANOS, DIGITS);
    private final AtomicLong answers = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();
    private final AtomicInteger underWay = new AtomicInteger();
    private final CountDownLatch idle = new CountDownLatch(1);
    private volatile boolean stopping;

    /** The result of one measurement. */
    record Result(Histogram latencies, long nanos, long errors) {
        double perSecond() {
            return latencies.getTotalCount() * 1e9 / nanos;
        }
    }

    ClosedLoop(Contender.Client client, int window, int bytes, int readPercent) {
        this.client = client;
        this.window = window;
        this.readPercent = readPercent;
        payload = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            payload[i] = (byte) (i * 31);
        }
        Ledger.putNumber(payload, -1);
        startedNanos = new long[window];
        turns = new long[window];
    }

    void start() {
        client.listen(this);
        underWay.set(window);
        for (int slot = 0; slot < window; slot++) {
            turns[slot] = slot; // distributes reads and writes over the slots
            next(slot);
        }
    }

    /**
     * Waits until a whole window has been answered, but for 2 s at most. A system whose latency is long would otherwise
     * lose a part of its slice.
     */
    void rampUp() throws InterruptedException {
        for (int step = 0; step == 0 || (step < MAX_RAMP_STEPS && answers.get() < window); step++) {
            Thread.sleep(RAMP_STEP_MILLIS);
        }
    }

    /** Measures for the given time. */
    Result measure(long nanos) {
        latencies.reset();
        long errorsBefore = errors.get();
        long begin = System.nanoTime();
        long end = begin + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        Histogram histogram = latencies.getIntervalHistogram();
        return new Result(histogram, System.nanoTime() - begin, errors.get() - errorsBefore);
    }

    /** Returns the number of commands that have succeeded since the start. */
    long answers() {
        return answers.get();
    }

    /** Returns the number of commands that have failed since the start. */
    long errors() {
        return errors.get();
    }

    /** Sends no further commands and waits for those in flight. Returns false if some are not answered within 20 s. */
    boolean stop() throws InterruptedException {
        stopping = true;
        return idle.await(20, TimeUnit.SECONDS);
    }

    private void next(int slot) {
        startedNanos[slot] = System.nanoTime();
        if (readPercent > 0 && turns[slot]++ % 100 < readPercent) {
            client.read(slot);
        } else {
            client.submit(slot, payload);
        }
    }

    @Override
    public void reply(int slot, boolean ok) {
        if (ok) {
            answers.incrementAndGet();
            latencies.recordValue(Math.min(HIGHEST_NANOS, System.nanoTime() - startedNanos[slot]));
        } else {
            errors.incrementAndGet();
        }
        if (!stopping) {
            next(slot);
        } else if (underWay.decrementAndGet() == 0) {
            idle.countDown();
        }
    }
}
