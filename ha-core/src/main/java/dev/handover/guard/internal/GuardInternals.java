package dev.handover.guard.internal;

import dev.handover.FencedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the adapter of a framework needs from a guard beyond its public methods. */
public interface GuardInternals {
    /** Returns whether a fallback may hide this failure. One that orders the caller to stop must reach it. */
    static boolean allowsFallback(Throwable failure) {
        return failure instanceof Exception
                && !(failure instanceof InterruptedException || failure instanceof FencedException);
    }

    /** Makes a reactive call. The observer gets its result before the first attempt begins, which may block. */
    void subscribe(Supplier<ReactiveAttempt> attempts, Consumer<CompletableFuture<@Nullable Object>> observer);

    /** Returns Resilience4j's exception for a refusal or time-out of this guard, and other failures unchanged. */
    Throwable conventional(Throwable failure);

    /** Adds a fallback, which runs with this thread's context, to the result of a guarded call. */
    <T extends @Nullable Object> CompletableFuture<T> recover(
            CompletableFuture<T> call, Function<Exception, CompletionStage<T>> fallback);

    /** Returns whether the time limit of a stream also runs while its subscriber processes an element. */
    boolean limitsSubscribers();

    /** Counts that a fallback is called for this failure. */
    void countFallback(Throwable failure);

    /** Returns the counts by which a release is judged. */
    GuardCounts counts();

    /** Returns the name of the group to whose endpoint the guard belongs; empty if there is none. */
    String group();

    /** Returns the number of calls that the breaker has refused, except for those that a switch has refused. */
    long refusedWithoutSwitch();

    /** Returns whether the guard has a retry that applies only to idempotent calls. */
    boolean retriesOnlyIdempotent();
}
