package dev.handover.takeover.bluegreen;

import java.time.Duration;

/** Measures the times in which all requests have failed. Successes take no lock, unless they end one. Any thread. */
final class Outages {
    private static final Duration MEMORY = Duration.ofDays(1);

    private volatile long failures;
    // Guarded by this:
    private long beganNanos;
    private long lastNanos;
    private long longestMillis;
    private long longestAtNanos;

    void count(Outcomes.Kind kind, long now) {
        if (kind == Outcomes.Kind.FAILED) {
            fail(now);
        } else if (kind != Outcomes.Kind.REFUSED && failures > 0) {
            end();
        }
    }

    private synchronized void fail(long now) {
        beganNanos = failures == 0 ? now : beganNanos;
        lastNanos = now;
        failures = failures + 1;
        if (presentMillis() > longestMillis(now)) {
            longestMillis = presentMillis();
            longestAtNanos = now;
        }
    }

    synchronized void end() {
        failures = 0;
    }

    /** Returns whether the last request, apart from refusals, has failed. */
    boolean isFailing() {
        return failures > 0;
    }

    /** Returns for how long requests have only failed; 0 unless there were several. */
    synchronized long presentMillis() {
        return failures < Variation.SEVERAL ? 0 : (lastNanos - beganNanos) / 1_000_000;
    }

    /** Returns the length of the longest outage, which is remembered for a day. */
    synchronized long longestMillis(long now) {
        return now - longestAtNanos < MEMORY.toNanos() ? longestMillis : 0;
    }
}
