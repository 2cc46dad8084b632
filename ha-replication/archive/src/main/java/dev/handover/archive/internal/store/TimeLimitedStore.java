package dev.handover.archive.internal.store;

import dev.handover.archive.ArchiveStore;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The application's store, with a time limit for its operations. The caller stops waiting after a minute without
 * progress, and when the node is closed. Operations run on other threads, which are then interrupted. A thread may stay
 * behind in a file system that does not answer. Exceptions of every kind become {@link IOException}s. Any thread.
 */
public final class TimeLimitedStore implements ArchiveStore, Environment.Holder {
    static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);
    /**
     * Time limit after the store has received an object's whole content. Assembling the parts of a large object may
     * take minutes.
     */
    static final long LONGEST_END_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(20);
    /**
     * Maximum number of operations that were given up and have not returned. Above it, the store gets no more requests.
     */
    private static final int MAX_LEFT = 8;

    private static final int READ = 64 << 10;

    private final Environment environment;
    private final ArchiveStore store;
    private final String threadName;
    private final long longestNanos;
    private final StoreThreads threads;
    /** The operations that have not returned, newest first. */
    private final Deque<StoreCall<?>> calls = new ArrayDeque<>();

    private boolean closed;
    private volatile long answeredNanos;

    /**
     * Creates a store with the default time limit.
     *
     * @param name prefix of the threads' names
     */
    public TimeLimitedStore(Environment environment, ArchiveStore store, String name) {
        this(environment, store, name, LONGEST_NANOS);
    }

    public TimeLimitedStore(Environment environment, ArchiveStore store, String name, long longestNanos) {
        this.environment = environment;
        this.store = store;
        threadName = name + "-store";
        this.longestNanos = longestNanos;
        answeredNanos = environment.nanoTime();
        threads = new StoreThreads(environment, threadName);
    }

    /** Returns a store for reading an archive, with a time limit for its operations. Its threads end on their own. */
    public static TimeLimitedStore of(ArchiveStore store) {
        return store instanceof TimeLimitedStore limited
                ? limited
                : new TimeLimitedStore(Environment.ofHolder(store), store, "handover-archive");
    }

    @Override
    public Environment environment() {
        return environment;
    }

    private <T> T call(String what, StoreCall.Operation<T> operation) throws IOException {
        StoreCall<T> call = new StoreCall<>(environment, threadName, what, longestNanos, operation, this::ended);
        synchronized (calls) {
            if (closed) {
                throw new IOException("the archive was closed");
            }
            if (calls.stream().filter(StoreCall::isGivenUp).count() >= MAX_LEFT) {
                throw new StoreTimeoutException(silence());
            }
            calls.push(call);
            threads.execute(call);
        }
        T result = call.await(toString());
        answeredNanos = environment.nanoTime();
        return result;
    }

    private void ended(StoreCall<?> call) {
        synchronized (calls) {
            calls.remove(call);
        }
    }

    /** Returns for how long an operation has waited while the store has completed none; 0 if none waits. */
    public long silentNanos() {
        long longest = 0;
        synchronized (calls) {
            for (StoreCall<?> call : calls) {
                longest = Math.max(longest, call.isGivenUp() ? 0 : call.silentNanos());
            }
        }
        return Math.min(longest, environment.nanoTime() - answeredNanos);
    }

    /** Returns a message that says for how long the store has not answered; empty if it has, or was not asked. */
    public String silence() {
        StoreCall<?> longest = null;
        synchronized (calls) {
            for (StoreCall<?> call : calls) {
                if (longest == null || call.silentNanos() > longest.silentNanos()) {
                    longest = call;
                }
            }
        }
        return longest == null || longest.silentNanos() < SILENT_NANOS && !longest.isGivenUp()
                ? ""
                : "the archive's store " + this + " has not answered for " + StoreCall.seconds(longest.silentNanos())
                        + " s (" + longest + ")";
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        return call("storing " + name, call -> store.putIfAbsent(name, call.moving(content)));
    }

    @Override
    public InputStream get(String name) throws IOException {
        return new Content("reading " + name, call("reading " + name, call -> store.get(name)));
    }

    @Override
    public Page list(String prefix, String after) throws IOException {
        return call("listing " + prefix, call -> store.list(prefix, after));
    }

    @Override
    public void delete(String name) throws IOException {
        call("deleting " + name, call -> {
            store.delete(name);
            return true;
        });
    }

    @Override
    public void removeAbandoned() throws IOException {
        call("removing unfinished objects", call -> {
            store.removeAbandoned();
            return true;
        });
    }

    @Override
    public String toString() {
        return store.toString();
    }

    /** Gives up all running operations and refuses new ones. The store itself stays open. Returns at once. */
    public void end() {
        List<StoreCall<?>> left;
        synchronized (calls) {
            closed = true;
            left = List.copyOf(calls);
            threads.shutdown();
        }
        // newest first, because an upload may be waiting for a later call that reads its content
        left.forEach(call -> call.giveUp("the archive was closed"));
    }

    /**
     * Waits until no thread is in the store any more. Call it after {@link #end}. Returns false if that takes longer
     * than the given time.
     */
    public boolean awaitEnd(long nanos) throws InterruptedException {
        return threads.awaitEnd(nanos);
    }

    /** An object that is being read. One thread at a time. */
    private final class Content extends InputStream {
        private final String what;
        private final InputStream in;
        private final byte[] read = new byte[READ];
        private int position;
        private int limit;
        /** Whether a thread is reading from the stream, perhaps for ever. That thread then closes the stream. */
        private boolean inside;

        private boolean closed;

        Content(String what, InputStream in) {
            this.what = what;
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            return fill() ? read[position++] & 0xff : -1;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            if (length == 0) {
                return 0;
            } else if (!fill()) {
                return -1;
            }
            int count = Math.min(length, limit - position);
            System.arraycopy(read, position, bytes, from, count);
            position += count;
            return count;
        }

        private boolean fill() throws IOException {
            if (position >= limit && limit >= 0) {
                position = 0;
                limit = 0;
                limit = call(what, call -> readMore());
            }
            return limit > 0;
        }

        private int readMore() throws IOException {
            synchronized (this) {
                if (inside || closed) {
                    throw new IOException(what + " was given up");
                }
                inside = true;
            }
            try {
                return in.read(read, 0, read.length);
            } finally {
                left();
            }
        }

        private void left() throws IOException {
            synchronized (this) {
                inside = false;
                if (!closed) {
                    return;
                }
            }
            in.close();
        }

        @Override
        public void close() throws IOException {
            boolean closes;
            synchronized (this) {
                closes = !closed && !inside;
                closed = true;
            }
            if (closes) {
                in.close();
            }
        }
    }
}
