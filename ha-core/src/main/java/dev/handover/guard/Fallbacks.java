package dev.handover.guard;

import dev.handover.guard.internal.GuardInternals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Replaces the failure of an asynchronous call. */
final class Fallbacks {
    private Fallbacks() {}

    /** Returns the result of the call, or else of the fallback. Cancelling it cancels the call, without a fallback. */
    static <T extends @Nullable Object> CompletableFuture<T> recover(
            ApplicationLayers shared, CompletableFuture<T> call, Function<Exception, CompletionStage<T>> fallback) {
        CallerContext caller = CallerContext.capture(shared.propagators());
        CompletableFuture<T> result = new CompletableFuture<>();
        call.exceptionallyCompose(failure -> GuardInternals.allowsFallback(failure) && !result.isDone()
                        ? caller.get(() -> fallback.apply((Exception) failure))
                        : call)
                .whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        result.whenComplete((value, failure) -> Deadlines.passOn(call, result));
        return result;
    }
}
