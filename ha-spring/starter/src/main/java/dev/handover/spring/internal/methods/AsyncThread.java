package dev.handover.spring.internal.methods;

import dev.handover.guard.Guard;
import dev.handover.guard.GuardRefusedException;
import dev.handover.guard.GuardTimeoutException;
import dev.handover.internal.Timers;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.Pointcuts;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Runs the attempts of an {@code @Async} method on the thread that Spring has given to the call, which would otherwise
 * wait for the method's future. The time limit thus covers a method that blocks, and retries have the context that the
 * executor has set up.
 */
final class AsyncThread extends AbstractExecutorService {
    /** Gives an interrupted thread time to return, because a fallback has all of its context only there. */
    private static final long GRACE_MILLIS = 250;

    /** Fallbacks may block here without delaying the timers of a node. */
    private static final Timers TIMERS = new Timers("handover-guard");

    private final BlockingQueue<Runnable> attempts = new LinkedBlockingQueue<>();

    private AsyncThread() {}

    /** Returns whether Spring has moved this invocation to an executor. */
    static boolean runs(MethodInvocation invocation, Method method) {
        Object target = invocation.getThis();
        if (target != null
                && invocation instanceof ProxyMethodInvocation call
                && call.getProxy() instanceof Advised proxy) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor instanceof AsyncAnnotationAdvisor async) {
                    return Pointcuts.matches(async.getPointcut(), method, target.getClass());
                }
            }
        }
        return false;
    }

    /**
     * Makes the call, and returns its result.
     *
     * @param recovery adds the fallback
     * @param caller gets the result if this thread does not return after the call was given up; null if it has to wait
     */
    static CompletableFuture<@Nullable Object> call(
            Guard guard,
            Supplier<CompletionStage<@Nullable Object>> method,
            UnaryOperator<CompletableFuture<@Nullable Object>> recovery,
            @Nullable CompletableFuture<@Nullable Object> caller)
            throws InterruptedException {
        AsyncThread thread = new AsyncThread();
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        CompletableFuture<@Nullable Object> answer = recovery.apply(outcome);
        CompletableFuture<@Nullable Object> result =
                guard.<@Nullable Object>submit(thread, () -> await(method.get().toCompletableFuture()));
        result.whenComplete((value, failure) -> {
            thread.execute(() -> {});
            if (caller != null
                    && (failure instanceof GuardTimeoutException || failure instanceof GuardRefusedException)) {
                TIMERS.after(GRACE_MILLIS, TimeUnit.MILLISECONDS, () -> {
                    if (outcome.completeExceptionally(failure)) {
                        forward(answer, caller);
                    }
                });
            }
        });
        try {
            while (!result.isDone()) {
                Runnable attempt = thread.attempts.take();
                attempt.run();
                if (attempt instanceof Future<?> task && task.isCancelled()) {
                    Thread.interrupted(); // the guard's interrupt was meant for this attempt only
                }
            }
        } finally {
            result.cancel(true);
        }
        forward(result, outcome);
        return answer;
    }

    static void forward(CompletableFuture<@Nullable Object> from, CompletableFuture<@Nullable Object> to) {
        from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }

    private static @Nullable Object await(CompletableFuture<@Nullable Object> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw new CompletionException(Futures.unwrapped(e));
        } finally {
            answer.cancel(true);
        }
    }

    @Override
    public void execute(Runnable attempt) {
        attempts.add(attempt);
    }

    @Override
    public void shutdown() {
        throw new UnsupportedOperationException("the thread belongs to the application's executor");
    }

    @Override
    public List<Runnable> shutdownNow() {
        throw new UnsupportedOperationException("the thread belongs to the application's executor");
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }
}
