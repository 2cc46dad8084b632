package dev.handover.guard;

import dev.handover.guard.internal.GuardInternals;
import dev.handover.guard.internal.ReactiveAttempt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the adapters of frameworks the parts of a guard that they need. */
record AdaptedGuard(Guard guard) implements GuardInternals {
    @Override
    public void subscribe(Supplier<ReactiveAttempt> attempts, Consumer<CompletableFuture<@Nullable Object>> observer) {
        guard.<@Nullable Object>asyncCall(attempts).start(observer);
    }

    @Override
    public Throwable conventional(Throwable failure) {
        return guard.layers().conventional(failure);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> recover(
            CompletableFuture<T> call, Function<Exception, CompletionStage<T>> fallback) {
        return Fallbacks.recover(guard.layers().shared, call, fallback);
    }

    @Override
    public String group() {
        return guard.layers().group;
    }

    @Override
    public long refusedWithoutSwitch() {
        return guard.layers().refusedOpen.sum();
    }

    @Override
    public boolean retriesOnlyIdempotent() {
        return guard.retry().isPresent() && guard.layers().notCarriedOut == Layers.NO_FAILURE;
    }
}
