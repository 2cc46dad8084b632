package dev.handover.archive.internal.cluster;

import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the configuration store. */
public final class Answers {
    private static final long TIMEOUT_SECONDS = 10;

    private Answers() {}

    public static <T> T await(Environment environment, CompletableFuture<T> future) throws IOException {
        try {
            return environment.get(future, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the configuration store did not answer: " + IoErrors.reason(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the wait for the configuration store was interrupted", e);
        }
    }
}
