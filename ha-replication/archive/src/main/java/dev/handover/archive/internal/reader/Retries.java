package dev.handover.archive.internal.reader;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.store.StoreTimeoutException;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;

/** Repeats the requests of a restore that fail because of a temporary problem of the store. Any thread. */
public final class Retries {
    /** Number of attempts in a row. They give a restarting store several seconds. */
    static final int ATTEMPTS = 7;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A request to the store. */
    @FunctionalInterface
    public interface Request<T> {
        T send() throws IOException;
    }

    private final Environment environment;

    /** Creates the retries for a store, which waits in that store's environment. */
    public Retries(ArchiveStore store) {
        environment = Environment.ofHolder(store);
    }

    /** Repeats a request if the store fails. Damaged, missing and encrypted objects are not retried. */
    public <T> T call(Request<T> request) throws IOException {
        for (int failures = 1; ; failures++) {
            try {
                return request.send();
            } catch (DamagedObjectException | NoSuchFileException | RestoreFailedException e) {
                throw e;
            } catch (IOException e) {
                pauseAfter(failures, e);
            }
        }
    }

    /** Waits before another attempt, or throws the failure after the last one. */
    void pauseAfter(int failures, IOException failure) throws IOException {
        if (failures >= ATTEMPTS
                || failure instanceof StoreTimeoutException
                || failure instanceof AccessDeniedException) {
            throw failure;
        }
        try {
            environment.sleep(PAUSE_NANOS << failures);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            InterruptedIOException interrupted =
                    new InterruptedIOException("interrupted after " + IoErrors.reason(failure));
            interrupted.initCause(failure);
            throw interrupted;
        }
    }
}
