package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.OpenFiles;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Opens files, and tries again for a while if the process has no file descriptor left. This is worth waiting for: the
 * lack is usually temporary, because connections come and go, but a log that fails is out of service until the process
 * is restarted.
 */
final class RetriedOpening {
    private static final Logger LOG = Loggers.of(RetriedOpening.class);
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SAY_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Environment environment;
    private final AtomicLong sayFromNanos;

    /** Opens one file. */
    @FunctionalInterface
    interface Opening<T> {
        T open() throws IOException;
    }

    private RetriedOpening(Environment environment) {
        this.environment = environment;
        sayFromNanos = new AtomicLong(environment.nanoTime());
        OpenFiles.prepare();
    }

    /** Returns the opened file. After 30 s at the latest, throws the exception of the last attempt. */
    static <T> T open(Path path, Opening<T> opening) throws IOException {
        return open(path, opening, LONGEST_NANOS);
    }

    static <T> T open(Path path, Opening<T> opening, long longestNanos) throws IOException {
        if (!Disk.isOfSystem(path)) {
            return opening.open(); // it needs no descriptor
        }
        return Environment.of(path)
                .shared(RetriedOpening.class, RetriedOpening::new)
                .retry(path, opening, longestNanos);
    }

    private <T> T retry(Path path, Opening<T> opening, long longestNanos) throws IOException {
        long begun = environment.nanoTime();
        while (true) {
            try {
                return opening.open();
            } catch (IOException e) {
                if (!IoErrors.isOutOfFiles(e) || environment.nanoTime() - begun >= longestNanos) {
                    throw e;
                }
                say(path, e);
            }
            try {
                environment.sleep(PAUSE_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for a file descriptor to open " + path, e);
            }
        }
    }

    private void say(Path path, IOException failure) {
        long now = environment.nanoTime();
        long from = sayFromNanos.get();
        if (now - from >= 0 && sayFromNanos.compareAndSet(from, now + SAY_AGAIN_NANOS)) {
            LOG.warn(
                    "{} cannot be opened now and is tried again for {} s: {}",
                    path,
                    TimeUnit.NANOSECONDS.toSeconds(LONGEST_NANOS),
                    IoErrors.reason(failure));
        }
    }
}
