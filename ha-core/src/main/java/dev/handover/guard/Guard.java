package dev.handover.guard;

import dev.handover.FencedException;
import dev.handover.guard.internal.GuardCounts;
import dev.handover.guard.internal.GuardInternals;
import dev.handover.guard.internal.ReactiveAttempt;
import dev.handover.guard.internal.RegistryInternals;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Protects callers from a remote service that fails, hangs or is slow:
 *
 * <pre>{@code
 * Guard inventory = Guard.named("inventory").bulkhead(32).timeLimit(Duration.ofSeconds(1)).retry(3).build();
 * int stock = inventory.idempotent().call(() -> client.stock(item));
 * }</pre>
 *
 * <p>The layers, from the outermost to the innermost:
 *
 * <ul>
 * <li><b>retry</b>: each attempt passes the other layers again, and nothing is held between attempts.
 * <li><b>circuit breaker</b>: sees every attempt, and refuses it before a permit is taken.
 * <li><b>bulkhead</b>: holds a permit for one attempt. A refusal counts as a failure only while calls hang: 25 still
 *     block a thread after the time limit, or such calls hold half of the permits of a fixed bulkhead.
 * <li><b>time limit</b>: releases the permit of a call when it gives up the call, which counts as a failure.
 * </ul>
 *
 * <p>A call that its caller gives up counts as a failure only when the service has answered nothing for the time limit,
 * from the first such call. As many calls as the bulkhead has permits may still block a thread after they were given
 * up. Further ones keep their permits until one of them ends, so a guard blocks at most twice its bulkhead, plus its
 * reserve.
 *
 * <p>A refused call throws a {@link GuardRefusedException}: it was not made. A call that was given up throws a {@link
 * GuardTimeoutException}. Exceptions of the call itself reach the caller unchanged.
 *
 * <p>Calls run on the caller's thread, on the given executor, or where their stage completes. Time-outs and further
 * attempts of stages begin on threads that all guards share and that end when they are idle. May be used by any number
 * of threads.
 *
 * <p>Further attempts have the caller's MDC, and the values of Micrometer's context propagation if it is present.
 * Layers {@linkplain GuardRegistry#sharing of the application} follow Resilience4j's rules.
 *
 * <p>Time limits hold even if the application blocks the JDK's common pool. An answer of {@code HttpClient.sendAsync}
 * passes through that pool, and is late then.
 */
public final class Guard {
    private final Layers layers;
    private final GuardRegistry registry;
    private final boolean idempotent;
    private final boolean control;
    private final boolean retrying;
    private final boolean pastBreaker;

    Guard(Layers layers, GuardRegistry registry, boolean idempotent, boolean control, boolean retrying) {
        this(layers, registry, idempotent, control, retrying, false);
    }

    private Guard(
            Layers layers,
            GuardRegistry registry,
            boolean idempotent,
            boolean control,
            boolean retrying,
            boolean pastBreaker) {
        this.layers = layers;
        this.registry = registry;
        this.idempotent = idempotent;
        this.control = control;
        this.retrying = retrying;
        this.pastBreaker = pastBreaker;
    }

    /** Returns a builder for a guard with this name and safe defaults. */
    public static GuardBuilder named(String name) {
        RegistryInternals.checkVersion();
        return new GuardBuilder(name);
    }

    /** Returns the name of this guard. */
    public String name() {
        return layers.name;
    }

    /**
     * Returns the same guard for calls that do no harm when they are made twice. These are retried after any failure.
     * Other calls are retried only if they did not begin, or if {@link GuardBuilder#notCarriedOut} declares that the
     * failure means "not carried out".
     */
    public Guard idempotent() {
        return idempotent ? this : new Guard(layers, registry, true, control, retrying);
    }

    /**
     * Returns the same guard for control traffic, such as status, switch and stop requests. When the bulkhead is full,
     * these calls use a reserve that other calls cannot use.
     */
    public Guard control() {
        return control ? this : new Guard(layers, registry, idempotent, true, retrying);
    }

    /**
     * Returns the same guard for calls that are made only once, such as a stream that the caller has already read in
     * part.
     */
    public Guard withoutRetries() {
        return retrying ? new Guard(layers, registry, idempotent, control, false) : this;
    }

    /**
     * Returns the same guard for single calls that find out whether the service answers again although the breaker is
     * open.
     */
    Guard pastBreaker() {
        return new Guard(layers, registry, false, false, false, true);
    }

    /**
     * Makes the call on this thread. The guard never interrupts the caller's thread, because an interrupt would close
     * the file channels and connections in use. So the time limit does not end the call; use {@link #submit} or {@link
     * #stage} for that. The call counts by its outcome. If it exceeds a limit that you have set, the guard's own
     * breaker counts a failure at once, and the result is still returned.
     *
     * @throws GuardRefusedException if the call was not made
     * @throws Exception from the call. If the thread is interrupted between two attempts, this is the failure of the
     *     last attempt, and the thread stays interrupted
     */
    public <T extends @Nullable Object> T call(Callable<? extends T> call) throws Exception {
        return call(call, () -> {});
    }

    /**
     * Makes the call as {@link #call(Callable)} does. The task runs on another thread when an attempt exceeds the time
     * limit.
     */
    <T extends @Nullable Object> T call(Callable<? extends T> call, Runnable whenOverdue) throws Exception {
        Retry retry = retrying ? layers.retry : null;
        if (retry == null) {
            return once(call, whenOverdue);
        }
        layers.retries.called();
        Retry.AsyncContext<T> context = retry.asyncContext();
        while (true) {
            T result;
            try {
                result = once(call, whenOverdue);
            } catch (Exception e) {
                long wait = layers.retryIn(context, e, idempotent);
                if (wait < 0 || !slept(wait)) {
                    throw e;
                }
                continue;
            }
            long wait = layers.retryResultIn(context, result, idempotent);
            if (wait < 0 || !slept(wait)) {
                layers.completed(context);
                return result;
            }
        }
    }

    private <T extends @Nullable Object> T once(Callable<? extends T> call, Runnable whenOverdue) throws Exception {
        long stamp = layers.shared.stamp();
        long wait = layers.admit(pastBreaker, stamp);
        if (wait > 0 && !slept(wait)) {
            layers.abandoned(null);
            throw new GuardFullException(layers.name);
        }
        Bulkhead held = layers.enter(control, pastBreaker, stamp);
        long begin = layers.time.nanos();
        BlockingCall attempt = new BlockingCall(layers, whenOverdue);
        if (layers.deadlines != null) {
            layers.deadlines.enter(attempt, begin);
        }
        T result;
        try {
            result = call.call();
        } catch (InterruptedException e) {
            if (!attempt.end()) {
                layers.leave(held, -1);
            } else if (layers.shared.breaker() == null) {
                long nanos = layers.time.nanos() - begin;
                layers.leave(held, -1);
                layers.givenUp(nanos, layers.isHang(true) || attempt.wasOverdue && !layers.late.areAnswered());
            } else {
                layers.failed(held, layers.time.nanos() - begin, stamp, e);
            }
            throw e;
        } catch (Throwable e) {
            long nanos = layers.time.nanos() - begin;
            if (attempt.end()) {
                layers.failed(held, nanos, stamp, e);
            } else {
                layers.leave(held, nanos);
            }
            throw e;
        }
        long nanos = layers.time.nanos() - begin;
        if (attempt.end()) {
            layers.succeeded(held, nanos, stamp, result);
        } else {
            layers.leave(held, nanos);
        }
        return result;
    }

    private boolean slept(long nanos) {
        try {
            layers.time.sleep(nanos);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Makes a call that throws no checked exception, as {@link #call} does. */
    public <T extends @Nullable Object> T get(Supplier<? extends T> call) {
        try {
            return this.<T>call(call::get);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("a supplier threw a checked exception", e);
        }
    }

    /** Makes a call without a result, as {@link #call} does. */
    public void run(Runnable call) {
        this.<@Nullable Object>get(() -> {
            call.run();
            return null;
        });
    }

    /**
     * Makes an asynchronous call. Never blocks. When the time limit is exceeded or the result is cancelled, the permit
     * is released, and the stage of the call is cancelled if possible. The guard cannot see a thread that still works
     * for a cancelled stage, so use {@link #submit} for blocking code.
     *
     * @return completes as the call's stage does, on the thread that completes it; or fails with a {@link
     *     GuardRefusedException} or {@link GuardTimeoutException}
     */
    public <T extends @Nullable Object> CompletableFuture<T> stage(Supplier<? extends CompletionStage<T>> call) {
        return asyncCall(call).start();
    }

    <T extends @Nullable Object> AsyncCall<T> asyncCall(Supplier<? extends CompletionStage<T>> call) {
        return new AsyncCall<>(layers, retrying ? layers.retry : null, idempotent, control, pastBreaker, call);
    }

    /**
     * Makes the call as {@link #call} does, and returns the fallback's result if the call is refused or its last
     * attempt fails. The breaker still counts the failure.
     *
     * @throws InterruptedException from the call. It gets no fallback, nor does an error or a {@link
     *     dev.handover.FencedException}
     */
    public <T extends @Nullable Object> T callOrElse(
            Callable<? extends T> call, Function<? super Exception, ? extends T> fallback) throws InterruptedException {
        try {
            return call(call);
        } catch (InterruptedException | FencedException e) {
            throw e;
        } catch (Exception e) {
            layers.fellBack(e);
            return fallback.apply(e);
        }
    }

    /**
     * Makes the call as {@link #stage} does, with a fallback as for {@link #callOrElse}, which also covers time-outs.
     * The fallback runs with the caller's context, on the thread on which the call failed.
     */
    public <T extends @Nullable Object> CompletableFuture<T> stageOrElse(
            Supplier<? extends CompletionStage<T>> call, Function<? super Exception, ? extends T> fallback) {
        return Fallbacks.<T>recover(layers.shared, stage(call), failure -> {
            layers.fellBack(failure);
            return CompletableFuture.completedFuture(fallback.apply(failure));
        });
    }

    /**
     * Makes the call on a thread of the executor. When the time limit is exceeded or the result is cancelled, the
     * permit is released and the thread is interrupted, unless the guard is {@linkplain
     * GuardBuilder#withoutInterrupts without interrupts}. A call that is still waiting for a thread then is never
     * carried out, and its {@link GuardTimeoutException} is {@link dev.handover.HandoverException.Retry#SAFE} to retry.
     *
     * @return as {@link #stage}; also fails with a {@link GuardFullException} if the executor refuses the task
     */
    public <T extends @Nullable Object> CompletableFuture<T> submit(
            ExecutorService executor, Callable<? extends T> call) {
        return stage(() -> {
            try {
                return new ExecutorCall<T>(call, layers.interrupts(), layers.time, layers.limitNanos()).in(executor);
            } catch (RejectedExecutionException e) {
                throw new GuardFullException(layers.name, layers.turnover(), e);
            }
        });
    }

    /** Returns the failure of a stage, without the {@link CompletionException} around it. */
    static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /**
     * Returns Resilience4j's circuit breaker of this guard, for its events and metrics, and to open or close it by
     * hand.
     */
    public Optional<CircuitBreaker> circuitBreaker() {
        return Optional.ofNullable(layers.breaker);
    }

    /** Returns Resilience4j's bulkhead of this guard. */
    public Optional<Bulkhead> bulkhead() {
        return Optional.ofNullable(layers.bulkhead);
    }

    /** Returns Resilience4j's bulkhead of the reserve for {@link #control} calls. */
    public Optional<Bulkhead> reserve() {
        return Optional.ofNullable(layers.reserve);
    }

    /** Returns Resilience4j's time limiter of this guard. */
    public Optional<TimeLimiter> timeLimiter() {
        return Optional.ofNullable(layers.limiter);
    }

    /** Returns Resilience4j's retry of this guard. */
    public Optional<Retry> retry() {
        return Optional.ofNullable(layers.retry);
    }

    /** Returns the registry of this guard. */
    public GuardRegistry registry() {
        return registry;
    }

    /** Returns the present state, without any type of Resilience4j. May be called from any thread. */
    public GuardStatus status() {
        return layers.status();
    }

    /** Returns whether the guard was built as {@linkplain GuardBuilder#critical critical}. */
    public boolean isCritical() {
        return layers.critical;
    }

    /**
     * Returns whether the service works, and starts the {@linkplain GuardBuilder#probe probe} if it is due. Never
     * blocks. The service is down while the circuit breaker is open. When the breaker's wait is over, it stays down
     * until the probe succeeds. Without a probe it is unknown then, because only calls can close the breaker.
     */
    public ServiceStatus serviceStatus() {
        return layers.service.status(layers.status(), layers.limitNanos());
    }

    /** Returns how many retries were not made because the retry budget was used up. */
    public long retriesRefused() {
        return layers.unaffordable.sum();
    }

    /**
     * Returns what the adapters of frameworks need of this guard. Not for applications.
     *
     * @hidden
     */
    public GuardInternals internals() {
        return new Internals();
    }

    Layers layers() {
        return layers;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Guard that
                && that.layers == layers
                && that.idempotent == idempotent
                && that.control == control
                && that.retrying == retrying
                && that.pastBreaker == pastBreaker;
    }

    @Override
    public int hashCode() {
        return Objects.hash(layers, idempotent, control, retrying, pastBreaker);
    }

    @Override
    public String toString() {
        return "Guard[" + layers.name + (layers.breaker == null ? "" : ", " + layers.breaker.getState()) + "]";
    }

    private final class Internals implements GuardInternals {
        @Override
        public void subscribe(
                Supplier<ReactiveAttempt> attempts, Consumer<CompletableFuture<@Nullable Object>> observer) {
            Guard.this.<@Nullable Object>asyncCall(attempts).start(observer);
        }

        @Override
        public Throwable conventional(Throwable failure) {
            return layers.conventional(failure);
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> recover(
                CompletableFuture<T> call, Function<Exception, CompletionStage<T>> fallback) {
            return Fallbacks.recover(layers.shared, call, fallback);
        }

        @Override
        public String group() {
            return layers.group;
        }

        @Override
        public long refusedWithoutSwitch() {
            return layers.refusedOpen.sum();
        }

        @Override
        public boolean limitsSubscribers() {
            return layers.limiter != null && !layers.hasDefaultLimit;
        }

        @Override
        public void countFallback(Throwable failure) {
            layers.fellBack(failure);
        }

        @Override
        public GuardCounts counts() {
            return layers.counts();
        }

        @Override
        public boolean retriesOnlyIdempotent() {
            return retry().isPresent() && layers.notCarriedOut == Layers.NO_FAILURE;
        }
    }
}
