package dev.handover.archive.internal.reader;

import dev.handover.archive.RestoreProgress;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts what a restore has read, and reports the progress about twice a second. Not thread-safe. */
public final class RestoreMeter {
    private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Environment environment;
    private final Consumer<RestoreProgress> listener;
    private final long begunNanos;
    private long toldNanos;
    private long total;
    private long bytes;
    private long index;

    public RestoreMeter(Environment environment, Consumer<RestoreProgress> listener) {
        this.environment = environment;
        this.listener = listener;
        begunNanos = environment.nanoTime();
        toldNanos = begunNanos;
    }

    /** Sets how many more bytes have to be read, in addition to those already read. */
    void expect(long more) {
        total = bytes + more;
    }

    void restored(long lastIndex) {
        index = lastIndex;
    }

    public void read(long more) {
        bytes += more;
        long now = environment.nanoTime();
        if (now - toldNanos >= EVERY_NANOS) {
            toldNanos = now;
            long elapsed = now - begunNanos;
            long left = Math.max(0, total - bytes);
            Duration remaining = elapsed < 2 * EVERY_NANOS || bytes == 0
                    ? null
                    : Duration.ofNanos((long) ((double) elapsed * left / bytes));
            reportProgress(remaining);
        }
    }

    /** Reports that everything was read. */
    void done() {
        total = bytes;
        reportProgress(Duration.ZERO);
    }

    public Duration elapsed() {
        return Duration.ofNanos(environment.nanoTime() - begunNanos);
    }

    private void reportProgress(@Nullable Duration remaining) {
        listener.accept(new RestoreProgress(index, bytes, Math.max(total, bytes), elapsed(), remaining));
    }
}
