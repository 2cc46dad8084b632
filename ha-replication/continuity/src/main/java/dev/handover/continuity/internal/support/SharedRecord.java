package dev.handover.continuity.internal.support;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * This node's view of a record in the configuration store that all nodes of a cluster change, only by compare-and-set.
 * Any thread may call it, and only {@link #get} waits.
 *
 * @param <T> immutable content
 */
public final class SharedRecord<T> implements AutoCloseable {
    private static final Logger LOG = Loggers.of(SharedRecord.class);
    private static final long FIRST_ANSWER_MILLIS = 5000;
    private static final long AGAIN_MILLIS = 1000;
    private static final long MAX_AGAIN_MILLIS = 30_000;

    /** Encodes and decodes the content. */
    public interface Format<T> {
        /** Returns the content while there is no record. */
        T begin();

        /**
         * Decodes a record.
         *
         * @throws IllegalArgumentException if it is damaged, or a later release wrote it in another format
         */
        T decode(byte[] record);

        /** Decodes a record as {@link #decode(byte[])} does, and may use the parts of an earlier content again. */
        default T decode(byte[] record, T earlier) {
            return decode(record);
        }

        byte[] encode(T content);
    }

    /** A change that this node wants to store. */
    public interface Change<T> {
        /**
         * Returns the changed content.
         *
         * @param exists whether there is a record
         * @return null if nothing has to be changed
         */
        @Nullable
        T next(T now, boolean exists);

        /** Called when the result of {@link #next} is stored. */
        void stored(T content);
    }

    private record Stored<T>(int version, T content) {}

    private final Environment environment;
    private final NodeId self;
    private final String name;
    private final Format<T> format;
    private final Runnable changed;
    // Guarded by this:
    private @Nullable RecordStore records;
    private @Nullable Registration watch;
    private @Nullable Stored<T> stored;
    private boolean answered;
    private String unusable;
    private boolean writing;
    private long againMillis = AGAIN_MILLIS;
    private boolean closed;

    /**
     * Creates the view, which is empty until {@link #start}.
     *
     * @param changed called when {@link #offer} may have an effect again, on any thread
     */
    public SharedRecord(Environment environment, NodeId self, String name, Format<T> format, Runnable changed) {
        this.environment = environment;
        this.self = self;
        this.name = name;
        this.format = format;
        this.changed = changed;
        unusable = "the record '" + name + "' is not read yet: the node is starting";
    }

    /**
     * Reads the record now and whenever it changes.
     *
     * @throws RuntimeException if the store keeps no records
     */
    public void start(RecordStore store) {
        synchronized (this) {
            records = store;
            unusable = "the configuration store has not answered yet what its record '" + name + "' says";
        }
        Registration registration = store.watch(name, this::seen);
        synchronized (this) {
            if (!closed) {
                watch = registration;
                return;
            }
        }
        registration.close();
    }

    public synchronized boolean isStarted() {
        return records != null;
    }

    /** Switches the record off, for the given reason. */
    public synchronized void off(String reason) {
        unusable = reason;
        closed = true;
        environment.wakeAll(this);
    }

    /** Returns the stored content, if it is known. */
    public synchronized Optional<T> known() {
        return Optional.ofNullable(stored).map(Stored::content);
    }

    /**
     * Returns the stored content. Waits up to 5 s for the first answer of the store.
     *
     * @throws IllegalStateException if the content is not known; the message has the reason
     */
    public T get() {
        long deadline = environment.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FIRST_ANSWER_MILLIS);
        synchronized (this) {
            while (!answered && !closed) {
                long left = deadline - environment.nanoTime();
                if (left <= 0) {
                    break;
                }
                try {
                    environment.waitOn(this, left);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    break;
                }
            }
            if (stored == null) {
                throw new IllegalStateException("[" + self + "] " + unusable);
            }
            return stored.content();
        }
    }

    /**
     * Stores a change, unless the content is not known or another change is being stored. {@code changed} is called
     * when that is over. It is also called if another node was faster, so that the change can be offered again.
     */
    public void offer(Change<T> change) {
        Stored<T> now;
        RecordStore store;
        synchronized (this) {
            now = stored;
            store = records;
            if (closed || writing || now == null || store == null) {
                return;
            }
            writing = true;
        }
        boolean sent = false;
        try {
            T next = change.next(now.content(), now.version() != RecordStore.NOT_EXISTING);
            if (next != null) {
                store.compareAndSet(name, now.version(), format.encode(next))
                        .whenComplete((outcome, failure) -> written(next, change, outcome, failure));
                sent = true;
            }
        } finally {
            if (!sent) {
                synchronized (this) {
                    writing = false;
                }
            }
        }
    }

    private void written(T next, Change<T> change, @Nullable RecordOutcome outcome, @Nullable Throwable failure) {
        if (outcome instanceof RecordOutcome.Applied applied) {
            change.stored(next);
            done(new Stored<>(applied.version(), next));
        } else if (outcome instanceof RecordOutcome.Conflict conflict) {
            take(Optional.ofNullable(conflict.current()));
            done(null);
        } else {
            LOG.debug("[{}] could not store the record {}: {} {}", self, name, outcome, failure);
            readAgain();
        }
    }

    /** Reads the record again later, because it is unknown whether the change was stored. */
    private void readAgain() {
        RecordStore store;
        long delay;
        synchronized (this) {
            store = records;
            delay = againMillis;
            againMillis = Math.min(MAX_AGAIN_MILLIS, 2 * againMillis);
            if (closed || store == null) {
                return;
            }
        }
        environment.timers().after(delay, TimeUnit.MILLISECONDS, () -> store.read(name)
                .whenComplete((found, failure) -> {
                    if (found == null) {
                        readAgain();
                    } else {
                        take(found);
                        done(null);
                    }
                }));
    }

    private void done(@Nullable Stored<T> now) {
        synchronized (this) {
            writing = false;
            againMillis = AGAIN_MILLIS;
            stored = now == null ? stored : now;
        }
        changed.run();
    }

    private void seen(Optional<VersionedRecord> found) {
        take(found);
        changed.run();
    }

    private T decoded(byte[] record) {
        return known().map(earlier -> format.decode(record, earlier)).orElseGet(() -> format.decode(record));
    }

    private void take(Optional<VersionedRecord> found) {
        Stored<T> now = null;
        String problem = "";
        try {
            now = found.isEmpty()
                    ? new Stored<>(RecordStore.NOT_EXISTING, format.begin())
                    : new Stored<>(found.get().version(), decoded(found.get().content()));
        } catch (RuntimeException e) {
            problem = "the record '" + name + "' of the configuration store cannot be read, and nothing is recorded in"
                    + " it: " + e.getMessage();
        }
        synchronized (this) {
            if (now == null && !problem.equals(unusable)) {
                LOG.warn("[{}] {}", self, problem);
            }
            stored = now;
            unusable = now == null ? problem : unusable;
            answered = true;
            environment.wakeAll(this);
        }
    }

    /** Stops watching the record. What is not stored yet is left to the other nodes, or to the next start. */
    @Override
    public void close() {
        Registration registration;
        synchronized (this) {
            closed = true;
            registration = watch;
            watch = null;
            environment.wakeAll(this);
        }
        if (registration != null) {
            registration.close();
        }
    }

    /** Reads such a record once, for tools that are not nodes. */
    public static <T> CompletableFuture<T> read(RecordStore store, String name, Format<T> format) {
        Function<VersionedRecord, T> decoded = record -> format.decode(record.content());
        return store.read(name).thenApply(found -> found.map(decoded).orElseGet(format::begin));
    }
}
