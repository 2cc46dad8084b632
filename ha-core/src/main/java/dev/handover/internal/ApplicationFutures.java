package dev.handover.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Creates futures for which an application may wait in any environment, see {@link Environment#newFuture}. */
public final class ApplicationFutures {

    private ApplicationFutures() {}

    /** Returns a future that has this value. Unlike the JDK's, its stages may wait for other futures. */
    public static <T extends @Nullable Object> CompletableFuture<T> completed(Environment environment, T value) {
        CompletableFuture<T> future = environment.newFuture();
        future.complete(value);
        return future;
    }

    /** Returns a future that ends as the stage does. Cancelling it has no effect on the stage. */
    public static <T extends @Nullable Object> CompletableFuture<T> of(
            Environment environment, CompletionStage<T> stage) {
        CompletableFuture<T> future = environment.newFuture();
        stage.whenComplete((value, failure) -> {
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }
}
