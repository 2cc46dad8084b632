package dev.handover.continuity.internal.clock;

import dev.handover.NodeId;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.internal.failover.PeerConnections;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares this node's clock with that of the configuration store, by the time that the store assigns to a record, and
 * shares the difference with the other nodes. It does so after the start, after the clock was set, and every ten
 * minutes. Any thread.
 */
public final class ClockSkewMonitor implements AutoCloseable {
    private static final Logger LOG = Loggers.of(ClockSkewMonitor.class);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** Delay after a comparison that failed or took too long. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** Number of looks after which the differences of the other nodes are read. */
    private static final int READ_EVERY = 15;
    /** A larger jump means that the clock was set. Synchronisation changes a clock in smaller steps. */
    private static final long SET_MILLIS = 300;
    /** If the store takes longer than this to answer, the comparison is too inaccurate. */
    private static final long SLOW_MILLIS = 1000;

    private final Environment environment;
    private final NodeId self;
    private final PeerConnections peers;
    private final CoalescingTimer look;
    private volatile LongSupplier wall;
    private volatile ClockCheck known = ClockComparison.GOOD;
    // Guarded by this:
    private @Nullable RecordStore records;
    private boolean busy;
    private boolean compared;
    private long comparedNanos;
    private long triedNanos;
    /** Difference between the wall clock and the monotonic clock. */
    private long baseMillis;

    private int looks;

    public ClockSkewMonitor(Environment environment, NodeId self, PeerConnections peers) {
        this.environment = environment;
        this.self = self;
        this.peers = peers;
        look = new CoalescingTimer(environment, this::compareIfDue);
        wall = environment::currentTimeMillis;
        triedNanos = environment.nanoTime() - RETRY_NANOS;
    }

    /** Sets the wall clock. Call it before {@link #start}. */
    public void clock(LongSupplier millis) {
        wall = millis;
    }

    /** Postpones the first comparison until the future is complete. */
    public void notBefore(CompletableFuture<?> future) {
        look.notBefore(future);
    }

    public void start(RecordStore store) {
        synchronized (this) {
            records = store;
        }
        look.schedule(0);
    }

    /** Returns the result of the last comparison with the other nodes. */
    public ClockCheck known() {
        return known;
    }

    private long base() {
        return wall.getAsLong() - TimeUnit.NANOSECONDS.toMillis(environment.nanoTime());
    }

    private void compareIfDue() {
        look.schedule(CHECK_NANOS);
        RecordStore store;
        boolean compare;
        synchronized (this) {
            store = records;
            boolean isSet = Math.abs(base() - baseMillis) > SET_MILLIS;
            long now = environment.nanoTime();
            compare = (!compared || isSet || now - comparedNanos > AGAIN_NANOS) && now - triedNanos >= RETRY_NANOS;
            if (busy || store == null || !compare && looks++ % READ_EVERY != 0) {
                return;
            }
            busy = true;
            triedNanos = compare ? now : triedNanos;
        }
        CompletableFuture<?> done =
                compare ? compare(store).thenCompose(stored -> readOthers(store)) : readOthers(store);
        done.whenComplete((nothing, failure) -> {
            synchronized (this) {
                busy = false;
            }
            if (failure != null) { // the store is unavailable, which is reported elsewhere
                LOG.debug("[{}] the clocks were not compared: {}", self, failure.toString());
            }
        });
    }

    /** Writes a record, reads when the store has stored it, and writes the difference. */
    private CompletableFuture<?> compare(RecordStore store) {
        String name = ClockComparison.record(self);
        long base = base();
        return store.read(name).thenCompose(before -> {
            int version = before.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            long sentMillis = wall.getAsLong();
            long sentNanos = environment.nanoTime();
            return store.compareAndSet(name, version, bytes("at=" + sentMillis))
                    .thenCompose(outcome -> {
                        long tookMillis = TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - sentNanos);
                        if (!(outcome instanceof RecordOutcome.Applied applied) || tookMillis > SLOW_MILLIS) {
                            return CompletableFuture.completedFuture(null); // tried again later
                        }
                        return store.read(name).thenCompose(now -> store(store, now, applied, sentMillis, tookMillis));
                    })
                    .thenAccept(outcome -> {
                        if (outcome instanceof RecordOutcome.Applied) {
                            compared(base);
                        }
                    });
        });
    }

    private CompletableFuture<@Nullable RecordOutcome> store(
            RecordStore store,
            Optional<VersionedRecord> written,
            RecordOutcome.Applied applied,
            long sentMillis,
            long tookMillis) {
        long storeMillis = written.filter(record -> record.version() == applied.version())
                .map(VersionedRecord::storedMillis)
                .orElse(VersionedRecord.UNKNOWN);
        if (storeMillis == VersionedRecord.UNKNOWN) {
            return written.isPresent() && written.get().storedMillis() == VersionedRecord.UNKNOWN
                    ? askForTime(store, applied)
                    : CompletableFuture.completedFuture(null);
        }
        return write(
                store,
                applied,
                new ClockComparison.Offset(sentMillis + tookMillis / 2 - storeMillis, tookMillis / 2 + 1));
    }

    /** Compares the clocks if the store does not report when it has stored a record. */
    private CompletableFuture<@Nullable RecordOutcome> askForTime(RecordStore store, RecordOutcome.Applied applied) {
        long sentNanos = environment.nanoTime();
        return store.clockMillis().thenCompose(storeMillis -> {
            long aheadMillis = wall.getAsLong() - storeMillis;
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - sentNanos);
            if (storeMillis == VersionedRecord.UNKNOWN) {
                close(); // a store that does not provide the time now never will
            } else if (tookMillis <= SLOW_MILLIS) {
                return write(store, applied, new ClockComparison.Offset(aheadMillis, tookMillis + 1));
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<@Nullable RecordOutcome> write(
            RecordStore store, RecordOutcome.Applied applied, ClockComparison.Offset offset) {
        return store.compareAndSet(ClockComparison.record(self), applied.version(), bytes(offset.stored()))
                .thenApply(outcome -> outcome);
    }

    private synchronized void compared(long base) {
        compared = true;
        comparedNanos = environment.nanoTime();
        triedNanos = comparedNanos - RETRY_NANOS;
        baseMillis = base;
    }

    private CompletableFuture<?> readOthers(RecordStore store) {
        TreeSet<NodeId> nodes = new TreeSet<>(peers.connected());
        nodes.add(self);
        return ClockComparison.read(store, nodes).thenAccept(this::found);
    }

    private void found(ClockCheck check) {
        ClockCheck before = known;
        known = check;
        if (check.problem() != null
                        && !check.wrong().keySet().equals(before.wrong().keySet())
                || check.problem() != null && before.problem() == null) {
            LOG.warn("[{}] {}", self, check.problem());
        } else if (check.problem() == null && before.problem() != null) {
            LOG.info("[{}] the clocks of all nodes agree again", self);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        look.close();
    }
}
