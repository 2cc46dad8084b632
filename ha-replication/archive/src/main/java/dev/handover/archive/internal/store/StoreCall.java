package dev.handover.archive.internal.store;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.internal.Mutex;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a store. It runs on its own thread, because not every operation can be interrupted. On a network
 * volume whose server is gone, an operation returns only when the server is back. The caller stops waiting earlier.
 */
final class StoreCall<T> implements Runnable {
    /** The operation that the store executes. */
    @FunctionalInterface
    interface Operation<T> {
        T run(StoreCall<T> call) throws IOException;
    }

    private final Environment environment;
    private final String threadName;
    private final String what;
    private final Operation<T> operation;
    private final long longestNanos;
    private final Consumer<StoreCall<T>> whenEnded;
    private final CompletableFuture<T> result;
    /** Held while the content is read, which may wait. */
    private final Mutex reading;

    private volatile long movedNanos;
    /** Whether the store has received the whole content and only has to complete the object. */
    private volatile boolean ends;

    private @Nullable Thread thread;
    private @Nullable ManagedThread interrupter;
    private volatile boolean givenUp;

    /**
     * Creates a call, which a thread then has to run.
     *
     * @param threadName prefix of the name of the thread that interrupts the operation
     * @param longestNanos longest time without progress
     * @param whenEnded called on the thread of the operation, even if the caller no longer waits for it
     */
    StoreCall(
            Environment environment,
            String threadName,
            String what,
            long longestNanos,
            Operation<T> operation,
            Consumer<StoreCall<T>> whenEnded) {
        this.environment = environment;
        this.threadName = threadName;
        this.what = what;
        this.operation = operation;
        this.longestNanos = longestNanos;
        this.whenEnded = whenEnded;
        result = environment.newFuture();
        reading = new Mutex(environment);
        movedNanos = environment.nanoTime();
    }

    @Override
    public void run() {
        try {
            if (begins()) {
                T value = operation.run(this);
                if (!result.complete(value) && value instanceof InputStream unwanted) {
                    unwanted.close();
                }
            }
        } catch (Throwable e) { // the caller receives it
            result.completeExceptionally(e);
        } finally {
            forgetInterrupt();
            whenEnded.accept(this);
        }
    }

    private synchronized boolean begins() {
        thread = Thread.currentThread();
        return !givenUp;
    }

    /**
     * Clears an interrupt that was meant for this operation, so that it does not affect the next one on this thread.
     */
    private void forgetInterrupt() {
        ManagedThread late;
        synchronized (this) {
            thread = null;
            late = interrupter;
        }
        if (late != null) {
            awaitEnd(late);
        }
        Thread.interrupted();
    }

    private static void awaitEnd(ManagedThread interrupter) {
        while (interrupter.isAlive()) {
            try {
                interrupter.join(Environment.FOREVER);
            } catch (InterruptedException e) {
                continue; // this is the interrupt that was awaited
            }
        }
    }

    /** Waits for the result as long as the operation makes progress. */
    T await(String store) throws IOException {
        while (true) {
            try {
                return environment.get(result, Math.max(1, leftNanos()), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (leftNanos() <= 0) {
                    String reason = what + " made no progress for " + seconds(environment.nanoTime() - movedNanos)
                            + " s: " + store + " does not answer";
                    giveUp(reason);
                    throw new StoreTimeoutException(reason);
                }
            } catch (InterruptedException e) {
                giveUp(what + " was interrupted");
                Thread.currentThread().interrupt();
                InterruptedIOException interrupted = new InterruptedIOException(what + " was interrupted");
                interrupted.initCause(e);
                throw interrupted;
            } catch (ExecutionException e) {
                throw failure(e.getCause());
            }
        }
    }

    private static IOException failure(@Nullable Throwable cause) {
        if (cause instanceof IOException failure) {
            return failure;
        } else if (cause instanceof Error error && !(error instanceof LinkageError)) {
            throw error;
        }
        return new IOException(String.valueOf(cause), cause);
    }

    private long leftNanos() {
        return movedNanos + (ends ? TimeLimitedStore.LONGEST_END_NANOS : longestNanos) - environment.nanoTime();
    }

    /** Interrupts the operation, which can then read no more of its content. The caller receives the reason. */
    void giveUp(String reason) {
        reading.lock();
        try {
            if (!interrupt()) {
                return;
            }
        } finally {
            reading.unlock();
        }
        result.completeExceptionally(new IOException(reason));
    }

    /** Returns false if the operation was given up before. */
    private synchronized boolean interrupt() {
        if (givenUp) {
            return false;
        }
        givenUp = true;
        Thread running = thread;
        if (running != null) {
            // Interrupting a thread that uses a FileChannel closes the channel, which waits for the file system.
            ManagedThread now = environment.newThread(threadName + "-interrupt", running::interrupt);
            interrupter = now;
            now.start();
        }
        return true;
    }

    boolean isGivenUp() {
        return givenUp;
    }

    long silentNanos() {
        return environment.nanoTime() - movedNanos;
    }

    @Override
    public String toString() {
        return what;
    }

    static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    /**
     * Wraps the content to be stored. Each read counts as progress of the store. Reads fail after the operation was
     * given up.
     */
    InputStream moving(InputStream content) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                reading.lock();
                try {
                    if (givenUp) {
                        throw new InterruptedIOException(what + " was given up");
                    }
                    int count = content.read(bytes, from, length);
                    ends = count < 0;
                    movedNanos = environment.nanoTime();
                    return count;
                } finally {
                    reading.unlock();
                }
            }
        };
    }
}
