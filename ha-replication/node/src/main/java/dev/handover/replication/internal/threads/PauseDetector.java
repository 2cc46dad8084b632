package dev.handover.replication.internal.threads;

import java.util.concurrent.TimeUnit;

/**
 * Detects that the whole process was paused for two seconds or more, for example because a virtual machine was
 * suspended or the process was stopped. It does not matter which thread runs first afterwards. {@code StoreMonitor}
 * calls {@link #beat} four times a second. Some clocks stop while a machine is suspended, so two clocks are compared.
 * Any thread.
 */
public final class PauseDetector {
    /**
     * Shorter than any session with the configuration store. An operator does not restore the group elsewhere before
     * the session has ended.
     */
    public static final long LONG_MILLIS = 2_000;

    private volatile long beatNanos;
    private volatile long beatMillis;
    private volatile int pauses;

    public PauseDetector(long nowNanos, long wallClockMillis) {
        beatNanos = nowNanos;
        beatMillis = wallClockMillis;
    }

    public synchronized void beat(long nowNanos, long wallClockMillis) {
        if (isLong(nowNanos, wallClockMillis)) {
            pauses++;
        }
        beatNanos = nowNanos;
        beatMillis = wallClockMillis;
    }

    /** Returns the number of pauses, including one that has just ended. */
    public int pauses(long nowNanos, long wallClockMillis) {
        if (isLong(nowNanos, wallClockMillis)) {
            beat(nowNanos, wallClockMillis);
        }
        return pauses;
    }

    private boolean isLong(long nowNanos, long wallClockMillis) {
        return nowNanos - beatNanos >= TimeUnit.MILLISECONDS.toNanos(LONG_MILLIS)
                || wallClockMillis - beatMillis >= LONG_MILLIS;
    }
}
