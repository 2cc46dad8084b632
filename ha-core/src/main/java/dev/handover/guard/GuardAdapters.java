package dev.handover.guard;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the adapter of a framework needs from a guard beyond its public methods.
 *
 * <p>For the modules of Handover.
 *
 * @hidden
 */
public final class GuardAdapters {
    private GuardAdapters() {}

    /** Throws an {@link IllegalStateException} if Resilience4j is too old for guards. */
    public static void checkVersion() {
        ApplicationRegistries.checkVersion();
    }

    /** Makes a reactive call. The observer gets its result before the first attempt begins, which may block. */
    public static void subscribe(
            Guard guard, Supplier<ReactiveAttempt> attempts, Consumer<CompletableFuture<@Nullable Object>> observer) {
        guard.<@Nullable Object>asyncCall(attempts).start(observer);
    }

    /** Returns Resilience4j's exception for a refusal or time-out of this guard, and other failures unchanged. */
    public static Throwable conventional(Guard guard, Throwable failure) {
        return guard.layers().conventional(failure);
    }

    /** Returns whether a fallback may hide this failure. */
    public static boolean allowsFallback(Throwable failure) {
        return Fallbacks.cover(failure);
    }

    /** Adds a fallback, which runs with this thread's context, to the result of a guarded call. */
    public static <T extends @Nullable Object> CompletableFuture<T> recover(
            Guard guard, CompletableFuture<T> call, Function<Exception, CompletionStage<T>> fallback) {
        return Fallbacks.recover(guard.layers().shared, call, fallback);
    }

    /** Returns the application's registry of circuit breakers, or else that of the guards. */
    public static CircuitBreakerRegistry applicationBreakers(GuardRegistry registry) {
        return registry.application.circuitBreakers;
    }

    /** Returns the name of the group to whose endpoint the guard belongs; empty if there is none. */
    public static String group(Guard guard) {
        return guard.layers().group;
    }

    /** Returns the number of calls that the breaker has refused, except for those that a switch has refused. */
    public static long refusedWithoutSwitch(Guard guard) {
        return guard.layers().refusedOpen.sum();
    }

    /** Returns whether the guard has a retry that applies only to idempotent calls. */
    public static boolean retriesOnlyIdempotent(Guard guard) {
        return guard.retry().isPresent() && guard.layers().notCarriedOut == Layers.NO_FAILURE;
    }

    /** Returns the same for the guard of this name, which need not exist yet. */
    public static boolean retriesOnlyIdempotent(GuardRegistry registry, String name) {
        return registry.find(name)
                .map(GuardAdapters::retriesOnlyIdempotent)
                .orElseGet(() -> registry.application.hasRetry(name));
    }
}
