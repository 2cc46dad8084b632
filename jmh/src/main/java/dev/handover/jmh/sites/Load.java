package dev.handover.jmh.sites;

import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import dev.handover.replication.ReplicatedLog;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.Recorder;

/** Submits numbered commands at a fixed rate while its site has a leader, and notes what is acknowledged. */
final class Load implements Runnable {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS = 100 * MILLI;
    private static final int REMEMBERED = 1 << 21;

    /** Nanoseconds from the submission of a command until it was acknowledged. */
    final Recorder latency = new Recorder(3);

    volatile int perSecond;
    private final Supplier<Optional<ReplicatedLog>> leader;
    private final Semaphore inFlight = new Semaphore(4096);
    private volatile long next;
    // Guarded by this:
    private final Ranges acknowledged = new Ranges();
    private final long[] acknowledgedMillis = new long[REMEMBERED];
    private long lastNanos = System.nanoTime();
    private long resumedNanos = lastNanos;
    private long unknown;

    Load(long firstNumber, Supplier<Optional<ReplicatedLog>> leader) {
        next = firstNumber;
        this.leader = leader;
    }

    @Override
    public void run() {
        long before = System.nanoTime() / MILLI;
        for (long thousandths = 0; ; LockSupport.parkNanos(MILLI)) {
            long now = System.nanoTime() / MILLI;
            thousandths += (now - before) * perSecond;
            before = now;
            ReplicatedLog log = thousandths < 1000 ? null : leader.get().orElse(null);
            long number = next;
            for (long i = 0; log != null && i < thousandths / 1000 && inFlight.tryAcquire(); i++) {
                submit(log, number++);
            }
            next = number;
            thousandths %= 1000;
        }
    }

    private void submit(ReplicatedLog log, long number) {
        long begun = System.nanoTime();
        try {
            log.submit(Numbers.command(number, begun)).whenComplete((result, failure) -> {
                if (failure == null) {
                    succeeded(number, begun);
                } else {
                    failed(!(failure instanceof NotLeaderException));
                }
            });
        } catch (HandoverException refused) {
            failed(false);
        }
    }

    private synchronized void failed(boolean mayBeApplied) {
        inFlight.release();
        unknown += mayBeApplied ? 1 : 0;
    }

    private synchronized void succeeded(long number, long begunNanos) {
        inFlight.release();
        long now = System.nanoTime();
        latency.recordValue(now - begunNanos);
        resumedNanos = now - lastNanos > PAUSE_NANOS ? now : resumedNanos;
        lastNanos = now;
        acknowledged.add(number);
        acknowledgedMillis[(int) (number % REMEMBERED)] = System.currentTimeMillis();
    }

    synchronized long lastNanos() {
        return lastNanos;
    }

    synchronized long resumedNanos() {
        return resumedNanos;
    }

    synchronized Ranges acknowledged() {
        return acknowledged.copy();
    }

    synchronized long acknowledgedMillis(long number) {
        return number >= next || next - number > REMEMBERED / 2 ? 0 : acknowledgedMillis[(int) (number % REMEMBERED)];
    }

    synchronized long unknown() {
        return unknown;
    }
}
