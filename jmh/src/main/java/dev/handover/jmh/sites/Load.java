package dev.handover.jmh.sites;

import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Submits commands at a fixed rate to every site that has a leader, and notes what is acknowledged. */
final class Load implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 4096;
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final List<Site> sites;
    private final int perSecond;
    private final Thread thread = new Thread(this::run, "load");
    private volatile boolean closed;
    private int next;
    // Guarded by this:
    private final BitSet acknowledged = new BitSet();
    /** When each command was acknowledged, in milliseconds after {@link #begunMillis}. */
    private int[] acknowledgedAt = new int[1 << 20];

    private final long begunMillis = System.currentTimeMillis();
    private final int[] inFlight = new int[2];
    private final long[] lastNanos = {System.nanoTime(), System.nanoTime()};
    private long longestGapNanos;
    private long unknown;

    Load(List<Site> sites, int perSecond) {
        this.sites = sites;
        this.perSecond = perSecond;
        thread.start();
    }

    private void run() {
        long sent = 0;
        long begun = System.nanoTime();
        while (!closed) {
            long due = (System.nanoTime() - begun) / MILLI * perSecond / 1000;
            for (int site = 0; site < sites.size(); site++) {
                Site.Replica leader = sites.get(site).leader();
                for (long i = sent; leader != null && i < due && enter(site); i++) {
                    submit(leader, site, next++);
                }
            }
            sent = due;
            LockSupport.parkNanos(MILLI);
        }
    }

    private void submit(Site.Replica leader, int site, int number) {
        try {
            leader.log().submit(Numbers.command(number)).whenComplete((result, failure) -> {
                boolean isRefused = failure instanceof NotLeaderException;
                ended(site, number, failure == null, !isRefused);
            });
        } catch (HandoverException e) {
            ended(site, number, false, false);
        }
    }

    private synchronized boolean enter(int site) {
        return inFlight[site] < MAX_IN_FLIGHT && ++inFlight[site] > 0;
    }

    private synchronized void ended(int site, int number, boolean isAcknowledged, boolean mayBeApplied) {
        inFlight[site]--;
        if (!isAcknowledged) {
            unknown += mayBeApplied ? 1 : 0;
            return;
        }
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, Math.min(now - lastNanos[0], now - lastNanos[1]));
        lastNanos[site] = now;
        acknowledged.set(number);
        if (number >= acknowledgedAt.length) {
            acknowledgedAt = Arrays.copyOf(acknowledgedAt, 2 * number);
        }
        acknowledgedAt[number] = (int) (System.currentTimeMillis() - begunMillis);
    }

    /** Returns the longest time without any acknowledgement since the last call. */
    synchronized long takeLongestGapNanos() {
        long longest = longestGapNanos;
        longestGapNanos = 0;
        return longest;
    }

    /** Returns when a site last acknowledged a command. */
    synchronized long lastNanos(Site site) {
        return lastNanos[sites.indexOf(site)];
    }

    synchronized BitSet acknowledged() {
        return (BitSet) acknowledged.clone();
    }

    /** Returns when a command was acknowledged, in milliseconds since 1970. */
    synchronized long acknowledgedMillis(int number) {
        return begunMillis + acknowledgedAt[number];
    }

    /** Returns the number of commands that were neither acknowledged nor refused. */
    synchronized long unknown() {
        return unknown;
    }

    @Override
    public void close() {
        closed = true;
    }
}
