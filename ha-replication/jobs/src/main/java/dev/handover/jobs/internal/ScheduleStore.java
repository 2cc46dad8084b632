package dev.handover.jobs.internal;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One reading of a {@link ScheduleRecord}, and the writes that build on it. Nothing blocks. A request that has failed
 * is sent again by {@link #retry}. After another instance has written, every write fails. Any thread.
 */
final class ScheduleStore {
    /** Longest time for which a scheduler's thread or a stop waits for a write. */
    static final Duration USUAL_WAIT = Duration.ofSeconds(1);

    private static final Logger LOG = Loggers.of(ScheduleStore.class);

    /**
     * What was read.
     *
     * @param record null if there is none
     * @param clockOrigin the store's time when the monotonic clock was 0
     * @param clockError how much later than that the store's clock may be
     */
    record Reading(@Nullable ScheduleRecord record, Instant clockOrigin, Duration clockError) {}

    /** @param stored completes with false if another instance has written first */
    private record Write(byte[] content, CompletableFuture<Boolean> stored) {}

    private final RecordStore records;
    private final List<RecordName> names;
    private final Environment environment;
    private final Runnable onAnswer;
    /** Beginning of the nonces, by which a write with a lost answer is recognised. */
    private final String writer;

    private volatile RecordName name;
    private volatile @Nullable Reading reading;
    private volatile @Nullable String problem;
    private volatile boolean overtaken;
    // Guarded by this:
    private String storedName = "";
    private int version;
    private long writes;
    private boolean asking;
    private @Nullable Write sent;
    private @Nullable Write queued;

    /** @param onAnswer called after the reading, and when another instance has written first */
    ScheduleStore(RecordStore records, List<RecordName> names, Environment environment, Runnable onAnswer) {
        this.records = records;
        this.names = names;
        name = names.get(0);
        this.environment = environment;
        this.onAnswer = onAnswer;
        writer = environment.randomUuid() + "/";
    }

    /** Returns null until the store has answered. */
    @Nullable
    Reading reading() {
        return reading;
    }

    RecordName name() {
        return name;
    }

    boolean isOvertaken() {
        return overtaken;
    }

    /** Returns why the last request has failed; null if it has not. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Completes when all writes so far have ended; with false if another instance has written first. */
    synchronized CompletableFuture<Boolean> written() {
        Write last = queued != null ? queued : sent;
        return last != null ? last.stored : CompletableFuture.completedFuture(!overtaken);
    }

    /** Writes after the reading. It replaces a write that has not been sent. */
    void write(ScheduleRecord record) {
        synchronized (this) {
            if (overtaken) {
                return;
            }
            byte[] content = record.encode(name.hasCatchUp(), writer + ++writes);
            Write replaced = queued != null || asking ? queued : sent; // a claim that was given back is not sent again
            queued = new Write(content, replaced != null ? replaced.stored : new CompletableFuture<>());
        }
        retry();
    }

    /** Sends the next request, unless one is under way. */
    void retry() {
        Supplier<CompletableFuture<Void>> request;
        synchronized (this) {
            if (!asking && queued != null) {
                if (sent != null && sent.stored != queued.stored) {
                    queued.stored.thenAccept(sent.stored::complete);
                }
                sent = queued;
                queued = null;
            }
            Write write = sent;
            int expected = version;
            String target = storedName;
            if (asking || (reading != null && write == null)) {
                return;
            }
            asking = true;
            request = write == null
                    ? this::read
                    : () -> records.compareAndSet(target, expected, write.content)
                            .thenAccept(end -> ended(write, end));
        }
        CompletableFuture.completedFuture(request) // a closed store throws instead of failing its future
                .thenCompose(Supplier::get)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        answered(String.valueOf(failure.getMessage()));
                    } else if (problem == null) {
                        retry();
                    }
                });
    }

    private synchronized void answered(@Nullable String failure) {
        asking = false;
        problem = failure;
    }

    private CompletableFuture<Void> read() {
        return RecordReading.read(records, names).thenCompose(stored -> {
            long askedNanos = environment.nanoTime();
            return records.clockMillis()
                    .exceptionally(failure -> {
                        LOG.debug("{}: uses this instance's clock instead of the store's", name.own(), failure);
                        return VersionedRecord.UNKNOWN;
                    })
                    .thenAccept(millis -> read(stored, millis, askedNanos));
        });
    }

    private void read(RecordReading stored, long storeMillis, long askedNanos) {
        Instant time = storeMillis == VersionedRecord.UNKNOWN ? environment.now() : Instant.ofEpochMilli(storeMillis);
        long nowNanos = environment.nanoTime();
        synchronized (this) {
            name = stored.name();
            storedName = stored.key();
            version = stored.version();
            reading = new Reading(stored.record(), time.minusNanos(nowNanos), Duration.ofNanos(nowNanos - askedNanos));
            answered(null);
        }
        onAnswer.run();
    }

    private void ended(Write write, RecordOutcome outcome) {
        if (outcome instanceof RecordOutcome.InDoubt doubt) {
            answered(doubt.cause());
            return;
        }
        VersionedRecord found = outcome instanceof RecordOutcome.Conflict conflict ? conflict.current() : null;
        Write dropped = null;
        synchronized (this) {
            if (outcome instanceof RecordOutcome.Applied applied) {
                version = applied.version();
            } else if (found != null && Arrays.equals(found.content(), write.content)) {
                version = found.version();
            } else if (found != null && new String(found.content(), StandardCharsets.UTF_8).contains(writer)) {
                version = found.version(); // an earlier write has arrived after all
                answered(null);
                return;
            } else {
                overtaken = true;
                dropped = queued;
                queued = null;
            }
            sent = null;
            answered(null);
        }
        write.stored.complete(!overtaken);
        if (dropped != null) {
            dropped.stored.complete(false);
        }
        if (overtaken) {
            onAnswer.run();
        }
    }
}
